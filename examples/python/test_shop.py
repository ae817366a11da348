import contextlib

import pulsar
import pytest
from confluent_kafka import KafkaException
from shop import Shop

pytestmark = pytest.mark.wavetank(topics=["orders", "payments"])


@pytest.fixture
def warehouse(wavetank):
    """A Pulsar consumer of the orders."""
    client = pulsar.Client(wavetank.pulsar_url)
    yield client.subscribe("orders", "warehouse")
    client.close()


# sample: fencing
def test_a_zombie_is_fenced_and_pulsar_never_shows_its_order(wavetank, warehouse):
    zombie = Shop(wavetank.client_config())
    zombie.order("tea")  # Its transaction stays open.
    successor = Shop(wavetank.client_config())  # It has the same transactional id.
    successor.order("coffee")
    successor.pay("coffee")

    with pytest.raises(KafkaException, match="fenced"):
        zombie.pay("tea")
    assert warehouse.receive(30_000).data() == b"coffee"
# end of sample


# sample: failover
def test_an_order_survives_a_leader_crash(wavetank):
    # Crash the leader after it appends the order and before it responds.
    crash = wavetank.on("kafka.produce.appended").topic("orders").once().crash_leader()

    shop = Shop(wavetank.client_config())
    shop.order("tea")
    shop.pay("tea")

    assert crash.hits == 1
    assert [record.value for record in wavetank.records("orders")] == ["tea"]
# end of sample


# sample: interop
def test_pulsar_gets_an_order_once_kafka_has_committed_it(wavetank, warehouse):
    shop = Shop(wavetank.client_config())

    shop.order("tea")
    assert wavetank.partition("orders").hw == 1  # The order is stored,
    assert wavetank.partition("orders").lso == 0  # but consumers stop before it.
    shop.pay("tea")

    assert warehouse.receive(30_000).data() == b"tea"
# end of sample


def test_no_order_lacks_its_payment(wavetank):
    shop = Shop(wavetank.client_config())

    wavetank.any_faults()  # `wavetank test --faults` tries each from here on.
    with contextlib.suppress(KafkaException, TimeoutError):  # The sale may fail, but only as a whole.
        shop.order("tea")
        shop.pay("tea")

    assert len(wavetank.records("orders")) == len(wavetank.records("payments"))
