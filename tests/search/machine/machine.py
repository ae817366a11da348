"""What the tests of this folder share."""
import os
import shlex
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
BUILD = Path(os.environ["WT_BUILD_DIR"])
PROGRAM = BUILD / "bin/wavetank"
NAMELESS = ["unshare", "--map-user=4321", "--map-group=4321"]
KILL = "--only=kill before Produce output by rdkafka #1"


def python(*words):
    return shlex.join([sys.executable, "-BS", *map(str, words)])


def counter(path):
    return python(HERE / "counter.py", path)


class Machine(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.root = Path(folder.name).resolve()
        self.work, self.scratch, self.seen = self.root / "tree/work", self.root / "scratch", self.root / "seen"
        self.work.mkdir(parents=True)
        self.scratch.mkdir()
        (self.root / "values").write_text("al\nbo\n")
        self.input = ["--load", f"input={self.root}/values"]
        self.launcher = []
        self.environment = {**os.environ, "PYTHONPATH": str(HERE.parent / "explore"), "TMPDIR": str(self.scratch)}

    def launch_with(self, *words):
        if subprocess.run([*words, "true"], check=False).returncode != 0:
            self.skipTest("it needs a user namespace")
        self.launcher = list(words)

    def start(self, *words):
        return subprocess.Popen(
            [*self.launcher, PROGRAM, "explore", "--brokers=1", "--topic=input", "--topic=output",
             "--set=offsets.topic.num.partitions=1", "--repeats=0", "--out", self.root / "found", *self.input, *words],
            cwd=self.work, env=self.environment, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)

    def explore(self, *words, code):
        with self.start(*words) as search:
            output, errors = search.communicate()
        self.assertEqual(search.returncode, code, output + errors)
        return output if "--json" in words else errors + output

    def inside(self, script, *words):
        """Returns what a script prints as a service. It reads no record, so the search ends after one run."""
        self.report = self.explore("--outside-path", self.seen, *words, "--service",
                                   f"({script}\n) > {self.seen} 2>&1; true", code=10)
        return self.seen.read_text()


def main():
    result = unittest.main(exit=False).result
    if not result.wasSuccessful():
        sys.exit(1)
    sys.exit(77 if len(result.skipped) >= result.testsRun else 0)
