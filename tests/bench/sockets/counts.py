#!/usr/bin/env python3
"""Counts what each record costs the client and the server in system calls, wake-ups and context switches.

  counts.py --bin build/profiled/bin/packaged

It needs perf with the right to read tracepoints. `./dev bench targets` builds the programs.
"""
from __future__ import annotations

import argparse
import json
import os
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import targets

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from pulsar import run as pulsar

EVENTS = {"raw_syscalls:sys_enter": "calls", "sched:sched_waking": "wake-ups", "context-switches": "switches",
          "task-clock": "CPU µs"}


def perf(output: Path, *rest: str) -> list[str]:
    return ["perf", "stat", "-x", ",", "-o", str(output), "-e", ",".join(EVENTS), *rest]


def read_counts(output: Path) -> list[float]:
    rows = [line.split(",") for line in output.read_text().splitlines() if "," in line]
    return [float(value) * (1000 if unit == "msec" else 1) for value, unit, *_ in rows]


def measure(start: Callable[[], Any], load: Callable[[str], list[str]]) -> list[float]:
    """Returns the rate, and the counts for one record, first of the client and then of the server."""
    server = start()
    with tempfile.TemporaryDirectory() as folder:
        of_client, of_server = Path(folder, "client"), Path(folder, "server")
        with subprocess.Popen(perf(of_server, "-p", str(server.pids[0]))) as watcher:
            try:
                time.sleep(0.3)  # perf does not say when it has attached.
                printed = subprocess.check_output(perf(of_client, "--", *load(server.bootstrap)), text=True)
            finally:
                watcher.send_signal(signal.SIGINT)
                watcher.wait()
                server.stop()
        if printed.startswith("{"):
            records, seconds = (json.loads(printed)[field] for field in ("requests", "seconds"))
        else:
            records, seconds = map(float, printed.split()[-2:])
        return [records / seconds, *(count / records for count in read_counts(of_client) + read_counts(of_server))]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--bin", required=True, type=os.path.abspath, help="the folder with the built programs")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--cache", default=os.path.join(tempfile.gettempdir(), "wavetank-bench-cache", "pulsar"))
    options = parser.parse_args()
    binaries, python = options.bin, pulsar.client(options.cache)
    kafka = {target.name: target.start for target in targets.open_targets(binaries, [], "")[0]
             if target.name in ("wavetank", "limit")}
    brokers = {"wavetank": pulsar.wavetank(f"{binaries}/wavetank"), "pulsar-lite": pulsar.pulsar_lite(options.cache)}
    raw = ["--connections", "32", "--warmup", "0", "--requests", "10000000", "--seconds", "2"]
    loads: list[tuple[str, dict[str, Any], Callable[[str], list[str]]]] = [
        ("raw 32", kafka, lambda address: [f"{binaries}/raw_loader", address, *raw]),
        ("Python", brokers, lambda url: [python, "-B", f"{pulsar.HERE}/load.py", url, "unbatched", "2"]),
        ("pulsar_loader", brokers, lambda url: [f"{binaries}/pulsar_loader", url, "1000", "2000000", "2"])]
    print(f"{'':38}{'client':>10}{'':30}{'server':>10}")
    print(f"{'':28}{'rate':>10}" + "".join(f"{name:>10}" for name in 2 * list(EVENTS.values())))
    for name, servers, load in loads:
        rounds = [[measure(start, load) for start in servers.values()] for _ in range(options.rounds)]
        for server, results in zip(servers, zip(*rounds, strict=False), strict=False):
            rate, *counts = map(statistics.median, zip(*results, strict=False))
            print(f"{name + ', ' + server:28}{rate:10.0f}" + "".join(f"{count:10.3f}" for count in counts))


if __name__ == "__main__":
    main()
