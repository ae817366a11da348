"""Real Pulsar clients evolve their schemas, as docs/simulated/pulsar-schemas.md says."""
import json

import pulsar
from program import http
from real_clients import NAMESPACE, OPTIONAL, REQUIRED, TOPICS, ClientTest, definition, order, upload

CHANGES = {
    "add optional": [[], [OPTIONAL]],
    "add required": [[], [REQUIRED]],
    "drop required": [[REQUIRED], []],
    "add in two steps": [[], [OPTIONAL], [REQUIRED]],
    "drop in two steps": [[REQUIRED], [OPTIONAL], []],
}
REFUSED = {
    "ALWAYS_COMPATIBLE": set(),
    "ALWAYS_INCOMPATIBLE": set(CHANGES),
    "BACKWARD": {"add required"},
    "BACKWARD_TRANSITIVE": {"add required", "add in two steps"},
    "FORWARD": {"drop required"},
    "FORWARD_TRANSITIVE": {"drop required", "drop in two steps"},
    "FULL": {"add required", "drop required"},
    "FULL_TRANSITIVE": set(CHANGES) - {"add optional"},
}


class Schemas(ClientTest):
    def evolves(self, versions, kind="AVRO"):
        topic = next(self.names)
        return all(self.may_write(topic, order(*fields, kind=kind)) for fields in versions)

    def refused_changes(self, kind):
        return {name for name, versions in CHANGES.items() if not self.evolves(versions, kind)}

    def stored(self, topic):
        return self.admin("GET", f"schemas/public/default/{topic}/schemas")["getSchemaResponses"]

    def test_each_strategy_refuses_its_changes(self):
        self.serve()
        for strategy, refused in REFUSED.items():
            self.admin("PUT", NAMESPACE + "schemaCompatibilityStrategy", strategy)
            self.assertEqual(refused, self.refused_changes("AVRO"), strategy)
            self.assertTrue(self.may_write(strategy, order()))
            self.assertEqual(not refused, self.may_write(strategy, pulsar.schema.StringSchema()), strategy)

    def test_the_default_is_full_for_avro_and_json_and_allows_no_other_change(self):
        self.serve()
        self.assertEqual([REFUSED["FULL"], REFUSED["FULL"], set(CHANGES)],
                         [self.refused_changes(kind) for kind in ("AVRO", "JSON", "PROTOBUF")])

    def test_a_topic_overrides_its_namespace_and_that_the_brokers(self):
        self.serve("--set", "schemaCompatibilityStrategy=FORWARD")
        self.assertEqual([True, False], [self.may_write("t", one) for one in (order(REQUIRED), order())])
        self.admin("PUT", NAMESPACE + "schemaCompatibilityStrategy", "BACKWARD")
        self.assertTrue(self.may_write("t", order()))
        self.admin("PUT", TOPICS + "t/schemaCompatibilityStrategy", "ALWAYS_INCOMPATIBLE")
        self.assertFalse(self.may_write("t", order(OPTIONAL)))

    def test_a_message_has_the_version_of_its_producer_across_a_failover(self):
        self.serve("--topic", "t", brokers=2)
        for schema in (pulsar.schema.BytesSchema(), order(), order(OPTIONAL), order()):
            self.pulsar.create_producer("t", schema=schema).send(b"a")
            self.command("move_leader", topic="t")
        self.assertEqual([-1, 0, 1, 0], [one._message.int_schema_version() for one in self.receive("t", 4)])
        self.assertEqual([definition(), definition(OPTIONAL)], [json.loads(one["data"]) for one in self.stored("t")])

    def test_without_automatic_updates_only_an_upload_adds_a_version(self):
        self.serve()
        self.may_write("t", order())
        self.admin("POST", NAMESPACE + "isAllowAutoUpdateSchema", False)
        self.assertEqual([True, False], [self.may_write("t", one) for one in (order(), order(OPTIONAL))])
        self.admin("POST", "schemas/public/default/t/schema", upload(OPTIONAL))
        self.assertTrue(self.may_write("t", order(OPTIONAL)))

    def test_enforcement_refuses_producers_without_a_schema_and_by_the_documented_rules_consumers(self):
        for rules in ("streamnative", "documented"):
            self.serve("--pulsar-schema-rules", rules)
            self.assertTrue(self.may_write("t", order()) and self.may_write("t"))
            self.admin("POST", NAMESPACE + "schemaValidationEnforced", True)
            self.assertEqual((False, True), (self.may_write("t"), self.may_write("untyped")))
            self.assertEqual(rules == "streamnative", self.may_read("t"))
            self.assertEqual(set(), self.send_batch("t", "a"))

    def test_only_the_documented_rules_refuse_a_new_enum_symbol(self):
        sizes = [[{"name": "size", "type": {"type": "enum", "name": "Size", "symbols": list(symbols)}}]
                 for symbols in ("SM", "SML")]
        for rules in ("streamnative", "documented"):
            self.serve("--pulsar-schema-rules", rules)
            self.assertEqual(rules == "streamnative", self.evolves(sizes))

    def test_a_consumer_registers_a_schema_only_on_an_unused_topic(self):
        self.serve()
        self.assertEqual([True, True, False], [self.may_read("t", order(*one)) for one in ([], [OPTIONAL], [REQUIRED])])
        self.assertEqual(1, len(self.stored("t")))
        self.pulsar.create_producer("used").send(b"a")
        self.assertFalse(self.may_read("used", order()))

    def test_the_two_registries_share_neither_schemas_nor_their_default(self):
        self.serve()
        for fields in ([REQUIRED], []):
            body = {"schema": json.dumps(definition(*fields))}
            self.assertEqual(200, http("POST", self.ready["registry"] + "/subjects/t-value/versions", body)[0])
        self.assertEqual([True, False], [self.may_write("t", one) for one in (order(REQUIRED), order())])
        self.assertEqual((200, [1, 2]), http("GET", self.ready["admin"] + "/kafka/subjects/t-value/versions"))

    def test_an_external_schema_passes_enforcement_and_bytes_without_the_registry(self):
        self.serve("--topic", "t", "--set", "isSchemaValidationEnforced=true")
        self.command("crash_registry")
        self.command("add_client", name="shop", pulsar_producer={"topic": "t", "schema": {"type": "EXTERNAL"}})
        self.command("send", client="shop", value=["AAAAAAH/"], base64=True)
        self.assertEqual([b"\0\0\0\0\1\xff"] * 2, [*self.values("t"), self.receive("t", 1)[0].data()])
        self.assertEqual([("EXTERNAL", "")], [(one["type"], one["data"]) for one in self.stored("t")])
        for strategy in reversed(REFUSED):
            self.admin("PUT", NAMESPACE + "schemaCompatibilityStrategy", strategy)
            self.assertEqual([strategy == "ALWAYS_COMPATIBLE"] * 2,
                             [self.may_read("t", order()), self.may_write("t", order())])
