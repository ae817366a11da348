"""Charges each order at the provider, and tries again after an error.

careful    It does that right.
trusting   It takes every response for a success.
impatient  It gives each attempt a key of its own.
hasty      It gives up after its second attempt.
"""
import http.client
import itertools
import sys
import time

from rdkafka import Consumer


def charge(item, attempt):
    provider = http.client.HTTPConnection("127.0.0.1", 9000, timeout=5)
    try:
        provider.request("POST", "/", item, {"Idempotency-Key": f"{item}-{attempt if habit == 'impatient' else 0}"})
        return provider.getresponse().status == 200 or habit == "trusting"
    except OSError:
        return False
    finally:
        provider.close()


habit = sys.argv[1]
orders = Consumer("till", "input")
while True:
    _, item = orders.receive()
    for attempt in range(2) if habit == "hasty" else itertools.count():
        if charge(item, attempt):
            break
        time.sleep(0.3)
    orders.commit()
