"""`wavetank test` must feel like running the command."""
import re
import signal
import socket
import subprocess
import sys
import time
import unittest
from pathlib import Path

from inside import HERE, PROGRAM, Inside, python

# It passes unless the worker is a few milliseconds late.
FLAKY = python("""
    import threading, time
    for round in range(40):
        done = []
        threading.Thread(target=lambda done=done: (time.sleep(0.001), done.append(1))).start()
        time.sleep(0.005)
        assert done, f"round {round}"
""")


class Command(Inside):
    def test_folder_environment_streams_and_code_are_real(self):
        self.environment["COLOUR"] = "dark blue"
        done = self.inside(["sh", "-c", 'cat; echo "$COLOUR" >made; pwd -P >&2; sleep 86400; date -u +%F; exit 7'],
                           code=7, text="one\ntwo")
        self.assertEqual(done.stdout, "one\ntwo2040-05-02\n")
        self.assertEqual(done.stderr.splitlines()[0], str(self.folder))
        self.assertEqual((self.folder / "made").read_text(), "dark blue\n")
        self.assertEqual(self.repeat(done.stderr, 7).stdout, "2040-05-02\n")

    def test_default_date_is_within_the_next_day(self):
        began = time.time()
        date = int(self.outside(PROGRAM, "test", "--allow=no-test", "--", "date", "+%s").stdout)
        self.assertTrue(began <= date <= time.time() + 86400, date)

    def test_repeat_line_stands_alone(self):
        self.assertRegex(self.inside(["sh", "-c", "printf end >&2; exit 1"], code=1).stderr, "^end\nRepeat: ")

    def test_only_surefire_loses_its_pings(self):
        ping = ":maven-surefire-command:\4:noop:"
        self.assertEqual(self.inside(["cat"], text=ping).stdout, ping)

    def test_crashes_are_exit_codes(self):
        self.assertIn("SIGSEGV", self.inside(["sh", "-c", "kill -SEGV $$"], code=139).stderr)
        self.assertEqual(self.inside(["sh", "-c", "sh -c 'kill -SEGV $$'; echo $?"]).stdout, "139\n")

    def test_output_comes_at_once_and_ctrl_c_ends_everything(self):
        for script, last in (("trap 'echo tidy; exit' INT; echo up; while :; do sleep 1; done", "tidy\n"),
                             ("trap '' INT; sleep 1e6 & echo up; while :; do :; done", "")):
            with subprocess.Popen([PROGRAM, "test", "--", "sh", "-c", script], stdout=subprocess.PIPE,
                                  stderr=subprocess.PIPE, text=True) as run:
                self.assertEqual(run.stdout.readline(), "up\n")
                run.send_signal(signal.SIGINT)
                # Every process has the standard error, so its end shows that none is left.
                self.assertEqual((run.communicate(timeout=60)[0], run.returncode), (last, 130))

    def test_help_begins_with_this_command_and_shows_its_dashes(self):
        self.assertRegex(self.outside(PROGRAM, "--help").stdout, "Run your tests:\n  test .*\n  serve ")
        self.assertIn("Usage: wavetank test [OPTIONS] -- COMMAND\n", self.outside(PROGRAM, "test", "--help").stdout)

    def test_mistakes_are_named(self):
        for words, code, text in ((["pytest"], 2, "after '--'"), (["--sed", "1", "--", "true"], 2, "'--seed'?"),
                                  (["--seed", "-1", "--", "true"], 2, "no whole number"),
                                  (["--jobs", "2", "--", "true"], 2, "--seeds"),
                                  (["--debugger=gdb", "--", "sh", "-c", ":"], 0, "--debugger had no effect"),
                                  (["--", "no-such-tool"], 127, "not on PATH"),
                                  (["--", PROGRAM, "explore", "--service", "true"], 2, "A search cannot run below"),
                                  (["--", "sh", "-c", "mkfifo pipe; cat pipe"], 125, "without 'wavetank test'"),
                                  (["--", PROGRAM, "test", "--seed", "2", "--", "true"], 0, "has no effect")):
            self.assertIn(text, self.outside(PROGRAM, "test", "--allow=no-test", *words, code=code).stderr)

    def test_endless_wait_is_diagnosed_but_a_long_one_is_not(self):
        said = self.inside(python("import threading; threading.Event().wait()"), code=124).stderr
        self.assertRegex(said, r"(?s)KeyboardInterrupt.*wait for ever.*main thread of python\S* waits for a lock")
        sleeper = python("import threading, time; threading.Thread(target=time.sleep, args=[30]).start()")
        self.inside([PROGRAM, "serve", "--", *sleeper], "--wait-limit=5")
        self.inside([PROGRAM, "serve", "--", *python("import signal; signal.pause()")], "--wait-limit=5", code=124)


