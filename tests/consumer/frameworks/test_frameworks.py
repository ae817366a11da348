"""What failed tests print and leave behind. Arguments: the programs wavetank, with_gtest and with_catch2."""
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

PROGRAM, GTEST, CATCH2 = (os.path.abspath(path) for path in sys.argv[1:4])


class Frameworks(unittest.TestCase):
    def run_case(self, program, name, passes=False, recordings=1, **variables):
        word = f"--gtest_filter=*{name if '.' in name else '.' + name}" if program == GTEST else name
        with tempfile.TemporaryDirectory() as folder:
            environment = {**os.environ, "WAVETANK_RECORDINGS": folder, "RC_PARAMS": "seed=1 max_success=10",
                           **variables}
            done = subprocess.run([program, word], cwd=pathlib.Path(__file__).parent, env=environment, text=True,
                                  stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False, timeout=120)
            self.assertGreaterEqual(done.returncode, 0, done.stdout)
            self.assertEqual(done.returncode == 0, passes, done.stdout)
            files = list(pathlib.Path(folder).iterdir())
            if recordings is None:
                return done.stdout
            self.assertEqual(len(files), recordings, done.stdout)
            for file in [] if passes else files:
                for command in ("replay", "report"):
                    self.assertIn(f"wavetank {command} '{file}'", done.stdout)
                subprocess.run([PROGRAM, "replay", file], check=True, stdout=subprocess.DEVNULL)
        return done.stdout

    def test_an_assertion_in_a_campaign_is_reported_once_with_its_fault(self):
        common = ["reported", "unreported", "ignored"]
        for program, names in ((GTEST, [*common, "shrunk", "rapid", "rapid_shrunk"]), (CATCH2, common)):
            for name in names:
                with self.subTest(program=program, name=name):
                    text = " ".join(self.run_case(program, name).split())
                    self.assertEqual(len(re.findall(r"assertion at with_\w+\.cc:\d+ ", text)), 1, text)
                    self.assertIn("(seed 1: forgets the order #1)", text)
                    # Catch2 prints the expression itself, too, and may wrap a line inside it.
                    times = text.replace(" ", "").count("stored_orders(run)")
                    self.assertEqual(times, 1 if program == GTEST else 2, text)

    def test_a_failed_assertion_fails_its_test_whatever_becomes_of_the_result(self):
        self.assertIn("stored_orders(run)", self.run_case(GTEST, "printed"))
        self.assertIn("the later failure", self.run_case(GTEST, "hidden", recordings=None))

    def test_an_assertion_that_fails_only_in_a_job_fails_its_test(self):
        for program in (GTEST, CATCH2):
            self.assertIn("is_in_test", self.run_case(program, "in_job", recordings=None))

    def test_a_test_may_expect_its_campaign_to_fail(self):
        self.run_case(GTEST, "expected", passes=True, recordings=2)

    def test_only_a_failed_test_keeps_its_recording(self):
        for program in (GTEST, CATCH2):
            self.run_case(program, "Shop.passes" if program == GTEST else "passes", passes=True, recordings=0)
            for name in ("running", "thrown", "destroyed"):
                self.assertRegex(self.run_case(program, name), rf"{name}-\w{{6}}\.wtj")
            self.assertIn("No recording was kept",
                          self.run_case(program, "running", recordings=0, WAVETANK_RECORDINGS=PROGRAM))

    def test_each_scenario_is_a_case(self):
        for program, name in ((GTEST, "WavetankScenario.{}"), (CATCH2, "scenarios/{}.textproto")):
            self.assertRegex(self.run_case(program, name.format("passes"), passes=True, recordings=0), "1 test")
            self.assertIn("fails.textproto:4: expectation.partition", self.run_case(program, name.format("fails")))
            self.assertIn("no scenario file", self.run_case(program, "missing", recordings=0))
            self.assertIn("Scenarios need the program",
                          self.run_case(program, name.format("passes"), recordings=0, WAVETANK_PROGRAM="./missing"))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
