"""Bills each instalment of an order with Arroyo, with a bound on the invoices that are in flight."""
import json
import os
import signal
import time
from collections.abc import Iterator, Mapping

from arroyo.backends.kafka import KafkaConsumer, KafkaPayload, KafkaProducer, build_kafka_consumer_configuration
from arroyo.commit import IMMEDIATE
from arroyo.processing import StreamProcessor
from arroyo.processing.strategies import CommitOffsets, ProcessingStrategy, ProcessingStrategyFactory, Produce, Unfold
from arroyo.types import Commit, Partition, Topic, Value

settings = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "client.id": "billing"}
producer = KafkaProducer({**settings, "enable.idempotence": True})


def bill(payload: KafkaPayload) -> Iterator[Value[KafkaPayload]]:
    order = json.loads(payload.value)
    time.sleep(0.3)  # Stands for the work of billing.
    for amount in order.get("instalments", [order["amount"]]):
        invoice = {"invoice": order["order"], "amount": amount}
        yield Value(KafkaPayload(payload.key, json.dumps(invoice).encode(), []), {})


class Billing(ProcessingStrategyFactory[KafkaPayload]):
    def create_with_partitions(self, commit: Commit, partitions: Mapping[Partition, int]) -> ProcessingStrategy:
        return Unfold(bill, Produce(producer, Topic("invoices"), CommitOffsets(commit), max_buffer_size=6))


consumer = KafkaConsumer(build_kafka_consumer_configuration(settings, "billing", auto_offset_reset="earliest"))
processor = StreamProcessor(consumer, Topic("orders"), Billing(), IMMEDIATE, join_timeout=5)
signal.signal(signal.SIGTERM, lambda *_: processor.signal_shutdown())
try:
    processor.run()
finally:
    producer.close().result()
