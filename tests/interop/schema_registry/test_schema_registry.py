"""Serializers of Python, Go and Node.js evolve Avro, JSON and Protobuf schemas while the schema registry crashes.

Each language writes a topic in each format, and in the end reads all nine. The recording must replay.

A client program takes the bootstrap servers and the registry's URL as arguments. It reads one JSON command from each
line of its input, and prints one JSON result for each. It does not retry a failed request to the registry.

    {"name": "produce", "topic", "schema", "value"}  ->  {}
    {"name": "consume", "schemas", "count"}          ->  {"values": {topic: [value, ...]}}
    a failure of either                              ->  {"error": text, "status": the HTTP status, or 0 without one}

A schema has a "type" and a "text", and for Protobuf also a "descriptor". `produce` keeps a serializer for each topic
and schema. `consume` starts with empty caches; its "schemas" maps each topic to its newest schema.
"""

import concurrent.futures
import contextlib
import json
import os
import select
import subprocess
import sys
import urllib.request

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from clients import CannotBeHad, Go, Node, Python  # noqa: E402
from double import patient, recorded, skip  # noqa: E402

CLIENTS = {
    "python": Python("schema_registry", "confluent-kafka[avro,json,protobuf]==2.16.2"),
    "go": Go("schema_registry"),
    "node": Node("schema_registry", "@confluentinc/schemaregistry@1.10.1", "@bufbuild/protobuf@2", "kafkajs@2.2.4"),
}
TYPES = ["AVRO", "JSON", "PROTOBUF"]

# Each maps the fields of an order to their types. Only "quantity" is required.
FIRST = {"quantity": "int"}
SECOND = {"quantity": "int", "note": "string"}
INCOMPATIBLE = {"quantity": "string", "note": "string"}


def schema_of(schema_type, fields):
    if schema_type == "AVRO":
        members = [{"name": name, "type": kind} | ({} if name == "quantity" else {"default": ""})
                   for name, kind in fields.items()]
        return {"type": schema_type, "text": json.dumps({"type": "record", "name": "Order", "fields": members})}
    if schema_type == "JSON":
        members = {name: {"type": "integer" if kind == "int" else kind} for name, kind in fields.items()}
        text = json.dumps({"title": "Order", "type": "object", "properties": members, "required": ["quantity"],
                           "additionalProperties": False})
        return {"type": schema_type, "text": text}
    numbered = [(number, name, "int32" if kind == "int" else kind)
                for number, (name, kind) in enumerate(fields.items(), 1)]
    body = " ".join(f"{kind} {name} = {number};" for number, name, kind in numbered)
    members = [{"name": name, "jsonName": name, "number": number, "type": f"TYPE_{kind.upper()}",
                "label": "LABEL_OPTIONAL"} for number, name, kind in numbered]
    return {"type": schema_type, "text": f'syntax = "proto3"; package shop; message Order {{ {body} }}',
            "descriptor": {"name": "order.proto", "package": "shop", "syntax": "proto3",
                           "messageType": [{"name": "Order", "field": members}]}}


class Program:
    def __init__(self, language, words, double):
        self.language = language
        self.process = subprocess.Popen([*words, double.bootstrap, double.about["registry"]], stdin=subprocess.PIPE,
                                        stdout=subprocess.PIPE, text=True)

    def send(self, **command):
        print(json.dumps(command), file=self.process.stdin, flush=True)

    def has_result(self, seconds):
        return bool(select.select([self.process.stdout], [], [], seconds)[0])

    def result(self):
        assert self.has_result(patient(60)), f"the {self.language} client does not respond"
        line = self.process.stdout.readline()
        assert line, f"the {self.language} client has ended"
        return json.loads(line)

    def close(self):
        self.process.kill()
        self.process.wait()


class Topic:
    """A topic that one program writes in one format."""

    def __init__(self, program, schema_type, double):
        self.program, self.schema_type, self.double = program, schema_type, double
        self.name = f"{program.language}-{schema_type.lower()}"
        self.subject = f"{self.name}-value"
        self.values = []
        double.create_topic(self.name)

    def try_produce(self, fields, **value):
        self.program.send(name="produce", topic=self.name, schema=schema_of(self.schema_type, fields), value=value)
        return self.program.result()

    def produce(self, fields, **value):
        result = self.try_produce(fields, **value)
        assert result == {}, f"{self.name}: {result}"
        self.values.append(value)

    def check_versions(self, expected):
        url = f"{self.double.about['registry']}/subjects/{self.subject}/versions"
        with urllib.request.urlopen(url, timeout=patient(60)) as response:
            versions = json.load(response)
        assert versions == expected, f"{self.subject} has the versions {versions}"


def check_outage(double, topics):
    """A serializer that knows its schema's id goes on, and a new schema has to wait."""
    double.call("POST", "/v1/registry/crash")
    for topic in topics:
        topic.produce(FIRST, quantity=2)
        assert "error" in topic.try_produce(SECOND, quantity=3, note="down"), f"{topic.name} needed no registry"
    double.call("POST", "/v1/registry/restart")
    for topic in topics:
        topic.check_versions([1])


def check_crash_after_write(double, topic):
    """The client sees a failure although its schema is stored, and its retry adds no further version."""
    rule = double.rule(point="registry.written", action="crash", topic=topic.subject, count=1)
    result = topic.try_produce(SECOND, quantity=4, note="crash")
    assert "error" in result and double.rule_state(rule)["hits"] == 1, f"{topic.name}: {result}"
    double.call("POST", "/v1/registry/restart")
    topic.check_versions([1, 2])
    topic.produce(SECOND, quantity=5, note=topic.name)
    topic.check_versions([1, 2])


def check_refusal(topic):
    result = topic.try_produce(INCOMPATIBLE, quantity="six", note="refused")
    assert result.get("status") == 409 and "quantity" in result["error"], f"{topic.name}: {result}"
    topic.check_versions([1, 2])


def check_readers(double, programs, topics):
    """Readers wait for a paused registry, and then decode what every language wrote."""
    double.call("POST", "/v1/registry/pause")
    schemas = {topic.name: schema_of(topic.schema_type, SECOND) for topic in topics}
    for program in programs:
        program.send(name="consume", schemas=schemas, count=sum(len(topic.values) for topic in topics))
    for program in programs:
        assert not program.has_result(0.3), f"{program.language} needed no registry: {program.result()}"
    double.call("POST", "/v1/registry/resume")
    for program in programs:
        result = program.result()
        assert result == {"values": {topic.name: topic.values for topic in topics}}, f"{program.language}: {result}"


def main():
    try:
        with concurrent.futures.ThreadPoolExecutor() as pool:
            commands = list(pool.map(lambda name: CLIENTS[name].prepare(f"schema_registry_{name}"), CLIENTS))
    except CannotBeHad as reason:
        skip(str(reason))
    with recorded() as double, contextlib.ExitStack() as stack:
        programs = [stack.enter_context(contextlib.closing(Program(language, words, double)))
                    for language, words in zip(CLIENTS, commands, strict=True)]
        topics = [Topic(program, schema_type, double) for program in programs for schema_type in TYPES]
        for topic in topics:
            topic.produce(FIRST, quantity=1)
        check_outage(double, topics)
        for topic in topics:
            check_crash_after_write(double, topic)
            check_refusal(topic)
        check_readers(double, programs, topics)
        print(f"{len(programs)} languages wrote and read {len(topics)} topics through {len(topics) + 1} crashes")


if __name__ == "__main__":
    main()
