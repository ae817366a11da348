#!/usr/bin/env python3
"""Compares the replicated log with the shared log, with kfake and with three real brokers.

It measures acks=all with three replicas, the memory of stored records, and how fast an idle cluster skips time.
docs/development/benchmarks.md explains the figures. The exit code is 1 if a measurement fails or a target is missed.

  replicated.py --bin build/release/bin --with kfake --with real-kafka
"""
from __future__ import annotations

import argparse
import json
import os
import statistics
import subprocess
import sys
import tempfile
import time
import urllib.request
from typing import Any

import run
import table
import targets as servers

Cells = dict[str, list[dict[str, Any]]]
Goal = tuple[str, float | None, str, float]

LOADS = [(f"raw {n} acks=all", ["--connections", str(n), "--acks", "-1", "--replication", "3"]) for n in (1, 8, 32)]
LOADS += [("single", ["single", "--records", "200000"]), ("bulk 100 B", ["bulk", "--records", "1500000"])]
# Each tuple holds the bytes of a record and the number of batches. A batch has one record, which is the worst case.
STORED = [(100, 200_000), (1000, 50_000)]
IDLE_PARTITIONS = [1, 1000]
IDLE_MS = 24 * 3_600_000
WARM_UP_S = 4.0


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--bin", required=True, help="the folder with the built programs")
    parser.add_argument("--with", dest="extra", action="append", default=[], choices=["kfake", "real-kafka"])
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=float, default=1.0, help="the length of one measurement")
    parser.add_argument("--cache", default=os.path.join(tempfile.gettempdir(), "wavetank-bench-cache"))
    parser.add_argument("--markdown", action="store_true")
    # Pinning three real brokers to one CPU would favour the servers that have one process.
    parser.set_defaults(pin="none")
    return parser.parse_args()


def wavetank(options: argparse.Namespace, kind: str, *more: str) -> servers.Target:
    program = os.path.join(options.bin, "wavetank")
    command = [program, "serve", "--no-record", "--log-kind", kind, "--set", "default.replication.factor=3", *more]
    return servers.Target(kind, command)


def rates(options: argparse.Namespace) -> dict[str, Cells]:
    targets: list[Any] = [wavetank(options, "replicated"), wavetank(options, "shared")]
    if "kfake" in options.extra:
        targets.append(servers.Target("kfake", [servers.build_kfake(options.cache), str(servers.LIFE_S)]))
    results: dict[str, Cells] = {}
    number = 0
    try:
        if "real-kafka" in options.extra:
            targets.append(servers.RealKafka(brokers=3))
            warm_up = argparse.Namespace(**{**vars(options), "seconds": WARM_UP_S})
            for load, words in LOADS:
                number += 1
                print(f"{load}: warming up real-kafka", file=sys.stderr)
                run.measure(warm_up, targets[-1], load, words, number)
        for load, words in LOADS:
            for round_number in range(options.rounds):
                print(f"{load}: round {round_number + 1} of {options.rounds}", file=sys.stderr)
                for target in targets if round_number % 2 == 0 else targets[::-1]:
                    number += 1
                    figures = run.measure(options, target, load, words, number)
                    results.setdefault(load, {}).setdefault(target.name, []).append(figures)
    finally:
        for target in targets:
            target.close()
    return results


def bytes_per_batch(options: argparse.Namespace, kind: str, record_bytes: int, batches: int) -> float:
    server = wavetank(options, kind).start()
    try:
        before_kib = server.memory_kib()
        command = [os.path.join(options.bin, "raw_loader"), server.bootstrap, "--replication", "3", "--acks", "-1",
                   "--connections", "8", "--bytes", str(record_bytes), "--warmup", "0", "--requests", str(batches),
                   "--seconds", "100"]
        subprocess.run(command, capture_output=True, timeout=120, check=True)
        return float(server.memory_kib() - before_kib) * 1024 / batches
    finally:
        server.stop()


def virtual_seconds_per_second(options: argparse.Namespace, kind: str, partitions: int) -> float:
    server = wavetank(options, kind, "--clock", "frozen", "--topic", f"idle:{partitions}:3").start()
    try:
        request = urllib.request.Request(f"{server.control}/v1/advance", json.dumps({"ms": IDLE_MS}).encode())
        begin = time.monotonic()
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=120):
            return IDLE_MS / 1000 / (time.monotonic() - begin)
    finally:
        server.stop()


def rate_rows(results: dict[str, Cells], goals: list[Goal]) -> list[list[str]]:
    rows = [["Load", "Records/s", "÷ shared", "÷ kfake", "÷ Kafka", "Server CPU µs", "Kafka's CPU µs"]]
    for load, cells in results.items():
        shared, kfake, real = (table.ratio(cells, "replicated", (name,)) for name in ("shared", "kfake", "real-kafka"))
        cpu = [table.median(cells.get(name, []), "server_cpu_us") for name in ("replicated", "real-kafka")]
        rate = table.median(cells["replicated"], "rate")
        rows.append([load, *map(table.number, [rate, shared, kfake, real, *cpu])])
        goals += [(f"{load}: rate ÷ kfake", kfake, "at least", 1.0), (f"{load}: rate ÷ Kafka", real, "at least", 3.0)]
    return rows


def kind_rows(options: argparse.Namespace, goals: list[Goal]) -> list[list[str]]:
    rows = [["Measurement", "replicated", "shared", "Ratio"]]

    def add(what: str, pairs: list[list[float]], bound: str, limit: float) -> None:
        ratio = statistics.median(replicated / shared for replicated, shared in pairs)
        sides = (table.number(statistics.median(side), 0) for side in zip(*pairs, strict=True))
        rows.append([what, *sides, table.number(ratio)])
        goals.append((what, ratio, bound, limit))

    kinds = ("replicated", "shared")
    for record_bytes, batches in STORED:
        pair = [bytes_per_batch(options, kind, record_bytes, batches) for kind in kinds]
        add(f"Resident bytes per record of {record_bytes} bytes", [pair], "at most", 1.5)
    for partitions in IDLE_PARTITIONS:
        pairs = [[virtual_seconds_per_second(options, kind, partitions) for kind in kinds]
                 for _ in range(options.rounds)]
        add(f"Idle virtual seconds per second, partitions: {partitions}", pairs, "at least", 0.5)
    return rows


def main() -> int:
    options = arguments()
    os.makedirs(options.cache, exist_ok=True)
    print(run.machine(options))
    goals: list[Goal] = []
    try:
        results = rates(options)
        for rows in (rate_rows(results, goals), kind_rows(options, goals)):
            print("\n" + table.grid(rows, options.markdown))
    except (servers.Unavailable, subprocess.SubprocessError, OSError) as error:
        sys.exit(f"replicated.py: {error}")
    problems = table.problems(results)
    problems += [f"{what} is {value:.2f}, and the target is {bound} {limit:g}" for what, value, bound, limit in goals
                 if value is not None and (value < limit if bound == "at least" else value > limit)]
    print("\n" + ("\n".join(problems) or "Every measured target is met."))
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
