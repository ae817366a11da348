"""The Python tabs of the manual, which `./dev generate` copies from here."""
import pytest

from wavetank import start


@pytest.fixture
def tank():
    with start(topics=["orders"]) as tank:
        yield tank


def produce_order(tank):
    tank.call("POST", "/v1/clients", {"name": "shop", "kafka_producer": {}})
    tank.api.send(client="shop", topic="orders", value=["a"])


def commit_order(tank):
    tank.call("POST", "/v1/clients", {"name": "shop", "kafka_producer": {"transactional_id": "shop"}})
    tank.api.begin_transaction(client="shop")
    tank.api.send(client="shop", topic="orders", value=["a"])
    tank.api.commit_transaction(client="shop")


def test_a_rule_crashes_the_leader(tank):
    # sample: rule
    crash = tank.on("kafka.produce.appended").topic("orders").once().crash_leader()
    produce_order(tank)
    assert crash.hits == 1
    # end of sample


def test_a_held_marker_keeps_the_lso_back(tank):
    # sample: marker
    marker = tank.on("txn.marker.received").topic("orders").once().hold()
    commit_order(tank)
    marker.wait_held()
    assert tank.partition("orders").lso == 0
    marker.release()
    # end of sample
    tank.wait(60, topic="orders", lso=2)


def test_an_advance_lets_retention_delete_a_record(wavetank):
    tank = wavetank
    # sample: retention
    tank.create_topic("orders", configs={"retention.ms": 60_000})
    tank.write("orders", "a")
    tank.advance(900)
    assert tank.records("orders") == []
    # end of sample


def test_a_typed_command_moves_a_leader(tank):
    tank.move_leader("orders", to=1)
    # sample: command
    tank.api.move_leader(topic="orders", to=2)
    # end of sample
    assert tank.partition("orders").leader == 2


def test_a_power_failure_loses_an_unflushed_record():
    # sample: loss
    tank = start(brokers=1, log_kind="replicated", topics=["orders"])
    tank.write("orders", "a")
    tank.api.power_off(broker=1)
    tank.restart(1)
    # end of sample
    with tank:
        assert tank.records("orders") == []
        assert len(tank.api.get_losses().losses) == 1


def test_an_isolated_controller_is_replaced():
    with start(controllers=3) as tank:
        before = tank.api.get_quorum().leader
        # sample: quorum
        tank.api.block(from_="controller", to="controllers")
        tank.api.block(from_="controllers", to="controller")
        tank.advance(10)
        # end of sample
        assert tank.api.get_quorum().leader not in (before, -1)


def test_the_client_settings_fit_a_secured_cluster():
    # sample: login
    tank = start(arguments=["--security-protocol", "SASL_SSL", "--sasl-user", "alice:secret"])
    settings = tank.client_config()
    # end of sample
    with tank:
        assert settings["sasl.username"] == "alice"


def test_a_rule_fails_a_request_to_the_registry(tank):
    # sample: registry
    tank.on("registry.request.received").once().answer("503")
    # end of sample
    assert tank.api.registry_request(path="/subjects").status == 503


def test_an_advance_ends_the_lock_of_a_share_group(tank):
    tank.write("orders", "a")
    tank.call("POST", "/v1/clients", {"name": "w", "kafka_share_consumer": {"group": "workers", "topics": ["orders"]}})
    tank.api.poll(client="w", count=1)
    # sample: lock
    tank.advance(31)
    assert tank.api.get_share_group(share_group="workers").available == 1
    # end of sample


def test_the_cleaner_keeps_the_last_value_of_a_key(tank):
    # sample: compaction
    tank.create_topic("users", configs={"cleanup.policy": "compact", "segment.ms": 1000})
    tank.write("users", "old", "new", key="alice")
    tank.advance(2)
    tank.write("users", "other", key="bob")  # This record starts a new segment.
    tank.advance(16)
    assert len(tank.records("users")) == 2
    # end of sample


def test_the_schema_of_a_subject_encodes_and_decodes_json(tank):
    schema = {"schema": '{"type": "map", "values": "int"}'}
    tank.api.registry_request(method="POST", path="/subjects/orders-value/versions", body=schema)
    # sample: json
    tank.write("orders", {"id": 7}, subject="orders-value")
    assert tank.records("orders")[0].decoded == {"id": 7}
    # end of sample
