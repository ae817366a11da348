"""Charges each payment over HTTP. With the argument "buggy" every attempt has a new idempotency key."""
import http.client
import os
import sys
import uuid

from rdkafka import Consumer

payments = Consumer("cashier", "input")
while True:
    key, amount = payments.receive()
    provider = http.client.HTTPConnection("127.0.0.1", int(os.environ["PROVIDER_PORT"]))
    provider.request("POST", "/" + os.environ["WAVETANK_RUN"], key + b" " + amount,
                     {"Idempotency-Key": str(uuid.uuid4()) if sys.argv[1] == "buggy" else key.decode()})
    provider.getresponse().read()
    provider.close()
    payments.commit()
