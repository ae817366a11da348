"""Copies one topic to another, and commits too early."""
import sys

from rdkafka import Consumer, Producer

source, target = Consumer(sys.argv[1], sys.argv[1]), Producer(sys.argv[2])
while True:
    value = source.receive()[1]
    source.commit()
    target.send(b"k", value)
