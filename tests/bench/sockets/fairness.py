#!/usr/bin/env python3
"""How long a client waits for its answers while another one sends without pause.
docs/development/benchmarks.md has the aim.

  fairness.py --bin DIR [--seconds S] [--record]

The one produces a record, waits for the answer and a moment, and again; the other sends as much as the server takes. Everything
this starts ends with it."""
import argparse
import json
import os
import socket
import statistics
import struct
import subprocess
import sys
import tempfile
import threading
import time

import targets as servers


def crc32c(data, table=[]):  # the default is made once
    if not table:
        for value in range(256):
            for _ in range(8):
                value = value >> 1 ^ (0x82F63B78 if value & 1 else 0)
            table.append(value)
    crc = 0xFFFFFFFF
    for byte in data:
        crc = table[(crc ^ byte) & 0xFF] ^ crc >> 8
    return crc ^ 0xFFFFFFFF


def varint(value):
    value = value << 1 ^ value >> 63
    out = bytearray()
    while value > 0x7F:
        out.append(value & 0x7F | 0x80)
        value >>= 7
    return bytes(out + bytes([value]))


def text(value):
    return struct.pack(">h", len(value)) + value.encode()


def frame(api, version, body):
    whole = struct.pack(">hhi", api, version, 1) + text("fairness") + body
    return struct.pack(">i", len(whole)) + whole


def record_batch(size, attributes=0, producer=(-1, -1), sequence=-1):
    """Returns a batch of one record. `producer` is an id and an epoch."""
    record = b"\0" + varint(0) + varint(0) + varint(-1) + varint(size) + b"x" * size + varint(0)
    checked = struct.pack(">hiqqqhii", attributes, 0, 0, 0, *producer, sequence, 1) + varint(len(record)) + record
    return struct.pack(">qiibI", 0, 9 + len(checked), -1, 2, crc32c(checked)) + checked


def produce_batch(topic, batch, partitions=1, transactional_id=None):
    head = struct.pack(">h", -1) if transactional_id is None else text(transactional_id)
    data = b"".join(struct.pack(">ii", partition, len(batch)) + batch for partition in range(partitions))
    return frame(0, 7, head + struct.pack(">hii", 1, 30000, 1) + text(topic) + struct.pack(">i", partitions) + data)


def produce(topic, size):
    return produce_batch(topic, record_batch(size))


def fetch(topic, most):
    return frame(1, 4, struct.pack(">iiiib", -1, 0, 0, most, 0) + struct.pack(">i", 1) + text(topic) +
                 struct.pack(">iiqi", 1, 0, 0, most))


FLOODS = {"nothing": None,
          "ApiVersions": lambda: frame(18, 0, b""),
          "Metadata of 200 partitions": lambda: frame(3, 1, struct.pack(">i", -1)),
          "Produce, 100 B": lambda: produce("flood", 100),
          "Produce, 500 KB": lambda: produce("flood", 500_000),
          "Fetch, 50 MB": lambda: fetch("flood", 50_000_000)}


def flood(address, kind):
    """Until it is killed."""
    peer = socket.create_connection(address)
    if kind.startswith("Fetch"):  # of something
        record = produce("flood", 500_000)
        for _ in range(100):
            peer.sendall(record)
            peer.recv(struct.unpack(">i", peer.recv(4, socket.MSG_WAITALL))[0], socket.MSG_WAITALL)
    one = FLOODS[kind]()
    many = one * max(1, 65536 // len(one))

    def drain():
        scratch = bytearray(1 << 20)
        while peer.recv_into(scratch):
            pass
    threading.Thread(target=drain, daemon=True).start()
    while True:
        peer.sendall(many)


def waits(address, seconds):
    """Milliseconds of each request of the quiet client."""
    peer = socket.create_connection(address)
    peer.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    request, taken, end = produce("quiet", 100), [], time.monotonic() + seconds
    while time.monotonic() < end:
        time.sleep(0.001)  # else most requests come in the middle of a turn that is about to end
        began = time.perf_counter()
        peer.sendall(request)
        answer = b""
        while len(answer) < 4 or len(answer) < 4 + struct.unpack(">i", answer[:4])[0]:
            piece = peer.recv(65536)
            if not piece:
                sys.exit("the server has closed the connection")
            answer += piece
        taken.append((time.perf_counter() - began) * 1e3)
    return taken


def main():
    parser = argparse.ArgumentParser(description="Latency beside a client that sends without pause.")
    parser.add_argument("--bin", required=True, help="folder with the built programs")
    parser.add_argument("--seconds", type=float, default=2.0, help="of each line")
    parser.add_argument("--record", action="store_true")
    parser.add_argument("--flood", nargs=2, help=argparse.SUPPRESS)
    options = parser.parse_args()
    if options.flood:
        flood(("127.0.0.1", int(options.flood[0])), options.flood[1])
    command = [os.path.join(options.bin, "wavetank"), "serve", "--brokers", "1", "--topic", "quiet", "--topic", "flood"]
    for number in range(20):
        command += ["--topic", f"other-{number}:10"]
    print(f"{'the other client sends':<28} {'median ms':>9} {'99 % ms':>9} {'÷ quiet':>8} {'requests':>9}")
    alone = None
    for kind in FLOODS:
        with tempfile.TemporaryDirectory(prefix="wavetank-bench-") as folder:
            recording = ["--record", os.path.join(folder, "run.wtj")] if options.record else ["--no-record"]
            server = subprocess.Popen(command + recording, stdout=subprocess.PIPE, preexec_fn=servers._die_with_parent)
            port = int(json.loads(server.stdout.readline())["kafka"].rsplit(":", 1)[1])
            other = None
            if FLOODS[kind]:
                other = subprocess.Popen([sys.executable, "-B", __file__, "--bin", options.bin, "--flood", str(port), kind],
                                         preexec_fn=servers._die_with_parent)
                time.sleep(0.7)
            try:
                taken = sorted(waits(("127.0.0.1", port), options.seconds))
            finally:
                for process in (other, server):
                    if process:
                        process.kill()
                        process.wait()
                server.stdout.close()
        median = statistics.median(taken)
        alone = alone or median
        print(f"{kind:<28} {median:9.3f} {taken[len(taken) * 99 // 100]:9.3f} {median / alone:8.1f} {len(taken):9}",
              flush=True)


if __name__ == "__main__":
    main()
