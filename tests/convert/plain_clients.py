"""Stages a situation with Kafka clients that send each request by hand. It runs below `wavetank serve`."""
import json
import os
import socket
import struct
import sys
import urllib.request

from drawn_clients import (COMMIT, FETCH, FIND, HEARTBEAT, JOIN, NOW_MS, OFFSETS, PRODUCE, SYNC, Reader, crc32c, listed,
                           sized, text)

LIST_OFFSETS = 2


def call(word, **fields):
    urllib.request.urlopen(os.environ["WAVETANK_CONTROL"] + "/v1/commands/" + word, json.dumps(fields).encode()).close()


def of_topic(topic, fields_by_partition):
    return listed([text(topic) + listed([struct.pack(">i", one) + fields
                                         for one, fields in enumerate(fields_by_partition)])])


def batch_of(value):
    entry = bytes([0, 0, 0, 1, 2 * len(value)]) + value + b"\0"
    checked = struct.pack(">hiqqqhii", 0, 0, NOW_MS, NOW_MS, -1, -1, -1, 1) + bytes([2 * len(entry)]) + entry
    return struct.pack(">qiibI", 0, len(checked) + 9, -1, 2, crc32c(checked)) + checked


class Client:
    def __init__(self, name):
        self.name = name
        self.socket = socket.create_connection(os.environ["KAFKA_BOOTSTRAP_SERVERS"].split(",")[0].split(":"))
        self.responses = self.socket.makefile("rb")
        self.member = None

    def send(self, key, version, body):
        self.socket.sendall(sized(struct.pack(">hhi", key, version, 0) + text(self.name) + body))

    def ask(self, key, version, body):
        self.send(key, version, body)
        return Reader(self.responses.read(struct.unpack(">i", self.responses.read(4))[0])[4:])

    def write(self, topic, *values):
        """Each value goes to a partition of its own."""
        self.ask(PRODUCE, 3, struct.pack(">hhi", -1, -1, 30_000)
                 + of_topic(topic, [sized(batch_of(value)) for value in values]))

    def read(self, *offsets):
        self.ask(FETCH, 4, struct.pack(">iiiib", -1, 0, 1, 1 << 20, 0)
                 + of_topic(b"orders", [struct.pack(">qi", offset, 1 << 20) for offset in offsets]))

    def join(self, group, partitions=1):
        while self.ask(FIND, 0, text(group)).number("h"):
            pass
        subscription = b"\0\0" + listed([text(b"orders")]) + sized(b"")
        joined = self.ask(JOIN, 0, text(group) + struct.pack(">i", 6000) + text(b"") + text(b"consumer")
                          + listed([text(b"range") + sized(subscription)])).check()
        generation, _, member_id = joined.take(4), joined.text(), text(joined.text())
        self.member = text(group) + generation + member_id
        assigned = of_topic(b"orders", [b""] * partitions)
        self.ask(SYNC, 0, self.member + listed([member_id + sized(b"\0\0" + assigned + sized(b""))])).check()
        self.ask(OFFSETS, 1, text(group) + assigned)
        return self

    def beat(self):
        return self.ask(HEARTBEAT, 0, self.member).number("h")

    def commit(self, *offsets):
        self.ask(COMMIT, 2, self.member + struct.pack(">q", -1)
                 + of_topic(b"orders", [struct.pack(">qh", offset, 0) for offset in offsets]))

    def look_up_time(self):
        """No simulated client can, so the scenario needs raw steps."""
        self.ask(LIST_OFFSETS, 1, struct.pack(">i", -1) + of_topic(b"orders", [struct.pack(">q", NOW_MS)]))


def many_partitions(count, group):
    count = int(count)
    Client(b"shop").write(b"orders", *(b"order-%d" % number for number in range(count)))
    reader = Client(b"reader")
    if group:
        reader.join(group.encode(), count)
    reader.read(*[0] * count)
    if group:
        reader.commit(*[1] * count)


def idle_for(seconds, *members):
    for _ in range(seconds):
        call("advance", ms=1000, silence_counts=True)
        for member in members:
            assert member.beat() == 0
            member.read(1)


def idle_member():
    Client(b"shop").write(b"orders", b"tea")
    billing = Client(b"billing").join(b"billing")
    billing.look_up_time()
    billing.read(0)
    idle_for(60, billing)
    billing.commit(1)
    return billing


def expiry_beside_an_idle_member():
    billing = idle_member()
    audit = Client(b"audit").join(b"audit")
    idle_for(20, billing, audit)
    idle_for(40, billing)
    assert audit.beat() != 0
    billing.commit(1)


def odd_name(hexadecimal, is_raw):
    name = bytes.fromhex(hexadecimal)
    Client(name).write(b"orders", b"tea")
    billing = Client(name).join(name)
    if is_raw == "raw":
        billing.look_up_time()
    billing.read(0)
    billing.commit(1)


def failed_invoices(action, commit, *failing):
    """The service ignores that some of its five invoices have failed."""
    shop = Client(b"shop")
    for number in range(5):
        shop.write(b"orders", b"order-%d" % number)
    billing, printer = Client(b"billing").join(b"billing"), Client(b"printer")
    billing.read(0)
    for number in range(5):
        if str(number) in failing:
            error = {"error": "UNKNOWN_SERVER_ERROR"} if action == "answer" else {}
            call("add_rule", point="kafka.request.received", api="Produce", action=action, once=True, **error)
        try:
            printer.write(b"invoices", b"invoice-%d" % number)
        except (struct.error, ConnectionError):
            printer = Client(b"printer")
    if int(commit):
        billing.commit(int(commit))


if __name__ == "__main__":
    globals()[sys.argv[1]](*sys.argv[2:])
