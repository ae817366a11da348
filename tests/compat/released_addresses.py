"""Takes the address of each C++ function that had no overload in a release, with today's headers."""
import collections
import json
import pathlib
import re
import shutil
import subprocess
from collections.abc import Iterator
from typing import Any

CLANG = shutil.which("clang++-19") or "clang++"
# These need a test framework, and declare nothing that a program calls.
FRAMEWORK_HEADERS = {"catch2.h", "gtest.h"}
# docs/reference/releases.md has the reasons. With the release's WAVETANK_COMPAT, only the second list may fail.
NEED_COMPAT = {"Cluster::create_topic"}
CONTRADICTIONS = {"Cluster::client_config", "sim::draw_faults", "sim::shrink_faults"}


def compile_with(include: pathlib.Path, source: str, *options: str) -> "subprocess.CompletedProcess[str]":
    return subprocess.run([CLANG, "-std=c++17", f"-I{include}", "-fsyntax-only", *options, "-xc++", "-"], input=source,
                          capture_output=True, text=True, check=False)


def functions_in(node: dict[str, Any], scope: str) -> Iterator[tuple[str, str | None]]:
    """Yields the name of each declared function, with its type if a program can take its address."""
    is_public = node.get("tagUsed") != "class"
    for child in node.get("inner", []):
        kind, name = child.get("kind"), child.get("name", "")
        if kind == "AccessSpecDecl":
            is_public = child["access"] == "public"
        elif kind in ("NamespaceDecl", "CXXRecordDecl") and is_public and name != "detail":
            yield from functions_in(child, scope if name == "v1" else f"{scope}{name}::")
        elif kind in ("FunctionDecl", "CXXMethodDecl", "FunctionTemplateDecl") and not name.startswith("operator"):
            is_plain = is_public and kind != "FunctionTemplateDecl" and not child.get("explicitlyDeleted")
            yield scope + name, child["type"]["qualType"] if is_plain else None


def single_functions(include: pathlib.Path, includes: str) -> list[str]:
    dumped = compile_with(include, includes, "-Xclang", "-ast-dump=json",
                          "-Xclang", "-ast-dump-filter=wavetank")
    dumped.check_returncode()
    types: dict[str, set[str | None]] = collections.defaultdict(set)
    # The dump has one JSON document for each declaration that matches.
    for start in re.finditer(r"^\{", dumped.stdout, re.MULTILINE):
        node = json.JSONDecoder().raw_decode(dumped.stdout, start.start())[0]
        if node["kind"] == "NamespaceDecl" and node["name"] == "wavetank":
            for name, kind in functions_in(node, ""):
                types[name].add(kind)
    return sorted(name for name, kinds in types.items() if len(kinds) == 1 and None not in kinds)


def unaddressable(include: pathlib.Path, includes: str, names: list[str], *options: str) -> set[str]:
    lines = "".join(f"[[maybe_unused]] const auto address_{place} = &wavetank::{name};\n"
                    for place, name in enumerate(names))
    done = compile_with(include, f"{includes}#line 1\n{lines}", "-Wall", "-Wextra", "-Werror", "-ferror-limit=0",
                        *options)
    failed = {names[int(line) - 1] for line in re.findall(r"^<stdin>:(\d+):\d+: error", done.stderr, re.MULTILINE)}
    return failed if failed or done.returncode == 0 else {done.stderr}


def broken_addresses(released: pathlib.Path, present: pathlib.Path, compat: int) -> tuple[int, set[str]]:
    """Returns how many functions a release's headers had, and those whose address today's headers refuse."""
    includes = "".join(f"#include <wavetank/{path.name}>\n" for path in sorted(released.glob("wavetank/*.h"))
                       if path.name not in FRAMEWORK_HEADERS)
    names = single_functions(released, includes)
    broken = unaddressable(present, includes, names) - NEED_COMPAT
    broken |= unaddressable(present, includes, names, f"-DWAVETANK_COMPAT={compat}")
    return len(names), broken - CONTRADICTIONS
