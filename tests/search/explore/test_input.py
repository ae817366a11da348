"""The faults of the input, and the shortcuts of a search in virtual time."""
import contextlib
import ctypes
import json
import os
import platform
import resource
import subprocess
import sys
import unittest
from unittest import mock

import rdkafka
import test_virtual
from test_effects import PROGRAM, python

SUM = python("-Sc", "import os, sqlite3; print(*sqlite3.connect(os.environ['WAVETANK_RUN_DIR'] + '/sum.db')"
             ".execute('SELECT sum(number) FROM numbers'))")
REPEATED, UNREADABLE, ADDED = (f"{kind} in input #1" for kind in (
    "repeated record", "unreadable record", "added partition"))


def slow_start(file, module, habit):
    """Returns a service that reads the file and computes, both after its snapshot."""
    return python("-c", f"import hashlib, os; os.urandom(1); open('{file}').close(); "
                  f"hashlib.pbkdf2_hmac('sha512', b'', b'', 500_000); import effects.{module}", habit)


@contextlib.contextmanager
def counted_reads(path):
    """Yields a function that returns how often the file was opened. A write would rule out checkpoints."""
    closed, opened, event_bytes = 0x10, 0x20, 16  # The kernel would merge the events if all were of one kind.
    libc = ctypes.CDLL(None)
    with open(libc.inotify_init1(os.O_NONBLOCK), "rb", buffering=0) as events:
        libc.inotify_add_watch(events.fileno(), bytes(path), opened | closed)
        yield lambda: len(events.read(1 << 16)) // (2 * event_bytes)


class Doubler(unittest.TestCase):
    explore = test_virtual.Virtual.explore

    def setUp(self):
        test_virtual.Virtual.setUp(self)
        (self.folder / "input.jsonl").write_text("".join(
            json.dumps({"type": "record", "topic": "input", "key": f"k{number}", "value": str(number)}) + "\n"
            for number in (1, 2, 4)))

    def search(self, service, *words, code):
        return self.explore("--topic", "output", "--topic", "letters", "--load", "input.jsonl", "--repeats", "1",
                            "--service", service, *words, code=code)

    def runs(self, service, faults, *words, code=0):
        report = self.search(service, "--json", *words, *(f"--only={fault}" for fault in faults), code=code)
        return [next(run for run in json.loads(report)["runs"] if run["fault"] == fault) for fault in faults]


class InputFaults(Doubler):
    def verdicts(self, habit, *faults, code):
        runs = self.runs(python("-m", "effects.doubler", habit), faults, "--check", SUM, code=code)
        return [run["verdict"] for run in runs]

    def test_each_fault_finds_its_own_bug(self):
        self.assertEqual(self.verdicts("careful", REPEATED, UNREADABLE, ADDED, code=0),
                         ["redelivered", "diverted", "passed"])
        self.assertEqual(self.verdicts("naive", REPEATED, UNREADABLE, code=5), ["check-differs", "stuck"])
        self.assertEqual(self.verdicts("sweeping", UNREADABLE, code=5), ["lost"])
        [run] = self.runs(python("-m", "effects.doubler", "latest"), [ADDED], code=5)
        self.assertIn("lacks '8' (key 'k4'), because the service has begun at the end of the new", run["message"])

    def test_a_report_says_when_they_were_not_tried(self):
        without, listed = (self.search(python("-m", "effects.doubler", "careful"), "--list", *words, code=0)
                           for words in ([], ["--input-faults"]))
        self.assertEqual(["See --input-faults" in text for text in (without, listed)], [True, False])
        self.assertIn("aborted transactions in input #1", without)
        self.assertEqual([text.count(" in input #") for text in (without, listed)], [1, 7])


