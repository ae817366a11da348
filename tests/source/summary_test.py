#!/usr/bin/env python3
"""Runs ctest on tiny tests and checks how the summary counts skips and retries, with and without CI=true."""
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
NO_TOOL = "echo 'skipped: sarama cannot be had: go is not installed'; exit 77"
# A long output must not push the reason out of ctest's report.
NO_DOWNLOAD = "seq 2000; echo 'skipped: kafkajs cannot be had: npm install: timeout'; exit 77"
WITHOUT_CLIENT = f"""cd {ROOT}/tests/interop; {sys.executable} -B -c '
import clients, unittest
class Cases(unittest.TestCase):
    def test_kcat(self): pass
    def test_sarama(self): clients.CannotBeHad("go list: timeout").skip_case()
unittest.main()'"""


def summarise(tests, ci):
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "CTestTestfile.cmake").write_text("".join(
            f"add_test({name} sh -c [[{script}]])\nset_tests_properties({name} PROPERTIES SKIP_RETURN_CODE 77)\n"
            for name, script in tests.items()))
        report = f"{folder}/report.xml"
        subprocess.run(["ctest", "--test-dir", folder, "-j2", "--output-junit", report], capture_output=True,
                       env={**os.environ, "CI": ci}, check=False)
        done = subprocess.run([sys.executable, "-B", ROOT / "tools/ci/summary.py", report], text=True,
                              env={**os.environ, "CI": ci}, stdout=subprocess.PIPE, check=False)
    return done.returncode, done.stdout.splitlines()


class SummaryTest(unittest.TestCase):
    def test_a_missing_tool_is_a_skip_outside_ci(self):
        self.assertEqual(summarise({"good": "true", "interop.sarama": NO_TOOL}, ci=""),
                         (0, ["skipped: interop.sarama", "1 passed, 0 failed, 1 skipped"]))

    def test_a_missing_tool_fails_in_ci(self):
        code, lines = summarise({"good": "true", "interop.sarama": NO_TOOL}, ci="true")
        self.assertEqual((code, lines[-1]), (1, "1 passed, 1 failed"))
        self.assertIn("go is not installed", lines[0])

    def test_a_failed_download_fails_in_ci(self):
        code, lines = summarise({"interop.kafkajs": NO_DOWNLOAD}, ci="true")
        self.assertEqual((code, lines[-1]), (1, "0 passed, 1 failed"))
        self.assertIn("npm install: timeout", lines[0])

    def test_a_skipped_case_of_a_passed_test_is_listed(self):
        self.assertEqual(summarise({"interop.data": WITHOUT_CLIENT}, ci=""),
                         (0, ["skipped in part: interop.data: 1 of its cases", "1 passed, 0 failed"]))

    def test_a_case_that_cannot_download_its_client_fails_in_ci(self):
        self.assertEqual(summarise({"interop.data": WITHOUT_CLIENT}, ci="true"), (1, ["0 passed, 1 failed"]))

    def test_retries_are_listed(self):
        tests = {"good": "true", "flaky": "echo 'retried: a download'", "bad": "false"}
        code, lines = summarise(tests, ci="true")
        self.assertEqual((code, lines[-1]), (1, "2 passed, 1 failed"))
        self.assertCountEqual(lines[:-1], ["retried: flaky: a download"])

    def test_a_run_without_tests_fails(self):
        self.assertEqual(summarise({}, ci="")[0], 1)

    def test_a_missing_tool_fails_the_making_of_a_package_and_in_ci_its_trial(self):
        untriable = "types.SimpleNamespace(**{**vars(make.go), 'make': lambda place: []})"
        cases = (("", "make.node", "failed"), ("", untriable, "skipped"), ("true", untriable, "failed"))
        for ci, package, expected in cases:
            place = "types.SimpleNamespace(architecture=make.ARCHITECTURES[make.platform.machine()])"
            script = f"import make, types; print(make.treat('some', {package}, {place}, True))"
            done = subprocess.run([sys.executable, "-B", "-c", script], cwd=ROOT / "packages", text=True,
                                  env={"PATH": "/nonexistent", "CI": ci}, stdout=subprocess.PIPE, check=True)
            self.assertEqual(done.stdout.splitlines()[-1], expected)


if __name__ == "__main__":
    unittest.main()
