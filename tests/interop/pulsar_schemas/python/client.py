"""Evolves an Avro schema with Pulsar's Python client. See ../test_pulsar_schemas.py."""

import sys

import pulsar
from pulsar.schema import AvroSchema

TIMEOUT_S = 60
ID = {"name": "id", "type": "int"}


def order(*fields):
    return AvroSchema(None, schema_definition={"type": "record", "name": "Order", "fields": [ID, *fields]})


def ask(fault):
    print(f"ask {fault} orders", flush=True)
    input()


def read(client, subscription, schema):
    consumer = client.subscribe("orders", subscription, schema=schema, initial_position=pulsar.InitialPosition.Earliest)
    messages = [consumer.receive(TIMEOUT_S * 1000) for _ in range(3)]
    assert [ord(message.schema_version()[-1]) for message in messages] == [0, 1, 0]
    return [message.value() for message in messages]


def main():
    client = pulsar.Client(sys.argv[1], operation_timeout_seconds=TIMEOUT_S,
                           logger=pulsar.ConsoleLogger(pulsar.LoggerLevel.Error))
    note = {"name": "note", "type": "string", "default": "none"}
    old = client.create_producer("orders", schema=order())
    old.send({"id": 1})
    ask("crash-on-store")
    new = client.create_producer("orders", schema=order(note))
    new.send({"id": 2, "note": "gift"})
    ask("crash")
    old.send({"id": 3})
    try:
        client.create_producer("orders", schema=order({"name": "price", "type": "int"}))
        raise AssertionError("a new field without a default was accepted")
    except pulsar.IncompatibleSchema:
        pass
    assert read(client, "old", order()) == [{"id": 1}, {"id": 2}, {"id": 3}]
    assert [value["note"] for value in read(client, "new", order(note))] == ["none", "gift", "none"]
    print("fine evolution", flush=True)
    client.close()


if __name__ == "__main__":
    main()
