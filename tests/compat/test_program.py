"""No subcommand, flag, route, response field, fault point or scenario field of a release is gone."""
import os
import re
import socket
import struct
import tempfile
import unittest
from unittest import mock

from released import TIMEOUT_S, gone, serve, wavetank

# Calls whose responses programs read, in an order that gives each something to describe. The first column is the
# call's name in surface/responses.txt.
CALLS = [
    ("POST /v1/topics", "/topics", {"name": "orders", "partitions": 1, "configs": {"retention.ms": "60000"}}),
    ("POST /v1/requests", "/requests", {"on": True}),
    ("POST /v1/topics/{name}/records", "/topics/orders/records",
     {"records": [{"key": "a", "value": "1", "headers": {"h": "1"}}]}),
    ("GET /v1/topics/{name}/records", "/topics/orders/records", None),
    ("POST /v1/clients", "/clients", {"name": "c", "kafka_consumer": {"group": "g", "topics": ["orders"]}}),
    ("POST /v1/clients/{name}/poll", "/clients/c/poll", {"count": 1}),
    ("POST /v1/clients/{name}/commit", "/clients/c/commit", {}),
    ("POST /v1/clients", "/clients", {"name": "p", "kafka_producer": {"transactional_id": "t"}}),
    ("POST /v1/clients/{name}/begin_transaction", "/clients/p/begin_transaction", {}),
    ("POST /v1/clients/{name}/send", "/clients/p/send", {"topic": "orders", "value": ["2"]}),
    ("POST /v1/clients", "/clients", {"name": "s", "pulsar_consumer": {"topic": "orders", "subscription": "s"}}),
    ("POST /v1/clients/{name}/poll", "/clients/s/poll", {"count": 1}),
    ("POST /v1/clients", "/clients", {"name": "r", "pulsar_connection": {"topic": "raw"}}),
    ("POST /v1/clients/{name}/pulsar_request", "/clients/r/pulsar_request",
     {"command": "PRODUCER", "body": '{"topic": "raw"}', "receive": "response"}),
    ("POST /v1/rules", "/rules", {"point": "kafka.produce.appended", "action": "observe", "topic": "orders"}),
    ("GET /v1/rules/{id}", "/rules/1", None),
    ("GET /v1/rules/{id}/wait", "/rules/1/wait?hits=1&timeout_ms=0", None),
    ("GET /v1/topics/{name}", "/topics/orders", None),
    ("GET /v1/topics/{name}/partitions/{n}", "/topics/orders/partitions/0", None),
    ("GET /v1/topics/{name}/subscriptions", "/topics/orders/subscriptions", None),
    ("GET /v1/groups/{id}", "/groups/g", None),
    ("GET /v1/coordinators/group/{id}", "/coordinators/group/g", None),
    ("GET /v1/transactions/{id}", "/transactions/t", None),
    *((f"GET /v1/{name}", f"/{name}", None)
      for name in ["rules", "status", "brokers", "topics", "groups", "transactions", "requests", "finding",
                   "addresses", "losses", "quorum", "registry", "storage", "warnings"]),
    ("GET /v1/topics/{name}/partitions/{n}/storage", "/topics/orders/partitions/0/storage", None),
    ("GET /v1/topics/{name}/subscriptions/{subscription}", "/topics/orders/subscriptions/s", None),
    ("POST /v1/dump", "/dump", {}),
    ("POST /v1/load", "/load", {"data": '{"topic": "loaded", "partition": 0, "offset": 0, "payload": "1"}'}),
    ("POST /v1/advance", "/advance", {"ms": 1}),
    ("POST /v1/topics/{name}/partitions/{n}/crash_leader", "/topics/orders/partitions/0/crash_leader", {}),
    ("GET an unknown topic", "/topics/nothing", None),
]


def leaves(value, path=""):
    """The path and the JSON type of every leaf of a value."""
    if isinstance(value, dict):
        for name, inner in value.items():
            yield from leaves(inner, f"{path}.{name}")
    elif isinstance(value, list):
        for inner in value:
            yield from leaves(inner, f"{path}[]")
    else:
        yield path + " " + {bool: "boolean", str: "string", type(None): "null"}.get(type(value), "number")


