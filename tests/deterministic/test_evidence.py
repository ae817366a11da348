"""A pass of `wavetank test` says what has run, and neither files nor hidden servers mislead."""
import re
import shlex
import socket
import sys
import time
import unittest
from pathlib import Path

from inside import PROGRAM, Inside, python


def shell(script):
    return ["sh", "-ec", script]


class Summary(Inside):
    def test_sweep_counts_tests_clusters_and_requests(self):
        self.write({"test_shop.py": """
import socket, struct, time, unittest
class Shop(unittest.TestCase):
    def test_versions(self):
        with socket.create_connection(("localhost", 9092)) as link:
            requests = struct.pack(">ihhih", 10, 18, 0, 1, -1) * 5
            for start in range(0, len(requests), 15):
                link.send(requests[start:start + 15])
                time.sleep(0.1)
    def test_later(self): self.skipTest("")
"""})
        said = self.inside([PROGRAM, "serve", "--port=9092", "--", sys.executable, "-BSm", "unittest"], "--seeds=2")
        self.assertIn("2 tests passed, 2 skipped, 2 clusters and 10 requests. Their", said.stderr)
        self.assertNotRegex(said.stderr, "warning(?!: The command has a sanitizer)")

    def test_seeds_that_did_nothing_get_warnings(self):
        self.assertRegex(self.inside(["true"], "--seeds=3").stderr,
                         "(?s)warning: 3 of 3 seeds started no cluster.*no count of its tests in 3 of 3")

    def test_absent_server_is_named_beside_a_skip(self):
        for summary, named in (("1 passed, 1 skipped", ["1"]), ("2 passed", [])):
            client = python(f"""
                import socket
                with socket.create_server(("127.0.0.1", 0)) as broker: crashed = broker.getsockname()
                for address in (crashed, ("127.0.0.1", 1)): assert socket.socket().connect_ex(address)
                print("{summary} in 0.01s")
            """)
            said = self.inside(client, "--seeds=2").stderr
            self.assertEqual(re.findall(r"have skipped, and the command was refused at port (\d+)", said), named)

    def test_skipped_class_hides_no_pass(self):
        self.write({"test_shop.py": """
import unittest
class Shop(unittest.TestCase):
    def test_opens(self): pass
class Closed(Shop):
    def setUpClass(): raise unittest.SkipTest("closed")
"""})
        for flags in ([], ["-v"]):
            self.assertIn("1 test passed, 1 skipped",
                          self.inside([sys.executable, "-BSm", "unittest", *flags], "--seeds=1").stderr)

    def test_go_test_counts_as_its_subtests(self):
        lines = "--- PASS: TestShop (0.00s)\n    --- SKIP: TestShop/tea (0.00s)\n    --- SKIP: TestShop/jam (0.00s)"
        self.assertIn("0 tests passed, 2 skipped", self.inside(["echo", lines], "--seeds=1").stderr)

    def test_go_test_does_not_count_if_the_filter_matches_no_subtest(self):
        lines = "--- PASS: TestTill (0s)\nPASS\n--- PASS: TestShop (0s)\ntesting: warning: no tests to run\nPASS"
        self.assertIn("1 test passed, 0 skipped", self.inside(["echo", lines], "--seeds=1").stderr)

    def test_failure_names_an_option_for_ancillary_data(self):
        script = python("import socket; socket.socket(type=socket.SOCK_DGRAM).setsockopt(0, 8, 1); assert False")
        self.assertIn("socket option 8", self.inside(script, code=1).stderr)

    def test_skip_of_ctest_is_no_pass(self):
        self.write({"CTestTestfile.cmake": "add_test(a false)\nset_tests_properties(a PROPERTIES SKIP_RETURN_CODE 1)"})
        self.assertIn("0 tests passed, 1 skipped", self.inside(["ctest"], "--seeds=1").stderr)

    def test_hidden_servers_are_named_once_among_many_warnings(self):
        with socket.create_server(("127.0.0.1", 0)) as real, socket.socket(socket.AF_UNIX) as local:
            local.bind(str(self.folder / "db.sock"))
            local.listen()
            client = python(f"""
                import os, socket
                for host in range(60): socket.socket().connect_ex((f"192.0.2.{{host}}", 1))
                socket.socket().connect_ex({real.getsockname()})
                socket.socket(socket.AF_UNIX).bind("own.sock")
                for name in ("db.sock", "own.sock"): socket.socket(socket.AF_UNIX).connect_ex(name)
                os.remove("own.sock")
            """)
            for options in ([], ["--seeds=3"], ["--isolated"]):
                said = self.inside(client, *options).stderr
                self.assertCountEqual(re.findall("warning: The command was refused at (.*?),", said),
                                      [f"port {real.getsockname()[1]}", local.getsockname()])
                self.assertIn("more warnings than are shown", said)

    def test_sweep_prints_a_warning_of_its_clusters_once(self):
        for redirection in ("", "2>/dev/null"):
            script = shell(f"{shlex.quote(PROGRAM)} serve --set num.io.threads=3 -- true {redirection}")
            said = self.inside(script, "--seeds=3").stderr
            self.assertEqual(len(re.findall("warning: .*num.io.threads", said)), 1, said)


