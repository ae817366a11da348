#!/usr/bin/env python3
"""Checks that each measured operation needs at most 15 times the CPU time and memory for ten times the input.

Diagnosing and converting a recording may need only 12 times as much. A restart is measured in instructions, with
valgrind, because only the smaller cluster fits into the processor's cache.
"""
from __future__ import annotations

import argparse
import http.client
import json
import os
import socket
import struct
import subprocess
import sys
import tempfile
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path

LIMIT = 15
LIMITS = {"diagnose": 12, "convert": 12, "convert_raw": 12}
# The schema registry takes no more than this.
MAX_VERSIONS = 5000
MAX_CHAIN = 100
# The first crash moves the broker's leaders, and the later ones only its replicas.
RESTARTS = 3
Cost = tuple[float, float]  # CPU seconds and MiB


@contextmanager
def serving(program: str, *flags: str) -> Iterator[tuple[int, dict[str, str]]]:
    with subprocess.Popen([program, "serve", "--exit-with-parent", *flags], stdout=subprocess.PIPE) as process:
        try:
            assert process.stdout is not None
            yield process.pid, json.loads(process.stdout.readline())
        finally:
            process.terminate()


def cost_of(*command: str) -> Cost:
    with tempfile.TemporaryFile("w+") as errors:
        with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=errors) as process:
            _, status, usage = os.wait4(process.pid, 0)
        if status != 0:
            errors.seek(0)
            sys.exit(f"{errors.read()}{' '.join(command)} failed with the status {status}")
    return usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024


def cpu_seconds(pid: int) -> float:
    return sum(int(path.read_text().split()[0]) for path in Path(f"/proc/{pid}/task").glob("*/schedstat")) / 1e9


def peak_mib(pid: int) -> float:
    peak = next(line for line in Path(f"/proc/{pid}/status").read_text().splitlines() if "VmHWM" in line)
    return int(peak.split()[1]) / 1024


def post(addresses: dict[str, str], path: str, body: dict[str, object]) -> dict[str, object]:
    with urllib.request.urlopen(addresses["control"] + path, data=json.dumps(body).encode()) as response:
        return dict(json.load(response))


def move_leaders(program: str, _: Path, size: int) -> Cost:
    with serving(program, "--clock", "frozen", "--topic", f"orders:{size}") as (pid, addresses):
        before = cpu_seconds(pid)
        assert post(addresses, "/v1/leaders/move", {})["moved"] == size
        return cpu_seconds(pid) - before, peak_mib(pid)


def numbered_topics(size: int) -> list[str]:
    return [word for number in range(size) for word in ("--topic", f"t{number}")]


def restart_repeatedly(addresses: dict[str, str]) -> None:
    """A broker crashes, the others take over its topics, and it comes back."""
    for _ in range(RESTARTS):
        for command in ("crash_broker", "restart_broker"):
            post(addresses, f"/v1/commands/{command}", {"broker": 1})
            post(addresses, "/v1/advance", {"ms": 1000})


def restart(program: str, _: Path, size: int) -> Cost:
    with serving(program, "--clock", "frozen", *numbered_topics(size)) as (pid, addresses):
        before = cpu_seconds(pid)
        restart_repeatedly(addresses)
        return cpu_seconds(pid) - before, peak_mib(pid)


def restart_instructions(program: str, folder: Path, size: int) -> Cost:
    """Returns billions of instructions in place of the seconds."""
    counts = folder / f"{size}.callgrind"
    command = ["valgrind", "--quiet", "--tool=callgrind", "--instr-atstart=no", f"--callgrind-out-file={counts}",
               program, "serve", "--no-record", "--clock", "frozen", *numbered_topics(size)]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as server:
        try:
            assert server.stdout is not None
            addresses = json.loads(server.stdout.readline())
            subprocess.run(["callgrind_control", "-i", "on", str(server.pid)], capture_output=True, check=True)
            restart_repeatedly(addresses)
            subprocess.run(["callgrind_control", "-i", "off", str(server.pid)], capture_output=True, check=True)
        finally:
            server.terminate()
    total = next(line for line in counts.read_text().splitlines() if line.startswith("totals:"))
    return int(total.split()[1]) / 1e9, restart(program, folder, size)[1]