def scenario_fields(schema):
    """Message.field and type of each field in the text of a .proto file, named by its outermost message."""
    depth = 0
    message = ""
    for match in re.finditer(r"message (\w+)|(map<.*?>|[\w.]+) (\w+) = \d+|[{}]", re.sub(r"//.*", "", schema)):
        depth += {"{": 1, "}": -1}.get(match[0], 0)
        if match[1] and depth == 0:
            message = match[1]
        if match[3]:
            yield f"{message}.{match[3]} {match[2]}"


def ask_for_metadata(bootstrap, topic):
    """Sends Metadata v4 with allow_auto_topic_creation and waits for the response."""
    request = struct.pack(">hhihih", 3, 4, 1, 0, 1, len(topic)) + topic.encode() + b"\x01"
    host, _, port = bootstrap.split(",")[0].rpartition(":")
    with socket.create_connection((host, int(port)), TIMEOUT_S) as connection:
        connection.sendall(struct.pack(">i", len(request)) + request)
        assert connection.recv(4)


class Surface(unittest.TestCase):
    maxDiff = None

    def test_subcommands_and_flags(self):
        present = set()
        for word in set(re.findall(r"^ {2}([a-z]+)(?: {2}|$)", wavetank("--help").stdout, re.M)):
            usage = wavetank(word, "--help").stdout
            for flags in re.findall(r"^ {2,6}(-[\w-]+(?:\{\w+\})?(?:, ?-[\w-]+(?:\{\w+\})?)*)", usage, re.M):
                present |= {word, *(f"{word} {flag}" for flag in re.findall(r"-[\w-]+", flags))}
        self.assertEqual(gone("cli", present), [])

    def test_routes(self):
        with serve() as cluster:
            routes = cluster.call("GET", "/v1")[1]["routes"]
        self.assertEqual(gone("routes", {f"{route['method']} {route['path']}" for route in routes}), [])

    def test_response_fields(self):
        with serve() as cluster:
            present = {f"the first line of serve: {leaf}" for leaf in leaves(cluster.addresses)}
            for name, path, body in CALLS:
                status, response = cluster.call(name.split()[0], f"/v1{path}", body)
                present |= {f"{name}: {line}" for line in [f"status {status}", *leaves(response)]}
        with (tempfile.TemporaryDirectory() as folder, mock.patch.dict(os.environ, WAVETANK_RECORDINGS=folder),
              serve("--record", f"{folder}/run.wtj") as cluster):
            status, kept = cluster.call("POST", "/v1/recording/keep", {"name": "test"})
            present |= {f"POST /v1/recording/keep: {line}" for line in [f"status {status}", *leaves(kept)]}
        self.assertEqual(gone("responses", present), [])

    def test_fault_points_and_their_actions(self):
        with serve() as cluster:
            listed = cluster.call("GET", "/v1/points")[1]
        present = {f"{point['point']} {action}" for point in listed["about"] for action in point["actions"]}
        self.assertEqual(gone("points", present.union(listed["points"])), [])

    def test_scenario_fields(self):
        fields = set(scenario_fields(wavetank("run", "--schema").stdout))
        self.assertEqual(gone("scenario", fields), [])


class ChosenRelease(unittest.TestCase):
    def test_only_a_known_release_is_accepted(self):
        for value, code in [("", 0), ("0", 0), ("3", 0), ("4", 0), ("2", 2), ("0.4.0", 2)]:
            with self.subTest(value), mock.patch.dict(os.environ, WAVETANK_COMPAT=value):
                done = wavetank("--version")
                self.assertEqual(done.returncode, code)
                self.assertEqual("WAVETANK_COMPAT must be 3" in done.stderr, code != 0)


class FirstRelease(unittest.TestCase):
    """What fe2093d offered and the lists of 2d2fec4 lack."""

    def test_auto_create_takes_a_value(self):
        for flag, expected in [("--auto-create=false", 404), ("--auto-create=true", 200)]:
            with self.subTest(flag), serve(flag) as cluster:
                ask_for_metadata(cluster.addresses["kafka"], "fresh")
                cluster.call("POST", "/v1/advance", {"ms": 1000})
                self.assertEqual(cluster.call("GET", "/v1/topics/fresh")[0], expected)

    def test_its_fault_points_take_rules(self):
        with serve() as cluster:
            for point in ["metadata.session", "kafka.fetch.received", "kafka.fetch.answered", "kafka.produce.answered"]:
                status, response = cluster.call("POST", "/v1/rules", {"point": point, "action": "observe"})
                self.assertLess(status, 300, response)


if __name__ == "__main__":
    unittest.main()
