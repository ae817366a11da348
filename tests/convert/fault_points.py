"""Lets confluent-kafka meet one fault: fault_points.py POINT ACTION plain|idempotent|transactional"""
import json
import os
import sys
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import Producer

POINT, ACTION, KIND = sys.argv[1:]
SETTINGS = {"plain": {}, "idempotent": {"enable.idempotence": True}, "transactional": {"transactional.id": "shop"}}
AT_PARTITION = ("txn.verified", "txn.marker.received", "txn.marker.appended")
TOPIC = "__transaction_state" if POINT.startswith("txn.") and POINT not in AT_PARTITION else "orders"


def call(path, **fields):
    body = json.dumps(fields).encode() if fields else None
    with urllib.request.urlopen(f"{os.environ['WAVETANK_CONTROL']}/v1/{path}", body) as response:
        return json.load(response)


def send(value):
    producer.produce("orders", value)
    assert producer.flush(60) == 0


def under_fault(operation):
    if POINT.startswith("append.recovery."):
        call("commands/add_rule", point="metadata.cas", topic=TOPIC, action="lose_answer", skip=1, once=True)
    place = {} if POINT.startswith("txn.verif") else {"topic": TOPIC}
    rule = call("commands/add_rule", point=POINT, action=ACTION, once=True, **place)["rule"]
    running = ThreadPoolExecutor().submit(operation)
    call(f"rules/{rule}/wait?hits=1&timeout_ms=20000")
    if ACTION == "hold":
        call("commands/move_leader", topic=TOPIC)
        call("commands/write_records", topic="orders", records=[{"value": "jam"}])
        call("commands/release_rule", rule=rule)
    running.result()


producer = Producer({"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "log_level": 0, **SETTINGS[KIND]})
producer.list_topics("orders")
if KIND != "transactional":
    send("bread")
    under_fault(lambda: send("tea"))
else:
    producer.init_transactions(60)
    producer.begin_transaction()
    if POINT.startswith("txn.verif"):
        under_fault(lambda: send("tea"))
        producer.commit_transaction(60)
    else:
        send("tea")
        under_fault(lambda: producer.commit_transaction(60))
while not any(record["value"] == "tea" for record in call("topics/orders/records")["records"]):
    time.sleep(0.05)
with open("log.json", "w") as file:
    json.dump([record["value"] for record in call("topics/orders/records")["records"]], file)
# A normal exit would wait for the threads of librdkafka.
os._exit(0)
