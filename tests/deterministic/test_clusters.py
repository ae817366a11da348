"""Clusters and real clients under `wavetank test`."""
import re
import shutil
import unittest

from inside import BUILD, HERE, PROGRAM, Inside, python_with_pytest

ROOT = HERE.parents[1]
CASES = BUILD / "bin/deterministic_cases"


def courses(done):
    return re.findall("course .*", done.stdout)


class Embedded(Inside):
    def test_equal_cases_take_one_course_that_the_seed_chooses(self):
        by_seed = [set(courses(self.inside([CASES, "equal"], f"--seed={seed}"))) for seed in range(1, 5)]
        self.assertEqual([len(one) for one in by_seed], [1] * 4, by_seed)
        self.assertEqual(len(set.union(*by_seed)), 4)

    def test_other_features_work_and_repeat(self):
        shutil.copy(ROOT / "examples/cpp-simulator/scenarios/failover.textproto", self.folder)
        first, second = (self.inside([CASES, "[features]"], "--seed=4") for _ in range(2))
        self.assertEqual((first.stdout, first.stderr), (second.stdout, second.stderr))
        self.assertIn("the clients' clock did not move", first.stderr)
        self.outside(PROGRAM, "replay", re.search("recording (.*)", first.stdout)[1])

    def test_long_timers_take_no_time(self):
        self.assertRegex(self.inside([CASES, "A standing order*", "--durations=yes"]).stdout, r"105\.\d+ s")

    def test_timers_of_cluster_and_client_do_not_hide_an_endless_wait(self):
        said = self.inside([CASES, "stuck"], "--wait-limit=20", code=124).stderr
        self.assertEqual(re.findall(r"\n  (.*) of \S+ waits for", said), ["the main thread"])


class Evidence(Inside):
    def said_by(self, case):
        return self.outside("sh", "-c", '! "$@"', "sh", CASES, case).stderr

    def test_failure_that_does_not_recur_keeps_its_evidence(self):
        said = self.said_by("lone failure")
        self.assertRegex(said, r"(?s)failed-case.*did not recur.*wavetank test")
        first = re.search("wavetank replay '(.*)'", said)[1]
        self.assertIn("failed-case", self.outside(PROGRAM, "inspect", "--story", first).stdout)

    def test_failure_that_recurs_shows_only_its_smallest_case(self):
        said = self.said_by("steady failure")
        self.assertEqual((set(re.findall(r"case-\d+", said)), said.count("To replay it")), ({"case-2"}, 1))
        self.assertNotIn("recur", said)


class Race(Inside):
    def test_state_machine_shrinks_to_the_same_commands(self):
        first, second = (self.inside([CASES, "[duplicate]"], code=1).stderr for _ in range(2))
        self.assertEqual(first, second)
        self.assertRegex(first, r":\nSend, and wait \d+ ms\nFailover\n\n")
        self.assertNotIn("recur", first)


class Pytest(Inside):
    def setUp(self):
        super().setUp()
        python = python_with_pytest()
        self.environment["PYTHONPATH"] = str(ROOT / "packages/python")
        shutil.copy(HERE / "racing_suite.py", self.folder)
        self.pytest = [python, "-Bm", "pytest", "-p", "wavetank.pytest_plugin", "-sq", "racing_suite.py", "-k"]

    def test_a_test_takes_the_same_course_alone(self):
        for seed in ("--seed=1", "--seed=3"):
            [alone] = courses(self.inside([*self.pytest, "course"], seed))
            self.assertEqual(courses(self.inside([*self.pytest, "advance or course"], seed)), [alone])

    def test_one_endless_call_is_stuck_but_many_short_ones_are_not(self):
        done = self.inside([*self.pytest, "patient or stuck"], "--wait-limit=20", code=124)
        self.assertIn("1 passed", done.stdout)
        self.assertRegex(done.stderr, r"(?s)::test_stuck.*poll\(\).*To replay it.*wait for ever")

    def test_hypothesis_shrinks_a_race(self):
        said = self.inside([*self.pytest, "test_race", "--junitxml=report.xml"], code=1).stdout
        self.assertRegex(said, r"pauses_ms=\[\d+\]")
        self.assertNotIn("Flaky", said)
        self.assertEqual(len(list((self.folder / "kept").iterdir())), 1)
        self.assertIn("To replay it", (self.folder / "report.xml").read_text())

    def test_failure_that_does_not_recur_keeps_its_evidence(self):
        said = self.outside(*self.pytest, "lone_failure", code=1).stdout
        self.assertRegex(said, r"(?s)did not recur.*wavetank test.*failed-case\d.*To replay it")


if __name__ == "__main__":
    unittest.main()
