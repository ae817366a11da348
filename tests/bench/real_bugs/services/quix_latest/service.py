"""Bills each order with Quix Streams and keeps each customer's total, on a disk that lasts as long as the process."""
import os
import tempfile

from confluent_kafka import Consumer, TopicPartition
from quixstreams import Application, State


def bill(order: dict, state: State) -> dict:
    state.set("total", state.get("total", 0) + order["amount"])
    return {"invoice": order["order"], "amount": order["amount"]}


def begin_before_the_orders() -> None:
    """Gives a new group the offsets that it would have, had it existed before the first order."""
    consumer = Consumer({"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "group.id": "billing",
                         "client.id": "setup"})
    starts = [TopicPartition("orders", partition, 0) for partition in range(2)]
    if all(one.offset < 0 for one in consumer.committed(starts, timeout=10)):
        consumer.commit(offsets=starts, asynchronous=False)
    consumer.close()


begin_before_the_orders()
with tempfile.TemporaryDirectory() as folder:
    app = Application(os.environ["KAFKA_BOOTSTRAP_SERVERS"], consumer_group="billing", auto_offset_reset="latest",
                      state_dir=folder, commit_every=4)
    app.dataframe(app.topic("orders")).apply(bill, stateful=True).to_topic(app.topic("invoices"))
    app.run()
