"""Real clients on shared storage. The steps inside the cluster are the subject of scenarios/storage_*."""
import confluent_kafka as kafka
from program import PATIENCE_S
from real_clients import ClientTest

PROFILES = ("OBJECT_WAL", "OBJECT_WAL_ASYNC_OBJECT", "BOOKKEEPER_WAL_ONLY", "BOOKKEEPER_WAL_ASYNC_OBJECT",
            "BOOKKEEPER_WAL_SYNC_OBJECT")


class Storage(ClientTest):
    def offsets(self, topic="t"):
        state = self.command("get_partition", topic=topic)
        return tuple(state[name] for name in ("log_start", "lso", "hw", "leo"))

    def restart_everything(self):
        self.command("crash_broker", broker=1)
        self.command("crash_controller")
        self.command("restart_controller")
        self.command("restart_broker", broker=1)
        self.command("advance", ms=15_000)

    def test_every_profile_keeps_offsets_and_an_open_transaction_when_all_processes_die(self):
        for profile in PROFILES:
            with self.subTest(profile):
                self.serve("--topic", "t", "--bookies", "3", "--storage-profile", profile)
                self.send_batch("t", "a")
                self.send_batch("t", "b", bank := self.transaction())
                with self.consumer() as consumer:
                    consumer.commit(offsets=[kafka.TopicPartition("t", 0, 1)], asynchronous=False)
                self.restart_everything()
                self.assertEqual(((0, 1, 2, 2), [b"a"]), (self.offsets(), self.values("t")))
                bank.commit_transaction(PATIENCE_S)
                self.wait_until(lambda: self.offsets() == (0, 3, 3, 3))
                self.assertEqual([b"a", b"b"], self.values("t"))
                with self.consumer() as consumer:
                    self.assertEqual(1, consumer.committed([kafka.TopicPartition("t", 0)], PATIENCE_S)[0].offset)

    def test_a_new_leader_fences_a_zombie_and_hides_its_records(self):
        self.serve("--topic", "t", brokers=3)
        self.send_batch("t", ["stale"], zombie := self.transaction())
        self.command("crash_leader", topic="t")
        self.send_batch("t", ["fresh"], successor := self.transaction())
        successor.commit_transaction(PATIENCE_S)
        self.assertRaisesRegex(kafka.KafkaException, "(?i)fenced", zombie.commit_transaction, PATIENCE_S)
        self.assertEqual([b"fresh"], self.values("t"))
        self.assertEqual([b"stale", b"fresh"], self.values("t", {"isolation.level": "read_uncommitted"}))

    def test_a_crash_at_any_step_of_an_append_leaves_one_copy(self):
        self.serve("--topic", "t", brokers=3)
        producer = self.producer({"enable.idempotence": True})
        points = ["append.wal.durable", "append.head.before", "append.head.committed", "broker.derived.before"]
        for point in points:
            leader = self.command("get_partition", topic="t")["leader"]
            self.command("add_rule", point=point, action="crash", topic="t", once=True)
            self.assertEqual(set(), self.send_batch("t", [point], producer))
            self.assertNotEqual(leader, self.command("get_partition", topic="t")["leader"])
            self.command("restart_broker", broker=leader)
        self.assertEqual(points, [value.decode() for value in self.values("t")])

    def test_a_record_with_acks_1_survives_its_leader(self):
        self.serve("--topic", "t", brokers=3)
        self.send_batch("t", "a", self.producer({"acks": 1}))
        self.command("crash_leader", topic="t")
        self.assertEqual([b"a"], self.values("t"))

    def test_retention_waits_for_a_subscription_and_not_for_a_group(self):
        self.serve("--topic", "grouped", "--topic", "subscribed", "--set", "log.retention.ms=600000")
        self.subscribe("subscribed").close()
        for topic in ("grouped", "subscribed"):
            self.send_batch(topic, "ab")
        with self.consumer() as consumer:
            consumer.commit(offsets=[kafka.TopicPartition("grouped", 0, 0)], asynchronous=False)
        self.command("advance", ms=1_000_000)
        self.assertEqual((2, 0), (self.offsets("grouped")[0], self.offsets("subscribed")[0]))

    def test_compacted_records_stay_away_after_a_restart_without_compaction(self):
        self.serve()
        self.command("create_topic", name="t", configs={"cleanup.policy": "compact", "segment.ms": 60_000,
                                                        "message.timestamp.type": "LogAppendTime"})
        for keys in ("aab", "c"):
            self.send_batch("t", [{"key": key, "value": "v"} for key in keys])
            self.command("advance", ms=61_000)
        self.command("set_configs", type="topic", name="t", configs={"cleanup.policy": "delete"})
        self.restart_everything()
        self.assertEqual([(1, b"a"), (2, b"b"), (3, b"c")], [(one.offset(), one.key()) for one in self.fetch("t")])
