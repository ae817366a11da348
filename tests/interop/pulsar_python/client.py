"""What an application does with Apache Pulsar's Python client, with crashes and an unload in the middle.

With an argument the stories that need no crash are played against that service URL, for example a real broker's."""

import os
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
import pulsar  # noqa: E402
from double import patient, recorded, wait_for  # noqa: E402
from pulsar_stories import rows, trouble  # noqa: E402

ANSWER_MS = int(patient(20) * 1000)


def connect(url):
    return pulsar.Client(url, operation_timeout_seconds=int(patient(30)),
                         logger=pulsar.ConsoleLogger(pulsar.LoggerLevel.Error))


def receive(consumer, count):
    return [consumer.receive(timeout_millis=ANSWER_MS) for _ in range(count)]


def texts(messages):
    return [message.data().decode() for message in messages]


def expect_nothing(consumer):
    try:
        message = consumer.receive(timeout_millis=500)
    except pulsar.Timeout:
        return
    raise AssertionError(f"came again: {message.data()}")


def publish_and_read(client, name):
    """Batches, keys, properties; what was acknowledged does not come again."""
    topic = f"{name}-plain"
    consumer = client.subscribe(topic, "s", initial_position=pulsar.InitialPosition.Earliest,
                                batch_index_ack_enabled=True)
    producer = client.create_producer(topic, batching_enabled=True, compression_type=pulsar.CompressionType.LZ4)
    results = []
    for number in range(100):
        producer.send_async(f"m{number}".encode(), lambda result, _: results.append(result),
                            partition_key=f"k{number % 3}", properties={"n": str(number)})
    producer.flush()
    assert results == [pulsar.Result.Ok] * 100, results
    messages = receive(consumer, 100)
    assert texts(messages) == [f"m{n}" for n in range(100)]
    assert messages[7].properties() == {"n": "7"} and messages[7].partition_key() == "k1"
    for message in messages[:50]:
        consumer.acknowledge(message)
    consumer.acknowledge_cumulative(messages[59])
    consumer.close()
    consumer = client.subscribe(topic, "s", batch_index_ack_enabled=True)
    assert texts(receive(consumer, 40)) == [f"m{n}" for n in range(60, 100)]
    consumer.seek(messages[90].message_id())
    assert texts(receive(consumer, 1))[0] in ("m90", "m91")
    consumer.unsubscribe()


def read_with_readers(client, name):
    topic = f"{name}-read"
    producer = client.create_producer(topic, batching_enabled=False)
    ids = [producer.send(f"r{number}".encode()) for number in range(5)]
    reader = client.create_reader(topic, pulsar.MessageId.earliest)
    read = []
    while reader.has_message_available():
        read.append(reader.read_next(timeout_millis=ANSWER_MS).data().decode())
    assert read == [f"r{n}" for n in range(5)], read
    behind = client.create_reader(topic, ids[2])
    assert behind.read_next(timeout_millis=ANSWER_MS).data() == b"r3"


def share_work(client, name):
    topic = f"{name}-shared"
    members = [client.subscribe(topic, "s", consumer_type=pulsar.ConsumerType.Shared) for _ in range(2)]
    producer = client.create_producer(topic, batching_enabled=False)
    for number in range(10):
        producer.send(f"w{number}".encode())
    got = [receive(member, 5) for member in members]
    assert sorted(texts(got[0] + got[1])) == [f"w{n}" for n in range(10)]
    for message in got[1]:
        members[1].acknowledge(message)
    members[0].close()
    again = receive(members[1], 5)
    assert sorted(texts(again)) == sorted(texts(got[0]))
    members[1].negative_acknowledge(again[0])
    for message in again[1:]:
        members[1].acknowledge(message)


def send_large(client, double):
    """What a broker does not take at once is sent in chunks, and is whole also when another broker has it."""
    producer = client.create_producer("large", chunking_enabled=True, batching_enabled=False)
    consumer = client.subscribe("large", "s", initial_position=pulsar.InitialPosition.Earliest)
    producer.send(b"0123456789" * 600_000)
    assert receive(consumer, 1)[0].data() == b"0123456789" * 600_000
    trouble(double, "crash", "large")
    producer.send(b"after")
    while receive(consumer, 1)[0].data() != b"after":
        pass
    consumer.seek(pulsar.MessageId.earliest)
    assert receive(consumer, 1)[0].data() == b"0123456789" * 600_000


def of_key(numbers, key, keys):
    return [number for number in numbers if number % keys == key]


