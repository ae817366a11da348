#!/usr/bin/env python3
"""Runs the linters and type checkers on new files: those that are not in legacy_files.txt. See tools/ci/README.md."""
from __future__ import annotations

import argparse
import dataclasses
import os
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

import cpp_checks
import go_checks
import java_checks
import javascript_checks
import python_checks
import source_tree
from workspace import ToolError, Workspace

_EXAMPLES = """examples:
  main.py                                 every new file, except C and C++
  main.py --build build/lint              every new file
  main.py tools/generate packages/go      the new files in these folders
"""
_CONFIGURATIONS = {
    "cpp": {".clang-tidy", "tests/.clang-tidy", "tools/lint/conda.txt"},
    "python": {"tools/lint/ruff.toml", "tools/lint/requirements.txt"},
    "javascript": {"tools/lint/eslint.config.mjs", "tools/lint/package.json"},
}


@dataclasses.dataclass(frozen=True)
class Check:
    name: str
    language: str
    run: Callable[[Workspace, list[str]], list[str]]
    is_type_check: bool = False

    def applies_to(self, name: str) -> bool:
        return not self.is_type_check or not (source_tree.is_test(name) or name.endswith(".config.mjs"))

    def affected(self, root: Path, names: list[str], changed: set[str]) -> list[str]:
        """A changed configuration affects all files, and so does a changed module, whose types they may use."""
        has_new_types = self.is_type_check and any(
            self.applies_to(name) and source_tree.language_of(root / name) == self.language for name in changed)
        configuration = {f"tools/lint/{self.language}_checks.py", *_CONFIGURATIONS.get(self.language, ())}
        if has_new_types or changed & configuration:
            return names
        return [name for name in names if name in changed]


def _shellcheck(workspace: Workspace, names: list[str]) -> list[str]:
    return workspace.run("shellcheck", "--format=gcc", *names).findings()


CHECKS = (
    Check("ruff", "python", python_checks.ruff),
    Check("mypy", "python", python_checks.mypy, is_type_check=True),
    Check("shellcheck", "shell", _shellcheck),
    Check("eslint", "javascript", javascript_checks.eslint),
    Check("tsc", "javascript", javascript_checks.tsc, is_type_check=True),
    Check("gofmt", "go", go_checks.gofmt),
    Check("go vet", "go", go_checks.vet),
    Check("javac", "java", java_checks.javac),
    Check("clang-tidy", "cpp", cpp_checks.clang_tidy),
)


def run_check(check: Check, workspace: Workspace, names: list[str]) -> bool:
    started = time.monotonic()
    try:
        findings = check.run(workspace, names)
    except ToolError as error:
        findings = [f"{check.name} could not run: {error}"]
    for finding in findings:
        print(finding)
    verdict = "FAILED" if findings else "passed"
    print(f"{check.name}: {verdict} ({len(names)} files, {time.monotonic() - started:.0f} s)", flush=True)
    return not findings


def run_checks(workspace: Workspace, paths: list[Path], changed: set[str] | None) -> bool:
    root, legacy = workspace.root, source_tree.legacy_files()
    chosen = [name for name in source_tree.all_files(root) if any((root / name).is_relative_to(path) for path in paths)]
    languages = {name: source_tree.language_of(root / name) for name in chosen if name not in legacy}
    results = []
    for check in CHECKS:
        names = [name for name, language in languages.items() if language == check.language and check.applies_to(name)]
        if changed is not None:
            names = check.affected(root, names, changed)
        if names and check.language == "cpp" and workspace.build is None:
            print(f"{check.name}: NOT RUN on {len(names)} files, because it needs a build folder")
        elif names:
            results.append(run_check(check, workspace, names))
    print(f"{len(results)} checks ran, {results.count(False)} failed; {len(chosen) - len(languages)} old files ignored")
    return all(results)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, epilog=_EXAMPLES,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("paths", nargs="*", type=Path, help="files or folders to check (default: the whole tree)")
    parser.add_argument("--root", type=Path, default=source_tree.HERE.parent.parent, help="the source tree")
    parser.add_argument("--build", type=Path, help="a configured build folder; without it C and C++ are left out")
    parser.add_argument("--tools", type=Path, help="where the tools are installed (default: ROOT/build/lint-tools)")
    parser.add_argument("--since", metavar="COMMIT", help="check only what the changes since this commit affect")
    parser.add_argument("--jobs", type=int, default=os.cpu_count() or 1, help="parallel clang-tidy processes")
    parser.add_argument("--install", action="store_true", help="only install the tools from PyPI and npm")
    arguments = parser.parse_args()
    root = arguments.root.resolve()
    paths = [path.resolve() for path in arguments.paths] or [root]
    for path in paths:
        if not path.exists() or not path.is_relative_to(root):
            parser.error(f"{path} is not a file or folder in {root}")
    with tempfile.TemporaryDirectory(prefix="wavetank-lint-") as scratch:
        workspace = Workspace(root=root, tools=(arguments.tools or root / "build/lint-tools").resolve(),
                              scratch=Path(scratch), build=arguments.build, jobs=arguments.jobs)
        if not arguments.install:
            changed = source_tree.changed_files(root, arguments.since) if arguments.since else None
            return 0 if run_checks(workspace, paths, changed) else 1
        try:
            workspace.python_tools()
            workspace.node_tools()
        except ToolError as error:
            print(error, file=sys.stderr)
            return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
