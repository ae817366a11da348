"""Real readers meet the other protocol's transactions, as docs/simulated/interoperability.md says."""
import itertools
import subprocess
import sys

import pulsar
from program import HERE, PATIENCE_S
from real_clients import ClientTest

sys.path.insert(0, str(HERE.parent / "interop"))
from clients import CannotBeHad, Go  # noqa: E402

FORMATS = ("pulsar", "pulsar_non_batched", "kafka")
ENDS = ("commit", "abort", "timeout")
TIMEOUT_MS = 1_000_000


class TransactionTest(ClientTest):
    def start(self, brokers=1):
        self.serve("--strict", brokers=brokers)

    def lso(self, topic):
        return self.control(f"topics/{topic}/partitions/0")["lso"]

    def end_all(self):
        self.command("advance", ms=TIMEOUT_MS)
        self.wait_until(lambda: not [one for one in self.control("transactions")["transactions"]
                                     if one["state"] not in ("CompleteAbort", "CompleteCommit", "Empty")])

    def crash_leader(self, topic):
        self.command("crash_broker", broker=self.control(f"topics/{topic}/partitions/0")["leader"])

    def assert_replays(self):
        self.stop()
        self.wavetank("replay", "run.wtj")


class KafkaTransactions(TransactionTest):
    def read_until_last(self, consumer):
        """Without Kafka's payload processor, a message in the format `kafka` has no usable value."""
        return [message.message_id().entry_id() == 0 for message in
                itertools.takewhile(lambda one: one.data() != b"last", iter(lambda: consumer.receive(60_000), None))]

    def play(self, entry_format, end, crashes=False):
        topic = next(self.names)
        self.create(topic, entry_format)
        early = self.subscribe(topic)
        shop = self.transaction()
        self.send_batch(topic, ["tea"], shop)
        if crashes:
            self.crash_leader(topic)
        self.pulsar.create_producer(topic).send(b"last")
        self.assertEqual(0, self.lso(topic))
        self.assertEqual([True], self.read_until_last(early)[:1])
        self.end_all() if end == "timeout" else getattr(shop, f"{end}_transaction")(PATIENCE_S)
        self.wait_until(lambda: self.lso(topic) == 3)
        self.assertEqual([True], self.read_until_last(self.subscribe(topic)))
        self.assertEqual([b"tea", b"last"] if end == "commit" else [b"last"], self.values(topic))

    def test_each_end_in_each_format(self):
        self.start()
        for entry_format, end in itertools.product(FORMATS, ENDS):
            with self.subTest(entry_format=entry_format, end=end):
                self.play(entry_format, end)
        self.assert_replays()

    def test_a_failover_in_the_open_transaction(self):
        self.start(brokers=3)
        self.play("pulsar", "abort", crashes=True)


class PulsarTransactions(TransactionTest):
    """Pulsar's Python client has no transactions, so the producer is the Go client."""

    @classmethod
    def setUpClass(cls):
        try:
            cls.program = Go("pulsar_transactions/steps").prepare("pulsar_transaction_steps")
        except CannotBeHad as reason:
            reason.skip_case()

    def start(self, brokers=1):
        super().start(brokers)
        self.shop = subprocess.Popen([*self.program, self.ready["pulsar"]], stdin=subprocess.PIPE,
                                     stdout=subprocess.PIPE, encoding="utf-8")
        self.addCleanup(self.shop.communicate)
        self.addCleanup(self.shop.kill)

    def tell(self, line):
        print(line, file=self.shop.stdin, flush=True)
        self.assertEqual("ok\n", self.shop.stdout.readline())

    def play(self, entry_format, end, crashes=False):
        topic = next(self.names)
        self.create(topic, entry_format)
        self.tell(f"open {topic} tea")
        if crashes:
            self.crash_leader(topic)
        self.send_batch(topic, ["last"])
        self.assertEqual(2, self.lso(topic))
        self.assertEqual([b"tea", b"last"], self.values(topic))
        own = self.subscribe(topic)
        self.assertRaises(pulsar.Timeout, own.receive, 100)
        self.end_all() if end == "timeout" else self.tell(end)
        self.assertEqual(end == "commit", own.receive(60_000).data() == b"tea")
        self.assertEqual([b"tea", b"last"], self.values(topic))
        stored = [record["value"] for record in self.control(f"topics/{topic}/records")["records"]]
        self.assertEqual(["tea", "last"] if end == "commit" else ["last"], stored)

    def test_each_end_in_each_format(self):
        self.start()
        for entry_format, end in itertools.product(FORMATS, ENDS):
            with self.subTest(entry_format=entry_format, end=end):
                self.play(entry_format, end)
        self.assert_replays()

    def test_a_failover_in_the_open_transaction(self):
        self.start(brokers=3)
        self.play("pulsar", "timeout", crashes=True)
