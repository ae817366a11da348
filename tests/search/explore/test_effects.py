"""`--service` and `--check` tell each service in effects/ from its corrected twin within ten faults."""
import http.server
import json
import os
import shlex
import shutil
import socket
import subprocess
import sys
import tempfile
import threading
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

    def reset(self):
        """Forgets the runs of the previous exploration, whose numbers the next one uses again."""

    def explore(self, variant, *options, code, command=FEED):
        self.reset()
        service = python(str(HERE / "effects" / self.script), variant)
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
        self.assertEqual((finding["verdict"], finding["test"]), ("check-differs", "passes"))
        return finding


class Sqlite(Twins):
    script = "meter.py"
    check = python("-Sc", "import os, sqlite3; meter = sqlite3.connect(os.environ['WAVETANK_RUN_DIR'] + '/meter.db');"
                          "print('total', *meter.execute('SELECT kwh FROM total').fetchone())")

    def test_twins(self):
        finding = self.compare_twins()
        self.assertEqual(finding["differences"][0], "- total 6")
        self.assertIn("rebalance at Fetch input by rdkafka #1", finding["faults"])

    def test_the_service_and_the_check_follow_the_cluster_that_the_test_starts(self):
        done = self.explore("buggy", "--only", "kill before OffsetCommit input by rdkafka #1", "--repeats", "0", code=5,
                            command=[PROGRAM, "serve", *CLUSTER, "--", *FEED])
        self.assertIn("    - total 6\n    + total 7\n", done.stdout)
        self.assertIn("meter.py  is started again", done.stdout)

    def test_a_database_that_is_not_emptied_is_a_doubt(self):
        self.check = "WAVETANK_RUN_DIR=. " + self.check
        options = ["--service", "WAVETANK_RUN_DIR=. " + python(str(HERE / "effects/meter.py"), "corrected"),
                   "--jobs", "1", "--only", "kill before OffsetCommit input by rdkafka #1"]
        self.assertIn("before the service has done anything", self.explore("", *options, code=11).stdout)
        empties = python("-Sc", "import sqlite3; sqlite3.connect('meter.db')"
                                ".executescript('DELETE FROM seen; UPDATE total SET kwh = 0')")
        self.explore("", *options, code=0, command=["sh", "-c", f"{empties}; {shlex.join(FEED)}"])

    def test_an_unfit_check_is_rejected(self):
        self.check = "echo run $WAVETANK_RUN"
        self.assertIn("  - run 1\n  + run 2", self.explore("corrected", code=4).stderr)


class Unfit(Twins):
    """No fault is tried when the runs without faults could not show a difference."""
    script = "archive.py"
    check = 'cat "$WAVETANK_RUN_DIR/archive"'

    def test_a_service_that_starts_slowly_is_awaited(self):
        slow = "sleep 4; " + python(str(HERE / "effects" / self.script))
        roles = self.explore("", "--service", slow, "--list", code=0).stdout
        self.assertIn("service   archive.py, client rdkafka: reads input as archive\ntest      feed.py", roles)

    def test_a_service_that_cannot_start_is_quoted(self):
        message = self.explore("", "--service", "echo no database; exit 1", code=10).stderr
        self.assertRegex(message, r"(?s)is started again.*\| no database.*neither read nor written a topic")

    def test_a_service_that_fails_at_a_record_is_quoted(self):
        self.assertRegex(self.explore("2", code=4).stderr, r"(?s)service fails without faults.*\| cannot archive 2")

    def test_a_service_without_work_is_rejected(self):
        done = self.explore("", "--timeout", "15", code=10, command=["true"])
        self.assertIn("neither received nor written a record", done.stderr)

    def test_a_check_that_hangs_is_stopped_once(self):
        self.check = "echo >> checks; sleep 600"
        self.assertIn("did not end within 15 s", self.explore("", "--timeout", "15", code=4).stderr)
        self.assertEqual((self.folder / "checks").read_text(), "\n\n")


class Postgres(Twins):
    script = "warehouse.py"
    check = 'psql -XAtc "TABLE reservations_$WAVETANK_RUN"'

    def setUp(self):
        super().setUp()
        with socket.create_server(("127.0.0.1", 0)) as probe:
            port = probe.getsockname()[1]
        self.environment = {name: value for name, value in self.environment.items() if not name.startswith("PG")}
        self.environment.update(PGHOST="127.0.0.1", PGPORT=str(port), PGUSER="explore", PGDATABASE="postgres",
                                PATH=f"{POSTGRES[-1]}:{os.environ['PATH']}")
        # PostgreSQL refuses to run as root.
        user = "postgres" if os.geteuid() == 0 else None
        if user:
            shutil.chown(self.folder, user)
        data = self.folder / "data"
        self.call("initdb", "-D", data, "-U", "explore", "--auth=trust", "--no-sync", user=user)
        self.call("pg_ctl", "-D", data, "-l", data / "log", "-o", f"-h 127.0.0.1 -p {port} -k '' -F", "start",
                  user=user)
        self.addCleanup(self.call, "pg_ctl", "-D", data, "-m", "immediate", "stop", user=user)

    def call(self, *words, user=None):
        done = subprocess.run(words, cwd=self.folder, env=self.environment, user=user, capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def reset(self):
        self.call("psql", "-Xc", "DROP SCHEMA public CASCADE; CREATE SCHEMA public")

    def test_twins(self):
        self.assertRegex("\n".join(self.compare_twins()["differences"]), r"\A- k\d\|\d\Z")


class Provider(http.server.BaseHTTPRequestHandler):
    """Keeps one charge for each idempotency key and path."""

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


class Http(Twins):
    script = "cashier.py"
    check = 'curl -sSf --noproxy "*" "http://127.0.0.1:$PROVIDER_PORT/$WAVETANK_RUN"'

    def setUp(self):
        super().setUp()
        self.provider = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Provider)
        threading.Thread(target=self.provider.serve_forever, daemon=True).start()
        self.addCleanup(self.provider.server_close)
        self.addCleanup(self.provider.shutdown)
        self.environment["PROVIDER_PORT"] = str(self.provider.server_port)

    def reset(self):
        self.provider.charges = {}

    def test_twins(self):
        self.assertRegex(self.compare_twins()["differences"][0], r"^\+ k\d \d$")


if __name__ == "__main__":
    for name, is_missing in (("librdkafka", rdkafka.LIBRARY is None),
                             ("postgresql", "Postgres" in sys.argv and not POSTGRES),
                             ("curl", "Http" in sys.argv and not shutil.which("curl"))):
        if is_missing:
            print(name, "is not installed")
            sys.exit(77)
    unittest.main()
