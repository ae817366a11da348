"""The clients of test_restarts.py that are built on librdkafka and on Pulsar's C++ library."""
import itertools
import os
import select
import sys
import threading

import confluent_kafka
import pulsar

TOPIC, ADDRESS = sys.argv[1:]


def say(*words):
    os.write(1, (" ".join(map(str, words)) + "\n").encode())


def values():
    for number in itertools.count():
        if select.select([sys.stdin], [], [], 0.02)[0]:
            return
        yield f"{TOPIC}:{number}"


def tell(kind, error, record):
    if error:
        say("failed", error)
    else:
        say(kind, record.value().decode(), f"{record.partition()}:{record.offset()}")


def use_kafka():
    common = {"bootstrap.servers": ADDRESS, "log_level": 0, "reconnect.backoff.max.ms": 200,
              "retry.backoff.max.ms": 200}
    consumer = confluent_kafka.Consumer({**common, "group.id": TOPIC, "auto.offset.reset": "earliest",
                                         "group.protocol": "consumer" if TOPIC == "consumer" else "classic"})
    consumer.subscribe([TOPIC], on_lost=lambda *_: say("failed", "the partitions were lost"))

    def consume():
        while True:
            record = consumer.poll()
            tell("received", record.error(), record)

    threading.Thread(target=consume).start()
    has_transactions = TOPIC == "transactions"
    own = {"transactional.id": TOPIC} if has_transactions else {"enable.idempotence": True}
    producer = confluent_kafka.Producer({**common, **own})
    if has_transactions:
        producer.init_transactions()
        producer.begin_transaction()
    for value in values():
        producer.produce(TOPIC, value, key=value, on_delivery=lambda *result: tell("acknowledged", *result))
        producer.poll(0)
        if has_transactions and value.endswith("0"):
            producer.commit_transaction()
            producer.begin_transaction()
    producer.flush()
    if has_transactions:
        producer.commit_transaction()


def use_pulsar():
    client = pulsar.Client(ADDRESS, logger=pulsar.FileLogger(pulsar.LoggerLevel.Error, os.devnull))
    producer = client.create_producer(TOPIC, send_timeout_millis=0)
    # A subscription may repeat a message whose acknowledgement was under way, whereas a reader may not.
    reader = client.create_reader(TOPIC, pulsar.MessageId.earliest)

    def place(message_id):
        return f"{message_id.ledger_id()}:{message_id.entry_id()}"

    def consume():
        while client:
            message = reader.read_next()
            say("received", message.data().decode(), place(message.message_id()))

    threading.Thread(target=consume).start()
    for value in values():
        say("acknowledged", value, place(producer.send(value.encode())))


(use_pulsar if TOPIC == "pulsar" else use_kafka)()
say("finished")
threading.Event().wait()
