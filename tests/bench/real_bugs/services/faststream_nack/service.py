"""Bills each order with FastStream, which is to deliver an order again if its handler fails."""
import asyncio
import json
import os

from aiokafka import AIOKafkaProducer
from faststream import FastStream
from faststream.kafka import KafkaBroker, KafkaMessage


async def main() -> None:
    servers = os.environ["KAFKA_BOOTSTRAP_SERVERS"].split(",")
    broker = KafkaBroker(servers, client_id="billing")
    # The publisher of these releases does not wait for the broker's answer, so the service has its own.
    async with AIOKafkaProducer(bootstrap_servers=servers, client_id="billing", acks="all") as producer:

        @broker.subscriber("orders", group_id="billing", auto_offset_reset="earliest", auto_commit=False, retry=True)
        async def bill(order: dict, message: KafkaMessage) -> None:
            invoice = {"invoice": order["order"], "amount": order["amount"]}
            await producer.send_and_wait("invoices", json.dumps(invoice).encode(), key=message.raw_message.key)

        await FastStream(broker).run()


asyncio.run(main())
