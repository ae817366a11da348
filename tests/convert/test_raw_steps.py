"""Converts recordings whose problem no simulated client repeats, so that they need raw steps."""
import re
import unittest

from test_convert import TESTS, Conversions, Diagnosed, client_python


class RawSteps(Conversions):
    def scenario_of(self, situations, *flags):
        self.wavetank("serve", "--topic", "orders", "--record", "run.wtj", *flags, "--",
                      client_python(*Diagnosed.PACKAGES), "-B", TESTS / "convert/untranslated.py", *situations.split())
        text = self.convert("run.wtj")
        self.assertNotIn("is left out", text)
        self.assertNotRegex(text, "diagnosis lacks|also passes without")
        return text

    def run_edited(self, pattern, replacement, code):
        text, count = re.subn(pattern, replacement, (self.folder / "out.textproto").read_text())
        self.assertGreater(count, 0)
        (self.folder / "edited.textproto").write_text(text)
        return self.wavetank("run", "edited.textproto", code=code)

    def assert_needs_its_fault(self):
        self.run_edited(r"add_rule \{[^}]*\}", 'add_rule { point: "kafka.request.received" action: "observe" }', code=1)

    def test_keeps_each_refusal(self):
        for situation, error in {"taken_instance_id": "UNRELEASED_INSTANCE_ID",
                                 "other_assignor": "INCONSISTENT_GROUP_PROTOCOL",
                                 "expired_transactional_id": "INVALID_PRODUCER_ID_MAPPING",
                                 "offset_out_of_range": "OFFSET_OUT_OF_RANGE"}.items():
            with self.subTest(situation):
                self.assertRegex(self.scenario_of(situation), f'[eE]rrorCode":"{error}"')

    def test_names_the_ids_of_a_stale_generation(self):
        self.assert_in_order(self.scenario_of("stale_generation"), 'send { client: "shop"', 'key: "zombie.member"',
                             'api: "TxnOffsetCommit"', '.producer}"', '"memberId":"${zombie.member}"',
                             "ILLEGAL_GENERATION")
        # Another seed and an earlier producer change every assigned id.
        earlier = 'step { add_client { name: "other" kafka_producer { transactional_id: "other" } } }'
        self.run_edited(r"cluster \{([^}]*)\}", r"cluster { \1 seed: 99 }\n" + earlier, code=0)

    def test_a_reordering_needs_its_fault(self):
        self.assert_in_order(self.scenario_of("overtaken_retry"), '"keyBase64":"/w==","value":"a"',
                             "NOT_ENOUGH_REPLICAS", '"value":"b"', '"value":"c"', '"value":"a"')
        self.assert_needs_its_fault()

    def test_expects_no_response_to_a_dropped_send(self):
        self.assert_in_order(self.scenario_of("unanswered_send"), "drop_request", 'api: "Produce"', "NETWORK_EXCEPTION")
        self.assert_needs_its_fault()

    def test_keeps_the_timestamps_that_decide_a_lookup(self):
        self.assert_in_order(self.scenario_of("lookup_by_time"), "1600000003000", "1600000007000", "1600000005000",
                             '"offset":1')
        self.run_edited("1600000003000", "1600000006000", code=1)

    def test_keeps_a_refused_pulsar_command(self):
        self.assert_in_order(self.scenario_of("pulsar_refused_seek"), "pulsar_connection", '"payload":"tea"',
                             'command: "SEEK"', '.ledger}"', '"error":"NotAllowedError"')
        self.assert_needs_its_fault()

    def test_expects_no_receipt_for_a_dropped_pulsar_send(self):
        self.assert_in_order(self.scenario_of("pulsar_unanswered_send"), "drop_request", '"payload":"jam"',
                             'error: "Timeout"')
        self.assert_needs_its_fault()

    def test_goes_on_after_a_reset(self):
        self.assert_in_order(self.scenario_of("stale_generation reset overtaken_retry"), "ILLEGAL_GENERATION",
                             "reset {", 'api: "Produce"', "NOT_ENOUGH_REPLICAS")
        self.assert_in_order(self.scenario_of("pulsar_refused_seek reset pulsar_unanswered_send"), 'command: "SEEK"',
                             "reset {", 'error: "Timeout"')

    def test_follows_a_frozen_clock(self):
        self.assert_in_order(self.scenario_of("taken_instance_id pulsar_refused_seek", "--clock", "frozen"),
                             "UNRELEASED_INSTANCE_ID", 'command: "SEEK"')

    def test_keeps_a_share_group(self):
        self.assert_in_order(self.scenario_of("lookup_by_time share_group"), "ShareGroupHeartbeat", "ShareFetch",
                             '"deliveryCount":1', "ShareAcknowledge")

    def test_expects_the_outcome_of_each_expiry(self):
        self.assert_in_order(self.scenario_of("lookup_by_time reset expired_member"), 'member: "nobody"',
                             'error: "not_found"', 'member: "${zombie.member}"', "UNKNOWN_MEMBER_ID")

    def test_keeps_the_retry_of_which_the_shared_log_has_warned(self):
        self.scenario_of("spared_after_a_restart", "--brokers", "1")
        played = self.wavetank("run", "out.textproto")
        self.assertIn("A restarted broker has recognised the retry", played.stdout + played.stderr)

    def test_a_forgotten_batch_needs_its_restart(self):
        self.assert_in_order(self.scenario_of("retries_after_a_restart", "--log-kind", "replicated", "--brokers", "1"),
                             "drop_answer", "crash_broker", 'api: "Produce"', "OUT_OF_ORDER_SEQUENCE_NUMBER")
        self.run_edited(r"(crash|restart)_broker \{[^}]*\}", "advance { ms: 1 }", code=1)


if __name__ == "__main__":
    unittest.main()
