"""The clients of test_kills.py: `client.py ROLE ADDRESS`. Each prints what the cluster has acknowledged."""

import itertools
import os
import select
import sys
from collections.abc import Iterator

import confluent_kafka
import pulsar
from confluent_kafka import KafkaException, TopicPartition

ROLE, ADDRESS = sys.argv[1:]
KAFKA = {"bootstrap.servers": ADDRESS, "log_level": 0, "reconnect.backoff.ms": 10, "reconnect.backoff.max.ms": 50,
         "retry.backoff.ms": 10, "retry.backoff.max.ms": 50, "topic.metadata.refresh.fast.interval.ms": 10}
# Otherwise send_offsets_to_transaction can hang after a restart, as docs/reference/dump-format.md says.
KAFKA["metadata.recovery.strategy"] = "none"


def say(*words: object) -> None:
    os.write(1, (" ".join(map(str, words)) + "\n").encode())


def numbers() -> Iterator[int]:
    """Counts from 1 until standard input ends."""
    return itertools.takewhile(lambda _: not select.select([sys.stdin], [], [], 0.002)[0], itertools.count(1))


def produce() -> None:
    def tell(error: object, record: confluent_kafka.Message) -> None:
        say("failed" if error else "acknowledged", error or record.value().decode())

    producer = confluent_kafka.Producer({**KAFKA, "enable.idempotence": True, "linger.ms": 0})
    for number in numbers():
        producer.produce("records", str(number), key=str(number), on_delivery=tell)
        producer.poll(0)
    producer.flush()


def transact() -> None:
    """A transaction has its number in both partitions, and as a committed offset."""
    group = confluent_kafka.Consumer({**KAFKA, "group.id": "transactions"})
    producer = None
    for number in numbers():
        try:
            if producer is None:
                producer = confluent_kafka.Producer({**KAFKA, "transactional.id": "k", "linger.ms": 0})
                producer.init_transactions()
            producer.begin_transaction()
            for partition in (0, 1):
                producer.produce("transactions", str(number), partition=partition)
            producer.send_offsets_to_transaction([TopicPartition("records", 0, number)],
                                                 group.consumer_group_metadata())
            if number % 4 == 0:
                producer.flush()
                producer.abort_transaction()
                say("aborted", number)
            else:
                producer.commit_transaction()
                say("acknowledged", number)
        except KafkaException:
            producer = None  # Its successor ends the transaction, one way or the other.


def commit() -> None:
    consumer = confluent_kafka.Consumer({**KAFKA, "group.id": "commits"})
    for number in numbers():
        try:
            consumer.commit(offsets=[TopicPartition("records", 0, number)], asynchronous=False)
            say("acknowledged", number)
        except KafkaException:
            continue


def pulsar_client() -> pulsar.Client:
    return pulsar.Client(ADDRESS, logger=pulsar.FileLogger(pulsar.LoggerLevel.Error, os.devnull))


def publish() -> None:
    client = pulsar_client()
    producer = client.create_producer("messages", send_timeout_millis=0)
    for number in numbers():
        producer.send(f"#{number}".encode())
        say("acknowledged", number)


def subscribe() -> None:
    for number in numbers():
        client = pulsar_client()
        try:
            consumer = client.subscribe("subscribed", str(number))
            say("acknowledged", number)
            consumer.close()
        except pulsar.PulsarException:
            pass
        client.close()
        select.select([sys.stdin], [], [], 0.1)


{"produce": produce, "transact": transact, "commit": commit, "publish": publish, "subscribe": subscribe}[ROLE]()
say("finished")
os._exit(0)
