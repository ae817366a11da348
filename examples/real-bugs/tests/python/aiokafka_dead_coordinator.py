# A transactional producer keeps calling its dead coordinator, and never looks for the new one.
# Report: https://github.com/aio-libs/aiokafka/issues/1134
# Client: aiokafka
# Affected: 0.12.0
# Repaired: 0.14.0
# Symptom: the transaction hangs after 0 lookups of the coordinator
# Diagnosis: none, because the client only calls a broker that is down, whose partitions have new leaders
import asyncio

import wavetank
from aiokafka import AIOKafkaProducer


async def pay(producer, value):
    async with producer.transaction():
        await producer.send_and_wait("orders", value)


async def main(tank):
    producer = AIOKafkaProducer(bootstrap_servers=tank.bootstrap, transactional_id="shop")
    await producer.start()
    await pay(producer, b"a")
    lookups = tank.on("kafka.request.received").api("FindCoordinator").observe()
    tank.crash(tank.transaction("shop").coordinator)
    done, _ = await asyncio.wait([asyncio.create_task(pay(producer, b"b"))], timeout=8)
    assert done, f"the transaction hangs after {lookups.hits} lookups of the coordinator"
    assert [record.value for record in tank.records("orders")] == ["a", "b"]
    await producer.stop()


# The session is shorter than Kafka's, because it passes in real time here.
with wavetank.start(topics=["orders"], settings={"broker.session.timeout.ms": 1000}) as tank:
    # asyncio.run() would wait for the affected producer, which cannot be stopped.
    asyncio.new_event_loop().run_until_complete(main(tank))
