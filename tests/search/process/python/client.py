"""`client.py DESIGN faulty|correct` writes an invoice for each order. Any error ends it, and a successor goes on."""
import os
import sqlite3
import sys
import threading
import time
import traceback
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import Consumer, Producer

DESIGN, FAULTY = sys.argv[1], sys.argv[2] == "faulty"
if DESIGN == "bridge":
    import pulsar

SERVERS = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
consumer = Consumer({**SERVERS, "group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False,
                     "enable.partition.eof": True, "session.timeout.ms": 10000})
producer = Producer(SERVERS)
workers = ThreadPoolExecutor(3)
alive, caught_up = threading.Event(), threading.Event()


def probe_liveness():
    """librdkafka can hang after it has lost its coordinator (docs/reference/client-defects.md)."""
    while True:
        alive.clear()
        if not threading.Event().wait(30) and not alive.is_set():
            os._exit(1)


def orders():
    """Yields None while there is no order."""
    consumer.subscribe(["orders"], on_assign=lambda _, parts: caught_up.clear() if parts else caught_up.set())
    while True:
        order = consumer.poll(0.2)
        if order is not None and order.error():
            if order.error().name() == "_PARTITION_EOF":
                caught_up.set()
            order = None
        if order is not None or caught_up.is_set():
            alive.set()
        yield order


def bill(order):
    time.sleep(0.01)
    producer.produce("invoices", order.value(), on_delivery=lambda error, _: error and os._exit(1))
    producer.flush()


def commit(order):
    consumer.commit(order, asynchronous=False)


def pool():
    """The faulty one commits whatever is done, also past a slower worker."""
    jobs = []
    for order in orders():
        if order is not None:
            jobs.append((order, workers.submit(bill, order)))
        while jobs and jobs[-1 if FAULTY else 0][1].done():
            commit(jobs.pop(0)[0])


def deduplicate():
    """The faulty one notes an order in its database before it has billed it."""
    database = sqlite3.connect("seen.db", isolation_level=None)
    database.execute("pragma journal_mode=wal")
    database.execute("create table if not exists seen(id)")
    for order in filter(None, orders()):
        if not database.execute("select 1 from seen where id = ?", [order.offset()]).fetchall():
            job = workers.submit(bill, order)
            if not FAULTY:
                job.result()
            database.execute("insert into seen values(?)", [order.offset()])
            job.result()
        commit(order)


def bridge():
    """It copies from Kafka to Pulsar. The faulty one commits before Pulsar has confirmed."""
    client = pulsar.Client(os.environ["PULSAR_SERVICE_URL"])
    invoices = client.create_producer("invoices")
    for order in filter(None, orders()):
        job = workers.submit(invoices.send, order.value())
        if not FAULTY:
            job.result()
        commit(order)
        job.result()


threading.Thread(target=probe_liveness).start()
try:
    {"pool": pool, "deduplicate": deduplicate, "bridge": bridge}[DESIGN]()
finally:
    traceback.print_exc()
    os._exit(1)
