"""Runs `wavetank explore` against the sample service, and with command lines that it refuses."""
import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from xml.etree import ElementTree

import rdkafka

PROGRAM = os.path.join(os.environ["WT_BUILD_DIR"], "bin", "wavetank")
CLUSTER = ["--topic", "signups", "--topic", "greetings", "--set", "offsets.topic.num.partitions=1"]
GREETER = f"{sys.executable} -B {Path(__file__).resolve().with_name('greeter.py')}"
KILL = "kill before Produce greetings by rdkafka #2"


class Explore(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        signups = [{"topic": "signups", "key": name.lower(), "value": name} for name in ("Ada", "Bo", "Cy")]
        (self.folder / "signups.jsonl").write_text("".join(json.dumps(signup) + "\n" for signup in signups))

    def run_program(self, *arguments, code, habit=""):
        done = subprocess.run([PROGRAM, *arguments], cwd=self.folder, env={**os.environ, "HABIT": habit},
                              capture_output=True, text=True, timeout=400)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def explore(self, *arguments, code, habit=""):
        return self.run_program("explore", *arguments, code=code, habit=habit)

    def kill(self, variant, *options, code, habit=""):
        return self.explore(*CLUSTER, "--load", "signups.jsonl", "--service", f"{GREETER} {variant}", "--jobs", "2",
                            "--only", KILL, "--repeats", "1", *options, code=code, habit=habit)

    def test_finds_the_bug_and_writes_its_files(self):
        done = self.kill("buggy", "--json", "--junit", "junit.xml", code=5)
        result = json.loads(done.stdout)
        self.assertEqual(result["roles"][0],
                         "service   greeter.py, client rdkafka: reads signups as greeter, writes greetings")
        [warning] = result["warnings"]
        self.assertIn("commits a record of signups before it writes that key to greetings", warning)
        [finding] = result["findings"]
        self.assertEqual((finding["verdict"], finding["topic"], finding["recurrences"]), ("lost", "greetings", 1))
        self.assertIn("key 'bo'", finding["message"])
        self.assertIn('.topic("greetings").client_id("rdkafka").nth(2).restart().kill_client()', done.stderr)
        self.assertLess(done.stderr.index("seen      lost, by"), done.stderr.index("LOST "))
        self.assertIn("<html", (self.folder / "found/lost.html").read_text())
        self.assertEqual(ElementTree.parse(self.folder / "junit.xml").getroot().get("failures"), "1")
        self.run_program("replay", "found/lost.wtj", code=0)
        self.assertIn("Resume:   wavetank serve --resume found/lost.wtj", done.stderr)
        self.assertIn("before it writes that key", self.explore("--recording", "found/lost.wtj", code=0).stdout)
        (self.folder / "0.json").write_text(done.stdout)
        self.assertIn("LOST      greetings lacks", self.explore("--merge", "0.json", code=5).stdout)

    def test_passes_the_corrected_twin(self):
        done = self.kill("corrected", "--only", "zombie at OffsetCommit signups by rdkafka #1",
                         "--promise", 'topic: "greetings" varies: "value.id"', "--json", code=0)
        result = json.loads(done.stdout)
        self.assertEqual((result["warnings"], result["findings"]), ([], []))
        verdicts = {run["fault"].split()[0]: run["verdict"] for run in result["runs"]}
        self.assertEqual(verdicts, {"kill": "passed", "zombie": "redelivered"})

    def test_restarts_a_service_that_changes_its_folder_and_title(self):
        self.assertIn("LOST      greetings lacks", self.kill("buggy", code=5, habit="disguise").stdout)

    def test_masks_the_fields_of_avro_records_that_vary(self):
        report = self.kill("buggy", code=5, habit="avro").stdout
        self.assertIn("masked    greetings: value.id is an id, value.time is a time\n", report)
        self.assertIn("LOST      greetings lacks {key 'bo'", report)

    def test_a_power_failure_costs_records_only_without_followers(self):
        for replicas, code in ((1, 5), (3, 0)):
            done = self.explore("--log-kind", "replicated", "--topic", f"greetings:1:{replicas}", "--repeats", "1",
                                "--load", "signups.jsonl", "--service", f"{GREETER} corrected",
                                "--promise", 'topic: "greetings" varies: "value.id"',
                                "--only", "power failure at Produce greetings by rdkafka #2", code=code)
            self.assertIn("more replicas prevent this" if code else "1 fault: 1 passed", " ".join(done.stdout.split()))

    def test_explains_command_lines_that_it_refuses(self):
        self.assertIn("--service", self.explore("--", "pytest", code=2).stderr)
        for option in ("--late-input", "--input-faults"):
            self.assertIn("needs input from --load", self.explore("--service", "true", option, code=2).stderr)
        self.assertIn("no such file", self.explore("--merge", "absent.json", code=4).stderr)

    def test_names_a_misspelt_option_before_its_consequences(self):
        self.assertIn("no option '--servce'. Did you mean '--service'?",
                      self.explore("--servce", "true", code=2).stderr)
        self.assertIn("Did you mean '--exactly-once'?",
                      self.explore("--exactly-one", "out", "--", "true", code=2).stderr)

    def test_help_groups_its_options_and_shows_no_parser_internals(self):
        text = self.explore("--help", code=0).stdout
        self.assertIn("\nVerdicts:\n  --check COMMAND ", text)
        self.assertNotRegex(text, "TEXT|UINT|INT in|Excludes:")

    def test_checks_the_junit_file_before_the_first_run(self):
        (self.folder / "file").touch()
        for path in ("file/junit.xml", "."):
            self.assertIn("--junit: Cannot write", self.explore("--junit", path, "--service", "true", code=2).stderr)
        self.explore("--junit", "reports/junit.xml", "--service", "cat absent", code=4)
        self.assertEqual(os.listdir(self.folder / "reports"), [])


if __name__ == "__main__":
    if rdkafka.LIBRARY is None:
        print("librdkafka is not installed")
        sys.exit(77)
    unittest.main()
