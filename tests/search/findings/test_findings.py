"""The names and classes of steps, the report of a finding, and what keeps it as a regression test."""
import base64
import gzip
import json
import os
import platform
import re
import shlex
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path += [str(HERE.parent / "explore"), str(HERE.parents[1] / "interop")]

import rdkafka  # noqa: E402
import test_systems  # noqa: E402
from test_effects import POSTGRES, PROGRAM, python  # noqa: E402

CRASH = "depot: crash before POST /charge #1"


def only(*faults):
    return [f"--only={fault}" for fault in faults]


class Search(test_systems.System):
    def setUp(self):
        super().setUp()
        self.environment["PYTHONPATH"] += f":{HERE}"
        self.found = self.outside / "found"

    def depot(self, habits, *words, code):
        return self.explore("--peer", python("-m", "store"), "--service", python("-m", "depot", *habits.split()),
                            "--repeats", "0", *words, code=code)

    def finding_in(self, report):
        """Returns the lines before those to copy, which must fit a screen."""
        text = re.search(r"(?ms)^[A-Z-]{4,}  .*?(?=^    Repeat:)", report)[0]
        self.assertLessEqual(len(text.splitlines()), 25, text)
        self.assertLessEqual(max(map(len, text.splitlines())), 120, text)
        return text


class Classes(Search):
    def test_each_endpoint_and_each_path_has_its_faults(self):
        (self.outside / "values").write_text("a\nb\nrefund\nd\ne\nf\ng\nh\ni\n")
        classes = self.classes(self.depot("refunds", "--list", code=0))
        for path in ("/claim", "/charge", "/ship"):
            self.assertIn(f"depot: 503 response to POST {path} #1", classes)
        self.assertIn("kill before Produce output by rdkafka #3", classes)
        self.assertNotIn("kill before Produce output by rdkafka #7", classes)
        self.assertFalse([name for name in classes if "write to port" in name])


class Report(Search):
    def test_it_follows_the_record_and_shows_no_login(self):
        report = self.depot("claiming", *only("depot: 503 response to POST /charge #2"), code=5)
        self.assertRegex(self.finding_in(report), "(?s)" + ".*".join(map(re.escape, (
            "depot#1  receives input-0 at 1 'bo'", "POST /charge: 503   <- the fault", 'depot.py", line', "in call",
            "ConnectionError: /charge is", "ends with exit code 1",
            "depot#2  store: POST /claim: 200   <- first difference: 201 without faults", "skips bo",
            "Missing:  POST /charge; POST /ship; Produce output"))))
        self.assertEqual(report.count("output lacks 'bo'"), 1)
        self.assertNotIn("hunter", report + (self.found / "lost.log").read_text())

    def test_it_names_the_first_stage_and_what_tells_a_long_record_apart(self):
        orders = [json.dumps({"address": "x" * 200, "orderId": number}) for number in (101, 102)]
        (self.outside / "values").write_text("\n".join(orders))
        report = self.finding_in(self.explore(
            "--topic", "packed", "--service", python("-m", "stage", "input", "packed"), "--repeats", "0",
            "--service", python("-m", "stage", "packed", "output"), *only("kill before Produce packed by rdkafka #2"),
            code=5))
        self.assertIn("packed lacks {orderId 102, …}", report)
        self.assertIn("The first affected stage is stage, which writes packed. Later stages differ in output.", report)

    def test_its_page_leaves_out_what_also_holds_without_faults(self):
        def diagnosis_in(page):
            return str(json.loads(gzip.decompress(base64.b64decode(
                re.search(r'id="run">([^<]*)', page.read_text())[1])))["diagnosis"])

        self.explore("--service", python("-m", "stage", "input", "output"), "--service", python("-m", "monitor"),
                     "--repeats", "0", *only("kill before Produce output by rdkafka #2"), code=5)
        whole = self.outside / "whole.html"
        subprocess.run([PROGRAM, "report", self.found / "lost.wtj", "-o", whole], check=True, capture_output=True)
        self.assertIn("The group monitor has made no progress", diagnosis_in(whole))
        self.assertNotIn("monitor", diagnosis_in(self.found / "lost.html"))


class Repeat(Search):
    def test_it_fails_after_an_edit_and_passes_only_after_a_repair(self):
        self.depot("claiming health", *only(CRASH), code=5)
        self.assertIn("has no fault", self.depot("claiming free health", *only(CRASH), code=2))
        log = re.search("(?m)^log +(.*)", self.depot("", *only(CRASH), code=0))[1]
        self.assertRegex((self.folder / log).read_text(), "(?s)<- the fault.*depot#2  store: POST /charge: 201")


