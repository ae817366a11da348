"""Compares with the schemas of Pulsar's Python client. See ../test_record_decoding.py."""

import json

import pulsar
from pulsar import schema as types
from samples import ABOUT, avro_record, check_decoded, command, integer, several, stored_bytes, text

client = pulsar.Client(ABOUT["pulsar"], operation_timeout_seconds=300,
                       logger=pulsar.ConsoleLogger(pulsar.LoggerLevel.Error))


class Order(types.Record):
    id = types.Long()
    notes = types.Array(types.String())


def compare(topic, schema, values, plain=lambda value: value):
    producer = client.create_producer(topic, schema=schema, batching_enabled=True, send_timeout_millis=0)
    for value in values:
        producer.send_async(value, lambda *_: None)
    producer.flush()
    check_decoded(topic, lambda record: plain(schema.decode(stored_bytes(record))), len(values))
    return len(values)


def check_avro():
    count = 0
    for index in range(10):
        definition, make = avro_record("Order")
        # The client changes the definition that it is given.
        schema = types.AvroSchema(None, schema_definition=json.loads(json.dumps(definition)))
        count += compare(f"pulsar-avro-{index}", schema, [make() for _ in range(20)])
    return count


def check_chunks():
    producer = client.create_producer("chunked", schema=types.StringSchema(), chunking_enabled=True,
                                      batching_enabled=False, send_timeout_millis=0)
    producer.send("a" * (6 << 20))
    errors = {record.get("value_error") for record in command("read_records", topic="chunked")["records"]}
    assert errors == {"The record is only a chunk of its message."}, errors


orders = [Order(id=integer(64), notes=several(text)) for _ in range(200)]
counts = [check_avro(), compare("pulsar-string", types.StringSchema(), [text() for _ in range(200)]),
          compare("pulsar-json", types.JsonSchema(Order), orders, lambda order: {"id": order.id, "notes": order.notes})]
check_chunks()
client.close()
print("{} AVRO, {} STRING and {} JSON messages agree".format(*counts))
