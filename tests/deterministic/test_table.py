"""Each runner, really run, in each case in which its account and ours could differ. cells.py has the suites."""
import json
import re
import shlex
import tempfile
import unittest

import cells
from inside import PROGRAM, Inside, python_with_pytest

SERVE = [PROGRAM, "serve", "--port=9092", "--brokers=1", "--topic=orders", "--"]


class Table(Inside):
    """A runner's class has its `files`, `prepare`, and `command`, which runs the tests of some names."""

    files = None
    has_exceptions = True
    has_subtests = False
    failed_set_up = "quiet fails"
    teardowns = ("finally", "teardown")
    shared_exceptions = ("before throws", "after throws")

    def setUp(self):
        if self.files is None:
            self.skipTest("It has no runner.")
        super().setUp()
        self.write(self.files)
        self.environment["CELL"] = "none"
        self.prepare()

    def prepare(self):
        pass

    def compile_once(self, line, product="shop"):
        """All tests of the class share the product."""
        kind = type(self)
        if "built" not in vars(kind):
            self.outside("sh", "-c", line)
            kind.built = tempfile.TemporaryDirectory()
            kind.addClassCleanup(kind.built.cleanup)
            self.outside("cp", "-a", product, kind.built.name)
        self.outside("cp", "-a", f"{kind.built.name}/{product}", ".")

    def search(self, cell, command, *options, bug, code):
        self.environment.update(CELL=cell, BUG="1")
        if not bug:
            del self.environment["BUG"]
        done = self.outside(PROGRAM, "test", "--faults", "--json", *options, "--", *SERVE, *command, code=code)
        self.said = " ".join(done.stderr.split())
        return json.loads(done.stdout or "null")

    def check_pair(self, cell, command, tests=1):
        self.search(cell, command, bug=False, code=0)
        self.assertRegex(self.said, f"coverage {tests} of \\d+ tests? searched")
        [finding] = self.search(cell, command, bug=True, code=1)["findings"]
        return finding

    def check_note(self, cell, command):
        runs = self.search(cell, command, bug=True, code=11)["runs"]
        self.assertEqual({run["verdict"] for run in runs}, {"surfaced"}, self.said)

    def equal_names(self):
        return self.command("same")

    def alternatives(self):
        return self.command("sound", "check")

    def rerun(self):
        return ["sh", "-c", f"{shlex.join(self.command('wobbly'))} || {shlex.join(self.command('wobbly'))}"]

    def test_equal_names(self):
        finding = self.check_pair("none", self.equal_names(), tests=2)
        self.assertRegex(finding["topic"], self.second_name)
        self.search("none", self.equal_names(), "--only", finding["fault"], bug=True, code=1)

    def test_filter_with_alternatives(self):
        self.assertRegex(self.check_pair("none", self.alternatives(), tests=2)["topic"], "check$")

    def test_failure_before_the_first_test(self):
        self.assertIn(self.failed_set_up, self.check_pair("before", self.command("quiet"))["message"])

    def test_failure_after_the_last_test(self):
        self.assertIn("quiet fails", self.check_pair("after", self.command("quiet"))["message"])

    def test_exception_outside_a_test_is_a_note(self):
        for cell in self.shared_exceptions:
            self.check_note(cell, self.command("quiet"))

    def test_other_exit_code_is_no_pass(self):
        self.assertIn("exit code", self.check_pair("exit code", self.command("quiet"))["message"])

    def test_what_ends_a_process_is_a_crash(self):
        self.assertIn("exits crashes", self.check_pair("none", self.command("exits"))["message"])

    def test_moment_of_an_exception_decides(self):
        if self.has_exceptions:
            self.assertIn("marked throws", self.check_pair("reads", self.command("marked"))["message"])
        for cell in self.teardowns:
            self.check_note(cell, self.command("marked"))

    def test_subtest_that_skips_only_under_a_fault_is_a_note(self):
        if self.has_subtests:
            self.search("none", self.command("partial"), bug=False, code=0)
            self.assertIn("subtests have skipped", self.said)
            self.check_note("none", self.command("partial"))
            self.assertIn("More of its subtests skip", self.said)

    def test_rerun_is_named(self):
        said = self.inside([*SERVE, *self.rerun()], "--seeds=1", code=1).stderr
        self.assertRegex(said, r"A test has failed, but the command has exited with 0.*wobbly")
        explained = self.inside([*SERVE, *self.rerun()], "--seeds=1", "--max-delay=1s", code=1).stdout
        self.assertRegex(" ".join(explained.split()), "wobbly fails without any pause")

    def test_no_test_is_no_pass(self):
        self.search("none", self.command("absent"), bug=False, code=None)
        self.assertRegex(self.said, "inconclusive|fails without faults")
        sweep = self.inside([*SERVE, *self.command("absent")], "--seeds=1", code=None)
        self.assertTrue(sweep.returncode != 0 or "warning: In 1 of 1 seed, no client" in sweep.stderr, sweep.stderr)


