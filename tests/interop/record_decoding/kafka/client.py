"""Compares with the serializers and deserializers of confluent-kafka. See ../test_record_decoding.py."""

import json

import jsonschema
from confluent_kafka import Producer
from confluent_kafka.schema_registry import SchemaRegistryClient, header_schema_id_serializer
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import (
    descriptor_pb2,
    descriptor_pool,
    duration_pb2,
    json_format,
    message_factory,
    struct_pb2,
    timestamp_pb2,
    wrappers_pb2,
)
from samples import (
    ABOUT,
    Rejected,
    avro_record,
    check_decoded,
    command,
    draw,
    floating,
    integer,
    is_same,
    post,
    several,
    stored_bytes,
    text,
)

registry = SchemaRegistryClient({"url": ABOUT["registry"], "timeout": 300})
producer = Producer({"bootstrap.servers": ABOUT["kafka"]})
IN_HEADER = {"schema.id.serializer": header_schema_id_serializer}


def compare(topic, serialize, deserialize, values, same=is_same):
    """Wavetank decodes what the serializer wrote, and encodes that JSON again for the deserializer."""
    def real_value(record):
        headers = [(one["name"], stored_bytes(one)) for one in record.get("header_list", [])]
        return deserialize(stored_bytes(record), SerializationContext(topic, MessageField.VALUE, headers))

    command("create_topic", name=topic, partitions=1)
    for value in values:
        context = SerializationContext(topic, MessageField.VALUE, [])
        producer.produce(topic, serialize(value, context), headers=context.headers)
    assert producer.flush(300) == 0
    records = check_decoded(topic, real_value, len(values), same)
    command("write_records", topic=topic, records=[
        {"value_json": record["value_json"], "schema": {"message": name} if (name := record["schema"].get("message"))
         else {}} for record in records])
    both = check_decoded(topic, real_value, 2 * len(values), same)
    for first, second in zip(records, both[len(values):], strict=True):
        assert first["value_json"] == second["value_json"], f"{first} became {second}"
    return len(values)


def check_avro():
    count = compare("bytes", AvroSerializer(registry, '"bytes"'), AvroDeserializer(registry), [b"\2\xff", b"a"])
    for index in range(20):
        schema, make = avro_record("Order")
        serialize = AvroSerializer(registry, json.dumps(schema), conf=IN_HEADER if index % 4 == 0 else {})
        count += compare(f"avro-{index}", serialize, AvroDeserializer(registry), [make() for _ in range(12)])
    return count


Field = descriptor_pb2.FieldDescriptorProto
SCALARS = {
    "double": lambda: floating("d"), "float": lambda: floating("f"), "bool": lambda: draw.random() < 0.5,
    "string": text, "bytes": lambda: draw.randbytes(draw.randrange(5)),
    **{f"{kind}{bits}": lambda bits=bits, kind=kind: integer(bits, kind not in ("uint", "fixed"))
       for kind in ("int", "uint", "sint", "fixed", "sfixed") for bits in (32, 64)},
}
WELL_KNOWN = {"Timestamp": timestamp_pb2, "Duration": duration_pb2, "Struct": struct_pb2, "Int64Value": wrappers_pb2}


def add_field(message, name, kind, label=Field.LABEL_OPTIONAL, **more):
    number = (message.field[-1].number if message.field else 0) + (1 if message.options.map_entry else 37)
    if kind not in SCALARS:
        more["type_name"] = kind
        kind = "enum" if kind.endswith("State") else "message"
    message.field.add(name=name, number=number, label=label, type=Field.Type.Value(f"TYPE_{kind.upper()}"), **more)


def order_class(syntax):
    """The message is nested in the second one of its file, and has each type with each label."""
    pool = descriptor_pool.DescriptorPool()
    file = descriptor_pb2.FileDescriptorProto(name=f"{syntax}.proto", package="shop", syntax=syntax)
    for module in WELL_KNOWN.values():
        pool.AddSerializedFile(module.DESCRIPTOR.serialized_pb)
        file.dependency.append(module.DESCRIPTOR.name)
    file.enum_type.add(name="State", value=[{"name": "NEW", "number": 0}, {"name": "LOST", "number": -3}])
    file.message_type.add(name="Unused")
    order = file.message_type.add(name="Outer").nested_type.add(name="Order", oneof_decl=[{"name": "choice"}])
    kinds = [*SCALARS, ".shop.State", ".shop.Outer.Order", *(f".google.protobuf.{name}" for name in WELL_KNOWN)]
    for index, kind in enumerate(kinds):
        add_field(order, f"one_{index}", kind)
        add_field(order, f"many_{index}", kind, Field.LABEL_REPEATED)
        entry = order.nested_type.add(name=f"Map{index}Entry", options={"map_entry": True})
        add_field(entry, "key", ["string", "sint64", "bool", "fixed32"][index % 4])
        add_field(entry, "value", kind)
        add_field(order, f"map{index}", f".shop.Outer.Order.{entry.name}", Field.LABEL_REPEATED)
    for index, kind in enumerate(kinds):
        add_field(order, f"choice_{index}", kind, oneof_index=0)
    pool.Add(file)
    return message_factory.GetMessageClass(pool.FindMessageTypeByName("shop.Outer.Order"))


def scalar_of(field):
    if field.enum_type:
        return draw.choice([0, -3])
    return SCALARS[Field.Type.Name(field.type).removeprefix("TYPE_").lower()]()


