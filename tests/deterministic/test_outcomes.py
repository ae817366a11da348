"""`wavetank test` exits with 0 only for a pass that is earned, and no run depends on an earlier one's files."""
import itertools
import re
import shlex
import socket
import sys
import unittest
from pathlib import Path

from inside import PROGRAM, Inside, python, python_with_pytest

MODES = ([], ["--seeds=2"], ["--seeds=2", "--max-delay=10ms", "--allow=untried"])
UNITTEST = f"{sys.executable} -BSm unittest"


def shell(script):
    return ["sh", "-ec", script]


def suite(*bodies):
    tests = "".join(f"    def test_{number}(self):\n        {body}\n" for number, body in enumerate(bodies))
    return {"test_shop.py": f"import socket, unittest\nclass Shop(unittest.TestCase):\n{tests}"}


class Outcomes(Inside):
    def test_failure_behind_a_pipe_or_before_a_rerun_fails(self):
        self.write(suite("self.fail()"))
        for script in (f"{UNITTEST} 2>&1 | cat", f"{UNITTEST} || true"):
            for options in MODES:
                said = self.judged(shell(script), *options, code=1).stderr
                self.assertRegex(said, "exited with 0, as after a rerun or behind a pipe: test_0")
                self.assertNotIn("did not recur", said)
                self.judged(shell(script), *options, "--allow=hidden-failure")
        self.repeat(self.judged(shell(script), "--seeds=2", code=1).stderr, 1)

    def test_each_runner_tells_of_a_failure(self):
        failures = ("=== 1 failed in 0.02s ===", "2 passed, 1 error in 0.02s", "Tests:       1 failed, 2 total",
                    "test result: FAILED. 0 passed; 1 failed; 0 ignored", "# fail 1", "FAILED (errors=1)",
                    "[ERROR] Tests run: 2, Failures: 0, Errors: 1, Skipped: 0", "[  FAILED  ] 1 test, listed below:",
                    "Tests run: 2, Failures: 1, Errors: 0, Skipped: 0", "test cases: 2 | 1 passed | 1 failed",
                    "50% tests passed, 1 tests failed out of 2", "--- FAIL: TestShop (0.00s)", "FAIL\tshop\t0.1s",
                    "Test Suites: 1 failed, 1 passed, 2 total\nTests: 3 passed, 3 total", "# pass 1\n# cancelled 1",
                    " Test Files  1 failed | 1 passed (2)\n      Tests  3 passed (3)", ".Fatal Python error: Aborted")
        passes = ("1 passed, 1 xfailed in 0.02s", "1 xfailed in 0.02s", "1 xpassed in 0.02s", "# pass 1\n# fail 0",
                  "test result: ok. 1 passed; 0 failed; 0 ignored", "Tests run: 2, Failures: 0, Errors: 0, Skipped: 1",
                  "test cases: 2 | 1 passed | 1 failed as expected", "test cases: 1 | 1 failed as expected",
                  "100% tests passed, 0 tests failed out of 2", "Ran 1 test in 0.1s\nOK (expected failures=1)",
                  *(f"{log}\n1 passed in 0.02s" for log in (
                      "3 failed sends", "ERROR app::consumer: broker is down", "100 sent, 2 failed in 1.20s",
                      "0 failed in 1.20s", "ERROR: Timeout (30) while polling")))
        for line in failures:
            self.assertIn("A test has failed", self.judged(["printf", "%s", line], code=1).stderr, line)
        for line in passes:
            self.judged(["echo", line])

    def test_run_without_a_test_is_inconclusive(self):
        self.write(suite("self.skipTest('no broker')"))
        for command, reason in ((shell(UNITTEST), "skipped all tests"), (["true"], "No test was counted"),
                                ([PROGRAM, "serve", "--", "echo", "up to date"], "No test was counted")):
            for options in MODES:
                self.assertRegex(self.judged(command, *options, code=11).stderr, f"inconclusive: .*{reason}")
                self.judged(command, *options, "--allow=no-test")

    def test_request_of_any_client_counts_without_a_runner(self):
        real = python("""
            import socket, struct
            link = socket.create_connection(("localhost", 9092))
            link.send(struct.pack(">ihhih", 10, 18, 0, 1, -1))
            link.recv(4)
        """)
        simulated = python("""
            import os, urllib.request
            urllib.request.urlopen(os.environ["WAVETANK_CONTROL"] + "/v1/commands/add_client",
                                   b'{"name": "shop", "kafka_producer": {}}')
        """)
        for client in (real, simulated):
            self.judged([PROGRAM, "serve", "--port=9092", "--", *client])

    def test_skip_beside_a_hidden_server_is_inconclusive(self):
        with socket.create_server(("127.0.0.1", 0)) as real:
            attempt = f"socket.socket().connect_ex({real.getsockname()})"
            self.write(suite("pass", f"{attempt} and self.skipTest('no database')"))
            for options in MODES:
                self.assertIn("hides a server", self.judged(shell(UNITTEST), *options, code=11).stderr)
                self.judged(shell(UNITTEST), *options, "--allow=hidden-server")
            self.write(suite("pass", attempt))
            self.judged(shell(UNITTEST))
        self.write(suite("pass", f"{attempt} and self.skipTest('no database')"))
        self.judged(shell(UNITTEST))

    def test_host_that_the_environment_names_is_a_hidden_server(self):
        self.write(suite("pass", "self.assertRaises(OSError, socket.getaddrinfo, 'db.test', 1); self.skipTest('')"))
        self.judged(shell(UNITTEST))
        self.environment["LEDGER_URL"] = "postgres://shop@db.test:5432/ledger"
        self.assertIn("hides a server", self.judged(shell(UNITTEST), code=11).stderr)

    def test_file_that_node_counts_as_a_test_is_none(self):
        for name in ("✔ shop.test.js (7.1ms)", "ok 1 - test/shop.test.mjs"):
            self.judged(["echo", f"{name}\n# pass 1\n# skipped 0"], code=11)
            self.judged(["echo", f"{name}\n# pass 2\n# skipped 0"])

    def test_delays_without_a_pause_are_inconclusive(self):
        for options in ([], ["--seeds=2"]):
            said = self.inside(["true"], "--max-delay=1s", *options, code=11).stderr
            self.assertIn("inconclusive: No pause has happened", said)

    def test_wrong_options_are_refused(self):
        for options in (["--allow=all"], ["--real-files", "--isolated"], ["--real-files", "--faults"],
                        ["--real-files", "--max-delay=1s"], ["--faults", "--allow=hidden-failure"]):
            self.judged(["true"], *options, code=2)


