#!/usr/bin/env python3
"""Compares producing through kcat with and without `serve --data`, and recoveries after SIGKILL of two sizes.

  python3 tests/bench/data_cost.py build/release/bin/wavetank

The exit code is 1 if --data keeps less than 0.8 of the rate, or if recovering ten times the records costs more than
12 times the time or memory.
"""

from __future__ import annotations

import argparse
import json
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from load_cost import Cost, measure, write_values

# kcat's options: full batches, and one request for each record, whose response it awaits.
LOADS = {"batches": [], "single records": ["-X", "batch.num.messages=1", "-X", "linger.ms=0", "-X", "max.in.flight=1"]}


def seconds_to_produce(program: str, arguments: list[str], values: Path, options: list[str]) -> float:
    with subprocess.Popen([program, "serve", "--topic", "t", *arguments], stdout=subprocess.PIPE) as server:
        try:
            assert server.stdout is not None
            address = json.loads(server.stdout.readline())["kafka"]
            began = time.monotonic()
            subprocess.run(["kcat", "-P", "-b", address, "-t", "t", "-l", str(values), *options], check=True)
            return time.monotonic() - began
        finally:
            server.kill()


def rate_kept(program: str, folder: Path, count: int, options: list[str], runs: int) -> float:
    values, data = folder / "values.txt", folder / "data.jsonl"
    write_values(values, count)
    ratios = []
    for _ in range(runs):
        data.unlink(missing_ok=True)
        ratios.append(seconds_to_produce(program, [], values, options) /
                      seconds_to_produce(program, ["--data", str(data)], values, options))
    return statistics.median(ratios)


def recovery(program: str, folder: Path, count: int) -> Cost:
    values, data = folder / "values.txt", folder / "data.jsonl"
    write_values(values, count)
    data.unlink(missing_ok=True)
    seconds_to_produce(program, ["--data", str(data)], values, [])
    cost = measure(program, ["--data", str(data)], None)
    print(f"Recovery of {count:>10,} records {cost.wall_s:7.2f} s {cost.peak_mib:7.0f} MiB")
    return cost


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("--records", type=int, default=1_000_000)
    parser.add_argument("--runs", type=int, default=7)
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        rates = {name: rate_kept(arguments.program, Path(folder), arguments.records // (50 if options else 1), options,
                                 arguments.runs) for name, options in LOADS.items()}
        tenth, whole = (recovery(arguments.program, Path(folder), arguments.records // part) for part in (10, 1))
    growth = {"time": whole.wall_s / tenth.wall_s, "memory": whole.peak_mib / tenth.peak_mib}
    for name, ratio in rates.items():
        print(f"rate of {name} with --data: {ratio:.2f} (at least 0.8)")
    for name, ratio in growth.items():
        print(f"{name} to recover ten times the records: {ratio:.2f} (at most 12)")
    return int(min(rates.values()) < 0.8 or max(growth.values()) > 12)


if __name__ == "__main__":
    sys.exit(main())
