"""A sample service that greets everybody who signs up.

With the argument "buggy" it commits a signup before it has written the greeting. The variable HABIT adds something
that real services do and that makes a restart harder.
"""
import ctypes
import json
import os
import sys
import time
import uuid

from rdkafka import Consumer, Producer

buggy = sys.argv[1] == "buggy"
if os.environ.get("HABIT") == "disguise":
    os.chdir("/")
    with open("/proc/self/stat", encoding="ascii") as stat:
        start, end = map(int, stat.read().rsplit(")", 1)[1].split()[45:47])
    ctypes.memmove(start, b"ready".ljust(end - start, b"\0"), end - start)
if os.environ.get("HABIT") == "lock":
    os.mkdir(os.path.join(os.environ["WAVETANK_RUN_DIR"], "lock"))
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
