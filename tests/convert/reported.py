"""Stages the public report that its argument names. README.md links them."""
import asyncio
import os
import subprocess
import sys
import time

import aiokafka
import kafka
import pulsar
from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

from untranslated import SERVERS, call, member, pulsar_client, refusal, settings, transactional, write

ADDRESS = SERVERS["bootstrap.servers"]


def take(consumer, count):
    values = b"".join(consumer.poll(60).value() for _ in range(count))
    consumer.commit(asynchronous=False)
    return values


def remembered_position(offset=2, **options):
    """A member gets its partition back, and goes on where it had been itself."""
    def resume(consumer, partitions):
        assign = consumer.incremental_assign if "group_protocol" in options else consumer.assign
        assign([TopicPartition(one.topic, one.partition, offset) for one in partitions])

    write("ab")
    first = member("first", **options)
    assert take(first, 2) == b"ab"
    first.unsubscribe()
    first.poll(1)
    write("cd")
    second = member("second", **options)
    assert take(second, 2) == b"cd"
    second.close()
    first.subscribe(["orders"], on_assign=resume)
    assert take(first, 4 - offset) == b"abcd"[offset:]
    first.close()


def remembered_position_with_new_protocol():
    remembered_position(group_protocol="consumer")


def chosen_position():
    remembered_position(0)


def one_of_two_brokers_stops():
    copier = transactional()
    copier.produce("orders", "a")
    copier.commit_transaction(60)
    call("commands/stop_broker", broker=1)
    copier.begin_transaction()
    copier.produce("orders", "b")
    with refusal(KafkaException):
        copier.commit_transaction(12)
    return copier


def script(timeout_ms=60_000):
    consumer = kafka.KafkaConsumer("orders", bootstrap_servers=ADDRESS, group_id="billing", enable_auto_commit=False,
                                   auto_offset_reset="earliest", consumer_timeout_ms=timeout_ms)
    record = next(consumer, None)
    if record:
        consumer.commit()
    return consumer, record


def script_runs_again():
    """Its first run has not closed its consumer."""
    write("a")
    subprocess.run([sys.executable, "-B", __file__, "script"], check=True)
    write("b")
    consumer, record = script(10_000)
    assert record is None
    return consumer


def timestamps_in_seconds():
    write("ab", timestamp=int(time.time()))
    call("advance", ms=600_000)
    reader = member("audit")
    assert reader.poll(6) is None
    reader.close()


def compacted_topic():
    admin = AdminClient(settings(client_id="admin"))
    admin.create_topics([NewTopic("prices", 1, config={"cleanup.policy": "compact"})])["prices"].result(60)
    return admin


def price(key):
    errors = []
    shop = Producer(settings(client_id="shop"))
    shop.produce("prices", "7", key=key, on_delivery=lambda error, _: errors.append(error))
    shop.flush(60)
    return errors[0]


def compacted_without_key():
    compacted_topic()
    assert price(None)


def deletion_from_compacted():
    admin = compacted_topic()
    assert not price("tea")
    with refusal(KafkaException):
        admin.delete_records([TopicPartition("prices", 0, 1)])[TopicPartition("prices", 0, 1)].result(60)


def commit_without_joining():
    write("ab")
    worker = member("worker")
    take(worker, 2)
    tool = Consumer(settings(client_id="tool", group_id="billing"))
    with refusal(KafkaException):
        tool.commit(offsets=[TopicPartition("orders", 0, 1)], asynchronous=False)
    return worker, tool


def blocked_event_loop():
    async def crawl():
        consumer = aiokafka.AIOKafkaConsumer("orders", bootstrap_servers=ADDRESS, group_id="billing",
                                             auto_offset_reset="earliest", enable_auto_commit=False)
        await consumer.start()
        await consumer.getone()
        time.sleep(12)
        with refusal(aiokafka.errors.KafkaError):
            await consumer.commit()
        await consumer.stop()

    write("a")
    asyncio.run(crawl())


def received(count, **options):
    client = pulsar_client()
    mail = client.subscribe("orders", "mail", consumer_name="mailer", **options)
    shop = client.create_producer("orders")
    for number in range(count):
        shop.send(b"order %d" % number)
    shop.close()
    return client, mail, [mail.receive(60_000) for _ in range(count)]


def lost_request_to_redeliver():
    client, mail, messages = received(2, consumer_type=pulsar.ConsumerType.Shared, negative_ack_redelivery_delay_ms=100)
    call("rules", point="pulsar.command.received", command="REDELIVER_UNACKNOWLEDGED_MESSAGES", once=True,
         action="drop_request")
    mail.negative_acknowledge(messages[0])
    mail.acknowledge(messages[1])
    with refusal(pulsar.Timeout):
        mail.receive(8000)
    return client, mail


def stop_owner(command):
    call(f"commands/{command}", broker=call("topics/orders/partitions/0")["leader"])


def unacknowledged_at_a_stop():
    client, mail, messages = received(3, consumer_type=pulsar.ConsumerType.Shared)
    stop_owner("stop_broker")
    assert [mail.receive(60_000).data() for _ in messages] == [one.data() for one in messages]
    client.close()


def acknowledged_before_a_crash():
    """Pulsar stores a cursor only now and then, for which a slow store stands here."""
    client, mail, messages = received(3)
    mail.acknowledge(messages[0])
    time.sleep(1.5)
    call("rules", point="metadata.cas", once=True, action="hold")
    for message in messages[1:]:
        mail.acknowledge(message)
    time.sleep(0.5)
    stop_owner("crash_broker")
    for message in messages[1:]:
        again = mail.receive(60_000)
        assert again.data() == message.data()
        mail.acknowledge(again)
    client.close()


def acknowledged_after_reconnecting():
    client, mail, messages = received(1)
    mail.close()
    mail = client.subscribe("orders", "mail", consumer_name="mailer")
    time.sleep(0.5)
    mail.acknowledge(messages[0])
    assert mail.receive(60_000).data() == messages[0].data()
    client.close()


kept = globals()[sys.argv[1]]()
# A normal exit would wait for the threads of the clients.
os._exit(0)
