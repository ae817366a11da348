"""Bills each order with FastStream, and acknowledges it once its invoice is written."""
import asyncio
import os

from faststream import AckPolicy, FastStream
from faststream.kafka import KafkaBroker, KafkaMessage

broker = KafkaBroker(os.environ["KAFKA_BOOTSTRAP_SERVERS"].split(","), client_id="billing", acks="all")


@broker.subscriber("orders", group_id="billing", auto_offset_reset="earliest", ack_policy=AckPolicy.NACK_ON_ERROR)
async def bill(order: dict, message: KafkaMessage) -> None:
    invoice = {"invoice": order["order"], "amount": order["amount"]}
    await broker.publish(invoice, "invoices", key=message.raw_message.key)


asyncio.run(FastStream(broker).run())
