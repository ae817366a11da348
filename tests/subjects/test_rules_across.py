"""Each protocol's rules meet the other's clients, and nothing of Wavetank's own passes for a real broker's."""
import urllib.error
import urllib.request

import confluent_kafka as kafka
import pulsar
from confluent_kafka.admin import (
    AclBinding,
    AclOperation,
    AclPermissionType,
    AdminClient,
    NewPartitions,
    NewTopic,
    ResourcePatternType,
    ResourceType,
)
from program import DIRECT, PATIENCE_S, http
from real_clients import NAMESPACE, REQUIRED, TOPICS, ClientTest, upload

PREFIX = "difference.interop."
LARGE = {"message.max.bytes": 9_000_000}


class RuleTest(ClientTest):
    def passed(self):
        return {name.removeprefix(PREFIX) for name in self.warnings(PREFIX)}

    def assert_warns(self, rule, act):
        """Nothing before the act may have raised the warning."""
        before = self.passed()
        self.assertNotIn(rule, before)
        act()
        self.wait_until(lambda: self.passed() != before)
        self.assertEqual({rule}, self.passed() - before)

    def write(self, topic, *values, config=None):
        return self.send_batch(topic, values or ["tea"], self.producer(config))


class PulsarRules(RuleTest):
    def test_a_kafka_client_that_passes_a_policy_is_warned(self):
        self.serve()
        schema = "schemas/public/schemaValidationEnforced/t/schema"
        for rule, value, act in (
                ("encryptionRequired", True, self.write),
                ("publishRate", {"publishThrottlingRateInMsg": 1},
                 lambda topic: [self.write(topic, *"a" * 99) for _ in range(2)]),
                ("dispatchRate", {"dispatchThrottlingRateInMsg": 1, "ratePeriodInSecond": 1},
                 lambda topic: (self.write(topic, *"abcde"), self.fetch(topic))),
                ("maxProducersPerTopic", 1,
                 lambda topic: (self.pulsar.create_producer(topic), self.write(topic))),
                ("maxConsumersPerTopic", 1,
                 lambda topic: (self.subscribe(topic), self.write(topic), self.fetch(topic))),
                ("backlogQuota", {"limitSize": 10, "policy": "producer_exception"},
                 lambda topic: (self.subscribe(topic), self.write(topic), self.write(topic))),
                ("schemaValidationEnforced", True,
                 lambda topic: (self.admin("POST", schema, upload(REQUIRED)), self.write(topic))),
                ("autoTopicCreation", {"allowAutoTopicCreation": False},
                 lambda topic: self.write(topic + "ypo")),
                ("maxTopicsPerNamespace", 1, lambda topic: self.write(topic + "wo"))):
            with self.subTest(rule):
                topic = f"persistent://public/{rule}/t"
                self.admin("PUT", f"namespaces/public/{rule}")
                self.admin("PUT", f"persistent/public/{rule}/t")
                self.write(topic)
                self.admin("POST", f"namespaces/public/{rule}/{rule}", value)
                self.assert_warns(rule, lambda act=act, topic=topic: act(topic))

    def test_a_backlog_quota_warns_after_a_failover_without_pulsar_clients(self):
        self.serve("--topic", "t", brokers=3)
        self.subscribe("t").close()
        self.write("t")
        self.admin("POST", NAMESPACE + "backlogQuota", {"limitSize": 10, "policy": "producer_exception"})
        self.command("crash_broker", broker=self.control("topics/t/partitions/0")["leader"])
        self.assert_warns("backlogQuota", lambda: self.write("t"))

    def test_a_policy_that_stops_nobody_raises_no_warning(self):
        self.serve("--topic", "t")
        self.admin("POST", NAMESPACE + "maxProducersPerTopic", 2)
        self.admin("POST", NAMESPACE + "publishRate", {"publishThrottlingRateInMsg": 1000})
        self.admin("POST", NAMESPACE + "backlogQuota", {"limitSize": 100_000, "policy": "producer_exception"})
        self.admin("POST", NAMESPACE + "schemaValidationEnforced", True)
        clients = self.subscribe("t"), self.pulsar.create_producer("t")
        clients[1].send(b"x" * 10)
        self.write("t")
        self.assertEqual(2, len(self.fetch("t")))
        self.assertEqual({}, self.warnings())

    def test_an_exclusive_producer_fences_no_kafka_producer(self):
        for flags in ([], ["--interop", "kop"], ["--set", "interop=unified"]):
            self.serve(*flags)
            modes = {"Exclusive", "ExclusiveWithFencing", "WaitForExclusive"}
            for mode in modes:
                self.create(mode, "pulsar")
                self.write(mode)
                owner = self.pulsar.create_producer(mode, access_mode=getattr(pulsar.ProducerAccessMode, mode))
                self.assertEqual(set(), self.write(mode))
                owner.close()
            self.assertEqual(set() if flags else modes, self.passed())

    def test_kop_lets_pulsar_decide_on_automatic_creation(self):
        def is_created(topic):
            self.write(topic, config={"message.timeout.ms": 1500, "linger.ms": 0})
            return f"persistent://public/default/{topic}" in self.admin("GET", TOPICS + "partitioned")

        self.serve("--interop", "kop", "--set", "allowAutoTopicCreation=false")
        self.assertFalse(is_created("by_setting"))
        for is_allowed in (True, False):
            self.admin("POST", NAMESPACE + "autoTopicCreation",
                       {"allowAutoTopicCreation": is_allowed, "topicType": "non-partitioned"})
            self.assertEqual(is_allowed, is_created(f"by_policy_{is_allowed}"))
        self.assertEqual({}, self.warnings())

    def test_only_kop_closes_system_topics(self):
        self.serve()
        self.assert_warns("system_topic", lambda: self.assertEqual(set(), self.write("__change_events")))
        self.serve("--interop", "kop")
        for topic in ("__change_events", "__transaction_buffer_snapshot"):
            self.assertEqual({"TOPIC_EXCEPTION"}, self.write(topic))

    def test_kop_has_the_size_limits_of_pulsar(self):
        too_large = {"MSG_SIZE_TOO_LARGE"}
        self.serve("--topic", "t")
        self.assertEqual(too_large, self.write("t", "x" * 3_000_000, config=LARGE))
        self.admin("POST", TOPICS + "t/maxMessageSize", 500)
        self.assert_warns("maxMessageSize", lambda: self.write("t", "x" * 600))
        self.serve("--interop", "kop", "--topic", "t")
        self.command("create_topic", name="small", configs={"max.message.bytes": "500"})
        self.assertEqual(set(), self.write("t", "x" * 3_000_000, config=LARGE))
        self.assertEqual(too_large, self.write("t", "x" * 6_000_000, config=LARGE))
        self.assertEqual(too_large, self.write("small", "x" * 600))
        self.admin("POST", TOPICS + "t/maxMessageSize", 500)
        self.assertEqual(too_large, self.write("t", "x" * 600))

    def test_pulsars_default_size_counts_only_beside_pulsar_clients(self):
        self.serve("--topic", "t", "--set", "message.max.bytes=9000000")
        self.assertEqual(set(), self.write("t", "x" * 6_000_000, config=LARGE))
        self.subscribe("t")
        self.assert_warns("maxMessageSize", lambda: self.write("t", "x" * 6_000_000, config=LARGE))

    def test_kop_serves_a_first_partition_by_its_name(self):
        self.serve("--interop", "kop", "--topic", "t:3", "--set", "group.initial.rebalance.delay.ms=0")
        for name in ("persistent://public/default/t-partition-0", "t-partition-0"):
            self.assertEqual(set(), self.write(name, *({"key": str(n), "value": "tea"} for n in range(9))))
            with self.consumer() as consumer:
                consumer.subscribe([name])
                record = consumer.poll(PATIENCE_S)
                self.assertEqual((name, b"tea"), (record.topic(), record.value()))
        self.assertEqual([18, 0, 0], [self.control(f"topics/t/partitions/{n}")["hw"] for n in range(3)])
        producer = self.producer()
        self.assertEqual(1, len(producer.list_topics("t-partition-0", PATIENCE_S).topics["t-partition-0"].partitions))
        self.assertNotIn("t-partition-0", producer.list_topics(timeout=PATIENCE_S).topics)
        deletion = (admin := AdminClient(self.config)).delete_topics(["t-partition-0"])["t-partition-0"]
        self.assertRaises(kafka.KafkaException, deletion.result)
        self.assert_warns("partition_name", lambda: admin.list_topics("t-partition-1", PATIENCE_S))

    def test_kop_still_warns_of_a_rule_that_it_does_not_imitate(self):
        self.serve("--interop", "kop", "--set", "maxNumPartitionsPerPartitionedTopic=2")
        admin = AdminClient(self.config)
        admin.create_topics([NewTopic("t", 2)])["t"].result()
        self.assert_warns("maxNumPartitionsPerPartitionedTopic",
                          lambda: admin.create_partitions([NewPartitions("t", 3)])["t"].result())

    def test_the_option_refuses_what_it_cannot_mean(self):
        self.assertIn("unified or kop", self.wavetank("serve", "--set", "interop=ksn", code=2))
        self.assertIn("shared", self.wavetank("serve", "--interop", "kop", "--log-kind", "replicated", code=2))


