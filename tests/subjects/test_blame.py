"""The diagnosis tells the mistakes of an application from the defects of its real client."""
import contextlib
import subprocess
import sys

import confluent_kafka as kafka
import pulsar
from program import DIRECT, PATIENCE_S
from real_clients import ClientTest

DEFECT = "This fits a known defect: "


class Blame(ClientTest):
    def setUp(self):
        super().setUp()
        self.serve("--topic", "orders", "--set", "group.initial.rebalance.delay.ms=0", brokers=3)

    def diagnosis(self, after_ms=0):
        self.command("advance", ms=after_ms)
        with DIRECT.open(self.ready["control"] + "/v1/story", timeout=PATIENCE_S) as response:
            return response.read().decode().partition("what happened")[0]

    def strike(self, api, error="NOT_COORDINATOR", **more):
        return self.command("add_rule", point="kafka.request.received", api=api, action="answer", error=error,
                            once=True, **more)["rule"]

    def poll_until_hit(self, consumer, rule):
        self.wait_until(lambda: consumer.poll(0.1) is None and self.command("get_rule", rule=rule)["hits"])

    def test_only_a_commit_by_hand_is_called_too_low(self):
        self.send_batch("orders", "abc")
        for group, by_hand in {"right": False, "wrong": True}.items():
            config = {"group.id": group, "enable.partition.eof": False}
            with self.consumer(config) as consumer:
                consumer.subscribe(["orders"])
                last = consumer.consume(3 if by_hand else 2, PATIENCE_S)[-1]
                if by_hand:
                    consumer.commit(offsets=[kafka.TopicPartition("orders", 0, last.offset())], asynchronous=False)
                else:
                    consumer.commit(last, asynchronous=False)
            with self.consumer(config) as consumer:
                consumer.subscribe(["orders"])
                self.assertEqual(b"c", consumer.poll(PATIENCE_S).value())
            self.assertEqual(by_hand, "the commit is one too low" in self.diagnosis())

    def test_a_failed_offset_fetch(self):
        self.send_batch("orders", "a")
        rule = self.strike("OffsetFetch")
        with self.consumer() as consumer:
            consumer.subscribe(["orders"])
            self.poll_until_hit(consumer, rule)
            diagnosis = self.diagnosis(3000)
        self.assertIn(f"it has not asked again. {DEFECT}librdkafka never fetches after NOT_COORDINATOR", diagnosis)
        self.assertNotIn("application", diagnosis)

    def test_a_commit_that_is_not_repeated(self):
        self.send_batch("orders", "ab")
        with self.consumer() as consumer:
            consumer.subscribe(["orders"])
            consumer.commit(consumer.poll(PATIENCE_S), asynchronous=False)
            rule = self.command("add_rule", point="kafka.request.received", api="OffsetCommit", action="drop_request",
                                once=True)["rule"]
            consumer.commit(consumer.poll(PATIENCE_S))
            self.poll_until_hit(consumer, rule)
            self.assertIn(f"was not repeated. {DEFECT}librdkafka's synchronous commit", self.diagnosis(7000))
            self.command("crash_broker", broker=self.command("get_group", group="billing")["coordinator"])

    def test_offsets_that_never_reach_their_transaction(self):
        """The hang itself is a race, so a held request stands in for it."""
        script = """if True:
            import sys, confluent_kafka as kafka
            config = {"bootstrap.servers": sys.argv[1], "log_level": 0}
            group = kafka.Consumer({**config, "group.id": "billing"}).consumer_group_metadata()
            producer = kafka.Producer({**config, "transactional.id": "copier"})
            producer.init_transactions()
            producer.begin_transaction()
            producer.send_offsets_to_transaction([kafka.TopicPartition("orders", 0, 1)], group)"""
        rule = self.command("add_rule", point="kafka.request.received", api="TxnOffsetCommit", action="hold")["rule"]
        with subprocess.Popen([sys.executable, "-c", script, self.ready["kafka"]]) as copier:
            self.wait_until(lambda: self.command("get_rule", rule=rule)["hits"])
            copier.kill()
        self.assertNotIn(DEFECT, self.diagnosis(3000))
        self.command("crash_broker", broker=1)
        self.assertIn(f"{DEFECT}librdkafka's send_offsets_to_transaction", self.diagnosis(3000))

    def test_a_hidden_error_of_the_low_watermark(self):
        self.send_batch("orders", "a")
        with self.consumer() as consumer:
            self.assertEqual((0, 1), consumer.get_watermark_offsets(kafka.TopicPartition("orders", 0), PATIENCE_S))
            self.strike("ListOffsets", "NOT_LEADER_OR_FOLLOWER", delay_ms=300)
            with contextlib.suppress(kafka.KafkaException):
                consumer.get_watermark_offsets(kafka.TopicPartition("orders", 0), PATIENCE_S)
            self.assertIn(f"{DEFECT}librdkafka reports the high watermark", self.diagnosis())

    def test_a_lost_first_batch(self):
        self.strike("Produce", "NOT_ENOUGH_REPLICAS", delay_ms=500)
        producer = self.producer({"enable.idempotence": True, "linger.ms": 0, "batch.num.messages": 1})
        self.send_batch("orders", "ab", producer)
        is_lost = self.values("orders") == [b"b"]
        self.assertEqual(is_lost, f"{DEFECT}Kafka accepts a producer's second batch" in self.diagnosis())

    def test_a_subscribe_that_is_not_repeated(self):
        self.command("add_rule", point="pulsar.command.received", command="SUBSCRIBE", action="answer",
                     error="ServiceNotReady", once=True)
        with contextlib.closing(pulsar.Client(self.ready["pulsar"], operation_timeout_seconds=3)) as client:
            self.assertRaises(pulsar.PulsarException, client.subscribe, "orders", "mail")
        self.assertIn(f"{DEFECT}Pulsar's C++ client", self.diagnosis())

    def test_a_pulsar_message_that_later_ones_overtake(self):
        self.command("add_rule", point="pulsar.command.received", command="SEND", action="drop_request", once=True)
        producer = self.pulsar.create_producer("orders", producer_name="shop", batching_enabled=False)
        for value in (b"a", b"b"):
            producer.send_async(value, lambda *_: None)
        producer.flush()
        self.assertEqual([b"b", b"a", b"b"], self.values("orders"))
        diagnosis = self.diagnosis()
        self.assertIn("out of order in orders-0: entry 0 overtook the message that it sent again as entry 1", diagnosis)
        self.assertIn("shop has stored a duplicate in orders-0", diagnosis)
