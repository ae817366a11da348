"""Restarts `serve --data` below clients that stay up, and records the second run: restarted.py PROGRAM SITUATION"""
import json
import os
import subprocess
import sys
import urllib.parse
import urllib.request

import pulsar
from confluent_kafka import Consumer, Producer, TopicPartition

PROGRAM, SITUATION = sys.argv[1:]


def start(*flags):
    deduplicates = json.dumps(SITUATION == "deduplicated")
    process = subprocess.Popen([PROGRAM, "serve", "--exit-with-parent", "--brokers", "1", "--topic", "orders",
                                "--set", f"brokerDeduplicationEnabled={deduplicates}",
                                "--data", f"{SITUATION}.jsonl", *flags], stdout=subprocess.PIPE)
    return process, json.loads(process.stdout.readline())


def stop():
    server.terminate()
    assert server.wait() == 0


def restart():
    global server
    stop()
    server, _ = start("--record", "run.wtj", "--port", addresses["kafka"].split(":")[1],
                      "--pulsar-port", str(urllib.parse.urlsplit(addresses["pulsar"]).port))


def restart_during(send):
    rule = {"point": "append.head.committed", "topic": "orders", "action": "hold", "once": True}
    urllib.request.urlopen(addresses["control"] + "/v1/commands/add_rule", json.dumps(rule).encode())
    send()
    urllib.request.urlopen(addresses["control"] + "/v1/rules/1/wait?hits=1&timeout_ms=60000")
    restart()


server, addresses = start()
common = {"bootstrap.servers": addresses["kafka"], "log_level": 0}
if SITUATION in ("pulsar", "deduplicated"):
    client = pulsar.Client(addresses["pulsar"])
    producer = client.create_producer("orders")
    restart_during(lambda: producer.send_async(b"tea", lambda *_: None))
    producer.send(b"jam")
elif SITUATION in ("plain", "idempotent"):
    producer = Producer({**common, "enable.idempotence": SITUATION == "idempotent"})
    restart_during(lambda: producer.produce("orders", "tea"))
    assert producer.flush(60) == 0
elif SITUATION == "equal_values":
    producer = Producer(common)
    producer.produce("orders", "tea")
    producer.flush(60)
    restart()
    producer.produce("orders", "tea")
    assert producer.flush(60) == 0
else:
    consumer = Consumer({**common, "group.id": "mail", "group.protocol": SITUATION, "auto.offset.reset": "earliest"})
    consumer.subscribe(["orders"])
    while not consumer.assignment():
        consumer.poll(0.05)
    producer = Producer({**common, "transactional.id": "shop"})
    producer.init_transactions(60)
    for offset, value in enumerate(["tea", "egg"]):
        producer.begin_transaction()
        producer.produce("orders", value)
        producer.flush(60)
        if value == "tea":
            restart()
        producer.produce("orders", "jam")
        producer.send_offsets_to_transaction([TopicPartition("orders", 0, offset)], consumer.consumer_group_metadata())
        producer.commit_transaction(60)
    assert len(consumer.consume(4, 60)) == 4
    consumer.commit(asynchronous=False)
stop()
# A normal exit would wait for the threads of the clients.
os._exit(0)
