#!/usr/bin/env python3
"""Checks that ten times the partitions, groups, connections or subscriptions cost at most 12 times as much.

Each load is served and recorded. The script then measures every query, the commands that concern the whole cluster,
the methods of the C++ and Python interfaces, and the programs that read the recording.
"""
from __future__ import annotations

import argparse
import http.client
import json
import os
import resource
import socket
import struct
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterable
from contextlib import ExitStack, chdir
from functools import partial
from pathlib import Path

from growth import Cost, batch_of, cost_of, cpu_seconds, peak_mib, serving, text_field

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "packages/python"))
from wavetank import Wavetank

LIMIT = 12
# A shorter time is mostly noise, so a row counts as if it had taken this long.
LEAST_SECONDS = 0.005
# A query counts with its fastest call. The first one also pays for memory that the process did not have yet.
CALLS = 3
PRODUCE, FETCH, COMMIT, OFFSETS, FIND, JOIN, SYNC = 0, 1, 8, 9, 10, 11, 14
ORDERS: dict[str, object] = {"topic": "orders"}
QUERIES: dict[str, dict[str, object]] = {
    f"get_{name}": {} for name in ("topics", "brokers", "storage", "losses", "groups", "transactions", "rules",
                                   "connections", "requests", "refusals", "clients", "status", "warnings",
                                   "test_result", "incidents", "deliveries", "overview", "live_view")
} | {f"get_{name}": ORDERS for name in ("topic", "partition", "partition_storage", "subscriptions")}
BROKER: dict[str, object] = {"broker": 1}
NAME: dict[str, object] = {"name": "orders"}
# Each series starts with the whole load.
COMMANDS: list[dict[str, dict[str, object]]] = [
    {"read_records": ORDERS, "dump": {}, "compact_topic": ORDERS, "advance": {"ms": 10_000}, "reset": {}},
    {"pause_broker": BROKER, "resume_broker": BROKER, "clear_topic": ORDERS, "delete_topic": NAME},
    {"crash_controller": {}, "restart_controller": {}, "crash_broker": BROKER, "restart_broker": BROKER},
]
PYTHON_CALLS: dict[str, Callable[[Wavetank], object]] = {
    "topics": Wavetank.topics, "transactions": Wavetank.transactions, "warnings": Wavetank.warnings,
    "records": lambda tank: tank.records("orders"),
    "each_partition": lambda tank: [tank.partition("orders", one.partition) for one in tank.records("orders")],
    "each_group": lambda tank: [tank.group(name) for name in tank.groups()],
    "dump": lambda tank: tank.dump("dump"), "story": Wavetank.story, "reset": Wavetank.reset,
}
READERS = (("replay",), ("report",), ("inspect", "--story"), ("convert",))


def sized(data: bytes) -> bytes:
    return struct.pack(">i", len(data)) + data


def listed(items: Iterable[bytes]) -> bytes:
    all_items = list(items)
    return struct.pack(">i", len(all_items)) + b"".join(all_items)


def of_orders(partitions: int, fields: Callable[[int], bytes]) -> bytes:
    return listed([text_field("orders") + listed(struct.pack(">i", one) + fields(one) for one in range(partitions))])


class Server:
    def __init__(self, addresses: dict[str, str], connections: ExitStack) -> None:
        self.kafka = addresses["kafka"]
        self.connections = connections
        self.control = http.client.HTTPConnection(addresses["control"].removeprefix("http://").rstrip("/"))
        connections.callback(self.control.close)

    def request(self, method: str, path: str, body: str | None = None) -> bytes:
        self.control.request(method, path, body)
        response = self.control.getresponse()
        content = response.read()
        assert response.status == 200, (path, content)
        return content

    def run(self, command: str, **fields: object) -> None:
        self.request("POST", f"/v1/commands/{command}", json.dumps(fields))


