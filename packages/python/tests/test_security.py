"""On a secured cluster, a real client needs no settings but those of the fixture."""
from __future__ import annotations

import pulsar
import pytest
from confluent_kafka import Producer

from wavetank import Wavetank, start

USERS = ["--sasl-user", 'bob:se"cr:et\\', "--sasl-user", "carol:other"]
SASL = ["--security-protocol", "SASL_PLAINTEXT", *USERS]
SASL_SSL = ["--security-protocol", "SASL_SSL", *USERS]
JAAS = ("listener.name.sasl_plaintext.plain.sasl.jaas.config="
        'org.apache.kafka.common.security.plain.PlainLoginModule required user_bob="b";')


def send(tank: Wavetank) -> None:
    producer = Producer(tank.client_config())
    producer.produce("orders", "a")
    assert producer.flush(20) == 0
    assert [record.value for record in tank.records("orders")] == ["a"]


@pytest.mark.parametrize("arguments", [
    SASL,
    [*SASL, "--set", "sasl.enabled.mechanisms=SCRAM-SHA-256"],
    [*SASL_SSL, "--sasl-mechanisms=OAUTHBEARER,SCRAM-SHA-512"],
    [*SASL, "--sasl-mechanisms", "OAUTHBEARER"],
    [*SASL_SSL, "--sasl-mechanisms", "OAUTHBEARER", "--token-key", "key"],
    ["--security-protocol", "SASL_PLAINTEXT", "--set", JAAS],
    ["--security-protocol", "SSL", "--tls-client-auth", "required"],
])
def test_client_config_is_enough(arguments: list[str]) -> None:
    with start(brokers=1, topics="orders", arguments=arguments) as tank:
        send(tank)


def test_an_attached_fixture_takes_the_user_from_its_arguments(monkeypatch: pytest.MonkeyPatch) -> None:
    with start(brokers=1, topics="orders", arguments=SASL_SSL) as tank:
        monkeypatch.setenv("WAVETANK_ATTACH", tank.control)
        with start(arguments=SASL_SSL) as attached:
            send(attached)


def test_the_token_admits_a_pulsar_client() -> None:
    with start(brokers=1, topics="orders", arguments=[*SASL_SSL, "--token-key", "key"]) as tank:
        client = pulsar.Client(tank.pulsar_url, authentication=pulsar.AuthenticationToken(tank.addresses.token),
                               tls_trust_certs_file_path=tank.addresses.tls_ca)
        client.create_producer("orders").send(b"a")
        client.close()
        assert [record.value for record in tank.records("orders")] == ["a"]