class Known(Search):
    def test_only_a_new_finding_fails(self):
        (self.outside / "values").write_text("refund\nbo\n")
        faults = only(CRASH, "kill after OffsetCommit input by rdkafka #1")
        (self.outside / "known.json").write_text(self.depot("claiming", *faults, "--json", code=5))
        faults += ["--known", "../known.json", "--junit", "../report.xml"]
        report = self.depot("claiming health", *faults, *only("depot: crash before POST /metrics #1"), code=0)
        self.assertIn("known     lost in output, by 2 faults", report)
        self.assertIn('failures="0" errors="0"', (self.outside / "report.xml").read_text())
        report = self.depot("claiming refunds", *faults, code=5)
        self.assertEqual(re.findall("Repeat: +--only '(.*)'", report), ["kill after OffsetCommit input by rdkafka #1"])
        self.assertIn("gone      lost in output", self.depot("", *faults, code=0))
        self.explore("--service", "absent-program", *faults, code=4)
        self.assertFalse((self.outside / "report.xml").exists())


@unittest.skipUnless(POSTGRES or shutil.which("initdb"), "PostgreSQL is not installed")
class Statements(Search):
    def booker(self, arguments, *words, code):
        schema = "psql -Xc 'CREATE TABLE payments (item text); CREATE TABLE outbox (item text)'"
        return self.explore("--postgres", "--prepare", schema, "--service", python("-m", "booker", *arguments),
                            "--repeats", "0", *words, code=code)

    def test_each_write_has_a_crash_and_only_a_commit_loses_its_response(self):
        classes = self.classes(self.booker(["1", *(f"SELECT 1 AS {name}" for name in "abcdefghi")], "--list", code=0))
        for fault in ("crash before INSERT outbox", "lost connection after INSERT payments",
                      "lost connection after COMMIT of INSERT outbox", "lost connection after DELETE outbox"):
            self.assertIn(f"booker: {fault} #1", classes)
        self.assertNotIn("booker: lost connection after INSERT outbox #1", classes)

    def test_the_report_shows_the_statement_that_misleads_the_successor(self):
        report = self.finding_in(self.booker(["1"], *only("booker: crash before INSERT outbox #2"), code=5))
        self.assertIn("INSERT INTO payments VALUES ('bo'): 1 row, committed", report)
        self.assertRegex(report, r"booker#2 .* WHERE item = 'bo': 1 row\s+[<^]- first difference: 0 rows without")

    def test_neither_more_polls_nor_a_namesake_move_a_fault(self):
        faults = only("booker: crash after DELETE outbox #1", "booker: crash before INSERT outbox #1")
        edits = ["0.3", "INSERT INTO outbox SELECT 'x' WHERE false"]
        result = json.loads(self.booker(edits, *faults, "--json", code=5))
        self.assertEqual([run["verdict"] == "lost" for run in result["runs"]], [True, False, True])


class Debuggers(Search):
    @unittest.skipUnless(shutil.which("gdb"), "gdb is not installed")
    def test_gdb_shows_the_thread_that_waits_for_the_request(self):
        report = self.explore("--service", shlex.quote(os.path.join(os.path.dirname(PROGRAM), "findings_announcer")),
                              *only("slow Produce output by rdkafka #1"), "--debugger", "gdb -nx -batch -ex threads",
                              code=0)
        self.assertRegex(report, r"rd_kafka_flush.*\n.*announce_order.*\n.*main")

    def test_py_spy_shows_the_call(self):
        has_loader = platform.machine() == "aarch64" or os.environ.get("WT_TRAP") == "seccomp"
        if has_loader and "libpython" not in Path("/proc/self/maps").read_text():
            self.skipTest("py-spy looks for this Python in /proc/PID/exe, which is the loader of the seccomp trap")
        import clients
        try:
            interpreter = clients.Python(str(HERE), "py-spy==0.4.4").prepare("findings")[0]
        except clients.CannotBeHad as reason:
            reason.skip_case()
        spy = shlex.join([os.path.join(os.path.dirname(interpreter), "py-spy"), "dump"])
        self.assertIn("handle (depot.py:", self.depot("claiming", *only(CRASH), "--debugger", spy, code=5))


def main():
    if rdkafka.LIBRARY is None or platform.machine() not in ("x86_64", "aarch64"):
        print("virtual time needs librdkafka, and x86-64 or aarch64")
        sys.exit(77)
    unittest.main()


if __name__ == "__main__":
    main()