class KafkaClient:
    """It has one connection, which stays open until the load has been measured."""

    def __init__(self, server: Server, name: str) -> None:
        host, port = server.kafka.split(":")
        self.name = name
        self.peer = server.connections.enter_context(socket.create_connection((host, int(port))))
        self.responses = server.connections.enter_context(self.peer.makefile("rb"))

    def ask(self, api_key: int, version: int, body: bytes) -> bytes:
        self.peer.sendall(sized(struct.pack(">hhi", api_key, version, 0) + text_field(self.name) + body))
        return self.responses.read(struct.unpack(">i", self.responses.read(4))[0])[4:]

    def write(self, partitions: int) -> None:
        self.ask(PRODUCE, 3, struct.pack(">hhi", -1, -1, 30_000) + of_orders(partitions, lambda i: sized(batch_of(i))))

    def read(self, partitions: int, offset: int = 0) -> None:
        positions = of_orders(partitions, lambda _: struct.pack(">qi", offset, 1 << 20))
        assert b"00000000" in self.ask(FETCH, 4, struct.pack(">iiiib", -1, 0, 1, 1 << 24, 0) + positions)

    def consume(self, group: str, partitions: int) -> None:
        """Joins the group, and reads and commits the first record of each partition."""
        while self.ask(FIND, 0, text_field(group))[:2] != b"\0\0":
            pass
        subscription = b"\0\0" + listed([text_field("orders")]) + sized(b"")
        joined = self.ask(JOIN, 0, text_field(group) + struct.pack(">i", 45_000) + text_field("")
                          + text_field("consumer") + listed([text_field("range") + sized(subscription)]))
        assert joined[:2] == b"\0\0", joined
        # The only member is also the leader, whose id follows the name of the protocol.
        leader = joined[6 + len(text_field("range")):]
        member_id = leader[:2 + struct.unpack_from(">h", leader)[0]]
        member = text_field(group) + joined[2:6] + member_id
        assigned = of_orders(partitions, lambda _: b"")
        self.ask(SYNC, 0, member + listed([member_id + sized(b"\0\0" + assigned + sized(b""))]))
        self.ask(OFFSETS, 1, text_field(group) + assigned)
        self.read(partitions)
        offsets = of_orders(partitions, lambda _: struct.pack(">qh", 1, 0))
        assert self.ask(COMMIT, 2, member + struct.pack(">q", -1) + offsets)[-2:] == b"\0\0"


def partitions_of_group(server: Server, size: int) -> None:
    server.run("create_topic", name="orders", partitions=size)
    KafkaClient(server, "shop").write(size)
    KafkaClient(server, "billing").consume("billing", size)


def partitions_of_reader(server: Server, size: int) -> None:
    server.run("create_topic", name="orders", partitions=size)
    KafkaClient(server, "shop").write(size)
    KafkaClient(server, "audit").read(size)


def groups(server: Server, size: int) -> None:
    server.run("create_topic", name="orders")
    KafkaClient(server, "shop").write(1)
    for number in range(size):
        KafkaClient(server, f"worker-{number}").consume(f"group-{number}", 1)


def connections(server: Server, size: int) -> None:
    server.run("create_topic", name="orders")
    for number in range(size):
        client = KafkaClient(server, f"client-{number}")
        client.write(1)
        client.read(1, number)


def subscriptions(server: Server, size: int) -> None:
    server.run("create_topic", name="orders")
    names = [f"reader-{number}" for number in range(size)]
    for name in names:
        server.run("add_client", name=name, pulsar_consumer={"topic": "orders", "subscription": name})
    server.run("write_records", topic="orders", records=[{"value": f"order {number}"} for number in range(10)])
    for name in names:
        server.run("poll", client=name, count=10)
        server.run("acknowledge", client=name)


def late_acknowledgement(server: Server, size: int) -> None:
    server.run("create_topic", name="orders")
    server.run("add_client", name="mail", pulsar_consumer={"topic": "orders", "subscription": "mail"})
    for number in range(size):
        server.run("write_records", topic="orders", records=[{"value": f"order {number}"}])
        server.run("poll", client="mail", count=1)
    server.run("acknowledge", client="mail")


Load = Callable[[Server, int], None]
LOADS: dict[str, Load] = {each.__name__: each for each in (partitions_of_group, partitions_of_reader, groups,
                                                           connections, subscriptions, late_acknowledgement)}