def report(program: str, folder: Path, size: int) -> Cost:
    recording = str(folder / f"{size}.wtj")
    with serving(program, "--topic", f"orders:{size}", "--record", recording) as (_, addresses):
        host, port = addresses["kafka"].split(",")[0].split(":")
        with socket.create_connection((host, int(port))) as peer, peer.makefile("rb") as responses:
            for number in range(size // 2):
                peer.sendall(struct.pack(">ihhih", 10, 18, 0, number, -1))  # ApiVersions
                responses.read(struct.unpack(">i", responses.read(4))[0])
    return cost_of(program, "report", recording)


def crc32c(data: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x82F63B78 if crc & 1 else 0)
    return crc ^ 0xFFFFFFFF


def text_field(text: str) -> bytes:
    return struct.pack(">h", len(text)) + text.encode()


def batch_of(number: int) -> bytes:
    """Returns a batch without a producer id, whose one record has a value of eight bytes."""
    record = b"\x1c\0\0\0\x01\x10" + b"%08d" % number + b"\0"
    checked = struct.pack(">hiqqqhii", 0, 0, number + 1, number + 1, -1, -1, -1, 1) + record
    return struct.pack(">qiibI", 0, len(checked) + 9, -1, 2, crc32c(checked)) + checked


def record_traffic(program: str, recording: str, records: int, *, looks_up_time: bool = False) -> None:
    """A client writes, reads and commits each record by itself, and retries every hundredth after an error."""
    orders = struct.pack(">i", 1) + text_field("orders") + struct.pack(">ii", 1, 0)
    produce = struct.pack(">hhi", -1, -1, 30_000) + orders + struct.pack(">i", len(batch_of(0)))
    fetch = struct.pack(">iiiib", -1, 0, 1, 1 << 20, 0) + orders
    commit = text_field("billing") + struct.pack(">ihq", -1, 0, -1) + orders
    with serving(program, "--brokers", "1", "--topic", "orders", "--record", recording) as (_, addresses):
        # Raw steps repeat a duplicate even without its fault, so `convert` would prefer simulated clients.
        struck = "OffsetCommit" if looks_up_time else "Produce"
        post(addresses, "/v1/rules", {"point": "kafka.request.received", "api": struck, "every": 100,
                                      "action": "answer_after", "error": "REQUEST_TIMED_OUT"})
        host, port = addresses["kafka"].split(":")
        with socket.create_connection((host, int(port))) as peer, peer.makefile("rb") as responses:
            def ask(api_key: int, version: int, body: bytes) -> bytes:
                frame = struct.pack(">hhi", api_key, version, 0) + text_field("shop") + body
                peer.sendall(struct.pack(">i", len(frame)) + frame)
                return responses.read(struct.unpack(">i", responses.read(4))[0])[4:]

            while ask(10, 0, text_field("billing"))[:2] != b"\0\0":  # FindCoordinator
                pass
            ask(9, 1, text_field("billing") + orders)  # OffsetFetch
            position = 0
            for number in range(records):
                batch, error = batch_of(number), 1
                while error:
                    error, offset = struct.unpack_from(">hq", ask(0, 3, produce + batch), len(orders))
                ask(1, 4, fetch + struct.pack(">qi", position, 1 << 20))
                position = offset + 1
                ask(8, 2, commit + struct.pack(">qh", position, 0))
            if looks_up_time:
                ask(2, 1, struct.pack(">i", -1) + orders + struct.pack(">q", records // 2))  # ListOffsets


def diagnose(program: str, folder: Path, size: int) -> Cost:
    recording = str(folder / f"{size}.wtj")
    record_traffic(program, recording, size)
    story = subprocess.run([program, "inspect", "--story", recording], capture_output=True, check=True)
    assert size < 100 or b"has stored a duplicate" in story.stderr
    return cost_of(program, "report", recording)


def convert(program: str, folder: Path, size: int) -> Cost:
    recording = str(folder / f"{size}.wtj")
    record_traffic(program, recording, size)
    return cost_of(program, "convert", recording)


def convert_raw(program: str, folder: Path, size: int) -> Cost:
    """Simulated producers write other timestamps, so one lookup by time turns every request into a raw step."""
    recording, scenario = str(folder / f"{size}.wtj"), folder / f"{size}.textproto"
    record_traffic(program, recording, size, looks_up_time=True)
    cost = cost_of(program, "convert", recording, "-o", str(scenario))
    assert scenario.read_text().count('api: "Produce"') >= size
    return cost


def judge(program: str, folder: Path, size: int) -> Cost:
    events: list[dict[str, object]] = [{"event": "client", "client": "shop", "idempotent": True},
                                       {"event": "client", "client": "audit", "reads_all": True}]
    events += [{"event": "send", "client": "shop", "topic": "orders", "value": str(i)} for i in range(5 * size)]
    events += [{"event": "read", "client": "audit", "topic": "orders", "partition": i, "offset": 0, "value": str(i)}
               for i in range(50)]
    history = folder / f"{size}.jsonl"
    history.write_text("".join(json.dumps(event) + "\n" for event in events))
    return cost_of(program, "judge", str(history))


def schema_text(kind: str, name: str, doc: str, fields: int, imported: str | None) -> str:
    names = [f"field{number}" for number in range(fields)]
    if kind == "AVRO":
        members: list[object] = [{"name": each, "type": "string"} for each in names]
        members += [{"name": "inner", "type": ["null", imported], "default": None}] if imported else []
        return json.dumps({"type": "record", "name": name, "doc": doc, "fields": members})
    if kind == "JSON":
        properties = {each: {"type": "string"} for each in names} | ({"inner": {"$ref": imported}} if imported else {})
        return json.dumps({"type": "object", "title": name, "description": doc, "properties": properties})
    head = f'syntax = "proto3"; option go_package = "{doc}";' + (f'import "{imported}";' if imported else "")
    body = "".join(f"string {each} = {number};" for number, each in enumerate(names, 2))
    return f"{head} message {name} {{ {body} {f'{imported} inner = 1;' if imported else ''} }}"


def cost_of_registering(program: str, requests: list[tuple[str, dict[str, object]]]) -> Cost:
    with serving(program) as (pid, addresses):
        connection = http.client.HTTPConnection(addresses["registry"].removeprefix("http://"))
        before = cpu_seconds(pid)
        for number, (subject, body) in enumerate(requests, 1):
            connection.request("POST", f"/subjects/{subject}/versions", json.dumps(body).encode())
            response = json.load(connection.getresponse())
            assert response.get("id") == number, response
        return cpu_seconds(pid) - before, peak_mib(pid)


def schema_versions(kind: str, program: str, _: Path, size: int) -> Cost:
    texts = [schema_text(kind, "Order", f"v{number}", 10, None) for number in range(min(size // 2, MAX_VERSIONS))]
    return cost_of_registering(program, [("orders", {"schemaType": kind, "schema": text}) for text in texts])


def schema_chain(kind: str, program: str, _: Path, size: int) -> Cost:
    requests: list[tuple[str, dict[str, object]]] = []
    imported = None
    for number in range(min(max(size // 100, 1), MAX_CHAIN)):
        name = f"Link{number}"
        references = [{"name": imported, "subject": imported, "version": 1}] if imported else []
        requests.append((name, {"schemaType": kind, "schema": schema_text(kind, name, "", 50, imported),
                                "references": references}))
        imported = name
    return cost_of_registering(program, requests)


Measure = Callable[[str, Path, int], Cost]
MEASURES: dict[str, Measure] = {each.__name__: each
                                for each in (move_leaders, restart, report, diagnose, convert, convert_raw, judge)}
MEASURES |= {f"{each.__name__} {kind}": partial(each, kind)
             for each in (schema_versions, schema_chain) for kind in ("AVRO", "JSON", "PROTOBUF")}


def costs(measure: Measure, program: str, size: int) -> tuple[Cost, Cost]:
    """Returns the cost at this size and at ten times this size."""
    with tempfile.TemporaryDirectory() as folder:
        return measure(program, Path(folder), size), measure(program, Path(folder), 10 * size)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True, help="the folder of the wavetank program")
    parser.add_argument("--size", type=int, default=1000, help="the usual number of partitions, topics or records")
    parser.add_argument("--only", default="", help="measure only the operations whose name contains this")
    options = parser.parse_args()
    names = [name for name in MEASURES if options.only in name]
    if not names:
        parser.error(f"no operation has '{options.only}' in its name; they are {', '.join(MEASURES)}")
    worst = 0.0
    for name in names:
        measure, unit = (restart_instructions, "G") if name == "restart" else (MEASURES[name], "s")
        usual, large = costs(measure, os.path.join(options.bin, "wavetank"), options.size)
        cpu, memory = large[0] / usual[0], large[1] / usual[1]
        print(f"{name:24} {usual[0]:7.3f} {unit} to {large[0]:7.3f} {unit} ({cpu:4.1f} times), "
              f"{usual[1]:4.0f} MiB to {large[1]:4.0f} MiB ({memory:4.1f} times)", flush=True)
        worst = max(worst, max(cpu, memory) / LIMITS.get(name, LIMIT))
    return int(worst > 1)


if __name__ == "__main__":
    sys.exit(main())
