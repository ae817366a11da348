import asyncio
import os

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer


async def main():
    common = {"bootstrap_servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "client_id": "billing"}
    async with AIOKafkaProducer(enable_idempotence=True, **common) as producer, AIOKafkaConsumer(
            "orders", group_id="billing", auto_offset_reset="earliest", enable_auto_commit=False,
            isolation_level="read_committed", **common) as consumer:
        async for order in consumer:
            await producer.send_and_wait("invoices", order.value, order.key)
            await consumer.commit()


asyncio.run(main())
