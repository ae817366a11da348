"""Runs `wavetank explore` against the sample service and against commands that cannot be explored."""
import json
import os
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path
from xml.etree import ElementTree

import rdkafka

PROGRAM = os.path.join(os.environ["WT_BUILD_DIR"], "bin", "wavetank")
TEST = [sys.executable, "-B", str(Path(__file__).resolve().with_name("greets_everybody.py"))]
CLUSTER = ["--topic", "signups", "--topic", "greetings", "--set", "offsets.topic.num.partitions=1"]
KILL = "kill before Produce greetings by rdkafka #2"
# This leaves behind an orphan in a session of its own that ignores SIGTERM, and then waits.
STUBBORN = """(setsid sh -c 'trap "" TERM; echo $$ > orphan.new; mv orphan.new orphan; exec sleep 600' &); sleep 600"""


class Explore(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def run_program(self, *arguments, code, habit=""):
        done = subprocess.run([PROGRAM, *arguments], cwd=self.folder, env={**os.environ, "HABIT": habit},
                              capture_output=True, text=True, timeout=400)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def explore(self, *arguments, code, habit=""):
        return self.run_program("explore", *arguments, code=code, habit=habit)

    def kill(self, *command, code, habit=""):
        return self.explore(*CLUSTER, "--jobs", "2", "--only", KILL, "--repeats", "0", "--", *command,
                            code=code, habit=habit)

    def test_finds_the_bug_behind_a_wrapper_script(self):
        done = self.explore(*CLUSTER, "--jobs", "2", "--only", KILL, "--repeats", "1", "--json", "--junit", "junit.xml",
                            "--", "sh", "-c", '"$@"; exit $?', "sh", *TEST, "buggy", code=5)
        result = json.loads(done.stdout)
        self.assertEqual(result["roles"], [
            "service   greeter.py, client rdkafka: reads signups as greeter, writes greetings",
            "test      greets_everybody.py, client rdkafka: writes signups, reads greetings as reader"])
        [warning] = result["warnings"]
        self.assertIn("commits a record of signups before it writes that key to greetings", warning)
        [finding] = result["findings"]
        self.assertEqual((finding["verdict"], finding["topic"], finding["recurrences"]), ("lost", "greetings", 1))
        self.assertIn("(key 'bo')", finding["message"])
        self.assertIn('.topic("greetings").client_id("rdkafka").nth(2).restart().kill_client()', done.stderr)
        self.assertLess(done.stderr.index("seen      lost: greetings lacks"), done.stderr.index("LOST "))
        self.assertIn("<html", (self.folder / "found/lost.html").read_text())
        self.assertEqual(ElementTree.parse(self.folder / "junit.xml").getroot().get("failures"), "1")
        self.run_program("replay", "found/lost.wtj", code=0)
        self.assertIn("Resume:   wavetank serve --resume found/lost.wtj\n", done.stderr)
        resumed = self.run_program("serve", "--resume", "found/lost.wtj", "--", PROGRAM, "dump", code=0)
        self.assertIn('"type":"committed_offset","group":"greeter"', resumed.stdout)
        self.assertIn("before it writes that key", self.explore("--recording", "found/lost.wtj", code=0).stdout)
        (self.folder / "0.json").write_text(done.stdout)
        self.assertIn("LOST      greetings lacks", self.explore("--merge", "0.json", code=5).stdout)

    def test_passes_the_corrected_twin_on_a_cluster_that_the_command_starts(self):
        faults = ["--only", KILL, "--only", "zombie at OffsetCommit signups by rdkafka #1",
                  "--promise", 'topic: "greetings" varies: "value.id"']
        command = [PROGRAM, "serve", *CLUSTER, "--", *TEST, "corrected"]
        done = self.explore("--jobs", "2", *faults, "--json", "--", *command, code=0)
        result = json.loads(done.stdout)
        self.assertEqual((result["warnings"], result["findings"]), ([], []))
        verdicts = {run["fault"].split()[0]: run["verdict"] for run in result["runs"]}
        self.assertEqual(verdicts, {"kill": "passed", "zombie": "redelivered"})

    def test_warns_that_its_cluster_options_miss_a_cluster_that_the_command_starts(self):
        command = [PROGRAM, "serve", *CLUSTER, "--", *TEST, "corrected"]
        done = self.explore("--jobs", "2", "--log-kind", "replicated", "--list", "--", *command, code=0)
        self.assertIn("warning   '--log-kind replicated' has no effect", done.stdout)

    def test_restarts_a_service_that_changes_its_folder_and_title(self):
        self.assertIn("greeter.py  is started again", self.kill(*TEST, "buggy", code=5, habit="disguise").stdout)

    def test_masks_the_fields_of_avro_records_that_vary_and_shows_them_as_written(self):
        report = self.kill(*TEST, "buggy", code=5, habit="avro").stdout
        self.assertIn("masked    greetings: value.id is an id, value.time is a time\n", report)
        self.assertRegex(report, r"""lacks '\{"id":"[-0-9a-f]{36}","text":"Hello, Bo",.*\(key 'bo'\)""")

    def test_says_that_a_service_could_not_be_restarted(self):
        report = self.kill(*TEST, "corrected", code=11, habit="lock").stdout
        self.assertIn("| FileExistsError", report)
        self.assertIn("1 could not restart the service, 0 left untried.", report)

    def test_does_not_blame_the_service_for_the_kill_itself(self):
        self.assertIn("note      own-kill", self.kill(*TEST, "corrected", code=0, habit="watch").stdout)

    def test_ends_a_run_that_is_idle_and_complete(self):
        hangs = ["sh", "-c", '"$@" && test $WAVETANK_RUN -le 5 || sleep 600', "sh", *TEST, "corrected"]
        report = self.kill(*hangs, code=11).stdout
        self.assertIn("The test was stopped early.", report)
        self.assertIn("1 timed out", report)

    def test_gives_up_a_run_when_the_time_is_over(self):
        began = time.monotonic()
        self.assertIn("No fault was tried", self.explore("--time", "1", "--", "sleep", "600", code=9).stderr)
        self.assertLess(time.monotonic() - began, 100)

    def test_explains_commands_that_cannot_be_explored(self):
        self.assertIn("Cannot run 'no-such-program'", self.explore("--", "no-such-program", code=127).stderr)
        self.assertIn("| it broke", self.explore("--", "sh", "-c", "echo it broke; exit 3", code=4).stderr)
        self.assertIn("never connected", self.explore("--", "true", code=8).stderr)
        self.assertIn("did not end within 1 s", self.explore("--timeout", "1", "--", "sleep", "600", code=9).stderr)
        self.assertIn("after '--'", self.explore("pytest", code=2).stderr)
        self.assertIn("no such file", self.explore("--merge", "absent.json", code=4).stderr)

    def test_names_a_misspelt_option_before_its_consequences(self):
        self.assertIn("no option '--servce'. Did you mean '--service'?",
                      self.explore("--virtual-time", "--servce", "true", code=2).stderr)
        self.assertIn("Did you mean '--exactly-once'?",
                      self.explore("--exactly-one", "out", "--", "true", code=2).stderr)

    def test_help_groups_its_options_and_shows_no_parser_internals(self):
        text = self.explore("--help", code=0).stdout
        self.assertIn("\nVerdicts:\n  --check COMMAND ", text)
        self.assertNotRegex(text, "TEXT|UINT|INT in|Excludes:")
        self.assertLess(text.index("Exit codes:"), text.index("--skip-idle"))

    def test_suspects_a_skipped_test_only_when_the_command_passes(self):
        self.assertIn("skipped or cached", self.explore("--", "true", code=8).stderr)
        self.assertNotIn("skipped or cached", self.explore("--", "false", code=4).stderr)

    def test_checks_the_junit_file_before_the_first_run(self):
        (self.folder / "file").touch()
        for path in ("file/junit.xml", "."):
            self.assertIn("--junit: cannot write", self.explore("--junit", path, "--", "touch", "ran", code=2).stderr)
        self.assertFalse((self.folder / "ran").exists())
        self.explore("--junit", "reports/junit.xml", "--", "true", code=8)
        self.assertEqual(os.listdir(self.folder / "reports"), [])

    def test_leaves_no_process_behind_after_an_interrupt(self):
        with subprocess.Popen([PROGRAM, "explore", "--", "sh", "-c", STUBBORN], cwd=self.folder,
                              env={**os.environ, "TMPDIR": str(self.folder)}, stderr=subprocess.DEVNULL) as explore:
            while not (self.folder / "orphan").exists():
                self.assertIsNone(explore.poll())
                time.sleep(0.05)
            explore.send_signal(signal.SIGINT)
            self.assertEqual(explore.wait(120), 130)
        self.assertFalse(Path("/proc", (self.folder / "orphan").read_text().strip()).exists())
        self.assertEqual(os.listdir(self.folder), ["orphan"])


if __name__ == "__main__":
    if rdkafka.LIBRARY is None:
        print("librdkafka is not installed")
        sys.exit(77)
    unittest.main()
