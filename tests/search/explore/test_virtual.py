"""`wavetank explore` with the sample services."""
import http.server
import json
import os
import platform
import re
import shlex
import signal
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from pathlib import Path

import rdkafka
import test_effects
from test_effects import CLUSTER, FEED, HERE, PROGRAM, python

# The greeter gives each copy of a greeting a new id.
NEW_IDS = ["--promise", 'topic: "greetings" varies: "value.id"']


class Virtual(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        (self.folder / "values").write_text("al\nbo\n")

    def explore(self, *words, code):
        done = subprocess.run([PROGRAM, "explore", *CLUSTER, "--jobs", "2", *words], cwd=self.folder,
                              env={**os.environ, "PYTHONPATH": str(HERE)}, capture_output=True, text=True, timeout=900)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout or done.stderr

    def test_a_finding_is_shrunk_and_repeats_exactly(self):
        service = ["--service", python("-m", "effects.meter", "buggy"), "--check", test_effects.Sqlite.check,
                   "--repeats", "1", "--load", "input=numbers"]
        (self.folder / "numbers").write_text("1\n2\n3\n")
        report = self.explore(*service, "--only", "lose response to Metadata by rdkafka #1 + kill before OffsetCommit "
                              "input by rdkafka #1", code=5)
        repeat = shlex.split(re.search("Repeat: +(.*)", report)[1])
        self.assertEqual(repeat[1], "kill before OffsetCommit input by rdkafka #1")
        again = self.explore(*service, *repeat, code=5)
        self.assertEqual(*(text[text.index("CHECK-DIFFERS"):text.index("Repeat:")] for text in (report, again)))
        subprocess.run([PROGRAM, "replay", "found/check-differs.wtj"], cwd=self.folder, check=True, capture_output=True)

    def test_only_a_crash_that_the_shell_survives_is_that_of_a_child(self):
        crash = python("-c", "import ctypes; ctypes.string_at(0)")
        for script, is_of_child in ((crash, False), (f"cd . && {crash}", False), (f"{crash}; sleep 9", True)):
            with self.subTest(script):
                report = " ".join(self.explore("--load", "input=values", "--service", script, code=4).split())
                self.assertIn("ended with SIGSEGV", report)
                self.assertEqual("child process" in report, is_of_child)

    def test_several_services_share_a_folder_and_shards_share_the_faults(self):
        faults = {"kill after Produce greetings by rdkafka #1": "redelivered",
                  "effects.archive: crash before write to archive #2": "passed",
                  "rebalance at Fetch signups by rdkafka #1": "redelivered"}
        words = ["--service", python("-m", "greeter", "corrected"), "--service", python("-m", "effects.archive"),
                 "--check", 'cat "$WAVETANK_RUN_DIR/archive"', "--topic", "greetings", "--load", "signups=values",
                 "--load", "input=values", "--json", *NEW_IDS, *(f"--only={fault}" for fault in faults)]
        runs = [run for shard in ("0/2", "1/2")
                for run in json.loads(self.explore(*words, "--shard", shard, code=0))["runs"]]
        self.assertEqual(sorted((run["fault"], run["verdict"]) for run in runs), sorted(faults.items()))

    def test_an_outside_peer_shows_a_double_effect(self):
        provider = http.server.ThreadingHTTPServer(("127.0.0.1", 0), test_effects.Provider)
        threading.Thread(target=provider.serve_forever, daemon=True).start()
        self.addCleanup(provider.server_close)
        self.addCleanup(provider.shutdown)
        port = f"export PROVIDER_PORT={provider.server_port}; "
        for variant, code in (("buggy", 5), ("corrected", 0)):
            provider.charges = {}
            self.explore("--service", port + python("-m", "effects.cashier", variant), "--repeats", "1",
                         "--check", port + test_effects.Provider.check, "--outside-port", str(provider.server_port),
                         "--only", "kill before OffsetCommit input by rdkafka #1", "--", *FEED, code=code)

    def scribe(self, *words, code, habit=""):
        return self.explore("--load", "input=values", "--topic", "output", "--topic", "beats", "--repeats", "1",
                            "--service", python("-m", "effects.scribe", habit), *words, code=code)

    def test_a_run_lasts_until_a_late_flush_and_ends_beside_a_heartbeat(self):
        listed = self.scribe("--list", code=0, habit="checkpoint").splitlines()
        self.assertIn("fault     effects.scribe: crash before write to position #1", listed)
        report = self.scribe("--only", "kill after OffsetCommit input by rdkafka #1", code=5, habit="buffer")
        self.assertIn("LOST      output lacks 'al'", report)
        self.scribe("--only", "kill before Produce output by rdkafka #1", code=0, habit="heartbeat")

    def test_a_crash_that_disables_the_service_is_a_finding_with_its_output(self):
        report = self.scribe("--only", "effects.scribe: crash before write to version #1", code=6, habit="version")
        self.assertIn("#2  | the version file is damaged\n", report)
        self.assertIn("the version file is damaged", (self.folder / "found/stuck.log").read_text())

    def test_the_seed_and_the_date_reach_the_service_and_the_repeat_line(self):
        words = ["--only", "kill after OffsetCommit input by rdkafka #1", "--date", "2031-02-03"]
        drawn = set()
        for seed in ("5", "6"):
            self.assertIn(f" --seed {seed}\n", self.scribe(*words, "--seed", seed, code=5, habit="buffer"))
            year, number = (self.folder / "found/lost.log").read_text().split("  | ")[1].split()[:2]
            self.assertEqual(year, "2031")
            drawn.add(number)
        self.assertEqual(len(drawn), 2)

    def test_the_check_gets_the_records_and_a_cluster_that_has_them(self):
        check = f'grep -c \'"topic":"output".*"value"\' "$WAVETANK_RECORDS"; {PROGRAM} dump | grep -c \'"value":"al"\''
        report = self.scribe("--outside-check", "--check", check + "; true", "--only",
                             "kill after Produce output by rdkafka #1", code=5)
        self.assertIn("    - 2\n    - 2\n    + 3\n    + 3\n", report)

    def test_a_busy_service_ends_at_the_timeout(self):
        began = time.monotonic()
        self.explore("--load", "input=values", "--timeout", "2", "--service",
                     python("-c", "import time\nwhile True: sum(range(100000)); time.time()"), code=9)
        self.assertLess(time.monotonic() - began, 60)

    def test_what_cannot_be_explored_is_explained(self):
        self.assertIn("Name the service with --service", self.explore("--", "true", code=2))
        load = ["--load", "input=values", "--service"]
        self.assertIn("See --check", self.explore(*load, python("-m", "effects.archive"), code=11))
        self.assertIn("pseudoterminal", self.explore(*load, python("-c", "import os; os.openpty()"), code=4))

    def test_a_misspelt_command_or_topic_is_named(self):
        report = self.explore("--load", "input=values", "--service", "pyhton archive.py", code=4)
        self.assertIn("cannot find or run a command", report)
        report = self.explore("--load", "inptu=values", "--service", python("-m", "effects.archive"), code=10)
        self.assertIn("has asked for 'input'", report)

    def test_a_service_that_keeps_failing_is_given_up(self):
        report = self.explore("--load", "input=values", "--service", "cat absent", code=4)
        self.assertLess(report.index("is started again. Its last output:\n  | cat: absent"),
                        report.index("cat has failed 20 times"))
        self.assertIn("  | cat: absent", report)

    def test_a_service_whose_effects_nothing_shows_does_not_pass(self):
        result = json.loads(self.explore(
            "--service", python("-m", "greeter", "corrected"), "--service", python("-m", "effects.archive"),
            "--topic", "greetings", "--load", "signups=values", "--load", "input=values", "--json", *NEW_IDS,
            "--only", "kill before OffsetCommit input by rdkafka #1",
            "--only", "effects.archive: crash after write to archive #1",
            "--only", "kill after Produce greetings by rdkafka #1", code=11))
        self.assertEqual([run["verdict"] for run in result["runs"]], ["not-judged", "not-judged", "redelivered"])
        self.assertIn("effects.archive writes no topic", result["doubts"][0])
        self.assertEqual(result["language"], "python")

    def test_an_interrupt_ends_the_runs_without_faults(self):
        scratch = self.folder / "scratch"
        scratch.mkdir()
        work = self.folder / "work"
        work.mkdir()
        # The service spins, because a sleep in virtual time can be over before the signal comes.
        for words in (["touch ../begun; while :; do :; done"],
                      ["true", "--check", "touch ../begun; while :; do :; done"]):
            with self.subTest(words), subprocess.Popen(
                    [PROGRAM, "explore", "--load", "input=../values", "--outside-path", "../begun",
                     "--service", *words],
                    cwd=work, env={**os.environ, "TMPDIR": str(scratch)}, stderr=subprocess.DEVNULL) as search:
                while search.poll() is None and not (self.folder / "begun").exists():
                    time.sleep(0.01)
                search.send_signal(signal.SIGINT)
                self.assertEqual(search.wait(30), 130)
                self.assertEqual(list(scratch.iterdir()), [])
            (self.folder / "begun").unlink()


if __name__ == "__main__":
    if rdkafka.LIBRARY is None or platform.machine() not in ("x86_64", "aarch64"):
        print("virtual time needs librdkafka, and x86-64 or aarch64")
        sys.exit(77)
    unittest.main()
