"""Compares share consumption on Wavetank and kfake.

It needs Go and confluent-kafka 2.16. One consumer accepts records of 100 bytes from one partition.
"""
from __future__ import annotations

import argparse
import contextlib
import os
import pathlib
import statistics
import sys
import time

import targets
from confluent_kafka import Producer, ShareConsumer
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, NewTopic, ResourceType

ROUNDS = 5
LIMIT_S = 120


def cpu_seconds(pid: int) -> float:
    threads = pathlib.Path(f"/proc/{pid}/task").glob("*/schedstat")
    return sum(int(thread.read_text(encoding="ascii").split()[0]) for thread in threads) / 1e9


def fill(bootstrap: str, records: int) -> None:
    admin = AdminClient({"bootstrap.servers": bootstrap})
    admin.create_topics([NewTopic("jobs", 1, 1)])["jobs"].result(LIMIT_S)
    earliest = ConfigEntry("share.auto.offset.reset", "earliest", incremental_operation=AlterConfigOpType.SET)
    groups = [ConfigResource(ResourceType.GROUP, f"round-{number}", incremental_configs=[earliest])
              for number in range(ROUNDS)]
    for altered in admin.incremental_alter_configs(groups).values():
        altered.result(LIMIT_S)
    producer = Producer({"bootstrap.servers": bootstrap, "batch.num.messages": 100, "linger.ms": 20,
                         "queue.buffering.max.messages": records})
    for _ in range(records):
        producer.produce("jobs", b"x" * 100)
    if producer.flush(LIMIT_S):
        sys.exit("The records could not be produced.")


def consume(bootstrap: str, pid: int, group: str, records: int) -> tuple[float, float]:
    """Returns the records per second and the server's microseconds per record, after the first poll with records."""
    consumer = ShareConsumer({"bootstrap.servers": bootstrap, "group.id": group})
    consumer.subscribe(["jobs"])
    deadline = time.monotonic() + LIMIT_S
    first = received = 0
    began = cpu_before = 0.0
    while received < records:
        if time.monotonic() > deadline:
            sys.exit(f"Only {received} of {records} records were received.")
        received += len(consumer.poll(1.0))
        if not first:
            first, began, cpu_before = received, time.monotonic(), cpu_seconds(pid)
    result = (records - first) / (time.monotonic() - began), (cpu_seconds(pid) - cpu_before) * 1e6 / (records - first)
    consumer.close()
    return result


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("records", type=int, nargs="?", default=300_000)
    options = parser.parse_args()
    records = options.records
    cache = os.path.expanduser("~/.cache/wavetank")
    os.makedirs(cache, exist_ok=True)
    commands = {"wavetank": [options.program, "serve", "--no-record", "--exit-with-parent"],
                "kfake": [targets.build_kfake(cache), str(ROUNDS * LIMIT_S)]}
    results: dict[str, list[tuple[float, float]]] = {name: [] for name in commands}
    with contextlib.ExitStack() as stack:
        servers = {}
        for name, command in commands.items():
            servers[name] = targets.Target(name, command).start()
            stack.callback(servers[name].stop)
            fill(servers[name].bootstrap, records)
        # The servers take turns, so that a change in the machine's load hits both.
        for number in range(ROUNDS):
            for name, server in servers.items():
                results[name].append(consume(server.bootstrap, server.pids[0], f"round-{number}", records))
    print(f"| Server | Records per second (median of {ROUNDS}) | Server CPU per record, µs |\n|---|---|---|")
    for name, rounds in results.items():
        rates, costs = zip(*rounds, strict=False)
        print(f"| {name} | {statistics.median(rates):.0f} | {statistics.median(costs):.3f} |")


if __name__ == "__main__":
    main()
