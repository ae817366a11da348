"""Runs `wavetank convert` on recordings of real clients, and runs the scenarios that it writes."""
import os
import runpy
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

TESTS = Path(__file__).resolve().parents[1]
STORED = TESTS / "compat/stored"
PROGRAMS = Path(os.environ["WT_BUILD_DIR"]).resolve() / "bin"


class Conversions(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def wavetank(self, *arguments, code=0):
        done = subprocess.run([PROGRAMS / "wavetank", *arguments], cwd=self.folder, capture_output=True, text=True,
                              timeout=600)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def convert(self, recording, *flags, run_code=0):
        """Returns the scenario as one line."""
        self.wavetank("convert", recording, "-o", "out.textproto", *flags)
        self.wavetank("run", "out.textproto", code=run_code)
        self.wavetank("fmt", "--check", "out.textproto")
        return " ".join((self.folder / "out.textproto").read_text().split())

    def assert_in_order(self, text, *parts):
        for part in parts:
            self.assertIn(part, text)
            text = text.split(part, 1)[1]


class Recordings(Conversions):
    def test_reproduces_the_stored_recordings(self):
        expected = {
            "crash": ['action: "crash_leader"', "send {", "read_records"],
            "groups": ['topics: "orders"', "poll {", "commit {", "leave {", 'protocol: "consumer"', "offset: 3"],
            "plain_transactions": ["begin_transaction", "send_offset", "abort_transaction", "PRODUCER_FENCED"],
            "pulsar": ['type: "Shared"', "pulsar_producer", "poll {", "acknowledge {", "backlog: 0"],
            "run_record": ["pause_client", 'error: "PRODUCER_FENCED"'],
            "share_group": ["kafka_share_consumer", 'type: "release"'],
            "replicated_unclean_quorum": ['log_kind: "replicated"', 'api: "ElectLeaders"'],
            "acls_sasl": ["cannot set these options", "CreateAcls requests are left out", "TOPIC_AUTHORIZATION_FAILED"],
            "pulsar_schema_compaction": ["read_compacted: true", "IncompatibleSchema"],
            "registry": ["crash_registry", "HTTP requests"],
        }
        recordings = sorted(STORED.glob("*/recordings/*.wtj"))
        self.assertLessEqual(set(expected), {recording.stem for recording in recordings})
        for recording in recordings:
            with self.subTest(str(recording)):
                text = self.convert(recording)
                self.assert_in_order(text, *expected.get(recording.stem, ["read_records"]))
                self.assertNotIn("-example", text)  # The recorded passwords end so.

    def test_converts_pulsar_transactions(self):
        self.wavetank("serve", "--brokers", "1", "--topic", "claims", "--topic", "payouts", "--record", "run.wtj",
                      "--", sys.executable, "-B", TESTS / "convert/pulsar_transactions.py")
        self.assert_in_order(self.convert("run.wtj"), "begin_transaction", "acknowledge {", "commit_transaction",
                             '"payout 1"', "abort_transaction", "backlog: 1",
                             'topic: "payouts" } expect { record { value: "payout 0" } }', "one for each of them")

    def test_says_that_a_check_does_not_fail(self):
        for check in ("lost", "duplicate", "order.lost"):
            done = self.wavetank("convert", STORED / "fe2093d/recordings/crash.wtj", "--shrink", check, code=1)
            self.assertIn(f"The check '{check}' does not fail", done.stderr)
            self.assertIn("send {", done.stdout)

    def test_says_that_a_scenario_does_not_reproduce_its_recording(self):
        # The record needs a schema, whose registration over HTTP no scenario repeats.
        script = """if True:
            import json, os, urllib.request as web
            def post(url, body):
                web.urlopen(web.Request(url, json.dumps(body).encode(), {"Content-Type": "application/json"}))
            post(os.environ["SCHEMA_REGISTRY_URL"] + "/subjects/ages-value/versions", {"schema": '"int"'})
            post(os.environ["WAVETANK_CONTROL"] + "/v1/topics/ages/records", {"records": [{"value_json": "4"}]})"""
        self.wavetank("serve", "--topic", "ages", "--record", "run.wtj", "--", sys.executable, "-c", script)
        done = self.wavetank("convert", "run.wtj", code=3)
        self.assert_in_order(done.stderr, "note: HTTP requests", "does not reproduce the recording. At the step")
        self.assertIn("# This scenario does not reproduce its recording.", done.stdout)

    def test_reports_wrong_files(self):
        whole = (STORED / "fe2093d/recordings/plain.wtj").read_bytes()
        for name, content in {"run.wtj": whole, "cut.wtj": whole[:-200], "text.wtj": b"step {}"}.items():
            (self.folder / name).write_bytes(content)
        self.assertIn("Only a part", self.wavetank("convert", "cut.wtj", code=4).stderr)
        for arguments in (["text.wtj"], ["missing.wtj"], ["run.wtj", "-o", "no/folder"]):
            self.assertIn(arguments[-1], self.wavetank("convert", *arguments, code=4).stderr)
        self.wavetank("convert", "run.wtj", "-o", "./run.wtj", code=2)
        self.assertEqual((self.folder / "run.wtj").read_bytes(), whole)


class Services(Conversions):
    def test_shrinks_while_a_check_of_the_history_fails(self):
        recording = STORED / "a43c02b3/recordings/replicated_unclean_quorum.wtj"
        whole = self.convert(recording)
        small = self.convert(recording, "--shrink", "history.lost", run_code=5)
        self.assertLess(small.count("step {"), whole.count("step {"))

    def test_shrinks_a_finding_of_explore(self):
        self.wavetank("explore", "--topic", "signups", "--topic", "greetings", "--repeats", "0", "--only",
                      "kill before Produce greetings by rdkafka #2", "--", sys.executable, "-B",
                      TESTS / "explore/greets_everybody.py", "buggy", code=5)
        self.assert_in_order(self.convert("found/lost.wtj", "--shrink", "lost"), "of signups is consumed", 'key: "bo"',
                             "poll {", "commit {", "remove_client", 'topic: "greetings" } expect { record: [] }')

    def test_shrinks_the_findings_of_the_python_services(self):
        runtimes = runpy.run_path(str(TESTS / "process/runtimes.py"))
        client, designs = runtimes["RUNTIMES"]["python"]
        try:
            command = client.prepare("process_python")
        except runtimes["clients"].CannotBeHad as reason:
            self.skipTest(str(reason))
        for design in designs:
            with self.subTest(design):
                subprocess.run([PROGRAMS / "convert_tests", "[installed]"], check=True,
                               env={**os.environ, "WT_SERVICE": "\n".join([*command, design, "faulty"])})


if __name__ == "__main__":
    unittest.main()
