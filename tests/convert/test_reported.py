"""Public reports, staged with real clients, convert and get their cause from the diagnosis."""
import unittest

from test_convert import TESTS, Conversions, Diagnosed, client_python

CAUSES = {
    "remembered_position": "offsets 2 to 3 of orders-0 again: the client first .* its own former position",
    "remembered_position_with_new_protocol": "offsets 2 to 3 of orders-0 again: .* had committed offset 4",
    "script_runs_again": "stays with the member .*, whose connection is gone",
    "timestamps_in_seconds": r"expired by retention .* older than retention.ms .* its timestamp is \d{10},",
    "compacted_without_key": "INVALID_RECORD .* without key",
    "deletion_from_compacted": "POLICY_VIOLATION .* cleanup.policy does not include delete",
    "commit_without_joining": "UNKNOWN_MEMBER_ID .* not one of the group's members",
    "blocked_event_loop": "UNKNOWN_MEMBER_ID .* it timed out",
    "lost_request_to_redeliver": "a backlog of 1: a fault rule dropped a request to redeliver",
    "acknowledged_before_a_crash": "entries 1 to 2 of orders-0 again: .* acknowledgement that it had not stored",
}


class Reported(Conversions):
    def diagnosis_of(self, situation, *flags):
        self.wavetank("serve", "--topic", "orders", "--record", "run.wtj", *flags, "--",
                      client_python(*Diagnosed.PACKAGES, "aiokafka==0.15.0", "kafka-python==3.0.13", name="reported"),
                      "-B", TESTS / "convert/reported.py", situation)
        self.assertIn("reproduces the recording.", self.wavetank("convert", "run.wtj").stderr)
        return self.wavetank("inspect", "--story", "run.wtj").stderr

    def test_names_each_cause(self):
        for situation, cause in CAUSES.items():
            with self.subTest(situation):
                self.assertRegex(self.diagnosis_of(situation), cause)

    def test_names_the_replicas_that_a_coordinator_lacks(self):
        text = self.diagnosis_of("one_of_two_brokers_stops", "--brokers", "2", "--log-kind", "replicated",
                                 "--set", "default.replication.factor=2", "--set", "transaction.state.log.min.isr=2",
                                 "--set", "transaction.state.log.replication.factor=2")
        self.assertRegex(text, "COORDINATOR_NOT_AVAILABLE .*__transaction_state.* has one replica in sync")

    def test_takes_a_seek_and_a_first_redelivery_for_healthy(self):
        for situation in ("chosen_position", "unacknowledged_at_a_stop", "acknowledged_after_reconnecting"):
            with self.subTest(situation):
                self.assertNotIn(" again", self.diagnosis_of(situation))


if __name__ == "__main__":
    unittest.main()
