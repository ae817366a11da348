"""Five small classes, each with a bug and a correct twin, and their ordinary tests. All ten pass without faults."""
import time

import pulsar
import pytest
from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition

both = pytest.mark.parametrize("bug", [True, False], ids=["bug", "twin"])


def values(tank, topic):
    return [record.value for record in tank.records(topic)]


def patiently(call):
    while True:
        try:
            return call(5)
        except KafkaException as failure:
            if not failure.args[0].retriable():
                raise


class Writer:
    """Writes one record in each transaction. The bug: after a timeout it starts over with a new producer."""

    def __init__(self, config, bug):
        self.config, self.bug = {**config, "transactional.id": "writer"}, bug
        self.connect()

    def connect(self):
        self.producer = Producer(self.config)
        patiently(self.producer.init_transactions)

    def prepare(self, value):
        self.value = value
        self.producer.begin_transaction()
        self.producer.produce("ledger", value)
        self.producer.flush()

    def commit(self):
        if not self.bug:
            return patiently(self.producer.commit_transaction)
        try:
            self.producer.commit_transaction(5)
        except KafkaException as failure:
            if not failure.args[0].retriable():
                raise
            self.connect()
            self.prepare(self.value)
            self.commit()


@both
@pytest.mark.wavetank(topics=["ledger"])
def test_unknown_outcome(wavetank, bug):
    wavetank.any_faults()
    writer = Writer(wavetank.client_config(), bug)
    for value in "ab":
        writer.prepare(value)
        writer.commit()
    assert values(wavetank, "ledger") == ["a", "b"]


class Leader(Writer):
    """The bug: it takes a timeout for a commit that will go through, so a zombie believes that it still leads."""

    def confirm(self):
        try:
            self.producer.commit_transaction(5) if self.bug else patiently(self.producer.commit_transaction)
        except KafkaException as failure:
            if failure.args[0].code() == KafkaError._FENCED:
                return False
            if not failure.args[0].retriable():
                raise
        return True


@both
@pytest.mark.wavetank(topics=["ledger"])
def test_fencing(wavetank, bug):
    zombie = Leader(wavetank.client_config(), bug)
    zombie.prepare("stale")
    successor = Leader(wavetank.client_config(), bug)
    successor.prepare("fresh")
    assert successor.confirm()
    wavetank.any_faults()
    assert not zombie.confirm()
    assert values(wavetank, "ledger") == ["fresh"]


def publish_prices(config, prices, bug):
    """The bug: without idempotence, a retry can overtake the next price."""
    errors = []
    producer = Producer({**config, "enable.idempotence": not bug, "batch.num.messages": 1})
    for price in prices:
        producer.produce("prices", price, "tea", on_delivery=lambda error, _: error and errors.append(error))
    producer.flush()
    if errors:
        raise KafkaException(errors[0])


@both
@pytest.mark.wavetank(topics=["prices"])
def test_failover(wavetank, bug):
    wavetank.any_faults()
    publish_prices(wavetank.client_config(), "123", bug)
    assert values(wavetank, "prices")[-1] == "3"


def restore(config, bug):
    """Reads the ledger to its end. The bug: it takes the LSO for that end, although markers may be on their way."""
    probe = Consumer({**config, "isolation.level": "read_committed" if bug else "read_uncommitted"})
    reader = Consumer({**config, "enable.partition.eof": True, "enable.auto.commit": False})
    try:
        end, at, state = probe.get_watermark_offsets(TopicPartition("ledger", 0), 30)[1], 0, []
        reader.assign([TopicPartition("ledger", 0, 0)])
        while at < end:
            message = reader.poll()
            if not message.error():
                state.append(message.value().decode())
                at = message.offset() + 1
            elif message.error().code() == KafkaError._PARTITION_EOF:
                at = message.offset()
        return state
    finally:
        probe.close()
        reader.close()


@both
@pytest.mark.wavetank(topics=["ledger"])
def test_lso(wavetank, bug):
    wavetank.any_faults()
    writer = Writer(wavetank.client_config(), False)
    writer.prepare("a")
    writer.commit()
    time.sleep(0.1)  # Without a fault, the markers have arrived by then.
    assert restore(wavetank.client_config(group="restore"), bug) == ["a"]


def bridge(config, url, count, bug):
    """Copies Kafka's orders to Pulsar. The bug: it never looks at the result of a send."""
    orders = Consumer({**config, "enable.auto.commit": False})
    client = pulsar.Client(url, logger=pulsar.ConsoleLogger(pulsar.LoggerLevel.Error))
    try:
        shipments = client.create_producer("shipments")
        orders.subscribe(["orders"])
        while True:
            order = orders.poll()
            if order.error():
                continue
            if bug:
                done = []
                shipments.send_async(order.value(), lambda *_, done=done: done.append(1))
                while not done:
                    time.sleep(0.05)
            else:
                shipments.send(order.value())
            orders.commit(order, asynchronous=False)
            if order.offset() == count - 1:
                return
    finally:
        orders.close()
        client.close()


@both
@pytest.mark.wavetank(topics=["orders", "shipments"])
def test_interop(wavetank, bug):
    wavetank.any_faults()
    wavetank.write("orders", "tea", "jam")
    bridge(wavetank.client_config(group="bridge"), wavetank.pulsar_url, 2, bug)
    assert set(values(wavetank, "shipments")) == {"tea", "jam"}
