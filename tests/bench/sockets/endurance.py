#!/usr/bin/env python3
"""What is left of what has been: requests while the clock stands still, records that were deleted, topics that are gone, a
long log. docs/development/benchmarks.md says what should come of it.

  endurance.py --bin DIR [--only PART]

Everything this starts ends with it."""
import argparse
import json
import os
import struct
import subprocess
import sys
import time
import urllib.error
import urllib.request

import targets as servers
from coordinators import GROUP, Peer, commit, coordinator
from fairness import produce, text


class Tank:
    def __init__(self, program, brokers=1, *more):
        command = [program, "serve", "--no-record", "--brokers", str(brokers), *more]
        process = subprocess.Popen(command, stdout=subprocess.PIPE, preexec_fn=servers._die_with_parent)
        self.server = servers.Server("", [process.pid], process)
        about = json.loads(process.stdout.readline())
        self.control, self.brokers = about["control"], about["kafka"].split(",")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.server.stop()

    def call(self, path, body=None):
        request = urllib.request.Request(self.control + path, None if body is None else json.dumps(body).encode())
        with urllib.request.urlopen(request, timeout=60) as answer:
            return json.load(answer)

    def partition(self, topic):
        return self.call(f"/v1/topics/{topic}/partitions/0")

    def memory(self):
        return self.server.memory_kib() / 1024


def write(peer, topic, count):
    """One record of 100 bytes a request, many on the way; all must be taken. Returns the offset of the last one."""
    together = min(count, 1000)
    requests = produce(topic, 100) * together
    answer = struct.Struct(f">{4 + 4 + 4 + 2 + len(topic) + 4 + 4}xhq20x")
    offset = -1
    peer.socket.sendall(requests)
    for number in range(0, count, together):
        if number + together < count:
            peer.socket.sendall(requests)
        for error, next_offset in answer.iter_unpack(peer.file.read(answer.size * together)):
            if error or next_offset <= offset:
                sys.exit(f"error {error}, offset {next_offset} after {offset}")
            offset = next_offset
    return offset


def first_answer(tank, topic):
    """Milliseconds until a record is taken again, by whoever leads."""
    began = time.perf_counter()
    while True:
        try:
            leader = tank.partition(topic)["leader"]
            if leader > 0:
                peer = Peer(tank.brokers[leader - 1])
                peer.socket.sendall(produce(topic, 100))
                answer = peer.receive()
                peer.close()
                if struct.unpack_from(">h", answer, 14 + len(topic)) == (0,):
                    return (time.perf_counter() - began) * 1e3
        except (OSError, urllib.error.HTTPError):
            pass
        time.sleep(0.001)


def frozen(program):
    with Tank(program, 1, "--clock", "frozen", "--topic", "t") as tank:
        before, began = tank.call("/v1/status")["time_ns"], time.monotonic()
        last = write(Peer(tank.brokers[0]), "t", 2_000_000)
        seconds, moved = time.monotonic() - began, tank.call("/v1/status")["time_ns"] - before
        finding = tank.call("/v1/finding")["finding"]
        print(f"while the clock stood still: {last + 1} produces in {seconds:.0f} s, the clock moved by {moved} ns, "
              f"finding {finding}", flush=True)


def retention(program):
    with Tank(program) as tank:
        tank.call("/v1/topics", {"name": "t", "configs": {"retention.ms": "60000"}})
        peer = Peer(tank.brokers[0])
        for number in range(5):
            write(peer, "t", 200_000)
            full = tank.memory()
            tank.call("/v1/advance", {"ms": 900_000})
            now = tank.partition("t")
            print(f"round {number + 1} of 200000 records: {full:.1f} MiB, after retention {tank.memory():.1f} MiB with "
                  f"{now['leo'] - now['log_start']} records", flush=True)


def all_done(answer, has_messages):
    """Whether CreateTopics 2 or DeleteTopics 1 tells no error."""
    at, done = 8, True
    for _ in range(struct.unpack_from(">i", answer, 4)[0]):
        at += 2 + struct.unpack_from(">h", answer, at)[0]
        done &= struct.unpack_from(">h", answer, at) == (0,)
        at += 4 if has_messages else 2  # a message is null where there is no error
    return done and at == len(answer)


def topics(program):
    with Tank(program, 1, "--topic", "orders:10") as tank:
        _, group = coordinator(tank.brokers[0], "group", GROUP)
        group.ask(*commit(0))
        peer = Peer(tank.brokers[0])
        for first in range(0, 20_000, 100):
            names = [text(f"gone-{first + i}") for i in range(100)]
            new = b"".join(name + struct.pack(">ihii", 1, 1, 0, 0) for name in names)
            created = peer.ask(19, 2, struct.pack(">i", 100) + new + struct.pack(">ib", 10_000, 0))
            deleted = peer.ask(20, 1, struct.pack(">i", 100) + b"".join(names) + struct.pack(">i", 10_000))
            if not all_done(created, True) or not all_done(deleted, False):
                sys.exit("a topic was not created or not deleted")
        left = len(tank.call("/v1/topics")["topics"])
        memory = tank.memory()
        tank.call("/v1/brokers/1/crash", {})
        tank.call("/v1/brokers/1/restart", {})
        print(f"20000 topics created and deleted, {left} left, {memory:.1f} MiB: the broker is back after "
              f"{first_answer(tank, 'orders'):.1f} ms", flush=True)


def long_log(program):
    for count in (10_000, 100_000, 1_000_000):
        with Tank(program, 3, "--topic", "t") as tank:
            leader = tank.partition("t")["leader"]
            write(Peer(tank.brokers[leader - 1]), "t", count)
            tank.call(f"/v1/brokers/{leader}/crash", {})
            print(f"log of {count} records: the next leader takes one after {first_answer(tank, 't'):.1f} ms", flush=True)


PARTS = {"frozen": frozen, "retention": retention, "topics": topics, "log": long_log}


def main():
    parser = argparse.ArgumentParser(description="What is left of what has been.")
    parser.add_argument("--bin", required=True, help="folder with the built programs")
    parser.add_argument("--only", choices=PARTS)
    options = parser.parse_args()
    for name, part in PARTS.items():
        if options.only in (None, name):
            part(os.path.join(options.bin, "wavetank"))


if __name__ == "__main__":
    main()