class KafkaRules(RuleTest):
    def test_a_pulsar_message_that_passes_a_topic_config_is_warned(self):
        self.serve()
        for rule, value, fitting, other in (
                ("max.message.bytes", "500", {}, {"content": b"x" * 600}),
                ("cleanup.policy", "compact", {"partition_key": "ann"}, {}),
                ("message.timestamp.before.max.ms", "3600000", {}, {"event_timestamp": 1000}),
                ("message.timestamp.after.max.ms", "60000", {}, {"event_timestamp": 9_000_000_000_000})):
            with self.subTest(rule):
                self.command("create_topic", name=rule, configs={rule: value})
                producer = self.pulsar.create_producer(rule)
                producer.send(b"tea", **fitting)
                self.assert_warns(rule, lambda one=producer, other=other: one.send(**{"content": b"tea", **other}))

    def test_kafkas_default_size_counts_only_beside_kafka_clients(self):
        self.serve("--topic", "t")
        producer = self.pulsar.create_producer("t")
        producer.send(b"x" * 2_000_000)
        self.write("t")
        self.assert_warns("max.message.bytes", lambda: producer.send(b"x" * 2_000_000))

    def test_a_pulsar_client_that_passes_acls_is_warned(self):
        authorizer = ("--set", "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer")
        acts = {"Write": lambda: self.pulsar.create_producer("t"), "Read": lambda: self.subscribe("t"),
                "Create": lambda: self.admin("PUT", TOPICS + "u/partitions", 1),
                "Alter": lambda: self.admin("POST", TOPICS + "u/partitions", 2),
                "Delete": lambda: self.admin("DELETE", TOPICS + "u/partitions")}
        self.serve("--topic", "t", *authorizer)
        for operation, act in acts.items():
            self.assert_warns("acl." + operation, act)
        self.serve("--topic", "t", *authorizer, "--set", "allow.everyone.if.no.acl.found=true")
        for act in acts.values():
            act()
        producer = acts["Write"]()
        self.assertEqual(set(), self.passed())
        denial = AclBinding(ResourceType.TOPIC, "t", ResourcePatternType.LITERAL, "User:*", "*", AclOperation.WRITE,
                            AclPermissionType.DENY)
        admin = AdminClient(self.config)
        admin.create_acls([denial])[denial].result()
        self.wait_until(lambda: producer.send(b"tea") and self.passed() == {"acl.Write"})


