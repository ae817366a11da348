"""The few requests that the driver makes itself, written by hand: no client's code is in the way."""

import socket
import struct


def text(value):
    return struct.pack(">h", len(value)) + value.encode()


def frame(key, version, body):
    request = struct.pack(">hhi", key, version, 7) + text("interop") + body
    return struct.pack(">i", len(request)) + request


def call(address, key, version, body):
    """Sends one request with a version 1 header on its own connection; the answer's body, or None when closed."""
    host, port = address.rsplit(":", 1)
    with socket.create_connection((host, int(port)), timeout=30) as connection:
        connection.sendall(frame(key, version, body))
        answer = b""
        while len(answer) < 4 or len(answer) < 4 + struct.unpack(">i", answer[:4])[0]:
            more = connection.recv(65536)
            if not more:
                return None
            answer += more
    return answer[8:]


def api_keys(address):
    """The keys that ApiVersions version 0 lists."""
    answer = call(address, 18, 0, b"")
    count = struct.unpack(">i", answer[2:6])[0]
    return {struct.unpack(">hhh", answer[6 + 6 * i:][:6])[0] for i in range(count)}


# What has a coordinator.
GROUP, TRANSACTION = 0, 1


def find_coordinator(address, key, kind=GROUP):
    """The id of its coordinator, or None while there is none."""
    answer = call(address, 10, 1, text(key) + bytes([kind]))
    if answer is None:
        return None
    error, length = struct.unpack(">hh", answer[4:8])
    return struct.unpack(">i", answer[8 + max(0, length):][:4])[0] if error == 0 else None


def create_topic(address, name, partitions, replicas):
    body = struct.pack(">i", 1) + text(name) + struct.pack(">ihii", partitions, replicas, 0, 0)
    answer = call(address, 19, 2, body + struct.pack(">ib", 20000, 0))
    error = struct.unpack(">h", answer[8 + 2 + len(name):][:2])[0]
    if error:
        raise AssertionError(f"CreateTopics {name}: error {error}")


def init_producer_id(address):
    """The error code of an InitProducerId without a transaction."""
    answer = call(address, 22, 0, struct.pack(">hi", -1, 60000))
    return struct.unpack(">h", answer[4:6])[0]


def crc32c(data):
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x82F63B78 if crc & 1 else 0)
    return crc ^ 0xFFFFFFFF


def produce_body(topic, timestamp_ms, acks, transaction=None, producer=(-1, -1, -1)):
    """A Produce of version 3 with the record "x" for partition 0. The producer is an id, an epoch and a sequence."""
    record = bytes([0, 0, 0, 1, 2]) + b"x" + bytes([0])  # no key, a value of one byte, no headers
    checked = struct.pack(">hiqqqhii", 0x10 if transaction else 0, 0, timestamp_ms, timestamp_ms, *producer, 1)
    checked += bytes([2 * len(record)]) + record
    batch = struct.pack(">qiibI", 0, 9 + len(checked), -1, 2, crc32c(checked)) + checked
    return ((text(transaction) if transaction else struct.pack(">h", -1)) + struct.pack(">hii", acks, 30000, 1) +
            text(topic) + struct.pack(">iii", 1, 0, len(batch)) + batch)


def open_transaction_unasked(coordinator, leader, transaction, topic, timestamp_ms):
    """Writes a record of a transaction to partition 0, and nobody has told the coordinator of the partition."""
    answer = call(coordinator, 22, 0, text(transaction) + struct.pack(">i", 60000))
    error, producer_id, epoch = struct.unpack(">hqh", answer[4:16])
    if error:
        raise AssertionError(f"InitProducerId {transaction}: error {error}")
    answer = call(leader, 0, 3, produce_body(topic, timestamp_ms, -1, transaction, (producer_id, epoch, 0)))
    error = struct.unpack(">h", answer[4 + 2 + len(topic) + 4 + 4:][:2])[0]
    if error:
        raise AssertionError(f"Produce to {topic}: error {error}")
