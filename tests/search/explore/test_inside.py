"""`wavetank explore --test`, and input that arrives after the services' start."""
import json
import platform
import sys
import unittest

import rdkafka
import test_virtual
from test_effects import python

BEFORE, AFTER = (f"kill {side} Produce orders by rdkafka #2" for side in ("before", "after"))


class Inside(unittest.TestCase):
    setUp = test_virtual.Virtual.setUp
    explore = test_virtual.Virtual.explore

    def shop(self, habit, buyer, *words, code):
        return self.explore("--topic", "orders", "--repeats", "1", "--service", python("-m", "effects.shop", habit),
                            "--test", python("-m", "effects.buyer", buyer), *words, code=code)

    def verdicts(self, habit, buyer, *faults, code=0, words=()):
        only = [f"--only={fault}" for fault in faults]
        runs = json.loads(self.shop(habit, buyer, "--json", *words, *only, code=code))["runs"]
        return [next(run["verdict"] for run in runs if run["fault"] == fault) for fault in faults]

    def test_a_failed_call_may_have_all_its_effects_or_none(self):
        timeout = "effects.shop: slow thread before response on port 8080 #2"
        self.assertEqual(self.verdicts("plain", "go-on", BEFORE, AFTER, timeout), ["passed"] * 3)
        self.assertEqual(self.verdicts("plain", "give-up", BEFORE, AFTER), ["passed"] * 2)

    def test_a_test_that_gives_up_at_its_first_call_leaves_the_topic_empty(self):
        self.assertEqual(self.verdicts("plain", "give-up", BEFORE.replace("#2", "#1")), ["passed"])

    def test_input_that_an_outage_has_kept_from_the_topic_is_not_expected(self):
        send = python("-c", "import os, rdkafka, sys; rdkafka.Producer('input').send(b'k', sys.argv[1].encode()); "
                            "os._exit(0)")
        report = self.explore("--topic", "output", "--service", python("-m", "effects.scribe", "plain"),
                              "--test", f"for word in al bo cy; do timeout 5 {send} $word; sleep 9; done",
                              "--only", "outage: unreachable cluster at Produce output by rdkafka #1", code=11)
        self.assertIn("has also hit the test's own client", report)

    def test_calls_are_judged_on_the_replicated_log_too(self):
        words = ["--log-kind", "replicated"]
        self.assertEqual(self.verdicts("plain", "go-on", BEFORE, AFTER, words=words), ["passed"] * 2)

    def test_the_duplicate_of_a_repeated_call_is_a_note(self):
        self.assertEqual(self.verdicts("plain", "retry", BEFORE, AFTER), ["passed", "redelivered"])
        once = ["--exactly-once", "orders"]
        self.assertEqual(self.verdicts("plain", "retry", AFTER, words=once, code=5), ["duplicate"])

    def test_a_call_that_succeeds_must_have_its_effects(self):
        self.assertIn("LOST      orders lacks 'jam'", self.shop("eager", "go-on", "--only", BEFORE, code=5))

    def test_another_status_of_success_does_not_hide_a_loss(self):
        self.assertEqual(self.verdicts("modest", "go-on", BEFORE, code=5), ["lost"])

    def test_a_test_that_notices_the_loss_does_not_hide_it(self):
        scribe = ["--topic", "output", "--topic", "beats", "--service", python("-m", "effects.scribe", "plain")]
        last = "kill before Produce orders by rdkafka #3"
        self.assertEqual(self.verdicts("eager", "count", last, words=scribe, code=5), ["lost"])

    def test_a_row_without_its_record_is_a_finding(self):
        report = self.shop("ledger", "give-up", "--check", 'cat "$WAVETANK_RUN_DIR/ledger"', "--only", BEFORE, code=5)
        self.assertIn("POST /orders #2 got no response, and neither all", " ".join(report.split()))

    def test_a_test_that_begins_too_early_needs_a_command_for_readiness(self):
        self.assertIn("see --ready", self.shop("cold", "give-up", "--list", code=4))
        ready = ["--ready", python("-m", "effects.buyer", "ask")]
        self.assertIn("makes 3 calls", self.shop("cold", "give-up", *ready, "--list", code=0))

    def test_a_test_that_calls_the_wrong_port_is_told_so(self):
        call = python("-c", "import socket; socket.socket().connect_ex(('127.0.0.1', 8001))")
        report = self.explore("--service", python("-m", "effects.shop", "plain"), "--test", call, code=10)
        self.assertRegex(report, "(?s)made no call.*test connects to port 8001")

    def test_a_consumer_that_starts_at_the_end_gets_its_input_in_steps(self):
        (self.folder / "values").write_text("al\nbo\ncy\n")
        words = ["--topic", "output", "--topic", "beats", "--load", "input=values", "--repeats", "1", "--service",
                 python("-m", "effects.scribe", "latest"), "--only"]
        self.assertIn("arrive in steps", self.explore(*words, "kill before Produce output by rdkafka #2", code=0))
        # Without a committed offset, its successor starts at the end again.
        report = self.explore(*words, "kill before Produce output by rdkafka #1", code=5)
        self.assertIn("because the service has resumed at the end of input", report)


if __name__ == "__main__":
    if rdkafka.LIBRARY is None or platform.machine() not in ("x86_64", "aarch64"):
        print("virtual time needs librdkafka, and x86-64 or aarch64")
        sys.exit(77)
    unittest.main()
