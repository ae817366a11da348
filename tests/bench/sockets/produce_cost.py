#!/usr/bin/env python3
"""Counts the server's instructions for each kind of produce, and its memory for one record. It needs valgrind.

  python3 tests/bench/sockets/produce_cost.py build/release/bin/wavetank [OTHER_PROGRAM…]

Each produce has one record of 100 bytes for each of its partitions, and goes to the only broker. The ratios are to
the plain produce of the same program. No figure depends on how busy the machine is.
"""
from __future__ import annotations

import argparse
import struct
import tempfile
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import callgrind
from coordinators import RETRY, Peer
from endurance import Tank, write
from fairness import produce_batch, record_batch, text

TOPIC = "t"
TRANSACTIONAL_ID = "writer"
WARM_UP, COUNTED = 200, 2000
RECORDS = 200_000
SECURITY = ["--security-protocol", "SASL_PLAINTEXT", "--sasl-user", "admin:secret", "--sasl-user", "writer:secret",
            "--set", "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "--set", "super.users=User:admin"]


@dataclass(frozen=True)
class Kind:
    partitions: int = 1
    acls: int = 0  # With any, the client also logs in.
    transactional: bool = False


KINDS = {"plain": Kind(), "SASL and ACLs": Kind(acls=10), "transaction": Kind(transactional=True),
         "2 partitions": Kind(partitions=2), "8 partitions": Kind(partitions=8)}


def error_at(response: bytes, position: int) -> int:
    return int(struct.unpack_from(">h", response, position)[0])


def require_success(what: str, error: int) -> None:
    if error != 0:
        raise RuntimeError(f"{what} failed with the error {error}")


def logged_in(address: str, user: str) -> Peer:
    peer = Peer(address)
    require_success("SaslHandshake", error_at(peer.ask(17, 1, text("PLAIN")), 0))
    secret = f"\0{user}\0secret".encode()
    require_success("SaslAuthenticate", error_at(peer.ask(36, 0, struct.pack(">i", len(secret)) + secret), 0))
    return peer


def create_acls(admin: Peer, count: int) -> None:
    """One ACL lets the writer write. The others, in turn, name other topics, prefixes, and other users of its topic."""
    topic, literal, prefixed, every_operation, allow = 2, 3, 4, 2, 3
    others = [[(f"{TOPIC}-{n}", literal, "writer"), (f"{TOPIC}{n}", prefixed, "writer"),
               (TOPIC, literal, f"user-{n}")][n % 3] for n in range(count - 1)]
    acls = [bytes([topic]) + text(name) + bytes([pattern]) + text(f"User:{user}") + text("*") +
            bytes([every_operation, allow]) for name, pattern, user in [*others, (TOPIC, literal, "writer")]]
    response = admin.ask(30, 1, struct.pack(">i", count) + b"".join(acls))
    position = 8
    for _ in acls:
        error, message_bytes = struct.unpack_from(">hh", response, position)
        require_success("CreateAcls", error)
        position += 4 + max(message_bytes, 0)


def ask_coordinator(what: str, request: Callable[[], bytes], error_position: int) -> bytes:
    while error_at(response := request(), error_position) in RETRY:
        time.sleep(0.05)
    require_success(what, error_at(response, error_position))
    return response


def begin_transaction(peer: Peer) -> tuple[int, int]:
    """Returns the producer's id and epoch."""
    name = text(TRANSACTIONAL_ID)
    ask_coordinator("FindCoordinator", lambda: peer.ask(10, 1, name + b"\1"), 4)
    response = ask_coordinator("InitProducerId", lambda: peer.ask(22, 1, name + struct.pack(">i", 900_000)), 4)
    producer_id, epoch = struct.unpack_from(">qh", response, 6)
    partition = struct.pack(">qhi", producer_id, epoch, 1) + text(TOPIC) + struct.pack(">ii", 1, 0)
    ask_coordinator("AddPartitionsToTxn", lambda: peer.ask(24, 1, name + partition), -2)
    return producer_id, epoch


def requests_of(kind: Kind, peer: Peer, count: int) -> list[bytes]:
    if not kind.transactional:
        return [produce_batch(TOPIC, record_batch(100), kind.partitions)] * count
    producer, is_transactional = begin_transaction(peer), 0x10
    return [produce_batch(TOPIC, record_batch(100, is_transactional, producer, sequence), 1, TRANSACTIONAL_ID)
            for sequence in range(count)]


def send(peer: Peer, requests: list[bytes], first_offset: int) -> None:
    for expected, request in enumerate(requests, first_offset):
        peer.socket.sendall(request)
        for error, offset in struct.iter_unpack(">4xhq16x", peer.receive()[10 + len(TOPIC):-4]):
            require_success("Produce", error)
            if offset != expected:
                raise RuntimeError(f"a record got the offset {offset} instead of {expected}")


def instructions(program: str, kind: Kind, profile: Path, counted: int = COUNTED) -> float:
    """Returns the instructions of one produce, divided by its partitions."""
    flags = ["--brokers", "1", "--topic", f"{TOPIC}:{kind.partitions}", *(SECURITY if kind.acls else [])]
    with callgrind.serving(profile, program, *flags) as server:
        address = server.addresses["kafka"]
        if kind.acls:
            create_acls(logged_in(address, "admin"), kind.acls)
        peer = logged_in(address, "writer") if kind.acls else Peer(address)
        requests = requests_of(kind, peer, WARM_UP + counted)
        send(peer, requests[:WARM_UP], 0)
        with server.counting():
            send(peer, requests[WARM_UP:], WARM_UP)
        peer.close()
    return callgrind.total(profile) / counted / kind.partitions


def instructions_with_fetch(program: str, profile: Path, counted: int = COUNTED) -> float:
    """Returns the instructions of one plain produce and of the fetch that reads its record."""
    with callgrind.serving(profile, program, "--brokers", "1", "--topic", TOPIC) as server:
        peer = Peer(server.addresses["kafka"])
        produce = requests_of(Kind(), peer, 1)
        head = struct.pack(">iiiibi", -1, 0, 0, 1 << 20, 0, 1) + text(TOPIC)

        def exchange(offsets: range) -> None:
            for offset in offsets:
                send(peer, produce, offset)
                if len(peer.ask(1, 4, head + struct.pack(">iiqi", 1, 0, offset, 1 << 20))) < 200:
                    raise RuntimeError(f"the fetch at offset {offset} got no record")

        exchange(range(WARM_UP))
        with server.counting():
            exchange(range(WARM_UP, WARM_UP + counted))
        peer.close()
    return callgrind.total(profile) / counted


def bytes_per_record(program: str, records: int = RECORDS) -> float:
    with Tank(program, 3, "--topic", TOPIC) as tank:
        peer = Peer(tank.brokers[tank.partition(TOPIC)["leader"] - 1])
        write(peer, TOPIC, records // 10)
        before_mib = tank.memory()
        write(peer, TOPIC, records)
        return float(tank.memory() - before_mib) * 2**20 / records


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", action="append", choices=[*KINDS, "fetch", "memory"],
                        help="measure only this; repeatable")
    parser.add_argument("--profiles", type=Path, help="keep callgrind's files in this folder")
    parser.add_argument("programs", nargs="+")
    options = parser.parse_args()
    chosen = options.only or [*KINDS, "fetch", "memory"]
    with tempfile.TemporaryDirectory() as scratch:
        folder = options.profiles or Path(scratch)
        folder.mkdir(parents=True, exist_ok=True)
        for number, program in enumerate(options.programs, 1):
            print(program)
            costs = {}
            for name in (name for name in KINDS if name in chosen):
                costs[name] = instructions(program, KINDS[name], folder / f"{number}.{name.replace(' ', '_')}")
                ratio = f" ({costs[name] / costs['plain']:.2f} times)" if "plain" in costs else ""
                print(f"  {name:14}{costs[name]:9,.0f} instructions per partition{ratio}", flush=True)
            if "fetch" in chosen:
                cost = instructions_with_fetch(program, folder / f"{number}.fetch")
                print(f"  {'fetch':14}{cost:9,.0f} instructions with its produce", flush=True)
            if "memory" in chosen:
                print(f"  {'memory':14}{bytes_per_record(program):9,.0f} bytes per record", flush=True)


if __name__ == "__main__":
    main()
