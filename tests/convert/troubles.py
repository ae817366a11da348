"""Gets confluent-kafka into the trouble that its argument names."""
import contextlib
import json
import os
import sys
import urllib.request

from confluent_kafka import Consumer, KafkaException, Producer

COMMON = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "log_level": 0}


def start_producer():
    producer = Producer({**COMMON, "transactional.id": "shop"})
    producer.init_transactions(60)
    producer.begin_transaction()
    return producer


def two_readers():
    producer = Producer(COMMON)
    for topic, value in {"orders": "tea", "payments": "3 euros"}.items():
        producer.produce(topic, value)
        producer.flush(60)
        consumer = Consumer({**COMMON, "group.id": topic, "auto.offset.reset": "earliest"})
        consumer.subscribe([topic])
        consumer.commit(consumer.poll(60), asynchronous=False)
        consumer.close()


def zombie():
    old = start_producer()
    old.produce("orders", "tea")
    old.flush()
    start_producer()
    old.produce("payments", "tea")
    with contextlib.suppress(KafkaException):
        old.commit_transaction(60)


def static_member():
    settings = {**COMMON, "group.id": "shop", "group.instance.id": "one", "heartbeat.interval.ms": 200}
    old, new = Consumer(settings), Consumer(settings)
    for consumer in (old, new):
        consumer.subscribe(["orders"])
        while not consumer.assignment():
            consumer.poll(0.1)
    with contextlib.suppress(KafkaException):
        while old.poll(0.1) is None:
            pass


def held_marker():
    rule = {"point": "txn.marker.received", "action": "hold", "once": True}
    urllib.request.urlopen(os.environ["WAVETANK_CONTROL"] + "/v1/commands/add_rule", json.dumps(rule).encode())
    producer = start_producer()
    producer.produce("orders", "tea")
    producer.commit_transaction(60)


def stale_leader():
    def command(name, **fields):
        urllib.request.urlopen(f"{os.environ['WAVETANK_CONTROL']}/v1/commands/{name}", json.dumps(fields).encode())

    point, setting, value = sys.argv[2:]
    command("add_rule", point=point, topic="orders", action="hold", once=True)
    producer = Producer({**COMMON, setting: value})
    producer.produce("orders", "tea")
    urllib.request.urlopen(os.environ["WAVETANK_CONTROL"] + "/v1/rules/1/wait?hits=1&timeout_ms=60000")
    command("move_leader", topic="orders")
    command("write_records", topic="orders", records=[{"value": "jam"}])
    command("release_rule", rule=1)
    producer.flush(60)


globals()[sys.argv[1]]()
# A normal exit would wait for the threads of librdkafka.
os._exit(0)