class Shortcuts(Doubler):
    FAULTS = [f"{kind} by rdkafka #{nth}" for nth in (1, 3) for kind in (
        "lose response to Produce output", "refuse Produce output", "retriable error to OffsetCommit input",
        "slow Produce output")] + ["kill before OffsetCommit input by rdkafka #2"]
    SERVICE = python("-m", "effects.doubler", "slow") + " | cat"

    def cost_and_runs(self, service):
        def cpu_seconds():
            return resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime

        before = cpu_seconds()
        runs = self.runs(service, self.FAULTS, "--check", SUM + "; grep doubled doubler.log | sort -u", "--jobs", "1",
                         "--repeats", "0", "--outside-path", str(self.folder / "starts"), code=5)
        return cpu_seconds() - before, runs

    def test_snapshots_and_checkpoints_change_no_verdict(self):
        _, runs = self.cost_and_runs(self.SERVICE)
        # State outside the run rules out checkpoints, and the snapshot precedes the line that writes it.
        with mock.patch.dict(os.environ, LOG=str(self.folder / "starts")):
            _, plain_runs = self.cost_and_runs('echo >> "$LOG"; ' + self.SERVICE)
        self.assertGreater(len((self.folder / "starts").read_text()), len(self.FAULTS))
        self.assertEqual([run["verdict"] for run in runs], [run["verdict"] for run in plain_runs])
        self.assertEqual({run["verdict"] for run in runs}, {"passed", "lost", "redelivered"})
        # The first run of a search has no checkpoint to go on from.
        [alone] = self.runs(self.SERVICE, self.FAULTS[-1:])
        self.assertEqual(alone["course"], runs[-1]["course"])

    def test_a_checkpoint_saves_the_start(self):
        service = python("-m", "effects.doubler", "slow")
        with mock.patch.dict(os.environ, LOG=str(self.folder / "starts")):
            self.assertLess(self.cost_and_runs(service)[0], 0.8 * self.cost_and_runs('echo >> "$LOG"; ' + service)[0])

    def test_the_runs_without_faults_share_a_slow_start(self):
        with counted_reads(self.folder / "values") as reads:
            self.search(slow_start("values", "doubler", "careful"), "--jobs", "1", "--list", "--without", "outages",
                        code=0)
            self.assertEqual(reads(), 3)  # Each variant starts once.

    def test_the_runs_with_flowing_input_share_a_slow_start(self):
        service = slow_start("values", "doubler", "careful")
        flowing = [line.removeprefix("fault").strip() for line in self.search(service, "--list", code=0).splitlines()
                   if "flowing input: " in line and " + " not in line and "kill" not in line and "outage" not in line]
        starts = []
        for count in (2, 4):
            with counted_reads(self.folder / "values") as reads:
                self.assertEqual(len(self.runs(service, flowing[:count], "--jobs", "1")), count)
                starts.append(reads())
        self.assertEqual(starts[0], starts[1])

    def test_the_runs_that_repeat_a_failed_call_share_their_starts(self):
        with counted_reads(self.folder / "values") as reads:
            self.explore("--topic", "orders", "--jobs", "1", "--repeats", "0", "--test",
                         python("-m", "effects.buyer", "give-up"), "--service", slow_start("values", "shop", "ledger"),
                         "--check", 'cat "$WAVETANK_RUN_DIR/ledger"',
                         "--only", "kill before Produce orders by rdkafka #2", code=5)
            # The baseline has three starts, and the fault a restart. The later variants of two cases need three.
            self.assertEqual(reads(), 3 + 1 + 3)


class Commands(Doubler):
    def test_the_story_counts_the_records_of_a_large_batch(self):
        with open(self.folder / "input.jsonl", "a") as file:
            print(json.dumps({"type": "record", "topic": "input", "value": "x" * 20_000}), file=file)
        self.runs(python("-m", "effects.doubler", "careful"), ["refuse Produce output by rdkafka #1"], code=5)
        story = subprocess.check_output([PROGRAM, "inspect", "--story", "found/lost.wtj"], cwd=self.folder, text=True)
        self.assertIn("4 records from offset 0", story)

    def test_a_service_may_be_a_loop_and_need_no_input(self):
        source = python("-c", "import rdkafka, sys; rdkafka.Producer('input').send(b'k', sys.argv[1].encode())")
        report = self.explore("--service", f"for word in al bo; do {source} $word; done", "--list", code=0)
        self.assertIn("kill after Produce input by rdkafka #2", report)


if __name__ == "__main__":
    if rdkafka.LIBRARY is None or platform.machine() not in ("x86_64", "aarch64"):
        print("virtual time needs librdkafka, and x86-64 or aarch64")
        sys.exit(77)
    unittest.main()
