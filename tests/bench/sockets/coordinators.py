#!/usr/bin/env python3
"""What old commits cost a coordinator: memory, and the time until the next one answers after a crash. Few keys are
written again and again, so that both should stay the same. docs/development/benchmarks.md says more.

  coordinators.py --bin DIR [--most N]

Everything this starts ends with it."""
import argparse
import json
import os
import socket
import struct
import subprocess
import sys
import time
import urllib.request

import targets as servers
from fairness import text

GROUP, TRANSACTION = 0, 1
KEYS = 10
IN_FLIGHT = 500
RETRY = {14, 15, 16}  # a coordinator that loads, is not there, or is another one


class Peer:
    def __init__(self, address):
        host, port = address.rsplit(":", 1)
        self.socket = socket.create_connection((host, int(port)))
        self.file = self.socket.makefile("rb")

    def send(self, api, version, body):
        request = struct.pack(">hhi", api, version, 1) + text("coordinators") + body
        self.socket.sendall(struct.pack(">i", len(request)) + request)

    def receive(self):
        size = self.file.read(4)
        if len(size) < 4:
            raise OSError("closed")
        return self.file.read(struct.unpack(">i", size)[0])[4:]

    def ask(self, *request):
        self.send(*request)
        return self.receive()

    def close(self):
        self.file.close()
        self.socket.close()


def commit(number):
    """OffsetCommit 2 of a group without members: one partition of KEYS."""
    body = text("group") + struct.pack(">i", -1) + text("") + struct.pack(">qi", -1, 1) + text("orders")
    return 8, 2, body + struct.pack(">iiq", 1, number % KEYS, number) + text("")


def begin(number):
    """InitProducerId 1 of one of KEYS transactional ids."""
    return 22, 1, text(f"id-{number % KEYS}") + struct.pack(">i", 60000)


def coordinator(bootstrap, key, kind):
    """A connection to it, once there is one."""
    while True:
        for address in bootstrap.split(","):
            try:
                peer = Peer(address)
                answer = peer.ask(10, 1, text(key) + bytes([kind]))
                peer.close()
            except OSError:
                continue
            error, length = struct.unpack(">hh", answer[4:8])
            if error == 0:
                node, host = struct.unpack(">ih", answer[8 + max(0, length):][:6])
                rest = answer[8 + max(0, length) + 6:]
                return node, Peer(f"{rest[:host].decode()}:{struct.unpack('>i', rest[host:host + 4])[0]}")
        time.sleep(0.001)


def error_of(kind, answer):
    return struct.unpack(">h", answer[4:6] if kind == TRANSACTION else answer[-2:])[0]


def first_answer(bootstrap, key, kind, request):
    """Milliseconds until a coordinator does what is asked."""
    began = time.perf_counter()
    while True:
        try:
            _, peer = coordinator(bootstrap, key, kind)
            error = error_of(kind, peer.ask(*request))
            peer.close()
        except OSError:
            continue
        if error == 0:
            return (time.perf_counter() - began) * 1e3
        if error not in RETRY:
            sys.exit(f"error {error}")
        time.sleep(0.001)


def write(peer, kind, make, count):
    sent = 0
    for number in range(count):
        while sent < min(count, number + IN_FLIGHT):
            peer.send(*make(sent))
            sent += 1
        error = error_of(kind, peer.receive())
        if error:
            sys.exit(f"error {error}")


def measure(program, kind, make, key, count):
    command = [program, "serve", "--no-record", "--brokers", "3", "--topic", f"orders:{KEYS}",
               "--set", "offsets.topic.num.partitions=1", "--set", "transaction.state.log.num.partitions=1"]
    process = subprocess.Popen(command, stdout=subprocess.PIPE, preexec_fn=servers._die_with_parent)
    server = servers.Server("", [process.pid], process)
    try:
        about = json.loads(process.stdout.readline())

        def control(path, body):
            data = json.dumps(body).encode()
            urllib.request.urlopen(urllib.request.Request(about["control"] + path, data), timeout=60).close()

        first_answer(about["kafka"], key, kind, make(0))
        node, peer = coordinator(about["kafka"], key, kind)
        write(peer, kind, make, count)
        memory = server.memory_kib() / 1024
        control(f"/v1/brokers/{node}/crash", {})
        opened = first_answer(about["kafka"], key, kind, make(count))
        peer.close()
        return memory, opened
    finally:
        server.stop()


def main():
    parser = argparse.ArgumentParser(description="What old commits cost a coordinator.")
    parser.add_argument("--bin", required=True, help="folder with the built programs")
    parser.add_argument("--most", type=int, default=100_000, help="commits")
    options = parser.parse_args()
    program = os.path.join(options.bin, "wavetank")
    print(f"{'written again and again':<28} {'times':>9} {'resident MiB':>13} {'next coordinator, ms':>21}")
    for what, kind, make, key in [("offsets of a group", GROUP, commit, "group"),
                                  ("transactional ids", TRANSACTION, begin, "id-0")]:
        count = options.most // 100
        while count <= options.most:
            memory, opened = measure(program, kind, make, key, count)
            print(f"{what:<28} {count:>9} {memory:>13.1f} {opened:>21.1f}", flush=True)
            count *= 10


if __name__ == "__main__":
    main()