class Machine(Inside):
    def test_loopback_behaves_as_on_linux(self):
        command = [sys.executable, "-BS", HERE / "sockets.py"]
        self.assertEqual(self.inside(command).stdout, self.outside(*command).stdout)

    def test_udp_and_ipv6_behave_as_on_linux(self):
        self.inside([sys.executable, "-BS", HERE / "families.py"], "--seeds=4")

    def test_fixed_port_is_private(self):
        with socket.create_server(("127.0.0.1", 0)) as real:
            port = real.getsockname()[1]
            client = python(f"import socket; socket.create_connection(('localhost', {port}))")
            self.assertIn(f"was refused at port {port}", self.inside(client, code=1).stderr)
            self.inside([PROGRAM, "serve", "--brokers=1", f"--port={port}", "--", *client])

    def test_docker_is_refused(self):
        with socket.socket(socket.AF_UNIX) as docker:
            docker.bind(str(self.folder / "docker.sock"))
            client = python("import socket; socket.socket(socket.AF_UNIX).connect('docker.sock')")
            self.assertRegex(self.inside(client, code=125).stderr, "connects to Docker.*--postgres or --peer")

    def test_files_have_virtual_times_only_inside(self):
        done = self.inside(["sh", "-c", "sleep 60; echo >made; sleep 60; date -u -r made +%FT%R"])
        self.assertEqual(done.stdout, "2040-05-01T00:01\n")
        self.assertLess((self.folder / "made").stat().st_mtime, time.time() + 1)

    def test_dates_of_python_differ_but_a_library_reads_the_time_for_free(self):
        self.inside(python("""
            import ctypes, datetime, time
            assert datetime.datetime.now() < datetime.datetime.now()
            libc, began = ctypes.CDLL(None), time.monotonic_ns()
            for _ in range(100): libc.time(None)
            assert time.monotonic_ns() - began < 1000
        """))

    def test_random_bytes_follow_the_name_of_a_case_and_never_come_twice(self):
        code = "import os\nfor name in {}: os.access('/proc/wavetank/case/' + name, 0); print(os.urandom(16).hex())"
        suite = self.inside(python(code.format(["a", "b", "b", "", ""]))).stdout.split()
        self.assertEqual(len(set(suite)), 5)
        self.assertEqual(self.inside(python(code.format(["b"]))).stdout.split(), [suite[1]])


class Seeds(Inside):
    def test_first_failing_seed_is_named_and_repeats(self):
        self.inside(FLAKY)
        found = self.inside(FLAKY, "--seeds=40", code=1)
        self.assertEqual(self.inside(FLAKY, "--seeds=40", "--jobs=3", code=1).stdout, found.stdout)
        self.assertIn(found.stdout, self.repeat(found.stderr, 1).stderr)
        self.inside(FLAKY, f"--seeds={int(re.search(r'Seed ([0-9]+) fails', found.stderr)[1]) - 1}")

    def test_responses_overtake_each_other_except_on_an_idle_machine(self):
        command = [PROGRAM, "serve", "--port=9092", "--", *python("""
            import select, socket, struct
            links = [socket.create_connection(("localhost", 9092)) for _ in range(2)]
            for _ in range(30):
                for link in links: link.send(struct.pack(">ihhih", 10, 18, 0, 1, -1))
                print(links[0] in select.select(links, [], [])[0])
                for link in links: link.recv(9999)
        """)]
        self.assertEqual(set(self.inside(command).stdout.split()), {"True"})
        self.assertEqual(set(self.inside(command, "--seed=3").stdout.split()), {"True", "False"})

    def test_a_lost_update_between_two_locks_is_found(self):
        command = python("""
            import threading
            lock, total = threading.Lock(), [0]
            def add(start):
                start.wait()
                for _ in range(20):
                    with lock: seen = total[0]
                    with lock: total[0] = seen + 1
            for _ in range(20):
                start = threading.Barrier(2)
                threads = [threading.Thread(target=add, args=[start]) for _ in range(2)]
                for thread in threads: thread.start()
                for thread in threads: thread.join()
            assert total[0] == 800
        """)
        self.inside(command)
        self.assertIn("AssertionError", self.inside(command, "--seeds=24", code=1).stdout)

    def test_seeds_run_one_at_a_time(self):
        done = self.inside(["sh", "-ec", "mkdir lock; echo >>runs; sleep 1; rmdir lock"], "--seeds=6")
        self.assertIn("All 6 seeds have passed", done.stderr)
        self.assertEqual((self.folder / "runs").read_text(), "\n" * 6)


