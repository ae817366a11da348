"""gofmt and go vet."""
from __future__ import annotations

import os
import re
import shutil
from collections import defaultdict
from pathlib import Path

import diagnostics
from source_tree import nearest
from workspace import Workspace

_FIXTURE = "packages/go"
# Programs and tests without a go.mod of their own get this one, which pins the client that they use.
_DEFAULT_MANIFEST = "tests/interop/franz_go/go.mod"
# go vet begins a type error, after which it analyses nothing, with "vet: ".
_DIAGNOSTIC = re.compile(r"(?m)^(?P<fatal>vet: )?(?:\./)?(?P<file>\S+\.go):\d+:\d+: ")


def gofmt(workspace: Workspace, names: list[str]) -> list[str]:
    output = workspace.run("gofmt", "-l", *names)
    return output.findings() or [f"{name}: not formatted; run gofmt -w" for name in output.text.splitlines()]


def _module_of(root: Path, name: str) -> Path:
    manifest = nearest(root, name, "go.mod")
    if manifest is None or name.startswith(f"{_FIXTURE}/tests/"):
        return (root / name).parent
    return manifest.parent


def _copy_module(workspace: Workspace, module: Path) -> Path:
    """Copies a module and adds what packaging or the client tests would add, so that it compiles."""
    copy = workspace.new_folder()
    shutil.copytree(module, copy, dirs_exist_ok=True)
    if module == workspace.root / _FIXTURE:
        (copy / "program.gz").touch()
        return copy
    if not (copy / "go.mod").exists():
        shutil.copy(workspace.root / _DEFAULT_MANIFEST, copy)
    text = "".join(path.read_text(encoding="utf-8") for path in copy.rglob("*.go"))
    if '"client/golines"' in text:
        shutil.copytree(workspace.root / "tests/interop/golines", copy / "golines")
    if '"wavetank"' in text:
        fixture = _copy_module(workspace, workspace.root / _FIXTURE)
        workspace.require("go", "mod", "edit", "-require=wavetank@v0.0.0", f"-replace=wavetank={fixture}", cwd=copy)
    return copy


def vet(workspace: Workspace, names: list[str]) -> list[str]:
    modules: dict[Path, list[str]] = defaultdict(list)
    for name in names:
        module = _module_of(workspace.root, name)
        modules[module].append(os.path.relpath(workspace.root / name, module))
    findings = []
    for module, members in modules.items():
        copy = _copy_module(workspace, module)
        packages = sorted({f"./{Path(member).parent}" for member in members})
        environment = {"GOFLAGS": "-mod=mod", "GOTOOLCHAIN": "local"}
        # This fetches the dependencies. Its errors, such as an unknown import, count in any file.
        listed = workspace.run("go", "list", "-deps", "-test", "-f", "{{if false}}{{end}}", *packages, cwd=copy,
                               env=environment)
        found = listed.findings() or diagnostics.in_files(
            workspace.run("go", "vet", *packages, cwd=copy, env=environment), _DIAGNOSTIC, members)
        findings += [f"in {module.relative_to(workspace.root)}: {finding}" for finding in found]
    return findings
