"""`wavetank convert` keeps properties, schemas and policies, with their later changes."""
import json

import pulsar
from program import PATIENCE_S, http
from real_clients import NAMESPACE, OPTIONAL, REQUIRED, TOPICS, ClientTest, definition, order, upload


class Conversions(ClientTest):
    def assert_scenario_has(self, *parts):
        self.stop()
        self.assertNotIn("Only the final state", self.wavetank("convert", "run.wtj", "-o", "run.textproto"))
        self.wavetank("run", "run.textproto")
        text = " ".join((self.folder / "run.textproto").read_text().split())
        for part in parts:
            self.assertIn(part, text)
            text = text.split(part, 1)[1]

    def test_key_shared_gets_the_same_records_in_each_format(self):
        for name in ("pulsar", "pulsar_non_batched"):
            self.serve()
            self.create("t", name)
            self.share_keys("t")
            self.assert_scenario_has("create_topic", f'key: "kafkaEntryFormat" value: "{name}"', "Key_Shared")

    def test_a_later_format_and_the_refusal_that_it_causes(self):
        self.serve("--topic", "t:3", "--strict-entry-format", "--ursa", "--date", "2150-01-01", brokers=3)
        self.may_write("t")
        self.admin("PUT", TOPICS + "t/properties", {"kafkaEntryFormat": "kafka"})
        self.assertRaises(pulsar.NotAllowedError, self.may_write, "t")
        self.assert_scenario_has("2150-01-01", "ursa: true", "strict_entry_format: true", "t/properties", "NotAllowed")

    def test_schemas_under_changing_policies(self):
        self.serve("--topic", "t", "--set", "schemaCompatibilityStrategy=FORWARD", brokers=3)
        self.assertEqual([True, False], [self.may_write("t", one) for one in (order(REQUIRED), order())])
        self.admin("PUT", TOPICS + "t/schemaCompatibilityStrategy", "BACKWARD")
        self.pulsar.create_producer("t", schema=order()).send(b"a")
        self.admin("POST", NAMESPACE + "schemaValidationEnforced", True)
        self.assertFalse(self.may_write("t") or self.may_read("t", order(REQUIRED)))
        self.admin("POST", "schemas/public/default/t/schema", upload(OPTIONAL))
        self.assert_scenario_has("FORWARD", "price", "IncompatibleSchema", "BACKWARD", "send {", "ValidationEnforced",
                                 "IncompatibleSchema", "pulsar_consumer", "IncompatibleSchema", "t/schema")

    def test_a_consumer_that_acknowledges_what_its_schema_cannot_read(self):
        self.serve("--topic", "t", "--set", "schemaCompatibilityStrategy=ALWAYS_COMPATIBLE")
        consumer = self.subscribe("t", schema=order(REQUIRED))
        self.pulsar.create_producer("t", schema=order()).send(b"a")
        consumer.acknowledge(consumer.receive(PATIENCE_S * 1000))
        self.assert_scenario_has('command: "SUBSCRIBE"', "schemaData", 'command: "ACK"', "backlog: 0")

    def test_a_namespace_and_a_topic_that_grows(self):
        self.serve()
        self.admin("PUT", "namespaces/public/shop")
        for method, partitions in (("PUT", 1), ("POST", 2)):
            self.admin(method, "persistent/public/shop/t/partitions", partitions)
        self.pulsar.create_producer("public/shop/t-partition-1").send(b"a")
        self.assert_scenario_has("namespaces/public/shop", "body: '2'", "partition: 1")

    def test_the_registry_at_both_of_its_addresses(self):
        self.serve("--topic", "t")
        own, proxied = self.ready["registry"], self.ready["admin"] + "/kafka"
        http("PUT", own + "/config", {"compatibility": "FULL"})
        for url, fields in ((proxied, [REQUIRED]), (own, [])):
            http("POST", url + "/subjects/t-value/versions", {"schema": json.dumps(definition(*fields))})
        self.command("write_records", topic="t", records=[{"value_json": '{"price":7}'}])
        self.assert_scenario_has("FULL", 'path: "/subjects/t-value/versions"', "status: 200", "status: 409",
                                 "value_json")