class Files(Inside):
    def test_no_virtual_time_reaches_a_real_file(self):
        script = shell("""rm -f a b c link; echo >a; cp -p a b; touch -d 2041-01-01 c; ln -s a link; touch -hr a link
                          touch -d 1999-06-01 old; stat -c %y a b link c old | cut -c1-4""")
        for year in ("2040", "2001"):
            began = time.time() - 1
            done = self.outside(PROGRAM, "test", f"--date={year}-05-01", "--real-files", "--allow=no-test",
                                "--", *script)
            self.assertEqual(done.stdout.split(), [year, year, year, "2041", "1999"])
            for name in ("a", "b", "c", "link"):
                self.assertTrue(began < (self.folder / name).lstat().st_mtime <= time.time(), name)
            self.assertEqual(time.gmtime((self.folder / "old").stat().st_mtime).tm_year, 1999)

    def test_chosen_time_outlasts_many_changes(self):
        self.inside(python("""
            import os
            for n in range(26000):
                open(str(n), "w").close()
                if n % 2: os.utime(str(n), (3e9, 3e9 + n))
            assert all(os.stat(str(n)).st_mtime == 3e9 + n for n in range(1, 26000, 2))
        """), "--real-files")

    def test_isolated_runs_start_alike_and_change_nothing(self):
        self.write({"stock": "tea\n", "old/file": ""})
        self.environment["LOG"] = str(self.folder / "stock")
        before = sorted(self.folder.glob("old/**/*"))
        script = shell("""ls -A "$TMPDIR"; mktemp; mkdir state "$TMPDIR/state" /dev/shm/wavetank-state; rm -r old
                          echo milk >>"$LOG"; cat stock; stat -c %y . stock state "$TMPDIR" """)
        [output] = {self.inside(script, "--isolated").stdout for _ in range(2)}
        self.assertRegex(output, r"^/wavetank/\S*\ntea\nmilk\n(2040.*\n){4}$")
        self.inside(script, "--isolated", "--seeds=4", "--jobs=2")
        self.assertEqual(sorted(self.folder.glob("old/**/*")), before)
        self.assertEqual((self.folder / "stock").read_text(), "tea\n")
        self.assertFalse((self.folder / "state").exists() or Path("/dev/shm/wavetank-state").exists())

    def test_ninja_sees_an_edit_after_a_run(self):
        self.write({"in": "1", "build.ninja": "rule copy\n command = cp in out\n restat = 1\nbuild out: copy in\n"})
        self.inside(["ninja"], "--real-files")
        time.sleep(0.05)
        self.write({"in": "2"})
        self.outside("ninja")
        self.assertEqual((self.folder / "out").read_text(), "2")

    def test_stale_library_does_not_pass(self):
        self.write({"f.c": "int f(void) { return CODE; }", "m.c": "int f(void); int main(void) { return f(); }"})
        self.outside(*shell("for n in 0 1; do cc -shared -DCODE=$n f.c -o $n.so; done; cc m.c $PWD/0.so"))
        self.inside(["./a.out"], "--isolated")
        self.assertIn("changed the library", self.inside(shell("cp 1.so 0.so; ./a.out"), "--isolated", code=125).stderr)

    def test_sockets_and_programs_work_among_private_files(self):
        self.inside(python("""
            import os, shutil, socket, subprocess
            for folder in (".", os.environ["TMPDIR"]):
                server = socket.socket(socket.AF_UNIX)
                server.bind(folder + "/first")
                server.listen()
                os.rename(folder + "/first", folder + "/second")
                socket.socket(socket.AF_UNIX).connect(folder + "/second")
                subprocess.run(shutil.copy("/bin/true", folder), check=True)
        """), "--isolated")

    def test_files_and_recordings_of_an_isolated_failure_are_kept(self):
        script = shell('echo 1 >report; echo 2 >"$TMPDIR/log"; echo 3 >"$WAVETANK_RECORDINGS/one.wtj"; false')
        for options in ([], ["--seeds=2"]):
            said = self.inside(script, "--isolated", *options, code=1).stderr
            kept = Path(re.search("kept below (.*)", said)[1])
            files = {str(path)[len(str(kept)):]: path.read_text() for path in kept.rglob("*") if path.is_file()}
            self.assertEqual(files, {f"{self.folder}/report": "1\n", "/wavetank/.tmp/log": "2\n"})
            self.assertEqual((self.folder / "kept/one.wtj").read_text(), "3\n")
            self.assertIn(str(kept), self.repeat(said, 1).stderr)

    def test_failure_names_its_files_and_those_of_earlier_seeds(self):
        self.write({"cache/old": "", "input": ""})
        script = shell("""echo >gone; rm gone; if [ -e state ]; then rm -f input; echo >log; false; fi
                          mkdir state; echo >state/inner; for n in $(seq 30); do echo >cache/$n; done""")
        said = self.inside(script, "--seeds=3", "--real-files", code=1).stderr.replace(f"{self.folder}/", "")
        self.assertIn("for writing:\n  input (removed)\n  log\nwavetank: ", said)
        self.assertRegex(said, r"left these files:\n  cache/ \(30 files, such as 1\)\n  state\n.*--real-files")

    def test_file_without_a_name_is_listed_only_once_it_gets_one(self):
        script = python("""
            import os
            os.open("/tmp", os.O_TMPFILE | os.O_RDWR)
            named = os.open(".", os.O_TMPFILE | os.O_RDWR)
            os.link(f"/proc/self/fd/{named}", "state", dst_dir_fd=os.open(".", os.O_RDONLY))
            os._exit(3)
        """)
        said = self.inside(script, "--real-files", code=3).stderr
        self.assertIn(f"for writing:\n  {self.folder}/state\nwavetank: ", said)

    def test_failure_that_does_not_recur_says_what_differed(self):
        script = shell("echo start; if [ -e cache ]; then echo warm; else echo cold; touch cache; exit 3; fi")
        self.assertIn("It has failed again", self.inside(script, "--seeds=2", "--isolated", code=3).stderr)
        self.assertRegex(self.inside(script, "--seeds=2", "--real-files", code=3).stderr,
                         "did not recur.*code 3.*with 0.*line 2:\n  first:  cold\n  second: warm\nRepeat: ")


