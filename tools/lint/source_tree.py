"""Finds the files of a source tree that the checks for new code apply to."""
from __future__ import annotations

import os
import re
import subprocess
from pathlib import Path

HERE = Path(__file__).resolve().parent

_LANGUAGES = {
    ".cc": "cpp", ".c": "cpp", ".h": "cpp", ".inc": "cpp",
    ".py": "python", ".pyi": "python",
    ".go": "go",
    ".java": "java",
    ".js": "javascript", ".mjs": "javascript", ".cjs": "javascript",
    ".ts": "javascript", ".mts": "javascript", ".cts": "javascript",
    ".sh": "shell", ".bash": "shell",
}
_SHEBANG = re.compile(rb"#!.*\b(?:(python3?)|bash|dash|sh)\b")
_TEST = re.compile(r"(^|/)tests?/|(^|/)test_[^/]*$|[._]test\.\w+$")
_OUTPUT_FOLDER = re.compile(r"(build|build-.*|dist)$|(.*/)?(\.git|\.cache|__pycache__|node_modules)$")


def legacy_files() -> frozenset[str]:
    """Returns the files that are older than these checks. The list is committed, so that no history is needed."""
    lines = (HERE / "legacy_files.txt").read_text(encoding="utf-8").splitlines()
    return frozenset(line for line in lines if not line.startswith("#"))


def all_files(root: Path) -> list[str]:
    """Returns the files that git tracks or would track. An export has no git data and is walked instead."""
    if (root / ".git").exists():
        listing = subprocess.run(["git", "ls-files", "-z", "-co", "--exclude-standard"], cwd=root, check=True,
                                 stdout=subprocess.PIPE, text=True).stdout
        return sorted({name for name in listing.split("\0") if (root / name).is_file()})
    names: list[str] = []
    for parent, folders, files in os.walk(root):
        relative = Path(parent).relative_to(root)
        folders[:] = [folder for folder in folders if not _OUTPUT_FOLDER.match(str(relative / folder))]
        names += [str(relative / file) for file in files]
    return sorted(names)


def changed_files(root: Path, commit: str) -> set[str]:
    """Returns the files that differ from a commit, committed or not, and those that have left the list of old files."""
    def git(*words: str) -> str:
        return subprocess.check_output(["git", *words], cwd=root, text=True)

    names = git("diff", "-z", "--name-only", "--no-renames", commit) + git("ls-files", "-z", "-o", "--exclude-standard")
    unlisted = re.findall(r"(?m)^-(\S+)$", git("diff", "--no-color", commit, "--", "tools/lint/legacy_files.txt"))
    return {*names.split("\0"), *unlisted} - {""}


def language_of(path: Path) -> str | None:
    """Returns the language of a file by its suffix or, for a script without one, by its first line."""
    if path.suffix or not path.is_file():
        return _LANGUAGES.get(path.suffix)
    with path.open("rb") as file:
        shebang = _SHEBANG.match(file.readline(200))
    if shebang is None:
        return None
    return "python" if shebang.group(1) else "shell"


def is_test(name: str) -> bool:
    """Returns whether a file is test code, which is linted but needs no type annotations."""
    return _TEST.search(name) is not None


def nearest(root: Path, name: str, manifest: str) -> Path | None:
    """Returns the closest file called `manifest` in the folder of `name` or above it."""
    candidates = (root / folder / manifest for folder in Path(name).parents)
    return next((candidate for candidate in candidates if candidate.is_file()), None)
