"""clang-tidy on groups of files.

Much of clang-tidy's time goes into the headers, so many sources are concatenated into one translation unit.
The sources of one target fit together, because the unity build needs that too.
The text is pasted and not included, because some checks only look at the main file.
"""
from __future__ import annotations

import json
import os
import re
import shlex
import shutil
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import diagnostics
from workspace import ToolError, Workspace

_DIAGNOSTIC = re.compile(r"(?m)^(?:(?P<file>/\S+):(?P<line>\d+):\d+: )?(?:error|warning): .*")
_COMPILE_ERROR = "[clang-diagnostic-error]"
_INCLUDE = re.compile(r'(?m)^#include ["<]([^">]+)[">]')
_TARGET = re.compile(r" -o \S*CMakeFiles/(\S+?)\.dir/")
_MAX_UNIT_BYTES = 450_000
# Every program defines one of these, and a unit may hold several programs.
_ENTRY_POINT = re.compile(r"(?m)^((?:extern \"C\" )?int (?:main|LLVMFuzzerTestOneInput))\(")
_RENAMED = re.compile(r"(?<=\w)_\d{7,10}\b")
_CONFIGS = (".clang-tidy", "tests/.clang-tidy")
# Abseil and Boost have the same headers on every system.
_WITH_CLIENTS = ("examples", "tests/search/own_code")  # These include clients of which Debian has no headers.
_WINDOWS_FLAGS = ("--target=x86_64-w64-mingw32", "-D_WIN32_WINNT=0x0A00", "-DWIN32_LEAN_AND_MEAN", "-DNOGDI",
                  "-idirafter/usr/include")
_AARCH64_FLAGS = ("--target=aarch64-linux-gnu", "-fsigned-char", "-isystem/usr/aarch64-linux-gnu/include")


def _compile_commands(workspace: Workspace) -> list[dict[str, str]]:
    database = workspace.build / "compile_commands.json" if workspace.build else None
    if database is None or not database.exists():
        raise ToolError("--build must name a configured build folder that has a compile_commands.json")
    return list(json.loads(database.read_text(encoding="utf-8")))


def _preprocessor_flags(workspace: Workspace) -> list[str]:
    """Returns the include paths and macros of all targets together, so that any files can share a unit."""
    flags: dict[str, str] = {}
    for entry in _compile_commands(workspace):
        for flag in shlex.split(entry["command"].replace("-isystem ", "-isystem")):
            if flag.startswith(("-I", "-isystem", "-D")):
                flags.setdefault(flag.partition("=")[0], flag)
    return list(flags.values())


def _text(path: str) -> str:
    return Path(path).read_text(encoding="utf-8")


def _target_flags(path: str) -> tuple[str, ...]:
    """Returns what a file needs that is written for another system or processor."""
    return {"windows": _WINDOWS_FLAGS, "aarch64": _AARCH64_FLAGS}.get(Path(path).parent.name, ())


def _group(workspace: Workspace, sources: list[str]) -> list[list[str]]:
    """Returns units with the sources of one library or test program each. Other sources are grouped by folder."""
    targets = {entry.get("file"): found[1] for entry in _compile_commands(workspace)
               if (found := _TARGET.search(entry["command"])) and re.fullmatch(r"wt_\w+|\w+_tests", found[1])}
    groups: dict[tuple[object, bool], list[list[str]]] = {}
    for path in sources:
        folders = Path(path).parent.relative_to(workspace.root).parts
        # Fuzz targets have helpers of the same names, so their common unit would be split once for each of them.
        is_apart = folders[:2] == ("tests", "fuzz") or bool(_target_flags(path))
        home = targets.get(path) or (folders if is_apart else folders[:2])
        # GoogleTest's macros have the same names as Catch2's.
        units = groups.setdefault((home, "gtest.h>" in _text(path)), [])
        if not units or sum(map(os.path.getsize, [*units[-1], path])) > _MAX_UNIT_BYTES:
            units.append([])
        units[-1].append(path)
    return [unit for units in groups.values() for unit in units]


def _included_headers(root: Path, sources: list[str]) -> set[str]:
    found: set[str] = set()
    left = list(sources)
    while left:
        source = left.pop()
        folders = (root, root / "include", Path(source).parent)
        named = (folder / name for name in _INCLUDE.findall(_text(source)) for folder in folders)
        new = {str(path) for path in named if path.is_file()} - found
        found |= new
        left += new
    return found


