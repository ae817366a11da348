#!/usr/bin/env python3
"""Compares the trace hashes of two programs on a folder of scenario files: hashes.py FOLDER PROGRAM OTHER."""
import json
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor


def hashes_of(program: str, folder: str) -> dict[str, str]:
    command = ["wine", program] if program.endswith(".exe") else [program]
    done = subprocess.run([*command, "run", "--json", folder], capture_output=True, text=True, check=False)
    results = [json.loads(line) for line in done.stdout.splitlines() if line.startswith("{")]
    if done.returncode != 0 or not results:
        sys.exit(f"{done.stderr}`{program} run {folder}` ended with code {done.returncode} and {len(results)} results.")
    return {result["file"]: result["hash"] for result in results}


def main(folder: str, *programs: str) -> int:
    with ThreadPoolExecutor() as pool:
        first, second = pool.map(lambda program: hashes_of(program, folder), programs)
    files = sorted(first.keys() | second.keys())
    different = [file for file in files if first.get(file) != second.get(file)]
    for file in different:
        print(f"{file}: {first.get(file)} with {programs[0]}, {second.get(file)} with {programs[1]}")
    print(f"{len(files) - len(different)} passed, {len(different)} failed")
    return 1 if different else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) == 4 else __doc__)
