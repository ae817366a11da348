"""`wavetank explore` with peers inside the simulation, and with a working folder that stays clean."""
import json
import os
import platform
import shlex
import shutil
import socket
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import rdkafka
from test_effects import CLUSTER, HERE, POSTGRES, PROGRAM, python

ORDERS = "psql -XAtc 'SELECT item FROM orders'"


class System(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.outside = Path(folder.name)
        self.folder = self.outside / "work"
        self.folder.mkdir()
        (self.outside / "values").write_text("al\nbo\ncy\n")
        self.environment = {**os.environ, "PYTHONPATH": str(HERE)}

    def explore(self, *words, code):
        done = subprocess.run([PROGRAM, "explore", *CLUSTER, "--topic", "output", "--load",
                               "input=../values", "--out", "../found", "--repeats", "1", *words], cwd=self.folder,
                              env=self.environment, capture_output=True, text=True, timeout=900)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout if "--json" in words else done.stdout + done.stderr

    def classes(self, listing):
        return [line.removeprefix("fault").strip() for line in listing.splitlines() if line.startswith("fault ")]


class WorkingFolder(System):
    def files(self):
        return {path: (path.lstat().st_mode, path.lstat().st_ctime_ns, path.is_file() and path.read_bytes())
                for path in (self.folder, *self.folder.rglob("*"))}

    def test_every_run_starts_with_the_files_of_the_user_and_a_restart_does_not(self):
        (self.folder / "diary").write_text("bo\n")
        before = self.files()
        report = self.explore("--service", python("-m", "systems.diary", "diary"), "--check", "cat diary", "--json",
                              "--only", "kill before OffsetCommit input by rdkafka #1", "--jobs", "2", code=0)
        self.assertEqual([run["verdict"] for run in json.loads(report)["runs"]], ["passed"])
        self.assertEqual(self.files(), before)

    def test_only_a_log_that_a_variable_names_is_really_written(self):
        log, state = self.folder / "log", self.folder / "state"
        log.write_text("mine\n")
        state.write_text("mine\n")
        self.environment.update(LOG=str(log), STATE=str(state))
        service = 'echo started >> "$LOG"; echo new > "$STATE"; ' + python("-m", "effects.scribe", "plain")
        self.assertIn("outside its folder", self.explore("--topic", "beats", "--service", service, "--list", code=0))
        self.assertEqual(log.read_text().split()[:2], ["mine", "started"])
        self.assertEqual(state.read_text(), "mine\n")

    def test_a_script_sees_what_it_would_see_outside(self):
        for name in "keep", "edit", "gone", "linked", "tree/a", "tree/deep/b", "old/c", "old/d":
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / name).write_text(name + "\n")
        (self.folder / "link").symlink_to("linked")
        (self.outside / "door").symlink_to("work")
        script = """exec 3< edit 8< keep; flock 8; (sleep 1; cat) < linked > seen &
echo more >> edit; cat <&3; (flock -n 9 || echo locked) 9>> keep; exec 3<&- 8<&-
rm gone; echo through >> link; echo in > ../door/entered; mkdir -p tree/new/sub
was=$(stat -c %y tree/deep); sleep 0.1; touch tree/deep/x; test "$was" = "$(stat -c %y tree/deep)" || echo newer
echo b2 >> tree/deep/b; rm tree/a; mv tree moved; rm -r old; ln keep hard; echo h >> hard; chmod 600 edit
(cd moved/new/sub && echo up > ../../../up && cat ../../../linked && basename "$(pwd -P)")
echo 2> /dev/null > missing/file || echo refused; ln -s "$PWD/edit" absolute; echo last >> absolute; mkdir old
printf '#!/bin/sh\\necho made' > made; chmod +x made; ./made; sed -i s/up/down/ up; wait
find . -printf '%p %y %m\\n' | sort; grep -r . . | sort"""
        shutil.copytree(self.outside, self.outside / "twin", symlinks=True)
        expected = subprocess.run(["sh", "-c", script], cwd=self.outside / "twin/work", check=True, text=True,
                                  capture_output=True).stdout
        before = self.files()
        compare = f'test "$({script})" = {shlex.quote(expected.strip())}'
        self.explore("--prepare", compare, "--service", "test -f up && test ! -e gone || exit; " +
                     python("-m", "systems.diary", "diary"), "--list", code=0)
        self.assertEqual(self.files(), before)

    def test_a_preparation_keeps_its_links_and_its_chosen_times(self):
        prepare = 'cd "$WAVETANK_RUN_DIR"; echo hi > old; touch -d 2001-02-03 old; ln -s "$PWD/old" link'
        look = 'test "$(date -r "$WAVETANK_RUN_DIR/link" +%F)" = 2001-02-03 && getent hosts localhost || exit; '
        self.explore("--prepare", prepare, "--service", look + python("-m", "systems.diary", "diary"), "--list", code=0)

    def test_no_state_survives_beside_the_working_folder(self):
        report = self.explore("--service", python("-m", "systems.diary", "../diary"), "--list", code=0)
        self.assertIn("diary' were private to their runs", report)
        self.assertFalse((self.outside / "diary").exists())