class Reports(Inside):
    def files(self):
        found = (path.relative_to(self.folder) for path in self.folder.rglob("*") if path.is_file())
        return sorted(str(path) for path in found if path.parts[0] not in ("tmp", "kept"))

    def test_changes_stay_private_and_are_named_with_their_place(self):
        self.write({"stock": "tea", "old": ""})
        script = shell("mkdir state; touch state/a; cp /dev/null stock; rm old")
        for options in ([], [], ["--seeds=2"]):
            said = self.inside(script, *options).stderr.replace(f"{self.folder}/", "")
            self.assertIn("--real-files:\n  old (removed)\n  state\n  stock\n", said)
            kept = self.folder / re.search("kept below (.*)", said)[1]
            self.assertTrue(Path(f"{kept}{self.folder}/state/a").exists())
        self.assertEqual((self.files(), (self.folder / "stock").read_text()), (["old", "stock"], "tea"))
        self.inside(script, "--real-files")
        self.assertEqual(self.files(), ["state/a", "stock"])

    def test_reports_arrive_and_nothing_else(self):
        reports = {"out/junit.xml": '<?xml version="1.0"?>\n<testsuites>', "lcov": "TN:\nSF:a.js", ".coverage": "",
                   "htmlcov/a.html": "", "cover.out": "mode: set\n", "named/by option": "", "run.wtj": ""}
        others = {"out/orders.xml": "<orders>", "report.json": "{}", "results/a": "",
                  "state-0123abcd/junit.xml": "<testsuites>"}
        self.write({"writer.py": f"""
import os
for name, text in {dict(**reports, **others)!r}.items():
    os.makedirs(os.path.dirname(name) or ".", exist_ok=True)
    open(name, "w").write(text)
"""})
        command = [sys.executable, "-BS", "writer.py", "--output", "named/by option", "--cov=results", "--report-dir=."]
        self.inside(command, "--isolated")
        self.assertEqual(self.files(), ["writer.py"])
        said = self.inside(command).stderr
        self.assertEqual(self.files(), sorted([*reports, "writer.py"]))
        self.assertNotRegex(said, "lcov|htmlcov|removed")

    def test_output_of_a_shell_arrives(self):
        self.inside(shell("echo a >one; echo b 2>&1 | tee -a two; echo c >> three; cp one four"))
        self.assertEqual(self.files(), ["one", "three", "two"])

    def test_failing_seed_leaves_its_report(self):
        self.inside(shell("echo failed >log; false"), "--seeds=3", "--jobs=2", code=1)
        self.assertEqual((self.folder / "log").read_text(), "failed\n")