def survive(client, double):
    """Nothing that was confirmed is lost, nothing that was acknowledged comes again, and all comes in order where one is
    promised. A subscription of each type goes through it."""
    types = pulsar.ConsumerType
    for wish in ("crash", "unload"):
        consumers = {kind: client.subscribe(wish, str(kind), consumer_type=kind, negative_ack_redelivery_delay_ms=100,
                                            initial_position=pulsar.InitialPosition.Earliest)
                     for kind in (types.Exclusive, types.Failover, types.Shared, types.KeyShared)}
        producer = client.create_producer(wish, batching_enabled=False)
        for number in range(20):
            producer.send(str(number).encode(), partition_key=f"k{number % 3}")
        for consumer in consumers.values():
            for message in receive(consumer, 10):
                consumer.acknowledge(message)
        consumers[types.Shared].negative_acknowledge(receive(consumers[types.Shared], 1)[0])
        # The client gathers acknowledgements for a while, and then the broker has to store them.
        wait_for(lambda: [one["backlog"] for one in double.call("GET", f"/v1/topics/{wish}/subscriptions")["subscriptions"]]
                 == [10] * len(consumers))
        double.advance(500)
        trouble(double, wish, wish)
        for number in range(20, 40):
            producer.send(str(number).encode(), partition_key=f"k{number % 3}")
        for kind, consumer in consumers.items():
            left = {}
            while len(left) < 30:
                message = receive(consumer, 1)[0]
                consumer.acknowledge(message)
                left[int(message.data())] = True
            # Shared promises no order, KeyShared that of each key.
            keys = {types.Shared: 40, types.KeyShared: 3}.get(kind, 1)
            for key in range(keys):
                assert of_key(left, key, keys) == of_key(range(10, 40), key, keys), (kind, list(left))
            consumer.close()


def use_kafkas_topic(client, double):
    double.create_topic("orders", 3)
    assert client.get_topic_partitions("orders") == [f"persistent://public/default/orders-partition-{n}" for n in range(3)]
    producer = client.create_producer("orders", batching_enabled=False)
    consumer = client.subscribe("orders", "s", initial_position=pulsar.InitialPosition.Earliest)
    for number in range(12):
        producer.send(f"o{number}".encode(), partition_key=f"k{number}")
    assert sorted(texts(receive(consumer, 12))) == sorted(f"o{n}" for n in range(12))
    assert sum(double.partition("orders", n)["leo"] for n in range(3)) == 12


def read_compacted(client, double):
    """Compressed batches are compacted, and a table view is complete after the log and its owner are gone."""
    path = "persistent/public/default/prices"
    double.call("POST", "/v1/topics", {"name": "prices", "partitions": 1, "configs": {"retention.ms": "60000"}})
    producer = client.create_producer("prices", batching_enabled=True, batching_max_publish_delay_ms=60_000,
                                      compression_type=pulsar.CompressionType.LZ4)
    for batch in (["a=1", "b=1", "c=1"], ["a=2", "d=1", "c="]):
        for key, value in (item.split("=") for item in batch):
            producer.send_async(value.encode(), None, partition_key=key)
        producer.flush()
    producer.close()
    assert rows.ask(double.about["admin"], f"PUT {path}/compaction")[0] == 204
    double.advance(600_000)
    trouble(double, "crash", "prices")
    reader = client.create_reader("prices", pulsar.MessageId.earliest)
    assert not reader.has_message_available()
    reader.close()
    view = client.create_table_view("prices")
    assert [view.get(key) for key in "abcd"] == [b"2", b"1", None, b"1"]
    view.close()


def retry_after_faults(client, double):
    """The client reports a rejected SUBSCRIBE, and sends a message again whose receipt was lost."""
    received, answered = "pulsar.command.received", "pulsar.command.answered"
    double.rule(point=received, command="SUBSCRIBE", group="s", once=True, action="answer", error="ConsumerBusy")
    double.rule(point=answered, command="SEND", topic="faulty", once=True, action="close_after")
    double.rule(point=received, command="SEND", topic="faulty", nth=3, action="answer", error="PersistenceError")
    try:
        client.subscribe("faulty", "s")
        raise AssertionError("the first SUBSCRIBE succeeded")
    except pulsar.ConsumerBusy:
        consumer = client.subscribe("faulty", "s")
    producer = client.create_producer("faulty", batching_enabled=False)
    for value in (b"twice", b"once"):
        producer.send(value)
    got = {message.message_id().entry_id(): message.data() for message in receive(consumer, 3)}
    while len(got) < 3:  # The closed connection may make the first message come again.
        message = consumer.receive(timeout_millis=ANSWER_MS)
        got[message.message_id().entry_id()] = message.data()
    assert got == {0: b"twice", 1: b"twice", 2: b"once"}, got
    assert [rule["hits"] for rule in double.call("GET", "/v1/rules")["rules"][-3:]] == [1, 1, 1]


def play(url, name):
    client = connect(url)
    for story in (publish_and_read, read_with_readers, share_work):
        story(client, name)
        print(f"{story.__name__}: fine", flush=True)
    client.close()


def main():
    if len(sys.argv) > 1:
        return play(sys.argv[1], f"t{int(time.time())}")
    with recorded() as double:
        play(double.about["pulsar"], "t")
        client = connect(double.about["pulsar"])
        for story in (send_large, survive, use_kafkas_topic, retry_after_faults, read_compacted):
            story(client, double)
            print(f"{story.__name__}: fine", flush=True)
        client.close()


if __name__ == "__main__":
    main()
