"""Writes three records and asserts nothing, so only --check can tell the twins apart."""
import os

from rdkafka import Producer

producer = Producer("input")
for number in (1, 2, 3):
    producer.send(b"k%d" % number, b"%d" % number)
# A normal exit would wait for the threads of librdkafka.
os._exit(0)
