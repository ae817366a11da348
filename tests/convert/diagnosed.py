"""Gets clients of both protocols into the situation that its argument names."""
import contextlib
import json
import os
import sys
import urllib.request

import pulsar.schema
from confluent_kafka import Producer

client = pulsar.Client(os.environ["PULSAR_SERVICE_URL"])
kafka = Producer({"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "retry.backoff.ms": 1000})


def call(path, /, **fields):
    body = json.dumps(fields).encode() if fields else None
    with urllib.request.urlopen(f"{os.environ['WAVETANK_CONTROL']}/v1/{path}", body) as response:
        return json.load(response)


def administer(method, path, body):
    assert call("commands/pulsar_admin_request", method=method, path=f"/admin/v2/{path}", body=body)["status"] == 204


def write(topic="orders"):
    call("commands/write_records", topic=topic, records=[{"value": '{"id":7}'}])


def crash_in_append():
    call("commands/add_rule", point="append.head.committed", topic="orders", action="crash", once=True)


def longer_retry():
    crash_in_append()
    kafka.produce("orders", "tea")
    call("rules/1/wait?hits=1&timeout_ms=60000")
    kafka.produce("orders", "jam")
    kafka.flush(60)


def pulsar_retry():
    crash_in_append()
    client.create_producer("orders").send(b"tea")


def namesake():
    mode = pulsar.ProducerAccessMode.ExclusiveWithFencing
    other = pulsar.Client(os.environ["PULSAR_SERVICE_URL"])
    old, new = (one.create_producer("locks", producer_name="shop", access_mode=mode) for one in (client, other))
    new.send(b"tea")
    new.close()
    with contextlib.suppress(pulsar.PulsarException):
        old.send(b"jam")


def absent_namespace():
    kafka.list_topics("acme/shop/orders", 60)


def hidden_topic():
    call("commands/create_topic", name="public.default.orders")


def json_for_avro():
    definition = {"type": "record", "name": "Order", "fields": [{"name": "id", "type": "int"}]}
    schema = pulsar.schema.Schema(bytes, pulsar._pulsar.SchemaType.AVRO, definition, "AVRO")
    consumer = client.subscribe("orders", "mail", schema=schema)
    write()
    consumer.receive(60_000)


def late_subscription():
    write()
    call("advance", ms=130_000)
    administer("PUT", "persistent/public/default/orders/subscription/mail", {"ledgerId": -1, "entryId": -1})
    consumer = client.subscribe("orders", "mail")
    consumer.acknowledge(consumer.receive(60_000))
    consumer.close()


def explicit_week():
    call("commands/create_topic", name="kept", configs={"retention.ms": "604800000"})
    administer("POST", "namespaces/public/default/retention", {"retentionTimeInMinutes": 1, "retentionSizeInMB": -1})
    write()
    write("kept")
    call("advance", ms=1_500_000)
    assert [len(call(f"topics/{topic}/records")["records"]) for topic in ("orders", "kept")] == [0, 1]


globals()[sys.argv[1]]()
# A normal exit would wait for the threads of the clients.
os._exit(0)