class Go(Inside):
    def test_skips_count_although_go_does_not_print_them(self):
        with socket.create_server(("127.0.0.1", 0)) as real:
            self.write({"go.mod": "module shop\n", "shop_test.go": f"""package shop
import ("net"; "testing")
func TestPlain(t *testing.T) {{}}
func TestFails(t *testing.T) {{ t.Fail() }}
func TestSkips(t *testing.T) {{ t.Skip() }}
func TestLedger(t *testing.T) {{
  if _, err := net.Dial("tcp", "127.0.0.1:{real.getsockname()[1]}"); err != nil {{ t.Skip() }}
}}"""})
            go = ["go", "test", "-vet=off", "-run"]
            self.judged([*go, "Plain|Skips", "."])
            self.assertIn("skipped all tests", self.judged([*go, "Skips", "."], code=11).stderr)
            self.assertIn("skipped all tests", self.judged([*go, "Absent", "."], code=11).stderr)
            self.assertIn("hides a server", self.judged([*go, "Plain|Ledger", "."], code=11).stderr)
        self.assertIn("TestFails", self.judged(shell("go test -vet=off -run Fails . >/dev/null || :"), code=1).stderr)
        self.outside("go", "test", "-vet=off", f"-exec={shlex.quote(PROGRAM)} test --", "-run", "Absent", ".")


class Pytest(Inside):
    def test_report_arrives_and_a_second_run_passes(self):
        self.write({"test_shop.py": "import os, uuid\ndef test_state(): os.mkdir(f'state-{uuid.uuid4()}')\n",
                    "pytest.ini": "[pytest]\naddopts = --junitxml=out/all.xml\n"})
        for _ in range(2):
            said = self.judged([python_with_pytest(), "-m", "pytest", "-qq"]).stderr
            self.assertIn('name="test_state"', (self.folder / "out/all.xml").read_text())
            self.assertRegex(said, r"--real-files:\n  \S*/state-[-0-9a-f]*\nwavetank: The files")

    def test_rules_of_fixtures_are_checked(self):
        self.environment["PYTHONPATH"] = str(Path(__file__).parents[2] / "packages/python")
        for scope, topic in itertools.product(("function", "module"), ("orders", "ordrs")):
            self.write({"test_shop.py": f"""import pytest, wavetank
@pytest.fixture(scope="session")
def tank(): return wavetank.start(topics="orders")
@pytest.fixture(scope="{scope}")
def rule(tank): tank.on("append.head.committed").topic("{topic}").once().delay(0.01)
def test_order(tank, rule): tank.write("orders", "tea")
@pytest.mark.skip
def test_other(tank): pass
"""})
            said = self.outside(python_with_pytest(), "-m", "pytest", "-p", "wavetank.pytest_plugin",
                                code=int(topic == "ordrs")).stdout
            self.assertEqual("never fired" in said, topic == "ordrs")

    def search(self, settings, after_flush, ending, *options, code):
        self.environment["PYTHONPATH"] = str(Path(__file__).parents[2] / "packages/python")
        self.write({"test_shop.py": f"""import time, confluent_kafka, wavetank
def test_order():
    with wavetank.start(topics="orders") as tank:
        errors, shop = [], confluent_kafka.Producer({{**tank.client_config(), {settings}}})
        shop.produce("orders", "tea", on_delivery=lambda error, _: error and errors.append(error))
        shop.flush()
        {after_flush}
        if not tank.records("orders"): {ending}
"""})
        command = [python_with_pytest(), "-m", "pytest", "-q"]
        return self.judged(command, "--faults", *options, code=code).stdout

    def test_loss_is_a_finding_whatever_the_test_then_throws(self):
        for ending in ("raise TimeoutError", "assert False"):
            self.search('"retries": 0', "pass", ending, code=1)
        self.search('"retries": 0', "if errors: raise OSError(errors)", "raise TimeoutError", code=0)

    def test_reading_on_after_a_refused_write_is_inconclusive(self):
        self.assertIn("swallowed the error", " ".join(self.search("", "pass", "assert False", code=11).split()))
        self.search("", "pass", "assert False", "--without=refuse", code=0)
        self.search("", "if errors: raise OSError(errors)", "assert False", code=0)


if __name__ == "__main__":
    unittest.main()