class Http(System):
    def till(self, habit, *words, code, check=None):
        fetch = (r"import socket; s = socket.create_connection(('127.0.0.1', 9000)); s.send(b'GET / HTTP/1.0\n\n');"
                 r"print(s.makefile().read().partition('\n\n')[2])")
        return self.explore("--peer", python("-m", "systems.provider"), "--check", python("-Sc", check or fetch),
                            "--service", python("-m", "systems.till", habit), *words, code=code)

    def test_each_fault_of_the_peer_finds_its_own_bug(self):
        faults = {"trusting": "systems.till: 503 response to POST at port 9000 #1",
                  "impatient": "systems.till: late response to POST at port 9000 #1",
                  "hasty": "systems.till: peer crash before write to port 9000 #1"}
        words = ["--json", "--repeats", "0", *(f"--only={fault}" for fault in faults.values())]
        careful = json.loads(self.till("careful", *words, code=0))
        self.assertEqual([run["verdict"] for run in careful["runs"]], ["passed"] * 3)
        for habit, fault in faults.items():
            [finding] = json.loads(self.till(habit, *words, code=5))["findings"]
            self.assertEqual((finding["faults"], finding["differences"][0]),
                             ([fault], "+ al" if habit == "impatient" else "- al"))

    def test_the_check_reaches_no_real_port(self):
        with socket.create_server(("127.0.0.1", 0)) as server:
            server.setblocking(False)
            call = f"import socket; print(socket.socket().connect_ex({server.getsockname()}))"
            report = self.till("careful", "--only", "systems.till: 503 response to POST at port 9000 #1",
                               check=call, code=11)
            self.assertIn("before the service has done anything", report)
            self.assertRaises(BlockingIOError, server.accept)

    def test_every_check_counts(self):
        report = self.till("careful", "--check", "echo second; exit 3", "--list", code=4)
        self.assertRegex(report, r"(?s)exit code 3.*check 1: .*check 2: second")

    def test_a_peer_or_a_preparation_that_fails_is_quoted(self):
        for words, sentence in ((["--peer", "sh -c 'echo no config; exit 3'"], "exit code 3.*no config"),
                                (["--peer", "true"], "must stay in the foreground"),
                                (["--peer", "sleep 999"], "listens on no port"),
                                (["--prepare", "echo no schema; false"], "preparation has ended.*no schema")):
            self.assertRegex(self.explore(*words, "--service", "sleep 9", code=4), "(?s)" + sentence)


@unittest.skipUnless(POSTGRES or shutil.which("initdb"), "PostgreSQL is not installed")
class Shop(System):
    def shop(self, design, *words, code):
        return self.explore("--postgres", "--prepare", shlex.join(["psql", "-Xf", str(HERE / "systems/schema.sql")]),
                            "--service", python("-m", "systems.shop", design), "--check", ORDERS, *words, code=code)


class Postgres(Shop):
    def test_a_service_without_a_topic_is_named(self):
        writer = "psql -Xc \"INSERT INTO orders VALUES ('own')\"; exec sleep 9999"
        report = self.shop("polling", "--service", writer, "--list", code=0)
        self.assertEqual(report.count(": uses no topic"), 1, report)

    def test_an_error_that_psql_has_passed_over_is_quoted(self):
        (self.folder / "more.sql").write_text("CREATE TABEL stock (item text);\n")
        report = self.shop("polling", "--prepare", "psql -Xf more.sql", "--list", code=0)
        self.assertRegex(report, "has gone on after an error: .*more.sql:1: ERROR: .*TABEL")

    def test_an_outbox_survives_what_its_twin_that_writes_twice_does_not(self):
        words = ["--json", "--jobs", "2", *(f"--only=systems.shop: {fault} of INSERT orders #1" for fault in (
            "crash after COMMIT", "lost connection after COMMIT", "lost connection before COMMIT")),
            "--only=systems.shop: peer crash before write to port 5432 #8"]
        self.environment.update(PGUSER="shop", PGDATABASE="orders", PGHOST="db.invalid")
        self.assertEqual([run["verdict"] for run in json.loads(self.shop("polling", *words, code=0))["runs"]],
                         ["passed"] * 4)
        findings = json.loads(self.shop("twice", *words, code=5))["findings"]
        self.assertEqual({(finding["verdict"], fault) for finding in findings for fault in finding["faults"]},
                         {("lost", "systems.shop: crash after COMMIT of INSERT orders #1"),
                          ("lost", "systems.shop: lost connection after COMMIT of INSERT orders #1")})

    def test_a_gap_in_serial_numbers_is_no_finding(self):
        words = ["--prepare", "psql -Xc 'CREATE SEQUENCE numbers'",
                 "--only=systems.shop: lost connection before COMMIT of INSERT orders #1"]
        words += ["--prepare", "psql -Xc 'ALTER TABLE orders ADD id serial'",
                  "--check", "psql -XAtc 'SELECT id, item FROM orders'"]
        self.assertIn("numbers from the database's sequences", self.shop("serial", *words, code=0))
        self.assertIn("LOST", self.shop("hopeful", *words, code=5))

    def test_rows_that_share_a_serial_number_must_go_on_sharing_it(self):
        words = ["--only=systems.shop: lost connection before COMMIT of INSERT orders #1",
                 "--prepare", "psql -Xc 'ALTER TABLE orders ADD id serial, ADD other serial'", "--check"]
        self.shop("outbox", *words, "psql -XAtc 'SELECT id, id, other, item FROM orders'", code=0)
        guessed_id = "id / 100 * 100 + rank() OVER (ORDER BY id)"
        self.shop("outbox", *words, f"psql -XAtc 'SELECT id, {guessed_id}, item FROM orders'", code=5)

    def test_a_test_that_a_fault_has_reached_or_outlasted_is_no_finding(self):
        look = "psql -XAt -c 'SELECT pg_sleep(9)' -c 'SELECT 1 / (1 - count(*)) FROM outbox' -v ON_ERROR_STOP=1"
        feed = python("-c", "import rdkafka; one = rdkafka.Producer('input'); one.send(b'k', b'di')")
        faults = ["time out Produce output by rdkafka #4", "systems.shop: peer crash before write to port 5432 #30"]
        report = self.shop("polling", "--test", f"{feed}; {look}", "--json",
                           *(f"--only={fault}" for fault in faults), code=0)
        self.assertEqual(len(json.loads(report)["runs"]), 2)