class Pytest(Table):
    files = cells.PYTHON
    second_name = "two/test_same.py"
    has_subtests = True

    def prepare(self):
        self.environment.update(PYTEST_DISABLE_PLUGIN_AUTOLOAD="1", PYTHONPATH=str(self.folder))
        self.pytest = [python_with_pytest(), "-Bm", "pytest"]

    def command(self, *names):
        return [*self.pytest, "test_shop.py", "-k", " or ".join(names)]

    def equal_names(self):
        return [*self.pytest, "--rootdir=empty", "--import-mode=importlib", "one/test_same.py", "two/test_same.py"]

    def rerun(self):
        return [*self.command("wobbly"), "-p", "pytest_rerunfailures", "--reruns=1"]

    def test_option_of_pytest_is_none_of_python(self):
        self.write({"options.py": "def pytest_addoption(parser): parser.addoption('-E')"})
        self.check_pair("none", [*self.alternatives(), "-p", "options", "-E", "kafka"], tests=2)

    def test_reading_teardown_of_unittest_or_in_a_thread_pool_leaves_a_note(self):
        for name in ("case", "pooled"):
            self.check_note("none", self.command(name))

    def test_swallowed_error_is_unchanged_and_excuses_no_later_one(self):
        self.assertIn("no order", self.check_pair("none", self.command("swallows"))["message"])

    def test_count_that_differs_is_no_pass(self):
        self.write({"recount.py": "def pytest_runtest_teardown(item): item.session.testscollected = 2"})
        self.search("none", [*self.command("sound"), "-p", "recount"], bug=False, code=11)
        self.assertRegex(self.said, r"pytest counts 2 tests in \S+ but has reported 1")

    def test_rule_says_where_it_belongs(self):
        self.assertRegex(self.check_pair("none", self.command("check"))["paste"], "first line.*attach")
        self.assertIn("only the Repeat line", self.check_pair("before", self.command("quiet"))["paste"])
        self.assertIn("only the Repeat line", self.check_pair("warm-up", self.command("check"))["paste"])
        self.assertIn("In place of any_faults()", self.check_pair("reads", self.command("marked"))["paste"])

    def test_requests_of_a_fixture_and_of_its_test_are_told_apart_within_a_millisecond(self):
        self.write({"aligned.py": """
import pytest, shop, time
@pytest.fixture(autouse=True)
def early_in_a_millisecond():
    time.sleep(0.001 - time.time_ns() % 10**6 / 1e9)
    if shop.CELL == "fixture": shop.ask()
"""})
        command = [*self.command("check"), "-p", "aligned"]
        self.assertIn("At the first line", self.check_pair("none", command)["paste"])
        self.assertIn("only the Repeat line", self.check_pair("fixture", command)["paste"])


class GoogleTest(Table):
    files = cells.GOOGLE_TEST
    second_name = "^till "
    teardowns = ("teardown",)

    def prepare(self):
        self.compile_once("c++ shop.cc -o shop -lgtest")
        (self.folder / "till").hardlink_to(self.folder / "shop")

    def command(self, *names):
        return ["./shop", "--gtest_filter=" + ":".join(f"*.{name}" for name in names)]

    def equal_names(self):
        return ["sh", "-c", "./shop --gtest_filter=*.same && ./till --gtest_filter=*.same"]

    def rerun(self):
        return ["ctest", "--repeat", "until-pass:2"]

    def test_run_below_ctest_has_only_its_own_entry_and_the_unknown_ones(self):
        self.write({"CTestTestfile.cmake": """
            add_test(prepare touch ready)
            add_test([[sound (first)]] ./shop --gtest_filter=*.sound)
            add_test(exits ./shop --gtest_filter=*.exits)"""})
        result = self.search("none", ["sh", "-c", "ctest; test -e ready"], bug=True, code=1)
        self.assertEqual({run["topic"] for run in result["runs"]}, {"Shop.sound", "Shop.exits"})
        self.assertIn("out of 2", " ".join(result["findings"][0]["output"]))


