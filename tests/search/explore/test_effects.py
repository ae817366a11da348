"""`--service` and `--check` tell a service from its corrected twin within ten faults."""
import http.server
import json
import os
import shlex
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import rdkafka

HERE = Path(__file__).resolve().parent
PROGRAM = os.path.join(os.environ["WT_BUILD_DIR"], "bin", "wavetank")
CLUSTER = ["--topic", "input", "--brokers", "1", "--set", "offsets.topic.num.partitions=1"]
FEED = [sys.executable, "-B", str(HERE / "effects/feed.py")]
POSTGRES = sorted(Path("/usr/lib/postgresql").glob("*/bin"))


def python(*words):
    return shlex.join([sys.executable, "-B", *words])


class Twins(unittest.TestCase):
    script = check = ""

    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.environment = {**os.environ, "PYTHONPATH": str(HERE)}

    def explore(self, variant, *options, code, command=FEED, prefix=""):
        service = prefix + python(str(HERE / "effects" / self.script), variant)
        options = [*CLUSTER, "--jobs", "2", "--service", service, "--check", self.check, *options]
        done = subprocess.run([PROGRAM, "explore", *options, "--", *command], cwd=self.folder, env=self.environment,
                              capture_output=True, text=True, timeout=900)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def compare_twins(self):
        """Returns the finding of the buggy twin."""
        listed = self.explore("corrected", "--list", code=0).stdout
        self.assertNotIn("guess", listed)
        faults = [line.removeprefix("fault").strip() for line in listed.splitlines() if line.startswith("fault")][:10]
        options = ["--json", "--repeats", "1", *(f"--only={fault}" for fault in faults)]
        corrected = json.loads(self.explore("corrected", *options, code=0).stdout)
        # These services can finish their work before a kill that no request triggers.
        judged = [run for run in corrected["runs"] if not run["known_defect"]
                  and not (run["fault"].startswith("kill while") and "left no work" in run["message"])]
        self.assertEqual([run for run in judged if run["verdict"] != "passed"], [])
        buggy = json.loads(self.explore("buggy", *options, code=5).stdout)
        [finding] = [one for one in buggy["findings"] if not one["known_defect"]]
        self.assertEqual(finding["verdict"], "check-differs")
        return finding


class Sqlite(Twins):
    script = "meter.py"
    check = python("-Sc", "import os, sqlite3; meter = sqlite3.connect(os.environ['WAVETANK_RUN_DIR'] + '/meter.db');"
                          "print('total', *meter.execute('SELECT kwh FROM total').fetchone())")

    def test_twins(self):
        finding = self.compare_twins()
        self.assertEqual(finding["differences"][0], "- total 6")
        self.assertIn("rebalance at Fetch input by rdkafka #1", finding["faults"])

    def test_an_unfit_check_is_rejected(self):
        self.check = "od -An -N4 -tx4 /dev/urandom"
        self.assertRegex(self.explore("corrected", "--list", code=4).stderr, r"  - +[0-9a-f]{8}\n  \+ +[0-9a-f]{8}")


class Unfit(Twins):
    """No fault is tried when the runs without faults could not show a difference."""
    script = "archive.py"
    check = 'cat "$WAVETANK_RUN_DIR/archive"'

    def test_a_service_that_starts_slowly_is_awaited(self):
        roles = self.explore("", "--list", code=0, prefix="sleep 4; ").stdout
        self.assertIn("service   archive.py, client rdkafka: reads input as archive\ntest ", roles)

    def test_a_service_that_fails_at_a_record_is_quoted(self):
        self.assertRegex(self.explore("2", code=4).stderr, r"(?s)without faults fails.*\| cannot archive 2")

    def test_a_service_without_work_is_rejected(self):
        done = self.explore("", "--timeout", "15", code=10, command=["true"])
        self.assertIn("neither received nor written a record", done.stderr)

    def test_a_check_that_hangs_is_stopped(self):
        self.check = "while :; do :; done"
        self.assertIn("the check was still at work", self.explore("", "--timeout", "5", code=9).stderr)


class Provider(http.server.BaseHTTPRequestHandler):
    """Keeps one charge for each idempotency key and path."""
    check = 'curl -sSf --noproxy "*" "http://127.0.0.1:$PROVIDER_PORT/$WAVETANK_RUN"'

    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        self.server.charges.setdefault(self.path, {})[self.headers["Idempotency-Key"]] = body
        self.do_GET()

    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"\n".join(self.server.charges.get(self.path, {}).values()))

    def log_message(self, *_):
        pass


if __name__ == "__main__":
    if rdkafka.LIBRARY is None:
        print("librdkafka is not installed")
        sys.exit(77)
    unittest.main()
