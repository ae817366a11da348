import asyncio
import os

import faststream
from faststream.kafka import KafkaBroker

broker = KafkaBroker(os.environ["KAFKA_BOOTSTRAP_SERVERS"].split(","), client_id="billing")
app = faststream.FastStream(broker)
# Version 0.6 has replaced the options that ask for at-least-once delivery.
at_least_once = ({"ack_policy": faststream.AckPolicy.NACK_ON_ERROR} if hasattr(faststream, "AckPolicy")
                 else {"auto_commit": False, "retry": True})


@broker.subscriber("orders", group_id="billing", auto_offset_reset="earliest", **at_least_once)
@broker.publisher("invoices")
async def bill(order: dict):
    return {"invoice": order["order"], "amount": order["amount"]}


asyncio.run(app.run())
