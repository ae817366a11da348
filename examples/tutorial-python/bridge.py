"""A Kafka-to-Pulsar pipeline with a planted bug. After any error it exits, and expects to be started again."""
# mypy: disable-error-code="import-not-found, import-untyped"
# sample: python_bridge
import os

import pulsar
from confluent_kafka import Consumer

client = pulsar.Client(os.environ["PULSAR_SERVICE_URL"])
shipments = client.create_producer("shipments")
orders = Consumer({"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"],
                   "client.id": "bridge", "group.id": "bridge",
                   "auto.offset.reset": "earliest", "enable.auto.commit": False})
orders.subscribe(["orders"])
while True:
    order = orders.poll(30)
    if order is None or order.error():
        continue
    orders.commit(message=order, asynchronous=False)
    shipments.send(order.value())
# end of sample
