"""Each test belongs to exactly one part of `.ci/run` for each build: parts_test.py BUILD_FOLDER."""
import json
import re
import shlex
import subprocess
import sys
import tempfile
import unittest
from collections import Counter
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tools/ci"))
from parts import PARTS  # noqa: E402 (It needs the path above.)
from targets import labels_by_test, targets_of  # noqa: E402

BUILD = sys.argv.pop(1)
UNLESS_REGISTRY = ["-LE", "^registry$"]


def selections(preset):
    """Yields each part that tests this preset, with the arguments that ./dev gives to ctest."""
    for name, part in PARTS.items():
        for command in part.checks:
            if command.startswith("WT_TRAP=seccomp "):  # It repeats tests with the other trap.
                continue
            words = shlex.split(command.partition("./dev ")[2])
            if preset == "dev" and words[:2] in (["test"], ["test", "-L"], ["interop", "-L"]):
                yield name, words[1:] or ["-L", "^quick$"]
            elif words[:3] == ["test", preset, "--all"]:
                yield name, [*words[3:], *UNLESS_REGISTRY]


def output_of(*command):
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False).stdout


class Parts(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.scratch = self.enterContext(tempfile.TemporaryDirectory())

    def view_of_build(self):
        """Returns a folder with the build's tests. In the build's own, ctest would replace the log of this run."""
        Path(self.scratch, "CTestTestfile.cmake").write_text(f'subdirs("{Path(BUILD).resolve()}")\n')
        return self.scratch

    def check(self, preset, folder, build, *expected):
        tests = labels_by_test(folder, *expected)
        parts = {test: [] for test in tests}
        for name, selection in selections(preset):
            selected = labels_by_test(folder, *selection)
            self.assertTrue(selected, f"{name} selects no test")
            for test in selected:
                parts[test].append(name)
        self.assertEqual({test: names for test, names in parts.items() if len(names) != 1}, {},
                         "Give each of these the label of one part; see tools/ci/README.md.")
        targets = {line.partition(":")[0] for line in output_of("ninja", "-C", build, "-t", "targets", "all").split()}
        self.assertEqual(set().union(*map(targets_of, tests.values())) - targets, set())

    def test_the_build_of_every_day(self):
        self.check("dev", self.view_of_build(), BUILD)

    def test_no_folder_is_left_out_of_the_build(self):
        self.assertEqual(re.findall(r"(?m)^WT_(?:UNIT|PROPERTY):\w+=.+", Path(BUILD, "CMakeCache.txt").read_text()), [])

    def test_the_build_with_sanitizers(self):
        subprocess.run(["cmake", "--preset", "asan", "-B", self.scratch], cwd=ROOT, check=True, stdout=subprocess.PIPE)
        self.check("asan", self.scratch, self.scratch, *UNLESS_REGISTRY)

    def test_each_case_of_catch_belongs_to_one_test(self):
        tests = json.loads(output_of("ctest", "--test-dir", self.view_of_build(), "--show-only=json-v1"))["tests"]
        for tier in ("unit", "property", "conformance"):
            program = str(Path(BUILD, f"bin/{tier}_tests").resolve())
            commands = [test["command"] for test in tests if test.get("command", [""])[0].endswith(f"/{tier}_tests")
                        and test["name"] != "unit.host.gateway.asio"]  # It repeats its cases with the other poller.
            runs = Counter(case for command in commands
                           for case in output_of(*command, "--list-test-names-only").splitlines())
            cases = output_of(program, "--list-test-names-only").splitlines()
            self.assertTrue(cases)
            self.assertEqual({case: runs[case] for case in cases if runs[case] != 1}, {})


if __name__ == "__main__":
    unittest.main()
