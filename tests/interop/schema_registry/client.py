"""The serializers of confluent-kafka. test_schema_registry.py describes the commands and their results."""

import json
import sys

from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory

BOOTSTRAP, REGISTRY = sys.argv[1:]
producer = Producer({"bootstrap.servers": BOOTSTRAP})
serializers = {}


def new_registry_client():
    return SchemaRegistryClient({"url": REGISTRY, "timeout": 120, "max.retries": 0})


def message_class(descriptor):
    pool = descriptor_pool.DescriptorPool()
    pool.Add(json_format.ParseDict(descriptor, descriptor_pb2.FileDescriptorProto()))
    return message_factory.GetMessageClass(pool.FindMessageTypeByName("shop.Order"))


def new_serializer(schema):
    if schema["type"] == "AVRO":
        return AvroSerializer(new_registry_client(), schema["text"])
    if schema["type"] == "JSON":
        return JSONSerializer(schema["text"], new_registry_client())
    order = message_class(schema["descriptor"])
    serialize = ProtobufSerializer(order, new_registry_client())
    return lambda value, context: serialize(order(**value), context)


def new_deserializer(schema):
    if schema["type"] == "AVRO":
        return AvroDeserializer(new_registry_client())
    if schema["type"] == "JSON":
        return JSONDeserializer(None, schema_registry_client=new_registry_client())
    order = message_class(schema["descriptor"])
    deserialize = ProtobufDeserializer(order, schema_registry_client=new_registry_client())
    return lambda data, context: json_format.MessageToDict(deserialize(data, context))


def produce(topic, schema, value):
    key = (topic, schema["text"])
    if key not in serializers:
        serializers[key] = new_serializer(schema)
    errors = []
    data = serializers[key](value, SerializationContext(topic, MessageField.VALUE))
    producer.produce(topic, data, on_delivery=lambda error, _: errors.append(error))
    producer.flush()
    if len(errors) != 1 or errors[0] is not None:
        raise RuntimeError(f"not delivered: {errors}")
    return {}


def consume(schemas, count):
    deserializers = {topic: new_deserializer(schema) for topic, schema in schemas.items()}
    consumer = Consumer({"bootstrap.servers": BOOTSTRAP, "group.id": "python", "enable.auto.commit": False})
    consumer.assign([TopicPartition(topic, 0, 0) for topic in schemas])
    values = {topic: [] for topic in schemas}
    for message in consumer.consume(count):
        context = SerializationContext(message.topic(), MessageField.VALUE)
        values[message.topic()].append(deserializers[message.topic()](message.value(), context))
    consumer.close()
    return {"values": values}


for line in sys.stdin:
    command = json.loads(line)
    try:
        result = {"produce": produce, "consume": consume}[command.pop("name")](**command)
    except Exception as error:
        result = {"error": repr(error) + str(error), "status": getattr(error, "http_status_code", 0)}
    print(json.dumps(result), flush=True)
