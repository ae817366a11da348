"""Produces and consumes a fixed number of records as fast as it can."""
import os

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition

SETTINGS = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}

producer = Producer({**SETTINGS, "linger.ms": 0})
consumer = Consumer({**SETTINGS, "group.id": "trial"})
consumer.assign([TopicPartition("orders", 0, OFFSET_BEGINNING)])
for number in range(10_000):
    producer.produce("orders", str(number))
    producer.flush()
    assert consumer.poll(30).value() == str(number).encode()
consumer.close()
