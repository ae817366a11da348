"""Bills different customers concurrently, and the orders of one customer in turn."""
import asyncio
import logging
import os
import signal
from collections import defaultdict

from aiokafka.errors import KafkaError
from faststream import AckPolicy
from faststream.kafka import KafkaBroker
from faststream_concurrent_aiokafka import KafkaConcurrentProcessingMiddleware, initialize_concurrent_processing

broker = KafkaBroker(os.environ["KAFKA_BOOTSTRAP_SERVERS"].split(","), client_id="billing", acks="all",
                     middlewares=[KafkaConcurrentProcessingMiddleware])
turns: defaultdict[bytes, asyncio.Lock] = defaultdict(asyncio.Lock)


@broker.subscriber("orders", group_id="billing", auto_offset_reset="earliest", ack_policy=AckPolicy.MANUAL)
async def bill(order: dict) -> None:
    # As an injected argument, the message would let the handlers start out of order.
    customer = broker.context.get_local("message").raw_message.key
    async with turns[customer]:
        # The middleware commits the offset of a handler that has failed, so this one does not give up.
        while True:
            try:
                await broker.publish({"invoice": order["order"], "amount": order["amount"]}, "invoices", key=customer)
                return
            except KafkaError:
                logging.exception("The invoice will be sent again.")
                await asyncio.sleep(1)


async def main() -> None:
    processing = await initialize_concurrent_processing(broker.context)
    # This replaces the middleware's handlers, which would leave the process running.
    stopped = asyncio.Event()
    for number in (signal.SIGTERM, signal.SIGINT):
        asyncio.get_running_loop().add_signal_handler(number, stopped.set)
    await broker.start()
    await stopped.wait()
    await processing.stop()
    await broker.stop()


asyncio.run(main())
