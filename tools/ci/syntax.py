#!/usr/bin/env python3
"""Checks that every source of a configured build folder compiles, without making objects: syntax.py FOLDER JOBS."""
import json
import shlex
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path


def compiles(entry: dict[str, str]) -> bool:
    words = shlex.split(entry["command"])
    output = words.index("-o")
    words[output:output + 2] = ["-fsyntax-only"]
    return subprocess.run(words, cwd=entry["directory"], check=False).returncode == 0


def main(folder: Path, jobs: int) -> int:
    database = json.loads((folder / "compile_commands.json").read_text(encoding="utf-8"))
    # A source that the build itself generates does not exist yet.
    entries = {entry["file"]: entry for entry in database
               if "cmake_pch" not in entry["file"] and Path(entry["file"]).exists()}
    print(f"checking {len(entries)} translation units", flush=True)
    with ThreadPoolExecutor(jobs) as pool:
        passed = sum(pool.map(compiles, entries.values()))
    print(f"{passed} passed, {len(entries) - passed} failed")
    return 0 if entries and passed == len(entries) else 1


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]), int(sys.argv[2])) if len(sys.argv) == 3 else __doc__)
