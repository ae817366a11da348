"""A sample service that greets everybody who signs up.

With the argument "buggy" it commits a signup before it has written the greeting.
"""
import json
import sys
import time
import uuid

from rdkafka import Consumer, Producer

buggy = sys.argv[1] == "buggy"
signups = Consumer("greeter", "signups")
greetings = Producer("greetings")
while True:
    key, name = signups.receive()
    if buggy:
        signups.commit()
    greeting = {"id": str(uuid.uuid4()), "text": f"Hello, {name.decode()}", "time": time.time()}
    greetings.send(key, json.dumps(greeting).encode())
    if not buggy:
        signups.commit()
