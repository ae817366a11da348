"""Kafka and Pulsar clients on the same topics, with TLS and a token: the statements of
docs/simulated/interoperability.md that real clients can show. What the clients do is in the Java files;
here is what pulsar-admin does."""

import base64
import hashlib
import hmac
import json
import os
import ssl
import sys
import time
import urllib.error
import urllib.request

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path[:0] = [os.path.join(HERE, ".."), os.path.join(HERE, "..", "pulsar_tools")]
from clients import CLIENTS, CannotBeHad  # noqa: E402
from double import recorded, skip, wait_for  # noqa: E402
from pulsar_stories import play  # noqa: E402
from tools import KEY, SECURED, Tools  # noqa: E402

FULL = "persistent://public/default/"
PLUGIN = "org.apache.pulsar.client.impl.auth.AuthenticationToken"
# For each recipe how its topic is made, and the format that it is to have.
RECIPES = [
    ("create", "topic-with-kafka-format", "kafka"),
    ("create-partitioned-topic -p 3", "topic-with-pulsar-format", "pulsar"),
    ("create-partitioned-topic -p 3", "topic-with-pulsar-non-batched-format", "pulsar_non_batched"),
]


def token_of(role):
    """A token for somebody who may do nothing yet."""
    def encoded(data):
        return base64.urlsafe_b64encode(data).rstrip(b"=")

    signed = encoded(b'{"alg":"HS256"}') + b"." + encoded(b'{"sub":"%s"}' % role.encode())
    return (signed + b"." + encoded(hmac.digest(KEY.encode(), signed, hashlib.sha256))).decode()


class Admin:
    """pulsar-admin, with the address and the login among its arguments."""

    def __init__(self, about, folder):
        self.about = about
        self.tools = Tools(folder, tlsTrustCertsFilePath=about["tls_ca"])

    def run(self, command, token=None):
        login = f"--auth-plugin {PLUGIN} --auth-params token:{token or self.about['token']}"
        return self.tools.run(f"admin --admin-url {self.about['admin']} {login} {command}")

    def succeed(self, command):
        code, text = self.run(command)
        assert code == 0, f"{command}: {text}"
        return text

    def make_topics(self):
        for how, name, kind in RECIPES:
            self.succeed(f"topics {how} {FULL}{name} --metadata kafkaEntryFormat={kind}")
            assert self.succeed(f"topics get-properties {FULL}{name}").split() == ["kafkaEntryFormat", kind]

    def refuse_strangers(self):
        for token, status in (("wrong", 401), (token_of("clerk"), 403)):
            code, text = self.run("topics create strange", token)
            assert code != 0, f"{status}: {text}"
            told = self.status_of_creating("strange", token)
            assert told == status, f"{told} instead of {status}"

    # The tool tells the reason only.
    def status_of_creating(self, topic, token):
        request = urllib.request.Request(f"{self.about['admin'].rstrip('/')}/admin/v2/persistent/public/default/{topic}",
                                         data=b"", method="PUT", headers={"Authorization": f"Bearer {token}"})
        try:
            with urllib.request.urlopen(request, context=ssl.create_default_context(cafile=self.about["tls_ca"])) as answer:
                return answer.status
        except urllib.error.HTTPError as refusal:
            return refusal.code


def kafka_clients(admin, topic):
    """How many producers and consumers of Kafka a topic's statistics show."""
    stats = json.loads(admin.succeed(f"topics partitioned-stats {topic}"))
    consumers = stats["subscriptions"].get("__ksn_internal_subscription", {"consumers": []})["consumers"]
    assert all(one["consumerName"].startswith("__KSN__internal_consumer_/127.0.0.1:") for one in consumers), consumers
    return [len(stats["publishers"]), len(consumers)]


def fulfil(double, admin, wish):
    """What the program asks for: "admin …", "same-id TOPIC ID", "kafka-clients TOPIC PRODUCERS CONSUMERS", "told …" or
    "crash TOPIC POINT"."""
    if wish[0] == "admin":
        admin.succeed(" ".join(wish[1:]))
    elif wish[0] == "same-id":
        stats = json.loads(admin.succeed(f"topics partitioned-stats {wish[1]}"))
        assert stats["metadata"]["properties"]["kafkaTopicUUID"] == wish[2], stats["metadata"]
    elif wish[0] == "kafka-clients":
        wait_for(lambda: kafka_clients(admin, wish[1]) == [int(count) for count in wish[2:]])
    elif wish[0] == "told":
        told = double.call("GET", "/v1/overview")["events"]
        assert any(" ".join(wish[1:]) in event["what"] for event in told), told
    else:
        rule = double.rule(point=wish[2], action="crash", topic=wish[1], count=1)
        wait_for(lambda: double.rule_state(rule)["hits"] == 1)
        time.sleep(1)
        double.restart_all()


def main():
    try:
        words = CLIENTS["interoperability"].prepare("interoperability")
        CLIENTS["pulsar_tools"].prepare("pulsar_tools")
    except CannotBeHad as reason:
        skip(reason)
    with recorded(*SECURED) as double:
        about = double.about
        admin = Admin(about, double.folder)
        admin.make_topics()
        admin.refuse_strangers()
        play([*words, about["kafka"], about["admin"], about["token"], about["tls_ca"], about["pulsar"].split(",")[0],
              token_of("clerk")],
             lambda wish: fulfil(double, admin, wish))
        admin.tools.close()


if __name__ == "__main__":
    main()
