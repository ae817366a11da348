"""Real readers meet the other protocol's transactions, as docs/simulated/between-protocols.md says."""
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
    def start(self, interop, brokers=1):
        self.serve(*(["--strict", "--interop", interop] if interop else []), brokers=brokers)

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

    def play(self, interop, entry_format, end, crashes=False):
        topic = next(self.names)
        self.create(topic, entry_format)
        early = self.subscribe(topic)
        shop = self.transaction()
        self.send_batch(topic, ["tea"], shop)
        if crashes:
            self.crash_leader(topic)
        self.pulsar.create_producer(topic).send(b"last")
        self.assertEqual(0, self.lso(topic))
        if interop == "kop":
            self.assertEqual([True], self.read_until_last(early)[:1])
        else:
            self.assertRaises(pulsar.Timeout, early.receive, 100)
        self.end_all() if end == "timeout" else getattr(shop, f"{end}_transaction")(PATIENCE_S)
        self.wait_until(lambda: self.lso(topic) == 3)
        expected = [True] if interop == "kop" or end == "commit" else []
        if interop != "kop":
            self.assertEqual(expected, self.read_until_last(early))
        self.assertEqual(expected, self.read_until_last(self.subscribe(topic)))
        self.assertEqual([b"tea", b"last"] if end == "commit" else [b"last"], self.values(topic))

    def test_each_end_in_each_format(self):
        for interop in ("unified", "kop"):
            self.start(interop)
            for entry_format, end in itertools.product(FORMATS, ENDS):
                with self.subTest(interop=interop, entry_format=entry_format, end=end):
                    self.play(interop, entry_format, end)
            self.assertEqual({}, self.warnings("difference.interop."))
            self.assert_replays()

    def test_a_failover_in_the_open_transaction(self):
        for interop in ("unified", "kop"):
            self.start(interop, brokers=3)
            self.play(interop, "pulsar", "abort", crashes=True)

    def test_the_default_warns_once_of_a_wait_or_a_skip(self):
        for subscribes_first in (True, False):
            self.start(None)
            self.create("t", "pulsar")
            consumer = self.subscribe("t") if subscribes_first else None
            shop = self.transaction()
            self.send_batch("t", ["tea"], shop)
            if not subscribes_first:
                shop.abort_transaction(PATIENCE_S)
                self.assertEqual({}, self.warnings())
                consumer = self.subscribe("t")
            self.wait_until(self.warnings)
            self.subscribe("t")
            consumer.close()
            (name, warning), = self.warnings().items()
            self.assertEqual(("difference.interop.kafka_transaction", 1), (name, warning["count"]))
            self.assertIn("interop", warning["message"])

    def test_a_late_reader_of_a_commit_relies_on_nothing(self):
        self.start(None)
        self.create("t", "pulsar")
        self.send_batch("t", ["tea"], shop := self.transaction())
        shop.commit_transaction(PATIENCE_S)
        self.wait_until(lambda: self.lso("t") == 2)
        self.assertEqual(b"tea", self.receive("t", 1)[0].data())
        self.assertEqual({}, self.warnings())


class PulsarTransactions(TransactionTest):
    """Pulsar's Python client has no transactions, so the producer is the Go client."""

    @classmethod
    def setUpClass(cls):
        try:
            cls.program = Go("pulsar_transactions/steps").prepare("pulsar_transaction_steps")
        except CannotBeHad as reason:
            reason.skip_case()

    def start(self, interop, brokers=1):
        super().start(interop, brokers)
        self.shop = subprocess.Popen([*self.program, self.ready["pulsar"]], stdin=subprocess.PIPE,
                                     stdout=subprocess.PIPE, encoding="utf-8")
        self.addCleanup(self.shop.communicate)
        self.addCleanup(self.shop.kill)

    def tell(self, line):
        print(line, file=self.shop.stdin, flush=True)
        self.assertEqual("ok\n", self.shop.stdout.readline())

    def play(self, interop, entry_format, end, crashes=False):
        topic = next(self.names)
        self.create(topic, entry_format)
        self.tell(f"open {topic} tea")
        if crashes:
            self.crash_leader(topic)
        self.send_batch(topic, ["last"])
        self.assertEqual(2 if interop == "kop" else 0, self.lso(topic))
        self.assertEqual([b"tea", b"last"] if interop == "kop" else [], self.values(topic))
        own = self.subscribe(topic)
        self.assertRaises(pulsar.Timeout, own.receive, 100)
        self.end_all() if end == "timeout" else self.tell(end)
        self.assertEqual(end == "commit", own.receive(60_000).data() == b"tea")
        self.assertEqual([b"tea", b"last"] if interop == "kop" or end == "commit" else [b"last"], self.values(topic))
        stored = [record["value"] for record in self.control(f"topics/{topic}/records")["records"]]
        self.assertEqual(["tea", "last"] if end == "commit" else ["last"], stored)

    def test_each_end_in_each_format(self):
        for interop in ("unified", "kop"):
            self.start(interop)
            for entry_format, end in itertools.product(FORMATS, ENDS):
                with self.subTest(interop=interop, entry_format=entry_format, end=end):
                    self.play(interop, entry_format, end)
            self.assertEqual({}, self.warnings("difference.interop."))
            self.assert_replays()

    def test_a_failover_in_the_open_transaction(self):
        for interop in ("unified", "kop"):
            self.start(interop, brokers=3)
            self.play(interop, "pulsar", "timeout", crashes=True)

    def test_the_default_warns_only_a_read_committed_consumer(self):
        for aborts in (False, True):
            self.start(None)
            self.create("t", "pulsar")
            self.tell("open t tea")
            if aborts:
                self.tell("abort")
            self.assertEqual([b"tea"], self.values("t", {"isolation.level": "read_uncommitted"}))
            self.assertEqual({}, self.warnings())
            self.assertEqual([], self.values("t"))
            self.assertEqual(["difference.interop.pulsar_transaction"], list(self.warnings()))
