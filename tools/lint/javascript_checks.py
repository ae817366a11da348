"""ESLint and tsc. JavaScript declares its types in JSDoc comments."""
from __future__ import annotations

import re
import shutil
from collections import defaultdict
from pathlib import Path

import diagnostics
from source_tree import HERE
from workspace import Workspace

# tsc checks no types after an error without a file or after a syntax error (the codes 1000 to 1999).
_TSC_DIAGNOSTIC = re.compile(r"(?m)^(?:(?P<file>\S+)\(\d+,\d+\): )?(?P<fatal>^error|error TS1\d{3}:)?(?(fatal)|error)")


def eslint(workspace: Workspace, names: list[str]) -> list[str]:
    tools = workspace.node_tools()
    # The configuration imports packages, which Node looks for next to it.
    config = shutil.copy(HERE / "eslint.config.mjs", tools)
    return workspace.run(tools / "node_modules/.bin/eslint", "--config", config, "--max-warnings=0", *names).findings()


def tsc(workspace: Workspace, names: list[str]) -> list[str]:
    """Checks each folder as one program: a web page below harness/, except the probes, or else a Node program."""
    modules = workspace.node_tools() / "node_modules"
    folders: dict[Path, list[str]] = defaultdict(list)
    for name in names:
        folders[Path(name).parent].append(name)
    findings = []
    for folder, members in folders.items():
        if folder.parts[:1] == ("harness",) and folder.name != "probes":
            # The scripts of a page use each other's names without importing them.
            scripts = (str(folder / path.name) for path in (workspace.root / folder).glob("*.js"))
            program = ["--lib", "es2025,dom,dom.iterable", "--typeRoots", str(workspace.new_folder()),
                       *sorted({*members, *scripts})]
        else:
            program = ["--lib", "es2025,esnext.disposable", "--module", "nodenext", "--types", "node", "--typeRoots",
                       str(modules / "@types"), *members]
        if folder.parts[:1] == ("examples",):
            # The clients' types are among the tools.
            program += ["--module", "preserve", "--baseUrl", str(modules), "--ignoreDeprecations", "6.0"]
        # Declaration files take most of the time, so they are checked only when one of them is new.
        if not any(".d." in member for member in members):
            program.append("--skipLibCheck")
        output = workspace.run(modules / ".bin/tsc", "--noEmit", "--strict", "--allowJs", "--checkJs", "--pretty",
                               "false", "--target", "es2025", *program)
        findings += diagnostics.in_files(output, _TSC_DIAGNOSTIC, members)
    return findings
