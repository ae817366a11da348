"""A sample service that greets everybody who signs up.

With the argument "buggy" it commits a signup before it has written the greeting. The variable HABIT adds something
that real services do and that makes a restart or a comparison harder.
"""
import ctypes
import json
import os
import sys
import time
import urllib.request
import uuid

from rdkafka import Consumer, Producer


def avro_encoder():
    """Registers a schema, and returns a function that encodes a greeting with Confluent's framing."""
    fields = [{"name": name, "type": "string"} for name in ("id", "text", "time")]
    body = json.dumps({"schema": json.dumps({"type": "record", "name": "Greeting", "fields": fields})})
    request = urllib.request.Request(os.environ["SCHEMA_REGISTRY_URL"] + "/subjects/greetings-value/versions",
                                     body.encode(), {"Content-Type": "application/json"})
    with urllib.request.urlopen(request) as response:
        framing = json.load(response)["id"].to_bytes(5, "big")
    return lambda greeting: framing + b"".join(
        bytes([2 * len(text)]) + text.encode() for text in map(str, greeting.values()))


encode = avro_encoder() if os.environ.get("HABIT") == "avro" else lambda greeting: json.dumps(greeting).encode()
buggy = sys.argv[1] == "buggy"
if os.environ.get("HABIT") == "disguise":
    os.chdir("/")
    with open("/proc/self/stat", encoding="ascii") as stat:
        start, end = map(int, stat.read().rsplit(")", 1)[1].split()[45:47])
    ctypes.memmove(start, b"ready".ljust(end - start, b"\0"), end - start)
signups = Consumer("greeter", "signups")
greetings = Producer("greetings")
while True:
    key, name = signups.receive()
    if buggy:
        signups.commit()
    greeting = {"id": str(uuid.uuid4()), "text": f"Hello, {name.decode()}", "time": time.time()}
    greetings.send(key, encode(greeting))
    if not buggy:
        signups.commit()
