"""A test case with confluent-kafka and pulsar-client."""
import contextlib
import itertools
import json
import os

import _pulsar
import confluent_kafka as kafka
import pulsar
from program import PATIENCE_S, ProgramTest

TOPICS = "persistent/public/default/"
NAMESPACE = "namespaces/public/default/"
REQUIRED = {"name": "price", "type": "int"}
OPTIONAL = {**REQUIRED, "default": 0}


def definition(*fields):
    return {"type": "record", "name": "Order", "fields": list(fields)}


def order(*fields, kind="AVRO"):
    """Returns a schema that passes bytes on, because a broker never decodes them."""
    class Order(pulsar.schema.Schema):
        encode = decode = staticmethod(bytes)

    return Order(bytes, getattr(_pulsar.SchemaType, kind), definition(*fields), kind)


def upload(*fields):
    return {"type": "AVRO", "schema": json.dumps(definition(*fields)), "properties": {}}


class ClientTest(ProgramTest):
    names = (f"n{number}" for number in itertools.count())

    def serve(self, *flags, brokers=1):
        super().serve(*flags, brokers=brokers)
        self.config = {"bootstrap.servers": self.ready["kafka"], "log_level": 0, "reconnect.backoff.max.ms": 100,
                       "topic.metadata.refresh.interval.ms": 200}
        self.pulsar = self.connect(self.ready["pulsar"])

    def stop(self):
        if self.server and hasattr(self, "pulsar"):
            self.pulsar.close()
        super().stop()

    def connect(self, url, **options):
        return pulsar.Client(url, logger=pulsar.FileLogger(pulsar.LoggerLevel.Error, os.devnull),
                             operation_timeout_seconds=PATIENCE_S, **options)

    def create(self, topic, entry_format):
        self.admin("PUT", TOPICS + topic, {"kafkaEntryFormat": entry_format})

    def producer(self, config=None):
        return kafka.Producer({**self.config, "linger.ms": 30_000, **(config or {})})

    def transaction(self):
        producer = self.producer({"transactional.id": "bank", "transaction.timeout.ms": 900_000})
        producer.init_transactions(PATIENCE_S)
        producer.begin_transaction()
        return producer

    def send_batch(self, topic, records, producer=None):
        """A record is a value, or the arguments of produce(). Returns the names of the errors."""
        producer = self.producer() if producer is None else producer
        producer.list_topics(topic, PATIENCE_S)
        errors = set()
        for record in records:
            fields = record if isinstance(record, dict) else {"value": record}
            producer.produce(topic, on_delivery=lambda error, _: error and errors.add(error.name()), **fields)
        self.assertEqual(0, producer.flush(PATIENCE_S))
        return errors

    def consumer(self, config=None):
        return contextlib.closing(kafka.Consumer({
            **self.config, "group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False,
            "enable.partition.eof": True, "check.crcs": True, "fetch.wait.max.ms": 10, **(config or {})}))

    def fetch(self, topic, config=None):
        with self.consumer(config) as consumer:
            consumer.assign([kafka.TopicPartition(topic, 0, kafka.OFFSET_BEGINNING)])
            return list(itertools.takewhile(lambda one: not one.error(), iter(lambda: consumer.poll(PATIENCE_S), None)))

    def values(self, topic, config=None):
        return [record.value() for record in self.fetch(topic, config)]

    def subscribe(self, topic, name=None, **options):
        return self.pulsar.subscribe(topic, name or next(self.names), initial_position=pulsar.InitialPosition.Earliest,
                                     **options)

    def receive(self, topic, count, **options):
        with contextlib.closing(self.subscribe(topic, **options)) as consumer:
            return [consumer.receive(PATIENCE_S * 1000) for _ in range(count)]

    def is_accepted(self, start, topic, schema=None):
        try:
            start(topic, schema=schema or pulsar.schema.BytesSchema()).close()
        except pulsar.IncompatibleSchema:
            return False
        return True

    def may_write(self, topic, schema=None):
        return self.is_accepted(self.pulsar.create_producer, topic, schema)

    def may_read(self, topic, schema=None):
        return self.is_accepted(self.subscribe, topic, schema)

    def share_keys(self, topic):
        """Sends one batch with twelve keys twice, and returns the pairs of key and Key_Shared consumer."""
        deliveries = []

        def listen(consumer, message):
            consumer.acknowledge(message)
            deliveries.append((message.ordering_key(), consumer.consumer_name()))

        consumers = [self.subscribe(topic, "packers", consumer_type=pulsar.ConsumerType.KeyShared, consumer_name=name,
                                    message_listener=listen) for name in ("left", "right")]
        self.send_batch(topic, [{"key": f"shop {n % 12}", "value": f"order {n}"} for n in range(24)])
        self.wait_until(lambda: len(deliveries) == 24)
        for consumer in consumers:
            consumer.close()
        return set(deliveries)
