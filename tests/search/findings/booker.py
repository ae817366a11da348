"""Stores a payment outside the transaction of its outbox row. A thread polls the outbox at the given interval."""
import sys
import threading
import time

from rdkafka import Consumer, Producer
from systems.libpq import Database


def relay():
    database, announcements = Database(), Producer("output")
    while True:
        for item in database.execute("DELETE FROM outbox RETURNING item"):
            announcements.send(b"k", item.encode())
        time.sleep(float(sys.argv[1]))


threading.Thread(target=relay, daemon=True).start()
transaction, pool = Database(), Database()
orders = Consumer("booker", "input")
while True:
    order = orders.receive()[1].decode()
    for statement in sys.argv[2:]:
        pool.execute(statement)
    if not pool.execute(f"SELECT 1 FROM payments WHERE item = '{order}'"):
        transaction.execute("BEGIN")
        pool.execute(f"INSERT INTO payments VALUES ('{order}')")
        transaction.execute(f"INSERT INTO outbox VALUES ('{order}')")
        transaction.execute("/* traced */ END")
    orders.commit()