class OwnDifferences(RuleTest):
    def test_a_subscription_name_that_only_wavetank_refuses_raises_a_warning(self):
        self.serve("--strict", "--topic", "t")
        self.assertRaises(pulsar.NotAllowedError, self.pulsar.subscribe, "t", "s" * 600)
        self.assertIn("difference.subscription_name", self.warnings())

    def test_ursa_warns_of_what_that_engine_lacks(self):
        self.serve("--ursa", "--interop", "kop", "--topic", "t")
        self.write("t", config={"enable.idempotence": True})
        with self.consumer() as consumer:
            consumer.commit(offsets=[kafka.TopicPartition("t", 0, 1)], asynchronous=False)
        self.assertEqual({}, self.warnings())
        self.transaction()
        self.command("create_topic", name="table", configs={"cleanup.policy": "compact"})
        self.assertEqual({"difference.ursa.transaction", "difference.ursa.compaction"}, set(self.warnings()))

    def test_a_refusal_that_pulsar_lacks_is_a_501_with_a_warning(self):
        self.serve("--topic", "t:2")
        self.create("single", "pulsar")
        self.send_batch("single", ["tea"], shop := self.transaction())
        for count, (method, path, body) in enumerate((
                ("DELETE", TOPICS + "t-partition-1?force=true", None), ("POST", TOPICS + "single/terminate", None),
                ("GET", "schemas/public/default/t/metadata", None), ("PUT", TOPICS + "wide/partitions", 2_000_000),
                ("PUT", TOPICS + "single/subscription/" + "s" * 513, None)), 1):
            self.assertEqual(501, http(method, f"{self.ready['admin']}/admin/v2/{path}", body)[0], path)
            self.assertEqual(count, len(self.warnings("Pulsar admin API")))
        del shop
        self.assertEqual(412, http("PUT", f"{self.ready['admin']}/admin/v2/{NAMESPACE}other/unload")[0])
        self.assertNotIn("deduplicationStatus", self.admin("GET", TOPICS + "t/partitioned-stats"))

    def test_pages_of_other_hosts_are_refused(self):
        def status(url, **headers):
            try:
                with DIRECT.open(urllib.request.Request(url, headers=headers), timeout=PATIENCE_S) as response:
                    return response.status
            except urllib.error.HTTPError as refusal:
                with refusal:
                    return refusal.status

        self.serve()
        admin = self.ready["admin"]
        for url in (self.ready["registry"] + "/subjects", admin + "/admin/v2/tenants", admin + "/kafka/subjects"):
            for headers, expected in (
                    ({}, 200), ({"Host": "broker.example.com"}, 200), ({"Origin": "http://localhost:3000"}, 200),
                    ({"Sec-Fetch-Site": "cross-site", "Sec-Fetch-Mode": "navigate"}, 200),
                    ({"Origin": "https://example.com"}, 403), ({"Origin": "null"}, 403),
                    ({"Origin": "http://example.com", "Host": "example.com"}, 403),
                    ({"Sec-Fetch-Site": "cross-site", "Sec-Fetch-Mode": "no-cors"}, 403)):
                self.assertEqual(expected, status(url, **headers), (url, headers))