class WholeSearch(Shop):
    def test_an_outbox_passes_and_its_twins_are_found(self):
        self.shop("polling", "--jobs", "2", code=0)
        self.assertIn("LOST", self.shop("twice", "--jobs", "2", code=5))
        self.assertIn("lost connection before COMMIT", self.shop("hopeful", "--jobs", "2", code=5))

    def test_a_poll_each_second_adds_few_classes(self):
        calm, polling = (self.classes(self.shop(design, "--list", code=0)) for design in ("outbox", "polling"))
        print(f"{len(calm)} classes without polls, {len(polling)} with them")
        self.assertLessEqual(len(polling), 1.2 * len(calm))


class ShareGroup(System):
    def test_it_starts_at_the_end_and_gets_its_input_in_steps(self):
        sys.path.insert(0, str(HERE.parent / "process"))
        from runtimes import RUNTIMES, clients
        try:
            interpreter = RUNTIMES["python"][0].prepare("process_python")[0]
        except clients.CannotBeHad as reason:
            reason.skip_case()
        for twin, code in ("corrected", 0), ("buggy", 5):
            service = shlex.join([interpreter, str(HERE / "systems/thumbnailer.py"), twin])
            report = self.explore("--load", "uploads=../values", "--topic", "thumbnails", "--service", service,
                                  "--only", "kill before Produce thumbnails by rdkafka #2", code=code)
            self.assertIn("arrive in steps", report)


class Traces(Shop):
    def check_one_trace(self, service, tag="[trace]"):
        """PostgreSQL refuses root, so root and an ordinary user take different ways."""
        program = Path(PROGRAM).with_name("process_tests")
        environment = {**self.environment, "WT_SERVICE": service, "WT_SCHEMA": str(HERE / "systems/schema.sql")}
        for user in (None, "nobody") if os.geteuid() == 0 else (None,):
            with self.subTest(user=user):
                try:
                    done = subprocess.run([program, tag], env=environment, user=user, cwd="/", text=True,
                                          capture_output=True, timeout=900)
                except PermissionError:
                    self.skipTest("an ordinary user cannot read the build")
                self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def python_shop(self, design):
        """The test's own interpreter may lie in a home folder that an ordinary user cannot read."""
        return shlex.join([shutil.which("python3", path=os.defpath) or sys.executable, "-Bm", "systems.shop", design])

    def test_python(self):
        self.check_one_trace(self.python_shop("outbox"))

    def test_a_campaign_has_peers_too(self):
        self.check_one_trace(self.python_shop("twice"), "[twice]")

    def test_go(self):
        sys.path.insert(0, str(HERE.parents[1] / "interop"))
        import clients
        try:
            self.check_one_trace(shlex.join(clients.Go(str(HERE / "systems/clerk")).prepare("systems_clerk")))
        except clients.CannotBeHad as reason:
            reason.skip_case()


if __name__ == "__main__":
    if rdkafka.LIBRARY is None or platform.machine() not in ("x86_64", "aarch64"):
        print("virtual time needs librdkafka, and x86-64 or aarch64")
        sys.exit(77)
    unittest.main()
