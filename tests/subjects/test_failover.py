"""A real client lives through the whole failover, also while the test waits for it."""
import datetime
import threading

import pulsar
from program import PATIENCE_S
from real_clients import ClientTest


class Failover(ClientTest):
    def test_a_call_that_waits_for_the_leader_does_not_spare_a_connected_client(self):
        # The session is shorter than Kafka's, because it passes in real time here.
        self.serve("--topic", "t", "--set", "broker.session.timeout.ms=3900", brokers=3)
        hasty = self.producer({"message.timeout.ms": 1000, "linger.ms": 0})
        self.assertEqual(set(), self.send_batch("t", ["tea"], hasty))
        crashed = self.command("crash_leader", topic="t")["broker"]
        seen = []
        query = threading.Thread(target=lambda: seen.append(self.control("topics/t/partitions/0")))
        query.start()
        errors = []
        hasty.produce("t", "jam", on_delivery=lambda error, _: errors.append(error and error.name()))
        hasty.flush()
        query.join()
        self.assertEqual(["_MSG_TIMED_OUT"], errors)
        self.assertNotEqual(crashed, seen[0]["leader"])
        self.assertEqual(1, seen[0]["hw"])
        self.stop()
        self.wavetank("replay", "run.wtj")

    def test_a_skipped_failover_does_not_shorten_the_delay_of_a_pulsar_message(self):
        self.serve("--topic", "t", "--set", "broker.session.timeout.ms=600000", brokers=3)
        self.command("crash_leader", topic="t")
        self.control("topics/t/partitions/0")
        consumer = self.subscribe("t", consumer_type=pulsar.ConsumerType.Shared)
        producer = self.pulsar.create_producer("t")
        producer.send(b"late", deliver_after=datetime.timedelta(minutes=5))
        producer.send(b"now")
        self.assertEqual(b"now", consumer.receive(PATIENCE_S * 1000).data())
        self.command("advance", ms=301_000)
        self.assertEqual(b"late", consumer.receive(PATIENCE_S * 1000).data())
        self.stop()
        self.wavetank("replay", "run.wtj")
