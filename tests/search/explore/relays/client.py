"""`client.py aiokafka|pulsar` writes an invoice for each order. Any error ends it."""
import asyncio
import os
import sys
import traceback


async def relay_with_aiokafka():
    import aiokafka
    servers = os.environ["KAFKA_BOOTSTRAP_SERVERS"]
    orders = aiokafka.AIOKafkaConsumer("orders", bootstrap_servers=servers, group_id="billing",
                                       auto_offset_reset="earliest", enable_auto_commit=False)
    invoices = aiokafka.AIOKafkaProducer(bootstrap_servers=servers)
    await invoices.start()
    await orders.start()
    async for order in orders:
        await invoices.send_and_wait("invoices", order.value)
        await orders.commit()


def relay_with_pulsar():
    import pulsar
    client = pulsar.Client(os.environ["PULSAR_SERVICE_URL"])
    invoices = client.create_producer("invoices")
    orders = client.subscribe("orders", "billing", pulsar.ConsumerType.Shared,
                              initial_position=pulsar.InitialPosition.Earliest)
    while True:
        order = orders.receive()
        invoices.send(order.data())
        orders.acknowledge(order)


try:
    if sys.argv[1] == "aiokafka":
        asyncio.new_event_loop().run_until_complete(relay_with_aiokafka())
    else:
        relay_with_pulsar()
finally:
    traceback.print_exc()
    os._exit(1)
