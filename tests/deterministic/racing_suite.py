"""A user's pytest suite, which test_clusters.py runs. Its last three tests must fail."""
import itertools
import time
import uuid

import wavetank as package
from confluent_kafka import Consumer, Producer
from hypothesis import given, settings, strategies

EXAMPLES = itertools.count()


def race(tank, pauses_ms):
    tank.create_topic("orders")
    producer = Producer({**tank.client_config(), "linger.ms": 0, "log_level": 0})
    producer.produce("orders", "first")
    producer.flush()
    for pause_ms in pauses_ms:
        producer.produce("orders", "more")
        time.sleep(pause_ms / 1000)
    tank.crash_leader("orders")
    producer.flush()
    return len(tank.records("orders"))


def test_advance(wavetank):
    race(wavetank, [1])
    began = time.time()
    wavetank.advance(7200)
    assert 7200 <= time.time() - began < 7201


def test_course(wavetank):
    began = time.monotonic()
    print("course", race(wavetank, [0, 3, 0]), round(1000 * (time.monotonic() - began)), uuid.uuid4())


def idle_consumer(tank):
    return Consumer({"bootstrap.servers": tank.bootstrap, "group.id": "idle"})


def test_patient(wavetank):
    consumer = idle_consumer(wavetank)
    assert not any(consumer.poll(0.1) for _ in range(600))


def test_stuck(wavetank):
    idle_consumer(wavetank).poll()


@settings(deadline=None, database=None)
@given(strategies.lists(strategies.integers(0, 30), max_size=3))
def test_race(pauses_ms):
    with package.start(arguments=["--real-delays"]) as tank:
        assert race(tank, pauses_ms) == 1 + len(pauses_ms)


@settings(deadline=None, database=None)
@given(strategies.integers(0, 3))
def test_lone_failure(size):
    with package.start() as tank:
        fails = next(EXAMPLES) == 1
        tank.create_topic(f"{'failed' if fails else 'passed'}-case{size}")
        assert not fails
