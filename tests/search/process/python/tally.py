"""`tally.py redis|mariadb faulty|correct|show` counts orders in a server. gunicorn serves `application`."""
import functools
import os
import sys

from confluent_kafka import Consumer, Producer

BROKERS = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}


class Redis:
    def __init__(self):
        import redis
        self.server = redis.Redis("127.0.0.1")

    def add(self, order, is_faulty):
        (self.server.hincrby if is_faulty else self.server.hset)("orders", order, 1)

    def counts(self):
        return self.server.hgetall("orders").items()


class Mariadb:
    def __init__(self):
        import pymysql
        self.server = pymysql.connect(host="127.0.0.1", user="root", database="shop")

    def add(self, order, is_faulty):
        self.server.cursor().execute("INSERT INTO orders VALUES (%s, 1) ON DUPLICATE KEY UPDATE seen = seen + %s",
                                     (order, int(is_faulty)))
        self.server.commit()

    def counts(self):
        cursor = self.server.cursor()
        cursor.execute("SELECT * FROM orders")
        return cursor.fetchall()


@functools.cache
def producer():
    return Producer(BROKERS)


# The faulty one responds before the record is safe.
def application(request, respond):
    producer().produce("orders", request["PATH_INFO"][1:])
    if os.environ["DESIGN"] == "correct":
        producer().flush()
    respond("200 OK", [])
    return [b"accepted\n"]


def main():
    store = {"redis": Redis, "mariadb": Mariadb}[sys.argv[1]]()
    if sys.argv[2] == "show":
        print(*sorted(store.counts()), sep="\n")
        return
    consumer = Consumer({**BROKERS, "group.id": "tally", "auto.offset.reset": "earliest", "enable.auto.commit": False})
    consumer.subscribe(["orders"])
    while True:
        order = consumer.poll(1)
        if order is not None and order.error() is None:
            store.add(order.value(), sys.argv[2] == "faulty")
            consumer.commit(order, asynchronous=False)


if __name__ == "__main__":
    main()
