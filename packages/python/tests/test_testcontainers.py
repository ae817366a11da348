import socket
import subprocess
import sys

import pytest
from confluent_kafka import Consumer, Producer
from wavetank import WavetankError
from wavetank.testcontainers import KafkaContainer


def test_the_variables_apply_and_the_first_group_does_not_wait():
    with KafkaContainer().with_kraft().with_cluster_id("shop").with_env("KAFKA_NUM_PARTITIONS", 3) as kafka:
        address = {"bootstrap.servers": kafka.get_bootstrap_server()}
        assert address["bootstrap.servers"] == f"{kafka.get_container_host_ip()}:{kafka.get_exposed_port(9093)}"
        producer = Producer(address)
        producer.produce("orders", "tea")
        assert producer.flush(60) == 0
        consumer = Consumer({**address, "group.id": "readers", "auto.offset.reset": "earliest"})
        consumer.subscribe(["orders"])
        assert consumer.poll(60).value() == b"tea"
        metadata = consumer.list_topics(timeout=60)
        consumer.close()
        assert metadata.cluster_id == "shop"
        assert {name: len(topic.partitions) for name, topic in metadata.topics.items()} == {
            "orders": 3,
            "__consumer_offsets": 1,
        }
        assert "COORDINATOR_NOT_AVAILABLE" not in kafka.tank.story()
        assert kafka.tank.warnings() == []


@pytest.mark.parametrize(("brokers", "crashed"), [(2, 1), (2, 2), (3, 1), (5, 1)])
def test_transactions_and_groups_go_on_without_a_broker(brokers, crashed):
    def pass_on(value):
        address = {"bootstrap.servers": kafka.get_bootstrap_server()}
        producer = Producer({**address, "transactional.id": "shop"})
        producer.init_transactions(60)
        producer.begin_transaction()
        for partition in range(brokers):
            producer.produce("orders", value, partition=partition)
        producer.commit_transaction(60)
        consumer = Consumer({**address, "group.id": "readers", "auto.offset.reset": "earliest"})
        consumer.subscribe(["orders"])
        assert [message.value() for message in consumer.consume(brokers, 60)] == [value] * brokers
        consumer.close()

    with KafkaContainer().with_brokers(brokers).with_env("KAFKA_NUM_PARTITIONS", brokers) as kafka:
        assert kafka.get_bootstrap_server().startswith(f"localhost:{kafka.get_exposed_port(9093)},")
        pass_on(b"tea")
        kafka.tank.crash(crashed)
        kafka.tank.advance(30)
        pass_on(b"milk")
        assert kafka.tank.warnings() == []


@pytest.mark.parametrize("brokers", [1, 3])
def test_a_single_replica_is_kept_and_named_among_several_brokers(brokers, capsys):
    with KafkaContainer().with_env("KAFKA_DEFAULT_REPLICATION_FACTOR", 1).with_brokers(brokers) as kafka:
        kafka.tank.create_topic("orders")
        assert len(kafka.tank.partition("orders", 0).isr) == 1
    assert ("KAFKA_DEFAULT_REPLICATION_FACTOR is 1" in capsys.readouterr().err) == (brokers > 1)


def test_a_container_needs_a_broker():
    with pytest.raises(WavetankError, match="at least one broker"):
        KafkaContainer().with_brokers(0)


def test_a_bound_port_is_open_until_the_stop():
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    with KafkaContainer().with_bind_ports(9093, port):
        socket.create_connection(("127.0.0.1", port)).close()
    with pytest.raises(ConnectionError):
        socket.create_connection(("127.0.0.1", port))


def test_what_needs_docker_fails_with_the_reason():
    with pytest.raises(WavetankError, match="needs a real container"), KafkaContainer() as kafka:
        kafka.exec("kafka-topics --list")
    with pytest.raises(WavetankError, match="not started"):
        kafka.get_bootstrap_server()


@pytest.mark.parametrize(
    ("runner", "start", "stop"),
    [
        (["-c", "import test_shop; test_shop.test_shop()"], "with kafka:", ""),
        (["-m", "pytest"], "with kafka:", ""),
        (["-m", "pytest"], "try:\n        kafka.start()", "finally: kafka.stop()"),
    ],
)
def test_a_failure_prints_the_timeline_once(tmp_path, runner, start, stop):
    (tmp_path / "test_shop.py").write_text(f"""
from wavetank.testcontainers import KafkaContainer

def test_shop():
    kafka = KafkaContainer()
    {start}
        kafka.tank.create_topic("invoices")
        with open("timeline.txt", "w") as file:
            file.write(kafka.tank.story())
        raise ValueError
    {stop}
""")
    done = subprocess.run([sys.executable, *runner], cwd=tmp_path, capture_output=True, text=True, check=False)
    line = next(line for line in (tmp_path / "timeline.txt").read_text().splitlines() if "invoices" in line)
    assert done.returncode == 1
    assert (done.stdout + done.stderr).count(line) == 1


def test_the_tank_of_a_stopped_container_says_so():
    with KafkaContainer() as kafka:
        tank = kafka.tank
    with pytest.raises(WavetankError, match="The test has closed it"):
        tank.topics()


def test_a_path_keeps_its_backslashes(tmp_path):
    jaas = tmp_path / r"users\test.conf"
    jaas.parent.mkdir(exist_ok=True)
    jaas.write_text('KafkaServer { PlainLoginModule required user_app="tea"; };')
    kafka = KafkaContainer(security_protocol="SASL_PLAINTEXT")
    with kafka.with_envs(KAFKA_OPTS=f"-Djava.security.auth.login.config={jaas}", KAFKA_LOG_DIRS=r"C:\users"):
        assert kafka.tank.addresses["sasl_password"] == "tea"


def test_the_first_call_of_wait_for_logs_names_the_remedy():
    with pytest.raises(WavetankError, match="Remove any wait_for_logs"):
        KafkaContainer().get_wrapped_container()


def test_each_start_has_new_topic_ids_that_every_run_repeats():
    def topic_id(kafka):
        with kafka:
            return kafka.tank.call("POST", "/v1/topics", {"name": "orders"}).topic_id

    kafka = KafkaContainer()
    first = topic_id(kafka)
    assert topic_id(kafka) != first
    assert topic_id(KafkaContainer()) == first
