import logging
import os
import time

from confluent_kafka import Consumer, KafkaException, Producer


def bill(orders):
    """Returns the errors of the invoices that were not sent."""
    results = []
    try:
        for order in orders:
            time.sleep(0.15)  # The work on one order.
            producer.produce("invoices", order.value(), order.key(), on_delivery=lambda error, _: results.append(error))
        producer.flush()
    except KafkaException as error:
        results.append(error)
    return [error for error in results if error]


def log_error(error):
    logging.warning("%s", error)


common = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "client.id": "billing"}
producer = Producer({**common, "enable.idempotence": True, "error_cb": log_error})
consumer = Consumer({**common, "group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False})
consumer.subscribe(["orders"])
while True:
    orders = [order for order in consumer.consume(100, 1.0) if not order.error()]
    if orders:
        while errors := bill(orders):
            log_error(errors[0])
            time.sleep(1)
        consumer.commit(asynchronous=False)
