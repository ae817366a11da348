#!/usr/bin/env python3
"""Checks the syntax of the sources that include a library's header, in a configured folder: syntax.py FOLDER JOBS."""
import json
import re
import shlex
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

LIBRARY_HEADER = re.compile(r'(?m)^#include ["<](wavetank/)?(absl|boost|google|CLI|re2|openssl|zstd|lz4|snappy|zlib'
                            r"|xxhash|librdkafka|catch2|gtest|rapidcheck)")


def chosen_sources(unit: Path) -> list[str]:
    """Returns those sources of a unit or unity batch that include a library's header, or whose own header does."""
    def uses_library(path: Path) -> bool:
        return path.exists() and bool(LIBRARY_HEADER.search(path.read_text(encoding="utf-8")))

    is_batch = unit.parent.name == "Unity"
    members = re.findall(r'#include "(.*)"', unit.read_text(encoding="utf-8")) if is_batch else [str(unit)]
    return [name for name in members if uses_library(Path(name)) or uses_library(Path(name).with_suffix(".h"))]


def compiles(entry: dict[str, str]) -> bool:
    unit, words = Path(entry["file"]), shlex.split(entry["command"])
    command = [*words[:words.index("-o")], "-fsyntax-only", "-xc" if unit.suffix == ".c" else "-xc++", "-"]
    text = "".join(f'#include "{name}"\n' for name in chosen_sources(unit))
    return subprocess.run(command, cwd=entry["directory"], input=text, text=True, check=False).returncode == 0


def main(folder: Path, jobs: int) -> int:
    database = json.loads((folder / "compile_commands.json").read_text(encoding="utf-8"))
    entries = {entry["file"]: entry for entry in database if chosen_sources(Path(entry["file"]))}
    print(f"checking {len(entries)} translation units", flush=True)
    with ThreadPoolExecutor(jobs) as pool:
        passed = sum(pool.map(compiles, entries.values()))
    print(f"{passed} passed, {len(entries) - passed} failed")
    return 0 if entries and passed == len(entries) else 1


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]), int(sys.argv[2])) if len(sys.argv) == 3 else __doc__)