def fill(message, share):
    name = message.DESCRIPTOR.name
    message.SetInParent()
    if name in ("Timestamp", "Duration"):
        return message.FromNanoseconds(integer(64) // 1000 ** draw.randrange(4) * 1000 ** draw.randrange(2) // 1000)
    if name == "Struct":
        return message.update({text(): [None, True, 1.5, text(), {"a": []}]})
    for field in message.DESCRIPTOR.fields:
        if name == "Order" and draw.random() > share:
            continue
        member = getattr(message, field.name)
        if field.name.startswith("map"):
            key, value = field.message_type.fields
            for one in several(lambda key=key: scalar_of(key)):
                if value.message_type:
                    fill(member[one], share / 8)
                else:
                    member[one] = scalar_of(value)
        elif field.name.startswith("many") and field.message_type:
            several(lambda member=member: fill(member.add(), share / 8))
        elif field.name.startswith("many"):
            member.extend(several(lambda field=field: scalar_of(field)))
        elif field.message_type:
            fill(member, share / 8)
        else:
            setattr(message, field.name, scalar_of(field))
    return message


def is_same_message(ours, real):
    """Protobuf's own parser must take the JSON, and its printer must give the same members."""
    def printed(message):
        return json_format.MessageToDict(message, preserving_proto_field_name=True,
                                         always_print_fields_with_no_presence=True)

    wanted = printed(real)
    return ours.keys() == wanted.keys() and printed(json_format.ParseDict(ours, type(real)())) == wanted


def check_protobuf():
    count = 0
    for syntax, conf in (("proto3", {}), ("proto2", IN_HEADER)):
        order = order_class(syntax)
        count += compare(syntax, ProtobufSerializer(order, registry, conf), ProtobufDeserializer(order),
                         [fill(order(), 0.3) for _ in range(110)], is_same_message)
    return count


def json_value(depth=3):
    kind = draw.randrange(7 if depth else 4)
    if kind < 4:
        scalars = [[None, True, False], [0, 1, 2, 3, integer(80)], [0.5, 2.0, 19.9], ["a", "ab", text()]]
        return draw.choice(scalars[kind])
    if kind == 4:
        return several(lambda: json_value(depth - 1))
    return {draw.choice(["a", "b", "ab"]): value for value in several(lambda: json_value(depth - 1))}


def check_json():
    schema = json.dumps({"title": "Order", "type": "object"})
    values = [{"id": index, text(): json_value()} for index in range(200)]
    return compare("json", JSONSerializer(schema, registry), JSONDeserializer(None, schema_registry_client=registry),
                   values)


def json_schema(is_recent, depth):
    def inner():
        return json_schema(is_recent, depth - 1) if draw.random() < 0.85 else draw.random() < 0.5

    plain = {
        "type": lambda: draw.sample(["null", "boolean", "integer", "number", "string", "array", "object"], 4),
        "enum": lambda: [None, 1, "a", [], {}, 2], "multipleOf": lambda: 2, "pattern": lambda: "^a",
        "uniqueItems": lambda: True, "required": lambda: ["a"],
        **dict.fromkeys(["minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "minLength", "maxLength",
                         "minItems", "maxItems", "minProperties", "maxProperties"], lambda: draw.randrange(3)),
        "dependentRequired" if is_recent else "dependencies": lambda: {"a": ["b"]},
    }
    nested = {
        **dict.fromkeys(["not", "if", "then", "else", "items", "contains", "additionalProperties", "propertyNames"],
                        inner),
        **dict.fromkeys(["allOf", "anyOf", "oneOf", "prefixItems" if is_recent else "items"],
                        lambda: [inner(), inner()]),
        **dict.fromkeys(["properties", "patternProperties", "dependentSchemas" if is_recent else "dependencies"],
                        lambda: {"a": inner()}),
        **dict.fromkeys(["unevaluatedProperties", "unevaluatedItems"] if is_recent else ["additionalItems"], inner),
    }
    keywords = nested if depth else plain
    return {name: keywords[name]() for name in draw.sample(sorted(keywords), 4 if depth else 3)}


def check_validation():
    """Wavetank encodes exactly the values that the validator of the serializer accepts."""
    command("create_topic", name="validated", partitions=1)
    verdicts = []
    for index in range(50):
        validator = jsonschema.Draft202012Validator if index % 2 else jsonschema.Draft7Validator
        schema = {"$schema": validator.META_SCHEMA["$id"], **json_schema(index % 2, draw.randrange(3))}
        if isinstance(schema.get("items"), bool):
            del schema["items"]
        post(f"{ABOUT['registry']}/subjects/s{index}/versions", {"schemaType": "JSON", "schema": json.dumps(schema)})
        for value in (json_value() for _ in range(8)):
            reason = ""
            try:
                command("write_records", topic="validated",
                        records=[{"value_json": json.dumps(value), "schema": {"subject": f"s{index}"}}])
            except Rejected as error:
                reason = str(error)
            assert validator(schema).is_valid(value) == (not reason), f"{schema} {value} {reason}"
            verdicts.append(not reason)
    assert min(verdicts.count(True), verdicts.count(False)) > 50
    return len(verdicts)


print(f"{check_avro()} Avro, {check_protobuf()} Protobuf and {check_json()} JSON records agree, "
      f"and so do {check_validation()} validations")
