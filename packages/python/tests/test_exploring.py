"""`pytest --wavetank-explore`, the shards of a Ray cluster, and the warnings under a failed test."""
import importlib.util
import re
import subprocess
import sys

import pytest
from wavetank import on_ray

TESTS = '''
import pytest
from confluent_kafka import Consumer, Producer

def bill(tank, careful):
    tank.write("orders", "1", key="a")
    tank.write("orders", "2", key="b")
    consumer = Consumer(tank.client_config("billing", enable_auto_commit=False))
    consumer.subscribe(["orders"])
    producer = Producer(tank.client_config(enable_idempotence=True))
    for _ in range(2):
        order, errors = consumer.poll(30), []
        if not careful:
            consumer.commit(order, asynchronous=False)
        while not errors or (careful and errors[-1] is not None):
            producer.produce("invoices", order.value(), order.key(), on_delivery=lambda error, _: errors.append(error))
            producer.flush()
        if careful:
            consumer.commit(order, asynchronous=False)
    consumer.close()

@pytest.mark.wavetank(topics=["orders", "invoices"])
@pytest.mark.wavetank_explore("--only", "refuse Produce invoices by rdkafka #1", "--repeats", 0)
@pytest.mark.parametrize("careful", [False, True])
def test_billing(wavetank, careful):
    bill(wavetank, careful)
    assert len(wavetank.records("invoices")) == 2

def test_without_clients(wavetank):
    assert wavetank.topics() == []

def test_without_a_cluster():
    assert False

@pytest.mark.wavetank(topics=["orders", "invoices"])
def test_fails(wavetank):
    bill(wavetank, careful=False)
    assert False
'''

SINK = '''
import os
from confluent_kafka import Consumer

consumer = Consumer({"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "group.id": "sink",
                     "auto.offset.reset": "earliest", "enable.auto.commit": False})
consumer.subscribe(["orders"])
while True:
    order = consumer.poll(0.1)
    if order and not order.error():
        with open(os.environ["WAVETANK_RUN_DIR"] + "/orders", "ab") as file:
            file.write(order.value() + b"\\n")
        consumer.commit(order, asynchronous=False)
'''

SINK_TEST = '''
import sys
import pytest

@pytest.mark.wavetank(topics=["orders"])
@pytest.mark.wavetank_explore("--service", f"{sys.executable} sink.py", "--check", "cat $WAVETANK_RUN_DIR/orders",
                              "--only", "deliver twice at Fetch orders by rdkafka #1", "--repeats", 0)
def test_feeds(wavetank):
    wavetank.write("orders", "a")
'''


@pytest.fixture
def run_pytest(tmp_path):
    (tmp_path / "test_shop.py").write_text(TESTS)
    return lambda *words: subprocess.run([sys.executable, "-m", "pytest", "-rA", *words], cwd=tmp_path,
                                         capture_output=True, text=True, check=False).stdout


def test_only_the_careless_twin_has_a_finding(run_pytest, tmp_path):
    output = run_pytest("--wavetank-explore", "-k", "not fails")
    assert "1 failed, 1 passed, 1 skipped, 2 deselected" in output, output
    assert "FAILED test_shop.py::test_billing[False]" in output
    assert "LOST      invoices lacks '1' (key 'a')" in output
    assert re.search(r"_ test_billing\[False\] _+\nLOST ", output), output
    assert "Running the command twice" not in output
    assert (tmp_path / "found/test_shop-py-test_billing-False/lost.html").exists()


@pytest.mark.skipif(importlib.util.find_spec("xdist") is None, reason="needs pytest-xdist")
def test_workers_show_a_failure_at_once_and_keep_the_report_of_a_pass(tmp_path):
    (tmp_path / "test_shop.py").write_text(TESTS)
    done = subprocess.run([sys.executable, "-m", "pytest", "--wavetank-explore", "-n", "1", "-k", "billing"],
                          cwd=tmp_path, capture_output=True, text=True, check=False)
    assert "test_shop.py::test_billing[False]\nseen      lost: invoices lacks '1'" in done.stderr, done.stderr
    assert "wavetank explore: test_shop.py::test_billing[True]" in done.stdout, done.stdout
    assert "1 fault: 1 passed" in done.stdout


def test_a_declared_service_and_a_check_use_the_cluster_of_the_fixture(run_pytest, tmp_path):
    (tmp_path / "test_shop.py").write_text(SINK_TEST)
    (tmp_path / "sink.py").write_text(SINK)
    output = run_pytest("--wavetank-explore")
    assert re.search(r"CHECK-DIFFERS .*\n(    .*\n)*    \+ a\n", output), output


def test_a_failed_test_shows_the_warnings_without_a_recording(run_pytest):
    assert "commits a record of orders before it writes that key to invoices" in run_pytest("-k", "fails")


def test_the_shards_of_ray_workers_come_back_with_their_files(tmp_path, capfd):
    (tmp_path / "test_shop.py").write_text(TESTS)
    words = ["--only", "refuse Produce invoices by rdkafka #1", "--repeats", "0", "--",
             sys.executable, "-m", "pytest", "test_shop.py::test_billing[False]"]
    results = [on_ray.explore_shard(shard, 2, words, str(tmp_path), str(tmp_path)) for shard in range(2)]
    assert on_ray.merge_shards(results, str(tmp_path)) == 5
    [page] = tmp_path.glob("lost-shard?.html")
    assert f"Details:  {page}" in capfd.readouterr().out
