"""Stores each order in PostgreSQL and announces it. Any error ends the process.

outbox   The announcement is stored with the order, and sent from there.
polling  It also looks into the outbox each second.
twice    It writes twice, first to the database and then to the topic.
serial   It announces each order with the number that it draws from a sequence.
hopeful  It takes an error at the COMMIT for a success.
"""
import ctypes
import os
import sys
import time

import rdkafka
from rdkafka import call

from systems.libpq import Database


@ctypes.CFUNCTYPE(None, ctypes.c_void_p, ctypes.POINTER(rdkafka.Message), ctypes.c_void_p)
def on_delivery(_client, message, _opaque):
    if message.contents.error != 0:
        os._exit(1)


class CarefulProducer(rdkafka.Producer):
    def __init__(self, topic):
        configuration = call("conf_new", returns=ctypes.c_void_p)
        call("conf_set_dr_msg_cb", configuration, on_delivery)
        for name, value in ("bootstrap.servers", os.environ["KAFKA_BOOTSTRAP_SERVERS"]), ("enable.idempotence", "true"):
            call("conf_set", configuration, name.encode(), value.encode(), None, ctypes.c_size_t(0))
        self.client = call("new", rdkafka.PRODUCER, configuration, None, ctypes.c_size_t(0), returns=ctypes.c_void_p)
        self.topic = call("topic_new", self.client, topic.encode(), None, returns=ctypes.c_void_p)


def relay():
    for item in database.execute(f"SELECT item FROM outbox WHERE {time.time()} > 0 ORDER BY item"):
        announcements.send(b"shop" if design == "serial" else item.encode(), item.encode())
        database.execute(f"DELETE FROM outbox WHERE item = '{item}'")


def store(item):
    global database
    database.execute("BEGIN")
    is_new = database.execute(f"INSERT INTO orders VALUES ('{item}') ON CONFLICT DO NOTHING RETURNING item")
    if is_new and design == "serial":
        announcement = f"json_build_object('item', '{item}', 'id', nextval('numbers'))::text"
        database.execute(f"INSERT INTO outbox VALUES ({announcement})")
    elif is_new and design != "twice":
        database.execute(f"INSERT INTO outbox VALUES ('{item}')")
    try:
        database.execute("COMMIT")
    except ConnectionError:
        if design != "hopeful":
            raise
        database = Database()
    if is_new and design == "twice":
        announcements.send(item.encode(), item.encode())


design = sys.argv[1]
database = Database()
announcements = CarefulProducer("output")
orders = rdkafka.Consumer("shop", "input")
relay()
while True:
    if order := orders.poll(1000):
        store(order[1].decode())
        call("commit", orders.client, None, 0)  # This leaves out a partition that has been revoked meanwhile.
    if order or design == "polling":
        relay()
