"""Converts the situations of plain_clients.py, which need no client library."""
import re
import sys
import unittest

from drawn_clients import DATE
from test_convert import TESTS, Conversions


class Situations(Conversions):
    def record(self, *situation, partitions=1):
        self.wavetank("serve", "--brokers", "1", "--clock", "frozen", "--set", "group.initial.rebalance.delay.ms=0",
                      "--topic", f"orders:{partitions}", "--topic", "invoices", "--record", "run.wtj", "--date", DATE,
                      "--", sys.executable, "-B", TESTS / "convert/plain_clients.py", *situation)


class Brevity(Situations):
    def test_a_member_polls_and_commits_its_partitions_at_once(self):
        self.record("many_partitions", "3", "billing", partitions=3)
        text = self.convert("run.wtj")
        self.assertEqual(re.findall(r"(poll|commit) \{", text), ["poll", "commit"])
        self.assert_in_order(text, "count: 3", 'topic: "orders" partition: 2 offset: 1')

    def test_only_a_reader_of_few_partitions_has_a_client_for_each(self):
        for partitions, clients in ((3, 3), (40, 1)):
            self.record("many_partitions", str(partitions), "", partitions=partitions)
            text = self.convert("run.wtj")
            self.assertEqual((text.count("kafka_consumer"), text.count("poll {")), (clients, clients))

    def test_an_idle_minute_has_three_heartbeats(self):
        self.record("idle_member")
        text = self.convert("run.wtj")
        self.assertEqual(text.count('api: "Heartbeat"'), 3)
        self.assertLessEqual(text.count('api: "Fetch"'), 3)
        self.assertEqual(sum(map(int, re.findall(r"advance \{ ms: (\d+)", text))), 60_000)

    def test_a_silent_member_still_expires_beside_an_idle_one(self):
        self.record("expiry_beside_an_idle_member")
        text = self.convert("run.wtj")
        self.assertIn("UNKNOWN_MEMBER_ID", text)
        self.assertLess(text.count('api: "Heartbeat"'), 15)


class Names(Situations):
    def test_a_name_is_not_taken_for_a_saved_value(self):
        for name, written in ((b"${x}", "$${x}"), (b"$${x}", "$$${x}")):
            self.record("odd_name", name.hex(), "raw")
            self.assert_in_order(self.convert("run.wtj"), f'"groupId":"{written}"', 'api: "ListOffsets"',
                                 f'group {{ group: "{written}" }}')

    def test_a_scenario_that_saves_nothing_has_no_escapes(self):
        self.record("odd_name", b"${x}".hex(), "translated")
        self.assertIn('group { group: "${x}" }', self.convert("run.wtj"))

    def test_a_name_that_is_no_text_keeps_its_requests_and_its_offsets(self):
        for form, step in (("raw", 'api: "ListOffsets"'), ("translated", "poll {")):
            self.record("odd_name", b"a\xff\n".hex(), form)
            self.assert_in_order(self.convert("run.wtj"), step, 'group { group: "a\ufffd\\n" }', "offset: 1", "U+FFFD")


class Losses(Situations):
    def test_keeps_the_refusal_of_the_lost_record_alone(self):
        self.record("failed_invoices", "answer", "5", "2", "4")
        text = self.convert("run.wtj", "--shrink", "lost")
        self.assert_in_order(text, "poll {", "add_rule", '"invoice-2"', "UNKNOWN_SERVER_ERROR", "commit {")
        self.assertEqual((text.count("add_rule"), set(re.findall(r"(?:order|invoice)-(\d)", text))), (1, {"2"}))

    def test_keeps_the_fault_at_a_send_that_its_client_gave_up(self):
        self.record("failed_invoices", "close", "5", "2")
        text = self.convert("run.wtj", "--shrink", "lost")
        self.assert_in_order(text, 'action: "close"', '"invoice-2"', "remove_client", "commit {",
                             'topic: "invoices" } expect { record: [] }')
        self.assertNotIn("left out", text)

    def test_says_why_it_finds_no_loss(self):
        for commit, failing, reason in (("0", "2", "no record was consumed. That takes a committed offset"),
                                        ("2", "2", "'order-2' of orders has no output, but was not consumed"),
                                        ("5", "none", "has an output")):
            self.record("failed_invoices", "answer", commit, failing)
            self.assertIn(reason, self.wavetank("convert", "run.wtj", "--shrink", "lost", code=1).stderr)


if __name__ == "__main__":
    unittest.main()
