"""A service that calls the URL in its argument for each of 200 records, with a timeout of 5 s."""
import os
import sys
import time
import urllib.request

from common import control, report
from confluent_kafka import Consumer

consumer = Consumer({"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "group.id": "trial",
                     "auto.offset.reset": "earliest"})
consumer.subscribe(["orders"])
for number in range(200):
    control("topics/orders/records", {"records": [{"value": str(number)}]})
    assert consumer.poll(30).value() == str(number).encode()
    with urllib.request.urlopen(f"{sys.argv[1]}/{'late' if number % 2 else 'whole'}", timeout=5) as response:
        assert response.read() == b"done"
    time.sleep(0.01)
start_s = time.monotonic()
time.sleep(60)
report("afterwards", 60, start_s)
consumer.close()