def _concatenate(paths: list[str]) -> tuple[str, list[str]]:
    """Returns the text of a unit, and for each of its lines the "file:line" that it came from."""
    lines: list[str] = []
    origins: list[str] = []
    for path in paths:
        text = f"#include <{path}>" if path.endswith(".h") else _text(path)
        if len(paths) > 1:
            text = _ENTRY_POINT.sub(rf"\1_{len(lines):07}(", text)
        for number, source_line in enumerate(text.split("\n"), 1):
            lines.append(source_line)
            origins.append(f"{path}:{number}")
    return "\n".join(lines) + "\n", origins


class _Tidy:
    def __init__(self, workspace: Workspace, paths: list[str]) -> None:
        self._workspace = workspace
        self._paths = paths
        self._flags = _preprocessor_flags(workspace)

    def check(self, paths: list[str]) -> list[str]:
        findings = self._run(paths)
        errors = [finding for finding in findings if _COMPILE_ERROR in finding]
        if not errors or len(paths) == 1:
            return findings
        # The files may only fail together. The one that failed first is checked alone; failing that, each half is.
        apart = [path for path in paths if errors[0].startswith(f"{path}:")] or paths[:len(paths) // 2]
        print(f"clang-tidy: splitting a unit of {len(paths)} files after {errors[0].splitlines()[0]}", flush=True)
        return self.check(apart) + self.check([path for path in paths if path not in apart])

    def _checks(self, unit: Path) -> str:
        """Returns the checks that old files get too. The configuration's patterns would select more in version 22."""
        listed = self._workspace.run("clang-tidy-14", "--list-checks", unit, "--")
        names = re.findall(r"(?m)^ +(\S+)$", listed.text)
        if listed.code or not names:
            raise ToolError(f"clang-tidy lists no checks:\n{listed.text}")
        return ",".join(names)

    def _run(self, paths: list[str]) -> list[str]:
        root, folder = self._workspace.root, self._workspace.new_folder()
        is_c = paths[0].endswith(".c")
        # The unit stands where its first file would, below copies of the configuration files.
        unit = (folder / Path(paths[0]).relative_to(root)).with_name("unit.c" if is_c else "unit.cc")
        unit.parent.mkdir(parents=True, exist_ok=True)
        for config in _CONFIGS:
            (folder / config).parent.mkdir(exist_ok=True)
            shutil.copy(root / config, folder / config)
        text, origins = _concatenate(paths)
        unit.write_text(text, encoding="utf-8")
        has_clients = any(Path(path).is_relative_to(root / folder) for path in paths for folder in _WITH_CLIENTS)
        clients = [f"-isystem{self._workspace.client_headers()}"] if has_clients else []
        output = self._workspace.run("clang-tidy-22", "--quiet", f"--checks=-*,{self._checks(unit)}",
                                     f"--header-filter=^{re.escape(str(root))}/", unit,
                                     "--", "-std=gnu23" if is_c else "-std=c++23", "-w", "-ferror-limit=0",
                                     *clients, *self._flags, *_target_flags(paths[0]),
                                     *(f"-iquote{parent}" for parent in sorted(set(map(os.path.dirname, paths)))))
        located = re.sub(rf"{re.escape(str(unit))}:(\d+)", lambda match: origins[int(match[1]) - 1], output.text)
        found = diagnostics.split(located, _DIAGNOSTIC)
        if output.code < 0 or (output.code and not found):
            raise ToolError(f"clang-tidy failed on {', '.join(paths)}:\n{output.text[-3000:]}")
        return [_RENAMED.sub("", finding) for match, finding in found
                if match["file"] in self._paths or _COMPILE_ERROR in match[0]]


def clang_tidy(workspace: Workspace, names: list[str]) -> list[str]:
    paths = [str(workspace.root / name) for name in names]
    tidy = _Tidy(workspace, paths)
    sources = [path for path in paths if path.endswith(".cc")]
    units = _group(workspace, sources) + [[path] for path in paths if path.endswith(".c")]
    included = _included_headers(workspace.root, sources)
    headers = [path for path in paths if path.endswith(".h") and path not in included]
    units += [[path] for path in headers if _target_flags(path)]
    if others := [path for path in headers if not _target_flags(path)]:
        units.append(others)
    print(f"clang-tidy: {len(names)} files in {len(units)} units", flush=True)
    with ThreadPoolExecutor(workspace.jobs) as pool:
        findings = [finding for found in pool.map(tidy.check, units) for finding in found]
    # A header is reported by every unit that includes it.
    return list(dict.fromkeys(finding.replace(f"{workspace.root}/", "") for finding in findings))