class Catch2(Table):
    files = cells.CATCH2
    second_name = "^Same$"
    teardowns = shared_exceptions = ()

    def prepare(self):
        self.compile_once("c++ shop.cc -o shop $(pkg-config --cflags --libs catch2)")

    def command(self, *names):
        return ["./shop", ",".join(names)]

    def test_name_with_a_plus_has_two_spellings(self):
        for name in ("send + flush", "send+flush"):
            self.search("none", self.command("send*"), "--only", name, bug=True, code=1)


class Go(Table):
    files = cells.GO
    second_name = "^till "
    has_exceptions = False
    has_subtests = True
    failed_set_up = "quiet crashes"
    teardowns = shared_exceptions = ()

    def prepare(self):
        self.compile_once("go test -vet=off -c -o shop")

    def command(self, *names):
        return ["./shop", "-test.run=" + "|".join(names)]

    def equal_names(self):
        return ["go", "test", "-vet=off", "-run=same", "./..."]

    def alternatives(self):
        return self.command("sound/kafka", "(check|a/b)")

    def test_later_alternative_that_fails_at_once_is_no_pass(self):
        runs = self.search("none", self.command("sound/kafka", "fragile"), bug=False, code=11)["runs"]
        self.assertEqual({(run["topic"], run["verdict"]) for run in runs},
                         {("Test_sound", "passed"), ("Test_fragile", "surfaced")})

    def test_panic_names_its_line_and_the_error_before_it(self):
        message = self.search("none", self.command("exits"), bug=True, code=1)["findings"][0]["message"]
        lines = re.search(r"shop_test.go:(\d+): panic: .*nil pointer.* shop_test.go:(\d+): no metadata", message)
        self.assertEqual(int(lines[1]), int(lines[2]) + 2)

    def test_program_that_refuses_overlapping_tests_passes(self):
        self.write({"picky/picky_test.go": """package picky
            import ("flag"; "os"; "testing")
            func TestPicky(*testing.T) {
              flag.Visit(func(one *flag.Flag) { if one.Name == "test.parallel" { os.Exit(1) } })
            }"""})
        self.inside(["go", "test", "-vet=off", "./picky"], "--seeds=2", "--max-delay=1s")


class Node(Table):
    files = cells.NODE
    second_name = r"same \(two\)"
    has_subtests = True

    def command(self, *names):
        return ["node", "--test", "--test-name-pattern", f"^({'|'.join(names)})$", "shop.test.js"]

    def test_swallowed_error_excuses_no_later_one(self):
        self.assertIn("no order", self.check_pair("none", self.command("swallows"))["message"])

    def test_primitive_is_dated_by_its_latest_throw(self):
        for cell in ("string", "undefined"):
            self.check_note(cell, self.command("primitive"))
        self.assertIn("primitive throws", self.check_pair("again", self.command("primitive"))["message"])

    def test_option_of_a_script_is_none_of_node(self):
        self.write({"main.js": "require('./shop.js').check().then(holds => process.exit(holds ? 0 : 1))"})
        self.check_pair("none", ["node", "--no-warnings", "main.js", "--test"])


class JUnit(Table):
    files = cells.JAVA
    second_name = r"same \(TwoTest\)"

    def prepare(self):
        self.environment["MAVEN_OPTS"] = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"
        self.compile_once("mvn -B -q test -Dtest='ShopTest#quiet'", "target")

    def command(self, *names):
        return ["mvn", "-B", "-o", "surefire:test", "-Dtest=ShopTest#" + "+".join(names)]

    def equal_names(self):
        return ["mvn", "-B", "-o", "surefire:test", "-Dtest=OneTest,TwoTest,Contract*"]

    def rerun(self):
        return [*self.command("wobbly"), "-Dsurefire.rerunFailingTestsCount=1"]


if __name__ == "__main__":
    unittest.main()