def cost_in(pid: int, work: Callable[[], object]) -> Cost:
    before = cpu_seconds(pid)
    work()
    return cpu_seconds(pid) - before, peak_mib(pid)


def serve_load(program: str, load: Load, size: int, recording: str) -> dict[str, Cost]:
    flags = ("--brokers", "1", "--clock", "frozen", "--set", "group.initial.rebalance.delay.ms=0")
    with serving(program, *flags, "--record", recording) as (pid, addresses), ExitStack() as opened:
        server = Server(addresses, opened)
        server.run("track_requests", limit=10 * size)
        costs = {"serve": cost_in(pid, partial(load, server, size))}
        for query, fields in QUERIES.items():
            costs[query] = min(cost_in(pid, partial(server.run, query, **fields)) for _ in range(CALLS))
        return costs | {"story": cost_in(pid, partial(server.request, "GET", "/v1/story"))}


def run_commands(program: str, recording: str, commands: dict[str, dict[str, object]]) -> dict[str, Cost]:
    """They run in a resumed cluster, so that the recording has the load alone."""
    with serving(program, "--resume", recording, "--no-record") as (pid, addresses), ExitStack() as opened:
        server = Server(addresses, opened)
        return {name: cost_in(pid, partial(server.run, name, **fields)) for name, fields in commands.items()}


def call_python(program: str, recording: str) -> dict[str, Cost]:
    """The time is that of the server and the package together."""
    costs = {}
    with serving(program, "--resume", recording) as (pid, addresses), chdir(Path(recording).parent):
        tank = Wavetank(attach=addresses["control"])
        for name, call in PYTHON_CALLS.items():
            before = time.process_time()
            seconds, mib = cost_in(pid, partial(call, tank))
            costs[f"Python {name}"] = seconds + time.process_time() - before, mib
    return costs


def call_cpp(program: str, load: Load, size: int) -> dict[str, Cost]:
    with (subprocess.Popen(Path(program).with_name("embed_calls"), stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                           text=True) as process, ExitStack() as opened):
        def call(name: str) -> None:
            assert process.stdin is not None
            assert process.stdout is not None
            print(name, file=process.stdin, flush=True)
            assert process.stdout.readline().strip() == name

        assert process.stdout is not None
        addresses = json.loads(process.stdout.readline())
        server = Server(addresses, opened)
        server.run("track_requests", limit=10 * size)
        load(server, size)
        return {f"C++ {name}": cost_in(process.pid, partial(call, name)) for name in addresses["calls"].split()}


def costs_of(program: str, load: Load, size: int) -> dict[str, Cost]:
    with tempfile.TemporaryDirectory() as folder:
        recording = f"{folder}/run.wtj"
        costs = serve_load(program, load, size, recording)
        for commands in COMMANDS:
            costs |= run_commands(program, recording, commands)
        costs |= call_python(program, recording) | call_cpp(program, load, size)
        return costs | {" ".join(words): cost_of(program, *words, recording) for words in READERS}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True, help="the folder of the programs wavetank and embed_calls")
    parser.add_argument("--size", type=int, default=200, help="the smaller of the two sizes")
    parser.add_argument("--only", choices=LOADS, help="measure only this load")
    options = parser.parse_args()
    most_files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))
    program = os.path.abspath(os.path.join(options.bin, "wavetank"))
    worst = 0.0
    for name in [options.only] if options.only else LOADS:
        usual, large = (costs_of(program, LOADS[name], factor * options.size) for factor in (1, 10))
        for row, (seconds, mib) in usual.items():
            cpu, memory = large[row][0] / max(seconds, LEAST_SECONDS), large[row][1] / mib
            print(f"{name:21} {row:22} {seconds:7.3f} s to {large[row][0]:7.3f} s ({cpu:5.1f} times), "
                  f"{mib:4.0f} MiB to {large[row][1]:4.0f} MiB ({memory:4.1f} times)", flush=True)
            worst = max(worst, cpu, memory)
    return int(worst > LIMIT)


if __name__ == "__main__":
    sys.exit(main())
