"""What `.ci/run` remembers and counts, what gets a second attempt, and which batches an edit changes."""
import argparse
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests/interop"))
import clients  # noqa: E402 (It needs the path above.)
import scenario  # noqa: E402

# It stands for ./dev, and fails, edits a source or is interrupted at the commands that the environment names.
DEV = """#!/bin/sh
[ "$1" != setup ] || exit 0
echo "$*$WT_LINT_BASE" >>build/calls
case "$*" in
  "$FAIL") exit 1 ;;
  "$EDIT") echo edited >sim/a.cc ;;
  "$INTERRUPT") kill -KILL 0 ;;
esac
echo "2 passed, 0 failed"
"""


class Scratch(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def write(self, name, text=""):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)
        (self.root / name).chmod(0o755)


class Gate(Scratch):
    def setUp(self):
        super().setUp()
        for folder in (".ci", "tools/ci"):
            shutil.copytree(ROOT / folder, self.root / folder)
        for name in ("sim/a.cc", "tests/docs/examples.py", "tests/install/follow.py"):
            self.write(name)
        for tool in ("dpkg-query", "cmake", "go", "node", "javac"):
            self.write(f"build/{tool}", "#!/bin/sh\n")
        (self.root / "build/python3").symlink_to(sys.executable)
        self.write("tools/ci/hashes.py")
        self.write("dev", DEV)
        self.write(".gitignore", "build\n")
        subprocess.run(["git", "init", "-q"], cwd=self.root, check=True)

    def calls(self, *words, code=0, **variables):
        self.write("build/calls")
        done = subprocess.run([self.root / ".ci/run", *words], capture_output=True, text=True, start_new_session=True,
                              env={"PATH": f"{self.root}/build:{os.environ['PATH']}", **variables})
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        self.last_line = done.stdout.splitlines()[-1]
        return (self.root / "build/calls").read_text().splitlines()

    def test_an_interrupted_full_run_continues(self):
        before = self.calls("--full", INTERRUPT="hashes", code=-9)
        after = self.calls("--full")
        self.assertIn("test", before)
        self.assertEqual(before[:-1] + after, self.calls("--full", "--again"))

    def test_without_arguments_only_the_merge_check_runs(self):
        self.assertEqual(self.calls(),
                         ["build dev wavetank", "test", "test -L ^merge$", "package --quick --check python", "lint"])
        self.assertEqual(self.last_line, "10 passed, 0 failed")
        self.calls("--again", FAIL="lint", code=1)

    def test_a_group_runs_its_parts(self):
        self.assertEqual(self.calls("--group", "optimised"), self.calls("--again", "release-preset", "optimised"))

    def test_a_failure_counts_and_is_not_remembered(self):
        self.calls("compilers", FAIL="build", code=1)
        self.assertEqual(self.last_line, "2 passed, 1 failed")
        self.assertEqual(self.calls("compilers"), ["build"])
        self.assertEqual(self.last_line, "4 passed, 0 failed")

    def test_the_environment_cannot_narrow_the_lint(self):
        self.assertIn("lint", self.calls(WT_LINT_BASE="HEAD"))

    def test_a_failed_preparation_ends_its_part(self):
        self.assertEqual(self.calls("pages", FAIL="package --quick", code=1), ["package --quick"])

    def test_a_page_repeats_no_sanitizer_but_a_source_or_a_tool_does(self):
        sanitized, merge = self.calls("sanitize-sim"), self.calls()
        self.write("docs/page.md")
        self.assertEqual(self.calls("sanitize-sim", "merge"), merge)
        for name in ("sim/a.cc", "new/folder.cc", "build/go"):
            self.write(name, "#!/bin/sh\necho changed\n")
            self.assertEqual(self.calls("sanitize-sim"), sanitized)

    def test_a_pass_during_an_edit_is_not_remembered(self):
        self.calls("compilers", EDIT="build")
        self.write("sim/a.cc")
        self.assertEqual(self.calls("compilers"), ["build", "hashes"])


class SecondAttempts(Scratch):
    def test_a_download_gets_one_and_a_compiler_none(self):
        flaky = ["sh", "-c", 'test -e "$0" || { touch "$0"; false; }']
        with mock.patch("builtins.print"), mock.patch.object(clients, "is_unreachable", return_value=False):
            clients.run([*flaky, "download"], self.root, 60, "download", fetch=True)
        with self.assertRaises(RuntimeError):
            clients.run([*flaky, "compiler"], self.root, 60, "compiler", fetch=False)

    def attempt(self, failure, may_stall=True, **backend):
        flags = argparse.Namespace(client="", against="wavetank", every_crash=False, protocol=[], only=[], keep=False)
        with (mock.patch.multiple(scenario, Wavetank=lambda *_: mock.Mock(**backend), Run=mock.MagicMock(),
                                  play=mock.Mock(side_effect=failure)),
              mock.patch("tempfile.tempdir", str(self.root)), mock.patch("builtins.print")):
            return scenario.attempt(flags, [], may_stall)

    def test_a_stall_excuses_nothing_else(self):
        stall = scenario.Stalled("no commit")
        self.assertIs(self.attempt(stall), stall)
        self.assertRaises(scenario.Stalled, self.attempt, stall, may_stall=False)
        self.assertRaisesRegex(AssertionError, "lost", self.attempt, AssertionError("lost"))
        for check in ("check", "check_recording"):
            with self.assertRaisesRegex(AssertionError, "wrong"):
                self.attempt(stall, **{check: mock.Mock(side_effect=AssertionError("wrong"))})


class Batches(Scratch):
    def batches(self, edited=""):
        self.write("build/edited_sources.txt", "".join(f"{name}.cc\n" for name in edited))
        subprocess.run(["cmake", "-GNinja", "-Bbuild", "-DWT_UNITY_BUILD=ON"], cwd=self.root, check=True,
                       stdout=subprocess.DEVNULL)
        rules = (self.root / "build/build.ninja").read_text()
        return sorted("".join(Path(word).stem for word in unit.read_text().split('"')[1::2])
                      for unit in self.root.rglob("unity_*.cxx") if unit.name in rules)

    def test_an_edited_source_stays_apart_until_its_batch_changes_anyway(self):
        self.write("CMakeLists.txt", "cmake_minimum_required(VERSION 4.4)\nproject(wavetank CXX)\n"
                   f'include("{ROOT}/cmake/WavetankTargets.cmake")\nfile(GLOB sources *.cc)\n'
                   "add_library(some ${sources})\nwt_unity_build(some)\n")
        self.write("cmake/batches.txt", "e.cc\nf.cc sanitized\n")
        for name in "bcdef":
            self.write(f"{name}.cc")
        self.assertEqual(self.batches(), ["bcd", "ef"])
        self.write("a.cc")
        self.assertEqual(self.batches(), ["abcd", "ef"])
        self.assertEqual(self.batches(edited="b"), ["acd", "b", "ef"])
        self.assertEqual(self.batches(), ["acd", "b", "ef"])
        self.assertEqual(self.batches(edited="c"), ["abd", "c", "ef"])

    def test_each_batch_begins_at_a_source(self):
        lines = (ROOT / "cmake/batches.txt").read_text().splitlines()
        self.assertEqual([line for line in lines if line[0] != "#" and not (ROOT / line.split()[0]).is_file()], [])


if __name__ == "__main__":
    unittest.main()