class Tools(Inside):
    def test_go_compiles_outside_and_its_failure_repeats(self):
        (self.folder / "go.mod").write_text("module nap\n")
        (self.folder / "nap_test.go").write_text("""package nap
            import ("math/rand"; "testing"; "time")
            func TestNap(t *testing.T) {
              time.Sleep(time.Minute)
              t.Fatal("woke", time.Now().UTC().Format("2006 15:04"), rand.Int())
            }""")
        runs = [self.inside(["go", "test"], code=1),
                self.outside("go", "test", "-exec", f"{PROGRAM} test --date=2040-05-01 --", code=1)]
        runs += [self.repeat(done.stdout + done.stderr, 1) for done in runs]
        self.assertEqual(len({re.search("woke 2040 00:01 .*", done.stdout)[0] for done in runs}), 1)

    def test_repeat_line_has_what_ctest_has_set(self):
        (self.folder / "build").mkdir()
        (self.folder / "build/script").write_text('echo "in $(basename "$PWD") with $SIZE"; exit 3')
        (self.folder / "build/CTestTestfile.cmake").write_text(
            f'add_test(one {PROGRAM} test -- sh script)\nset_tests_properties(one PROPERTIES ENVIRONMENT "SIZE=a b")\n')
        said = self.outside("sh", "-c", "ctest --test-dir build --output-on-failure", code=8).stdout
        self.assertEqual(self.repeat(said, 3).stdout, "in build with a b\n")

    def test_a_child_attaches_to_its_jvm_as_for_mockito(self):
        (self.folder / "Attach.java").write_text("""class Attach {
          public static void main(String[] words) throws Exception {
            if (words.length == 0)
              new ProcessBuilder("java", "Attach", "" + ProcessHandle.current().pid()).inheritIO().start().waitFor();
            else
              System.out.print(com.sun.tools.attach.VirtualMachine.attach(words[0]).getSystemProperties().get("tea"));
          }
        }""")
        self.outside("javac", "Attach.java")
        for options in ([], ["--isolated"]):
            done = self.inside(["java", "-Dtea=green", "Attach"], *options)
            self.assertEqual((done.stdout, done.stderr), ("green", ""))

    def test_maven_that_forks_nothing_does_not_pass(self):
        maven = Path(self.folder / "mvnw")
        maven.write_text("#!/bin/sh\n")
        maven.chmod(0o755)
        self.assertIn("No test has run in the simulation", self.judged(["./mvnw", "test"], code=125).stderr)

    def test_gdb_stops_at_a_breakpoint_and_at_the_failure(self):
        (self.folder / "fail.c").write_text("#include <stdlib.h>\nvoid check(int sum) { abort(); }\n"
                                            "int main(void) { check(41); }\n")
        self.outside("cc", "-g", "fail.c", "-o", "fail")
        gdb = "--debugger=gdb -batch -ex 'break check' -ex continue -ex continue -ex threads -ex continue"
        for command in (["./fail"], [PROGRAM, "serve", "--", "./fail"]):
            said = self.inside(command, gdb, code=134).stdout
            self.assertRegex(said, r"(?s)Breakpoint \d, check \(sum=41\).*Thread.*abort.*main")


if __name__ == "__main__":
    unittest.main()