# It counts its connections in a file, and dies when it is told to.
COUNTER = shlex.join(python("""
    import socket, time
    time.sleep(3)
    server = socket.create_server(("", 7000))
    server.settimeout(1)
    while True:
        try: link = server.accept()[0]
        except TimeoutError: continue
        assert link.recv(3) != b"die"
        with open("visits", "a") as visits: link.send(b"%d" % (visits.write("x") and visits.tell()))
"""))


class Peers(Inside):
    def test_peer_is_fresh_for_each_seed_and_restarts(self):
        client = python("""
            import os, socket, time
            def ask(word):
                link = socket.create_connection(("counter", 7000))
                link.send(word)
                return link.recv(9)
            assert [ask(b"add"), ask(b"die"), time.sleep(5), ask(b"add")] == [b"1", b"", None, b"2"]
            try: os.wait()
            except ChildProcessError: open("runs", "a").write("x")
        """)
        said = self.inside(client, "--peer", COUNTER, "--seeds=3", "--real-files").stderr
        self.assertIn("exit code 1 during the run", said)
        self.assertEqual((self.folder / "runs").read_text(), "xxx")
        self.assertFalse((self.folder / "visits").exists())

    def test_peer_does_not_hide_a_stuck_test(self):
        said = self.inside(python("import signal; signal.pause()"), "--peer", COUNTER, "--wait-limit=2", code=124)
        self.assertEqual(said.stderr.count("waits for"), 1)
        self.repeat(said.stderr, 124)

    def test_a_known_file_that_does_not_parse_is_refused_with_the_place(self):
        for text, place in (('{"runs": [1,]}', "line 1, column 13"), ('{\n "runs": [],\n}\n', "line 3, column 1"),
                            ('{"runs":', "line 1, column 9")):
            self.write({"known.json": text})
            done = self.inside(["true"], "--faults", "--known=known.json", code=2)
            self.assertIn(f"not valid JSON at {place}:", done.stderr)

    def test_mistakes_are_named(self):
        for option, code, text in (("--peer=echo oh no; exit 3", 125, "exit code 3. It last printed:\noh no"),
                                   ("--peer=true", 125, "in the foreground"), ("--peer=sleep 99", 125, "on no port"),
                                   ("--peer= ", 2, "needs a command"), ("--postgres=5433", 2, "Write the URL"),
                                   ("--postgres=postgres://shop:a:b@db", 2, "write : as %3A"),
                                   ("--postgres=postgres://db:99999", 2, "Write the URL"),
                                   ("--postgres=postgres://db.example.com/shop", 2, "Write the URL")):
            done = self.inside(["echo", "ran"], option, code=code)
            self.assertIn(text, done.stderr)
            self.assertEqual(done.stdout, "")


