"""Reads the input, and commits only its first record."""
from rdkafka import Consumer

source = Consumer("monitor", "input")
source.receive()
source.commit()
while True:
    source.receive()
