"""A scenario keeps the requests that real clients had in flight."""
import re
import unittest

from test_convert import TESTS, Conversions, Diagnosed, client_python


class InFlight(Conversions):
    def scenario_of(self, situation, log_kind="shared"):
        self.wavetank("serve", "--topic", "orders", "--topic", "claims", "--log-kind", log_kind, "--record", "run.wtj",
                      "--set", "offsets.topic.num.partitions=1", "--set", "transaction.state.log.num.partitions=1",
                      "--set", "default.replication.factor=3",
                      "--", client_python(*Diagnosed.PACKAGES), "-B", TESTS / "convert/in_flight.py", situation)
        self.assertIn("and reproduces the recording.", (said := self.wavetank("convert", "run.wtj").stderr), said)
        return self.convert("run.wtj")

    def test_a_request_waits_at_its_paused_broker(self):
        apis = {"produce": "Produce", "produce_in_a_short_pause": "Produce", "commit": "OffsetCommit",
                "join": "JoinGroup", "end_of_transaction": "EndTxn"}
        for situation, api in apis.items():
            for log_kind in ("shared", "replicated"):
                with self.subTest(situation, log_kind=log_kind):
                    self.assert_in_order(self.scenario_of(situation, log_kind), "pause_broker", f'api: "{api}"',
                                         "resume_broker")

    def test_expects_the_fence_of_a_stale_leader(self):
        for situation in ("produce", "pulsar_send"):
            with self.subTest(situation):
                text = self.scenario_of(situation)
                self.assert_in_order(text, "pause_broker", '"jam"', "resume_broker",
                                     'kind: "storage_fence" } expect { incident { topic: "orders"')

    def test_keeps_a_write_that_times_out_at_a_cut_off_leader(self):
        self.assert_in_order(self.scenario_of("produce_at_a_cut_off_leader"), "clog", '"jam"', "REQUEST_TIMED_OUT",
                             "crash_broker")

    def test_keeps_the_names_of_consumers_and_whole_batches(self):
        text = self.scenario_of("mixed_keys")
        self.assert_in_order(text, 'name: "Failover-b" pulsar_consumer', 'name: "Shared-a" pulsar_consumer')
        batches = re.findall(r"write_records \{ topic: \"orders\"((?: record \{[^}]*\})+)", text)
        self.assertEqual([batch.count("record {") for batch in batches], [3] * 4)

    def test_keeps_the_deliveries_of_every_subscription_type(self):
        self.assertRegex(self.scenario_of("negative_acknowledgements"), "negative_acknowledge|REDELIVER")

    def test_keeps_the_deliveries_of_consumers_that_compete_for_permits(self):
        self.assertIn("backlog: 0", self.scenario_of("separate_connections"))


if __name__ == "__main__":
    unittest.main()
