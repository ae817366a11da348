"""librdkafka's default session.timeout.ms, max.poll.interval.ms and message.timeout.ms."""
import os
import subprocess
import sys
import time

from common import control, pause_brokers, report
from confluent_kafka import Consumer, KafkaError, Producer

SETTINGS = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "log_level": 0}


def join_group():
    consumer = Consumer({**SETTINGS, "group.id": "trial"})
    consumer.subscribe(["orders"])
    while not consumer.assignment():
        consumer.poll(0.1)
    return consumer


def members():
    return [member["member_id"] for member in control("groups/trial")["members"]]


def succeed_a_dead_member():
    with subprocess.Popen([sys.executable, "-B", __file__, "member"], stdout=subprocess.PIPE) as first:
        first.stdout.readline()
        first.kill()
    start_s = time.monotonic()
    consumer = join_group()
    report("session", 45, start_s)
    return consumer


def stop_polling(consumer):
    start_s, before = time.monotonic(), members()
    time.sleep(290)
    assert len(before) == 1
    assert members() == before, "a healthy member was evicted"
    while members():
        time.sleep(0.5)
    report("poll", 300, start_s)
    assert consumer.poll(1).error().code() == KafkaError._MAX_POLL_EXCEEDED
    consumer.close()


def produce_to_paused_brokers():
    producer = Producer(SETTINGS)
    producer.produce("orders", "delivered")
    producer.flush()
    pause_brokers()
    errors, start_s = [], time.monotonic()
    producer.produce("orders", "late", on_delivery=lambda error, _: errors.append(error))
    producer.flush()
    report("delivery", 300, start_s)
    assert errors[0].code() == KafkaError._MSG_TIMED_OUT


if sys.argv[1:] == ["member"]:
    member = join_group()
    print(flush=True)
    while True:
        member.poll(1)
stop_polling(succeed_a_dead_member())
produce_to_paused_brokers()
