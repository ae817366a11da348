"""ruff and mypy."""
from __future__ import annotations

from collections import defaultdict
from pathlib import Path

from source_tree import HERE, is_test, legacy_files
from workspace import Workspace

# Folders whose modules are imported from other folders.
_SHARED_MODULES = ("cmake", "packages/python", "tools/ci")


def ruff(workspace: Workspace, names: list[str]) -> list[str]:
    return workspace.run(workspace.python_tools() / "bin/ruff", "check", "--quiet", "--no-cache", "--config",
                         HERE / "ruff.toml", "--output-format", "concise", *names).findings()


def _import_root(path: Path) -> Path:
    folder = path.parent
    while (folder / "__init__.py").exists():
        folder = folder.parent
    return folder


def _legacy_modules(root: Path) -> list[str]:
    paths = (root / name for name in legacy_files() if name.endswith(".py") and not is_test(name))
    return sorted(".".join(path.relative_to(_import_root(path)).with_suffix("").parts) for path in paths)


def mypy(workspace: Workspace, names: list[str]) -> list[str]:
    """Checks each import root separately, because two of them may have a module of the same name."""
    projects: dict[Path, list[str]] = defaultdict(list)
    for name in names:
        projects[_import_root(workspace.root / name)].append(name)
    # Old modules lend their types. They are not checked, and calling them does not require annotating them.
    options = ["--strict", "--follow-imports=silent", "--scripts-are-modules", "--no-error-summary",
               *(f"--untyped-calls-exclude={module}" for module in _legacy_modules(workspace.root))]
    tools = workspace.python_tools()
    findings = []
    for project, members in projects.items():
        search_path = ":".join(map(str, [project, *(workspace.root / folder for folder in _SHARED_MODULES)]))
        findings += workspace.run(tools / "bin/mypy", *options, "--cache-dir", workspace.scratch / "mypy", *members,
                                  env={"MYPYPATH": search_path}).findings()
    return findings
