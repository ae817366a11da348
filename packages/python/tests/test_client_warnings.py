"""The warnings under a failed test."""
import subprocess
import sys

TEST = '''
import pytest
from confluent_kafka import Consumer, Producer

@pytest.mark.wavetank(topics=["orders", "invoices"])
def test_fails(wavetank):
    wavetank.write("orders", "1", key="a")
    consumer = Consumer(wavetank.client_config("billing", enable_auto_commit=False))
    consumer.subscribe(["orders"])
    order = consumer.poll(30)
    consumer.commit(order, asynchronous=False)
    producer = Producer(wavetank.client_config(enable_idempotence=True))
    producer.produce("invoices", order.value(), order.key())
    producer.flush()
    consumer.close()
    assert False
'''


def test_a_failed_test_shows_the_warnings_without_a_recording(tmp_path):
    (tmp_path / "test_shop.py").write_text(TEST)
    done = subprocess.run([sys.executable, "-m", "pytest"], cwd=tmp_path, capture_output=True, text=True, check=False)
    assert "commits a record of orders before it writes that key to invoices" in done.stdout
