#!/usr/bin/env python3
"""Compares `serve --load` with producing the same records through kcat, and with loading a tenth of them.

  python3 tests/bench/load_cost.py build/release/bin/wavetank

The exit code is 1 if loading takes more than 3 times the time or 1.5 times the memory of producing, or if ten times
the records cost more than 12 times as much.
"""
from __future__ import annotations

import argparse
import json
import os
import re
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path

RECORD_BYTES = 200


@dataclass
class Cost:
    wall_s: float
    cpu_s: float
    peak_mib: float


def write_values(path: Path, count: int) -> None:
    with path.open("w", encoding="ascii") as file:
        for number in range(count):
            file.write(f"{number:0{RECORD_BYTES}d}\n")


def measure(program: str, arguments: list[str], values: Path | None, dump: Path | None = None) -> Cost:
    """The times run from the start of the server until it has all records. The CPU time includes kcat's."""
    began = time.monotonic()
    with subprocess.Popen([program, "serve", "--topic", "t", *arguments], stdout=subprocess.PIPE) as server:
        try:
            assert server.stdout is not None
            addresses = json.loads(server.stdout.readline())
            client_s = -sum(os.times()[2:4])
            if values is not None:
                subprocess.run(["kcat", "-P", "-b", addresses["kafka"], "-t", "t", "-l", str(values)], check=True)
            wall_s = time.monotonic() - began
            client_s += sum(os.times()[2:4])
            process = Path(f"/proc/{server.pid}")
            ticks = sum(map(int, (process / "stat").read_text().rpartition(")")[2].split()[11:13]))
            peak_kib = int(re.findall(r"VmHWM:\s*(\d+)", (process / "status").read_text())[0])
            if dump is not None:
                subprocess.run([program, "dump", addresses["control"], "-o", str(dump)], check=True)
            return Cost(wall_s, client_s + ticks / os.sysconf("SC_CLK_TCK"), peak_kib / 1024)
        finally:
            server.terminate()


def compare(program: str, folder: Path, count: int, runs: int) -> tuple[Cost, Cost]:
    """Returns the fastest run of producing, and that of loading."""
    values, dump = folder / "values.txt", folder / "dump.jsonl"
    write_values(values, count)
    produced = [measure(program, [], values, dump if run == 0 else None) for run in range(runs)]
    loaded = [measure(program, ["--load", str(dump)], None) for _ in range(runs)]
    best = min(produced, key=lambda cost: cost.wall_s), min(loaded, key=lambda cost: cost.wall_s)
    for name, cost in zip(("kcat", "--load"), best, strict=False):
        print(f"{count:>10,} records, {name:<6} {cost.wall_s:7.2f} s {cost.cpu_s:7.2f} s CPU {cost.peak_mib:7.0f} MiB")
    return best


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("--records", type=int, default=1_000_000)
    parser.add_argument("--runs", type=int, default=3)
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        _, tenth = compare(arguments.program, Path(folder), arguments.records // 10, arguments.runs)
        produced, loaded = compare(arguments.program, Path(folder), arguments.records, arguments.runs)
    ratios = [("time against kcat", loaded.wall_s / produced.wall_s, 3.0),
              ("memory against kcat", loaded.peak_mib / produced.peak_mib, 1.5),
              ("time of ten times the records", loaded.wall_s / tenth.wall_s, 12.0),
              ("memory of ten times the records", loaded.peak_mib / tenth.peak_mib, 12.0)]
    for name, ratio, limit in ratios:
        print(f"{name}: {ratio:.2f} (at most {limit})")
    return int(any(ratio > limit for _, ratio, limit in ratios))


if __name__ == "__main__":
    sys.exit(main())