class Databases(Inside):
    def test_postgresql_is_empty_for_each_seed_and_has_the_given_names(self):
        query = "CREATE TABLE orders(); SELECT user, current_database(), inet_server_port(), now()::date, random()"
        script = shell(f'psql -XAtq "$DATABASE_URL" -c "{query}" >>rows')
        self.inside(script, "--postgres", "postgresql://till:s%40fe@db:5433/my%20Shop", "--seeds=2", "--jobs=2",
                    "--real-files")
        self.assertRegex((self.folder / "rows").read_text(), r"^(till\|my Shop\|5433\|2040-05-01\|.*\n){2}$")
        [row] = {self.inside(["psql", "-XAtqc", query], "--postgres", "--isolated").stdout for _ in range(2)}
        self.assertIn("postgres|postgres|5432|", row)

    def test_postgresql_folds_unicode_and_admits_the_usual_connections(self):
        script = shell("""PGCLIENTENCODING=UTF8 psql -XAtc "SELECT lower('Ä')"
            for client in $(seq 95); do psql -XAtc "SELECT 'admitted' FROM pg_sleep(60)" & done; wait""")
        self.assertEqual(self.inside(script, "--postgres").stdout.split(), ["ä"] + 95 * ["admitted"])

    def test_url_keeps_its_driver(self):
        done = self.inside(["printenv", "DATABASE_URL"], "--postgres", "postgresql+asyncpg://till:x@db/shop")
        self.assertEqual(done.stdout, "postgresql+asyncpg://till:postgres@127.0.0.1:5432/shop\n")

    def test_database_url_of_the_suite_gives_the_names(self):
        self.environment["DATABASE_URL"] = "postgresql+asyncpg://[::1]:5544/shop?schema=public&user=till"
        done = self.inside(["psql", "-Xc", "", "postgresql://till@[::1]:5544/shop"], "--postgres")
        self.assertNotRegex(done.stderr, "warning(?!: The command has a sanitizer)")
        done = self.inside(["true"], "--postgres", "postgresql://till@localhost:5433/shop")
        self.assertIn("warning: Your DATABASE_URL keeps its value", done.stderr)

    def test_default_postgresql_starts_below_a_raised_descriptor_limit(self):
        script = shell("""ulimit -n "$(ulimit -Hn)"; for bin in /usr/lib/postgresql/*/bin; do PATH=$bin:$PATH; done
            TZ=UTC initdb --no-sync --no-locale -A trust -U shop data; pg_ctl start -D data -l log -o "-k ''"
            psql -XAt -h localhost -U shop postgres -c "SELECT 6 * 7" """)
        self.assertIn("\n42\n", self.inside(script, "--isolated").stdout)


if __name__ == "__main__":
    unittest.main()
