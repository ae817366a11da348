"""`taxer.py HABIT` looks up a tax for each order, in one of the ways that test_verdicts.py searches."""
import contextlib
import http.server
import json
import math
import os
import signal
import sys
import threading
import time
import urllib.request
from pathlib import Path

import confluent_kafka as kafka

HABIT = sys.argv[1]
BASE = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "client.id": "billing", "log_level": 0}
PAUSES = {"backs-off": [1, 2, 4, 8, 16, 32, 64, 128, 0], "sleeps": [240, 240],
          "short-breaker": [0], "dates": [240, 240], "abandons": [5] * 6}.get(HABIT, [1, 1, 1])


class Rates(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        time.sleep(1 if HABIT == "slow-rates" else 0)
        self.send_response(200)
        self.end_headers()


class Taxer:
    def __init__(self):
        self.producer = kafka.Producer({**BASE, "enable.idempotence": True})
        self.seen = set()
        self.began = time.monotonic()
        self.broken_until = 0
        self.first = None
        self.is_stopping = False

    def look_up(self):
        for pause in [] if time.monotonic() < self.broken_until else PAUSES:
            with contextlib.suppress(OSError):
                return urllib.request.urlopen("http://127.0.0.1:7000/rate", timeout=20)
            if HABIT == "abandons" and self.is_stopping:
                return None
            time.sleep(pause)
        if HABIT.endswith(("breaker", "drops-all")):
            self.broken_until = time.monotonic() + (1 if HABIT == "short-breaker" else math.inf)
        return None

    def write(self, topic, order, status):
        self.producer.produce(topic, json.dumps({"order": order.value().decode(), "status": status}), order.key())
        self.producer.flush()

    def handle(self, order):
        if order.value() in self.seen or order.value() == b"noise":
            return
        self.seen.add(order.value())
        self.first = self.first or order
        if HABIT == "audits":
            is_successor = b"order 0" not in self.seen
            with open(os.environ["LEDGER"], "rb" if is_successor else "ab"):
                pass
        if not self.look_up():
            if HABIT.startswith("saga"):
                self.write("invoices", self.first if HABIT == "saga-of-first" else order, "failed")
            elif HABIT.endswith(("breaker", "parks")):
                self.write("orders.dlq", order, "failed")
            elif HABIT == "abandons" and not self.is_stopping:
                sys.exit(1)
        elif HABIT == "books":
            with open(os.environ["LEDGER"], "ab") as ledger:
                ledger.write(order.value() + b"\n")
        elif HABIT == "shuffles":
            threading.Timer(os.urandom(1)[0] / 255, self.write, ("invoices", order, "taxed")).start()
        else:
            for _ in range(2 if HABIT == "doubles" else 1):
                self.write("invoices", order, "taxed")

    def date_batch(self, orders):
        batch = orders.consume(10, 1)
        status = "late" if time.monotonic() - self.began > 50 else "taxed"
        for order in batch:
            self.look_up()
            self.write("invoices", order, status)
        if batch:
            orders.commit(asynchronous=False)

    def stop(self, *_):
        self.is_stopping = True

    def run(self):
        if HABIT != "unhandled":
            signal.signal(signal.SIGTERM, self.stop)
        group = "billing" + (os.urandom(4).hex() if HABIT == "new-group" else "")
        orders = kafka.Consumer({**BASE, "group.id": group, "auto.offset.reset": "earliest",
                                 "enable.auto.commit": False})
        orders.subscribe(["orders"], on_assign=rewind)
        while HABIT == "dates":
            self.date_batch(orders)
        while not self.is_stopping:
            if (order := orders.poll(1)) is not None and not order.error():
                self.handle(order)
                if not (HABIT == "hurries" and self.is_stopping) and HABIT != "books":
                    orders.commit(order, asynchronous=False)
        orders.close()


def rewind(consumer, partitions):
    if HABIT == "rewinds" or (HABIT == "restores" and not Path("state").exists()):
        consumer.assign([kafka.TopicPartition("orders", one.partition, kafka.OFFSET_BEGINNING) for one in partitions])
        threading.Timer(30, Path("state").write_text, ["4"]).start()


if HABIT.endswith("rates"):
    http.server.HTTPServer(("127.0.0.1", 7000), Rates).serve_forever(3600)
Taxer().run()
