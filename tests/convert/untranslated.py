"""Gets real clients into the situations that its arguments name, which no simulated client repeats."""
import contextlib
import json
import os
import sys
import time
import urllib.error
import urllib.request

import pulsar
from confluent_kafka import Consumer, KafkaException, Producer, ShareConsumer, TopicPartition
from confluent_kafka.admin import AdminClient

SERVERS = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "log_level": 0}


def call(path, /, **fields):
    body = json.dumps(fields).encode() if fields else None
    with urllib.request.urlopen(f"{os.environ['WAVETANK_CONTROL']}/v1/{path}", body) as response:
        return json.load(response)


def settings(**options):
    return {**SERVERS, **{key.replace("_", "."): value for key, value in options.items()}}


def write(values, **fields):
    shop = Producer(settings(client_id="shop"))
    for value in values:
        shop.produce("orders", value, **fields)
        assert shop.flush(60) == 0


def member(name, **options):
    consumer = Consumer(settings(**{"client_id": name, "group_id": "billing", "auto_offset_reset": "earliest",
                                    "enable_auto_commit": False, "fetch_wait_max_ms": 100, **options}))
    consumer.subscribe(["orders"])
    return consumer


def transactional(**options):
    producer = Producer(settings(client_id="copier", transactional_id="copier", **options))
    producer.init_transactions(60)
    producer.begin_transaction()
    return producer


@contextlib.contextmanager
def refusal(kind):
    try:
        yield
    except kind:
        return
    raise AssertionError("It was not refused.")


def stale_generation():
    write("a")
    zombie = member("zombie", heartbeat_interval_ms=100)
    assert zombie.poll(60).value() == b"a"
    copier, stale, second = transactional(), zombie.consumer_group_metadata(), member("second")
    while len(call("groups/billing")["members"]) < 2 or call("groups/billing")["state"] != "Stable":
        zombie.poll(0.05)
        second.poll(0.05)
    with refusal(KafkaException):
        copier.send_offsets_to_transaction([TopicPartition("orders", 0, 1)], stale, 60)
    copier.abort_transaction(60)
    return zombie, second


def taken_instance_id():
    write("a")
    old = member("old", group_protocol="consumer", group_instance_id="pod-0")
    assert old.poll(60).value() == b"a"
    new = member("new", group_protocol="consumer", group_instance_id="pod-0")
    assert new.poll(60).error()
    return old, new


def other_assignor():
    write("a")
    old = member("old", partition_assignment_strategy="range")
    assert old.poll(60).value() == b"a"
    new = member("new", partition_assignment_strategy="cooperative-sticky")
    assert new.poll(60).error()
    return old, new


def expired_transactional_id():
    copier = transactional()
    copier.produce("orders", "a")
    copier.commit_transaction(60)
    call("advance", ms=8 * 24 * 3600 * 1000)
    copier.begin_transaction()
    with refusal((KafkaException, SystemError)):
        copier.produce("orders", "b")
        copier.commit_transaction(60)
    return copier


def offset_out_of_range():
    write("abc")
    admin = AdminClient(SERVERS)
    admin.delete_records([TopicPartition("orders", 0, 2)])[TopicPartition("orders", 0, 2)].result(60)
    reader = Consumer(settings(client_id="audit", group_id="audit", auto_offset_reset="error"))
    reader.assign([TopicPartition("orders", 0, 0)])
    assert reader.poll(60).error()
    return reader


def overtaken_retry():
    shop = Producer(settings(client_id="shop", linger_ms=0, batch_num_messages=1))
    shop.produce("orders", "0")
    assert shop.flush(60) == 0
    call("rules", point="kafka.request.received", api="Produce", once=True, action="answer",
         error="NOT_ENOUGH_REPLICAS", delay_ms=1500)
    for value in "abc":
        shop.produce("orders", value, key=b"\xff", headers={"trace": "${id}"})
        time.sleep(0.1)
    assert shop.flush(60) == 0


def unanswered_send():
    call("rules", point="kafka.request.received", api="Produce", action="drop_request")
    shop = Producer(settings(client_id="shop", request_timeout_ms=500, message_timeout_ms=1000))
    shop.produce("orders", "a")
    assert shop.flush(60) == 0


def lookup_by_time():
    for value, timestamp in (("a", 1_600_000_003_000), ("b", 1_600_000_007_000)):
        write(value, timestamp=timestamp)
    reader = Consumer(settings(client_id="audit", group_id="audit"))
    assert reader.offsets_for_times([TopicPartition("orders", 0, 1_600_000_005_000)], 60)[0].offset == 1


def reset():
    urllib.request.urlopen(f"{os.environ['WAVETANK_CONTROL']}/v1/reset", b"{}").close()


def expired_member():
    write(["${id}"], key="${id}")
    zombie = member("zombie")
    assert zombie.poll(60).value() == b"${id}"
    with refusal(urllib.error.HTTPError):
        call("commands/expire_member", group="billing", member="nobody")
    call("commands/expire_member", group="billing", member=zombie.memberid())
    with refusal(KafkaException):
        zombie.commit(asynchronous=False)
    return zombie


def share_group():
    packer = ShareConsumer(settings(client_id="packer", group_id="packing"))
    packer.subscribe(["orders"])
    while not packer.poll(1):
        write("a")
    packer.commit_sync(60)
    packer.close()


def unanswered_before_a_restart():
    shop = Producer(settings(client_id="shop", enable_idempotence=True, reconnect_backoff_max_ms=200))
    shop.produce("orders", "0")
    assert shop.flush(60) == 0
    call("rules", point="kafka.request.received", api="Produce", times=3, action="drop_answer")
    for stored, value in enumerate("abc", 2):
        shop.produce("orders", value)
        while call("topics/orders/partitions/0")["hw"] < stored:
            time.sleep(0.1)
    call("commands/crash_broker", broker=1)
    time.sleep(1)
    call("commands/restart_broker", broker=1)
    return shop


def spared_after_a_restart():
    assert unanswered_before_a_restart().flush(60) == 0


def retries_after_a_restart():
    shop = unanswered_before_a_restart()
    with refusal((KafkaException, SystemError)):
        shop.flush(60)
        shop.produce("orders", "d")
    return shop


def pulsar_client():
    return pulsar.Client(os.environ["PULSAR_SERVICE_URL"], operation_timeout_seconds=3,
                         logger=pulsar.ConsoleLogger(pulsar.LoggerLevel.Error))


def pulsar_refused_seek():
    client = pulsar_client()
    shop = client.create_producer("orders", compression_type=pulsar.CompressionType.LZ4)
    mail = client.subscribe("orders", "mail")
    shop.send(b"tea", partition_key="7")
    shop.send(b"\xff")
    shop.send(b"${id}")
    first = mail.receive(60_000)
    mail.acknowledge(first)
    call("rules", point="pulsar.command.received", command="SEEK", once=True, action="answer", error="NotAllowedError")
    with refusal(pulsar.PulsarException):
        mail.seek(first.message_id())
    return client, shop, mail


def pulsar_unanswered_send():
    client = pulsar_client()
    shop = client.create_producer("orders", send_timeout_millis=1000)
    shop.send(b"tea")
    call("rules", point="pulsar.command.received", command="SEND", action="drop_request")
    with refusal(pulsar.Timeout):
        shop.send(b"jam")
    return client, shop


if __name__ == "__main__":
    kept = [globals()[name]() for name in sys.argv[1:]]
    # A normal exit would wait for the threads of the clients.
    os._exit(0)
