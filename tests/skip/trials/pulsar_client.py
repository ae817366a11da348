"""The Pulsar client's default delay after a negative acknowledgement and its send timeout, and a delayed message."""
import datetime
import os
import time

import pulsar
from common import pause_brokers, report

client = pulsar.Client(os.environ["PULSAR_SERVICE_URL"], logger=pulsar.ConsoleLogger(pulsar.LoggerLevel.Error))
consumer = client.subscribe("parcels", "trial", consumer_type=pulsar.ConsumerType.Shared)
producer = client.create_producer("parcels")
producer.send(b"rejected")
consumer.negative_acknowledge(consumer.receive(10_000))
start_s = time.monotonic()
consumer.acknowledge(consumer.receive(120_000))
report("redelivery", 60, start_s)

start_s = time.monotonic()
producer.send(b"delayed", deliver_after=datetime.timedelta(seconds=300))
assert consumer.receive(400_000).data() == b"delayed"
report("delay", 300, start_s)

pause_brokers()
start_s = time.monotonic()
try:
    producer.send(b"late")
except pulsar.Timeout:
    report("send", 30, start_s)
    os._exit(0)  # Closing would wait for the paused brokers.
os._exit(1)
