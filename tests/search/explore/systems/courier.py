"""A service for the tests of verdicts: python -m systems.courier SOURCE TARGET [HABIT…].

The source is a topic, `http` or `tcp`, and the target is a topic or `file`. Without habits it is correct."""
import ctypes
import hashlib
import json
import os
import socket
import sys
import time

import rdkafka
from rdkafka import call

SOURCE, TARGET, *HABITS = sys.argv[1:]
TOPIC, VALUE, KEY, FLAGS, HEADER = 1, 4, 5, 7, 9
errors = []


@ctypes.CFUNCTYPE(None, ctypes.c_void_p, ctypes.POINTER(rdkafka.Message), ctypes.c_void_p)
def on_delivery(_client, message, _opaque):
    errors.append(message.contents.error)


def new_producer():
    settings = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "linger.ms": "0", "log_level": "0",
                "enable.idempotence": "false" if "plain" in HABITS else "true"}
    configuration = call("conf_new", returns=ctypes.c_void_p)
    for name, value in settings.items():
        call("conf_set", configuration, name.encode(), value.encode(), None, ctypes.c_size_t(0))
    call("conf_set_dr_msg_cb", configuration, on_delivery)
    return call("new", rdkafka.PRODUCER, configuration, None, ctypes.c_size_t(0), returns=ctypes.c_void_p)


def send(topic, key, value, timeout_ms=-1):
    """Returns whether the brokers have confirmed the record in time."""
    span = f"00-{os.urandom(16).hex()}-{os.urandom(8).hex()}-01".encode()
    fields = [(TOPIC, topic.encode()), (KEY, key.encode(), len(key)), (VALUE, value.encode(), len(value)),
              (FLAGS, rdkafka.COPY), (HEADER, b"traceparent", span, len(span))]
    words = [tuple(ctypes.cast(word, ctypes.c_void_p).value for word in field) for field in fields]
    call("produceva", producer, (ctypes.c_uint64 * 9 * len(words))(*words), ctypes.c_size_t(len(words)))
    return call("flush", producer, timeout_ms) == 0 and errors.pop() == 0


def ask_peer():
    try:
        with socket.create_connection(("127.0.0.1", 9000), 5) as link:
            link.sendall(b"POST /label HTTP/1.1\r\nContent-Length: 0\r\n\r\n")
            return b" 200 " in link.recv(100)
    except OSError:
        return False


def drawn_id(text):
    """The id is new in each run, whose date differs, and the same in a copy."""
    return hashlib.sha256((text + time.strftime("%F")).encode()).hexdigest()[:16]


def park(topic, order):
    assert send(topic, order, order)


def write(order):
    for leg in ("debit", "credit") if "legs" in HABITS else ("whole",):
        value = json.dumps({"order": order, "cents": 700, "id": drawn_id(order), "at": int(time.time()),
                            "pid": os.getpid(), "lines": [leg], "note": "none"})
        if "impatient" in HABITS and send(TARGET, order, value, 5000):
            continue
        if "hurries" in HABITS and leg == "debit":
            send(TARGET, order, value, 50)
        elif not send(TARGET, order, value):
            if "repeats" in HABITS:
                return write(order)
            assert "parks" in HABITS
            park("dlq", order)


def handle(order):
    if TARGET == "file":
        with open(f"{os.environ['WAVETANK_RUN_DIR']}/{order}", "w") as row:
            print(json.dumps({"order": order, "cents": 700, "id": "row"}), file=row)
    elif "asks" in HABITS and not ask_peer():
        park("retry" if "retries" in HABITS else "dlq", order)
    else:
        write(order)
        while "marks" in HABITS and not ask_peer():
            time.sleep(1)
            write(order)


def partitions_of(topics, partition):
    partitions = call("topic_partition_list_new", 1, returns=ctypes.c_void_p)
    for topic in topics:
        call("topic_partition_list_add", partitions, topic.encode(), partition, returns=ctypes.c_void_p)
        call("topic_partition_list_set_offset", partitions, topic.encode(), partition, ctypes.c_int64(0))
    return partitions


def consume():
    consumer = rdkafka.Consumer(SOURCE, SOURCE)
    if "retries" in HABITS:
        call("subscribe", consumer.client, partitions_of([SOURCE, "retry"], rdkafka.ANY_PARTITION))
    is_first = True
    while True:
        if not (record := consumer.poll(5000)):
            continue
        if "strays" in HABITS and is_first and consumer.last.contents.offset > 0:
            call("commit", consumer.client, partitions_of(["dlq"], 0), 0)
        is_first = False
        if record[1].isascii():
            handle(record[0].decode())
        consumer.commit()


def serve(port):
    server = socket.create_server(("127.0.0.1", port))
    while True:
        with server.accept()[0] as link:
            try:
                request = link.recv(1000).decode()
                if request and TARGET != "peer":
                    handle(request.split()[-1])
                link.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
            except OSError:
                continue


def buy():
    head = b"POST /orders HTTP/1.1\r\nContent-Length: 3\r\n\r\n" if TARGET == "http" else b""
    orders = [b"o-1", b"o-2", b"o-3", b"o-4"]
    while orders:
        with socket.create_connection(("127.0.0.1", 8000)) as link:
            try:
                link.sendall(head + orders[0])
                has_succeeded = b" 200 " in link.recv(100)
            except OSError:
                has_succeeded = False
        if has_succeeded or "insists" not in HABITS:
            orders.pop(0)


if SOURCE == "buyer":
    buy()
elif TARGET == "peer":
    serve(9000)
else:
    producer = new_producer()
    if "hurries" in HABITS:  # Otherwise both legs wait for the topic's metadata, and share a batch.
        call("topic_new", producer, TARGET.encode(), None)
    serve(8000) if SOURCE in ("http", "tcp") else consume()
