"""Sends the bytes of Confluent's serializers from each protocol to the deserializers of both.

See ../test_record_decoding.py."""

import itertools
import json

import pulsar
from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf.api_pb2 import Mixin
from samples import ABOUT, command

AVRO = {"type": "record", "name": "Order", "fields": [{"name": name, "type": "string"} for name in ("name", "root")]}

registry = SchemaRegistryClient({"url": ABOUT["registry"], "timeout": 300})
CODECS = {
    "AVRO": (dict, AvroSerializer(registry, json.dumps(AVRO)), AvroDeserializer(registry)),
    "JSON": (dict, JSONSerializer('{"title": "Order", "type": "object"}', registry),
             JSONDeserializer(None, schema_registry_client=registry)),
    # It is not the first message of its file, so its indexes are written out.
    "PROTOBUF": (Mixin, ProtobufSerializer(Mixin, registry), ProtobufDeserializer(Mixin)),
}
client = pulsar.Client(ABOUT["pulsar"], logger=pulsar.ConsoleLogger(pulsar.LoggerLevel.Error))
producer = Producer({"bootstrap.servers": ABOUT["kafka"]})
consumer = Consumer({"bootstrap.servers": ABOUT["kafka"], "group.id": "round-trip"})

for kind, entry_format in itertools.product(CODECS, ("pulsar", "pulsar_non_batched")):
    make, serialize, deserialize = CODECS[kind]
    topic = f"trip-{kind}-{entry_format}"
    context = SerializationContext(topic, MessageField.VALUE)
    command("create_topic", name=topic, partitions=1, properties={"kafkaEntryFormat": entry_format})
    subscriber = client.subscribe(topic, "round-trip")
    fields = [{"name": "tea", "root": writer} for writer in ("kafka", "pulsar")]
    values = [make(**one) for one in fields]
    producer.produce(topic, serialize(values[0], context))
    assert producer.flush(300) == 0
    client.create_producer(topic).send(serialize(values[1], context))
    consumer.assign([TopicPartition(topic, 0, 0)])
    for value in values:
        message = subscriber.receive(300_000)
        assert deserialize(message.data(), context) == value, topic
        assert deserialize(consumer.poll(300).value(), context) == value, topic
        subscriber.acknowledge(message)
    consumer.commit(asynchronous=False)
    records = command("read_records", topic=topic)["records"]
    assert [json.loads(record["value_json"]) for record in records] == fields, records
    assert {record["schema"]["type"] for record in records} == {kind}, records
consumer.close()
client.close()
print("Avro, JSON and Protobuf make the round trip in both entry formats")
