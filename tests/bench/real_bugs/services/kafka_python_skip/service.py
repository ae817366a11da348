import logging
import os

from kafka import KafkaConsumer, KafkaProducer
from kafka.errors import KafkaError

common = {"bootstrap_servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"].split(","), "client_id": "billing"}
producer = KafkaProducer(acks="all", **common)
consumer = KafkaConsumer("orders", group_id="billing", auto_offset_reset="earliest", enable_auto_commit=False,
                         max_poll_records=4, **common)
waiting = []
while True:
    for records in consumer.poll(timeout_ms=1000).values():
        waiting += records
    if not waiting:
        continue
    try:
        while waiting:
            producer.send("invoices", key=waiting[0].key, value=waiting[0].value).get()
            del waiting[0]
    except KafkaError as error:
        # A paused consumer can go on polling, and so stays in its group until the retry succeeds.
        logging.warning("An invoice will be sent again: %s", error)
        consumer.pause(*consumer.assignment())
    else:
        consumer.commit()
        consumer.resume(*consumer.paused())
