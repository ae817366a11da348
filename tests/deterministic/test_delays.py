"""`wavetank test --max-delay`, and what a seed says with or without it."""
import re
import resource
import signal
import subprocess
import sys
import textwrap
import unittest

import endings
import impatient
from inside import DATE, HERE, PROGRAM, Inside, python, python_with_pytest

SERVE = [PROGRAM, "serve", "--port=9092", "--brokers=1"]
# A group of the classic protocol gets a member whenever this joins it.
JOIN = """
    import struct
    def text(word): return struct.pack(">h", len(word)) + word
    def send(link, key, body):
        link.send(struct.pack(">ihhih", 10 + len(body), key, 0, 1, 0) + body)
    def join():
        link = socket.create_connection(("127.0.0.1", 9092))
        send(link, 10, text(b"billing")); link.recv(999)
        send(link, 11, text(b"billing") + struct.pack(">i", 9000) + text(b"") + text(b"any") + struct.pack(">i", 1)
             + text(b"one") + struct.pack(">i", 0))
        return link
"""
CREATE = JOIN + """
    link = socket.create_connection(("127.0.0.1", 9092))
    body = struct.pack(">i", 1) + text(b"orders") + struct.pack(">ihiii?", 1, 1, 0, 0, 9000, False)
    link.send(struct.pack(">ihhih", 10 + len(body), 19, 2, 1, 0) + body); link.recv(999)
"""


class Delays(Inside):
    def sweep(self, command, *options, code, seeds=60, delay="1s"):
        done = self.inside(command, f"--max-delay={delay}", f"--seeds={seeds}", *options, code=code)
        self.said = done.stderr
        self.report = done.stdout
        return " ".join(done.stdout.split())

    def script(self, code, *options):
        self.write({"shop.py": impatient.ASK_IN_PYTHON + textwrap.dedent(code)})
        return [*SERVE, *options, "--", sys.executable, "-BS", "shop.py"]


class Pauses(Delays):
    def test_late_request_is_named_with_its_bisected_delay(self):
        command = self.script("ask(); ask(); ask(); ask(); assert took_ms() < 400, 'too' + ' late'")
        words = self.sweep(command, code=1, seeds=200)
        failing, passing = map(int, re.search(r"fails if .*? (\d+) ms.*?, and passes at (\d+) ms", words).groups())
        self.assertTrue(360 < passing < failing < 440, words)
        self.assertRegex(words, "too late.*what happened, in seconds.*Metadata.* Smallest delay .* The command")
        again = [self.repeat(self.said, 1) for _ in range(2)]
        self.assertEqual(*(re.sub(r"\w+\.wtj", "", one.stdout + one.stderr) for one in again))
        self.assertIn("fails if", again[0].stdout)
        self.outside(PROGRAM, "replay", re.search(r"wavetank report (\S+)", words)[1])

    def test_diagnosis_leaves_out_what_also_holds_in_a_run_that_passes(self):
        words = self.sweep(self.script("""
            for group in 'monitor', 'service':
                control('create_topic', name=group)
                control('write_records', topic=group, records=[{'value': 'a'}])
                control('add_client', name=group, kafka_consumer={'group': group, 'topics': [group]})
                control('poll', client=group, count=1)
                control('commit', client=group)
            control('write_records', topic='monitor', records=[{'value': 'b'}])
            is_late = max(took_ms() for _ in range(4)) > 300
            if is_late: control('write_records', topic='service', records=[{'value': 'b'}])
            time.sleep(60)
            ask()
            assert not is_late"""), code=1)
        explanation = words[words.index("fails if"):]
        self.assertIn("The group service has made no progress", explanation)
        self.assertNotIn("The group monitor", explanation)

    def test_no_pause_exceeds_the_bound_and_a_pass_counts_them(self):
        command = self.script("assert sum(took_ms() for _ in range(5)) < 3 * 200 + 150; open('state', 'x')")
        self.sweep(command, code=0, delay="200ms", seeds=30)
        self.assertRegex(self.said, r"All 30 seeds have passed.*150 requests.*They had \d\d+ pauses of up to 200 ms")
        self.assertEqual([*self.folder.glob("state"), *sorted(self.folder.glob("tmp/*/*"))[1:]], [])
        self.assertIn("at most 20 ms, and --max-delay 1s", self.inside(["true"], "--seeds=2").stderr)

    def test_thread_loses_time_while_it_computes(self):
        # Only the second thread can hold the interpreter lock while the reply is due.
        words = self.sweep(python("""
            import threading, time
            events, sent = [], threading.Event()
            def send():
                time.sleep(0.5); sent.set(); [time.monotonic() for _ in range(30)]; events.append("sent")
            threading.Thread(target=send).start()
            sent.wait(); time.sleep(0.1)
            assert events
        """), code=1, seeds=200)
        self.assertRegex(words, r"fails if .*\(send\)' of python\S* loses \d+ ms (amid its work|after its handover)")

    def test_process_stands_still(self):
        words = self.sweep(python("""
            import threading, time
            ticks = []
            def tick():
                for _ in range(60): time.sleep(0.1); ticks.append(time.monotonic())
            threads = [threading.Thread(target=tick) for _ in range(5)]
            for thread in threads: thread.start()
            for thread in threads: thread.join()
            ticks.sort()
            assert max(b - a for a, b in zip(ticks[:100], ticks[1:])) < 0.6
        """), code=1)
        self.assertRegex(words, r"fails if the process python\S* stands still for [56]\d\d ms")

    def test_brokers_learn_of_a_topic_after_its_response(self):
        code = CREATE + """
    link.send(bytes([0,0,0,14, 0,3, 0,0, 0,0,0,1, 0,0, 0,0,0,0]))
    assert b"orders" in link.recv(9999)
"""
        self.inside(self.script(code), "--seeds=8")
        for options in ([], ["--log-kind=replicated"]):
            words = self.sweep(self.script(code, *options), code=1)
            self.assertRegex(words, r"are \d+ ms late to learn of CreateTopics #1.*Failing: .*Passing: ")
        recording = re.search(r"wavetank report (\S+)", words)[1]
        self.outside(PROGRAM, "replay", recording)
        converted = self.outside(PROGRAM, "convert", recording, code=None)
        self.assertIn("lag of the brokers' metadata is left out", converted.stdout + converted.stderr)

    def test_new_leader_and_one_broker_are_late(self):
        offsets = CREATE + """
    def metadata(link):
        link.send(bytes([0,0,0,14, 0,3, 0,1, 0,0,0,1, 0,0, 255,255,255,255]))
        return link.recv(9999)
    while b"orders" not in metadata(link): time.sleep(0.01)
"""
        leader = offsets + """
    body = struct.pack(">ii", -1, 1) + text(b"orders") + struct.pack(">iiq", 1, 0, -1)
    link.send(struct.pack(">ihhih", 10 + len(body), 2, 1, 1, 0) + body)
    assert link.recv(999)[-18:-16] == bytes(2)
"""
        self.inside(self.script(leader), "--seeds=4")
        for options in ([], ["--log-kind=replicated"]):
            words = self.sweep(self.script(leader, *options), code=1)
            self.assertRegex(words, r"new leaders after CreateTopics #1 open their partitions \d+ ms late")
        recording = re.search(r"wavetank report (\S+)", words)[1]
        self.outside(PROGRAM, "replay", recording)
        converted = self.outside(PROGRAM, "convert", recording, code=None)
        self.assertIn("lag of new leaders is left out", converted.stdout + converted.stderr)
        other = offsets + '    assert b"orders" in metadata(socket.create_connection(("127.0.0.1", 9093)))'
        command = [word.replace("--brokers=1", "--brokers=2") for word in self.script(other)]
        self.assertRegex(self.sweep(command, code=1), r"metadata of broker 2 after CreateTopics #1 is \d+ ms late")

    def test_control_call_waits_for_the_metadata(self):
        self.sweep(self.script(CREATE + "    control('write_records', topic='orders', records=[{'value': 'tea'}])"),
                   code=0, seeds=20)

    def test_failure_of_the_run_without_pauses_counts(self):
        command = ["sh", "-c", f"{sys.executable} -BS -c 'import os; print(os.urandom(4).hex())' | grep -vx \"$0\""]
        first = self.inside([*command, "none"], "--max-delay=1s").stdout.strip()
        for options in (["--seeds=2"], []):
            done = self.inside([*command, first], "--max-delay=1s", "--seed=3", *options, code=1)
            self.assertIn("fails without any pause", done.stdout)
            self.assertNotIn("broken", done.stdout)

    def test_test_with_a_drawn_name_is_named(self):
        self.sweep(python("import os; os.access('/proc/wavetank/start/' + os.urandom(4).hex(), 0)"), code=11, seeds=2)
        self.assertRegex(self.said, "Tests such as [0-9a-f]{8} get no pauses")

    def test_long_pause_is_no_hang(self):
        self.sweep(self.script("ask()"), "--wait-limit=5", code=0, seeds=6, delay="20s")

    def test_frozen_clock_has_late_requests_too(self):
        self.assertIn("fails if", self.sweep(self.script("assert took_ms() < 300", "--clock=frozen"), code=1))

    def test_failure_without_a_pause_says_so(self):
        self.assertIn("fails without any pause, on an idle machine. It has passed in no run",
                      self.sweep(self.script("ask(); assert 0"), code=1))
        self.assertRegex(self.sweep(self.script("assert min(took_ms() for _ in range(4)) < 1 and took_ms() < 2"),
                                    "--seed=3", code=1, delay="1ms"), r"without any pause. The order .* of seed \d+")

    def test_each_recording_that_a_failure_names_exists(self):
        words = self.sweep(self.script("""
            import sys, urllib.request
            ask()
            address = os.environ["WAVETANK_CONTROL"] + "/v1/commands/keep_recording"
            sys.exit("kept" + ": " + json.load(urllib.request.urlopen(address, b"{}"))["text"])
        """), code=1, seeds=1)
        self.assertIn("kept:", words)
        paths = re.findall(r"wavetank (?:replay|report) '?([^\s']+)", words)
        self.assertTrue(paths)
        for path in paths:
            self.outside(PROGRAM, "replay", path)

    def test_cluster_without_a_seed_takes_that_of_the_run(self):
        def seeds(*options):
            command = [*SERVE, *options, "--ready-file=ready", "--", "grep", "-o", '"seed":[^,]*', "ready"]
            return {self.inside(command, "--max-delay=1s", "--allow=untried", f"--seed={seed}").stdout
                    for seed in (1, 2, 2, 3)}
        self.assertEqual(len(seeds()), 3)
        self.assertEqual(len(seeds("--seed=7")), 1)

    def test_mistakes_are_named(self):
        for option in ("500", "0s", "2h", "fast", "-1s", ""):
            self.assertIn("from 1ms to 1h", self.inside(["true"], "--max-delay", option, code=2).stderr)
        self.assertIn("excludes", self.inside(["true"], "--max-delay=1s", "--faults", code=2).stderr)
        self.sweep(["sh", "-c", ":"], code=11, seeds=2)
        self.assertIn("No pause has happened", self.said)

    def test_interrupt_ends_the_sweep(self):
        with subprocess.Popen([PROGRAM, "test", DATE, "--max-delay=1s", "--seeds=99999", "--", *self.script("ask()")],
                              cwd=self.folder, text=True, env=self.environment, stderr=subprocess.PIPE,
                              stdout=subprocess.DEVNULL) as sweep:
            next(line for line in sweep.stderr if "seeds have run" in line)
            sweep.send_signal(signal.SIGINT)
            self.assertIn("was interrupted", sweep.stderr.read())
        self.assertEqual(sweep.returncode, 130)


class EverySeed(Delays):
    def test_failure_names_the_wait_that_kafka_would_have_had(self):
        note = "'billing' has assigned.*group.initial.rebalance.delay.ms is 0 here, and 3000 in Kafka"
        def said(pause_s, code, *options):
            joins = f"    links = [join()]; time.sleep({pause_s}); links.append(join()); time.sleep(1); exit({code})"
            self.write({"shop.py": impatient.ASK_IN_PYTHON + textwrap.dedent(JOIN + joins)})
            return self.inside([*SERVE, *options, "--", sys.executable, "-B", "shop.py"], code=code).stderr
        self.assertRegex(said(1, 1), note)
        for text in (said(1, 0), said(4, 1), said(1, 1, "--set=group.initial.rebalance.delay.ms=0")):
            self.assertNotRegex(text, note)

    def test_seed_that_polls_for_ever_is_told_of_at_once(self):
        with subprocess.Popen([PROGRAM, "test", "--seeds=3", "--", *python("import time\nwhile True: time.sleep(5)")],
                              stderr=subprocess.PIPE, stdout=subprocess.DEVNULL, text=True) as sweep:
            lines = [sweep.stderr.readline() for _ in range(3)]
            sweep.terminate()
        self.assertRegex("".join(lines), r"warning: Seed 1: .*polling.*\nRepeat: .* --seed 1 ")

    def test_loop_with_a_deadline_costs_about_its_time_and_a_cheap_one_stays_cheap(self):
        def iterations(body):
            return int(self.inside(python(f"""
                import json, time
                end, count = time.time() + 1, 0
                while time.time() < end: {body}; count += 1
                print(count)
            """)).stdout)
        self.assertLess(iterations("json.dumps(list(range(5000)))"), 10_000)
        self.assertGreater(iterations("pass"), 500_000)
        loop = "let count = 0; for (const end = Date.now() + 2000; Date.now() < end;) ++count; console.log(count)"
        self.assertTrue(1_000_000 < int(self.inside(["node", "-e", loop]).stdout) < 1_500_000)
        self.assertTrue(100_000 < int(self.inside(["node", "-e", loop], "--max-delay=1ms").stdout) < 400_000)

    def test_clock_that_falls_behind_is_named(self):
        with subprocess.Popen([PROGRAM, "test", "--", *python("""
            import hashlib, time
            block = bytes(1 << 20)
            while time.time(): hashlib.sha256(block)
        """)], stderr=subprocess.PIPE, text=True,
                preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_CPU, (30, 30))) as run:  # noqa: PLW1509
            line = run.stderr.readline()
            run.terminate()
        self.assertIn("has fallen far behind the real time", line)

    def test_seed_takes_the_same_course_in_a_container(self):
        container = [sys.executable, "-BS", HERE.parent / "search/machine/restrict.py", "docker"]
        command = [PROGRAM, "test", DATE, "--allow=no-test", "--", *python("print(id(None), id(object()), id(print))")]
        self.assertEqual(self.outside(*command).stdout, self.outside(*container, *command).stdout)


class Frameworks(Delays):
    def check_flaky_tests(self, *command, seeds=24, code=1):
        words = self.sweep([*SERVE, "--", *command], code=code, seeds=seeds)
        rows = re.findall(rf"^ +(\d+) ms +(\d+) of {seeds} .*?([a-z]+)$", self.report, re.MULTILINE)
        self.assertEqual([name for _, _, name in rows], ["hasty", "patient"], self.report)
        for (delay_ms, _, _), limit_ms in zip(rows, (300, 700), strict=True):
            self.assertAlmostEqual(int(delay_ms), limit_ms, delta=limit_ms / 8)
        self.assertRegex(words, r"hasty fails if .*, and passes at \d+ ms\. \S.*?hasty fails at \S+:\d+: .*too late")
        self.assertTrue(" (in " not in words or command[0] == "node", words)
        line = re.search("Repeat: +(.*)", self.report)[1]
        self.assertIn("hasty fails if", " ".join(self.outside("bash", "-c", line, code=code).stdout.split()))

    def test_pytest(self):
        self.write(impatient.PYTHON)
        self.environment["PYTEST_DISABLE_PLUGIN_AUTOLOAD"] = "1"
        self.check_flaky_tests(python_with_pytest(), "-m", "pytest", "-x")

    def test_google_test(self):
        self.write(impatient.GOOGLE_TEST)
        self.outside("c++", "shop.cc", "-o", "shop", "-lgtest_main", "-lgtest")
        self.check_flaky_tests("./shop", "--gtest_color=yes")
        self.sweep([*SERVE, "--", "./shop", "--gtest_filter=*calm"], code=0, seeds=3)
        self.assertIn("3 tests passed", self.said)

    def test_failure_that_a_script_hides_is_named(self):
        self.write({"go.mod": "module shop\n", "shop_test.go": """package shop
import "testing"
func TestShop(t *testing.T) { t.Fail() }
"""})
        self.outside("go", "test", "-vet=off", "-c")
        self.sweep(["sh", "-c", "./shop.test >/dev/null 2>&1; true"], code=1, seeds=2)
        self.assertIn("behind a pipe: TestShop", self.said)
        self.assertIn("It has failed again", self.said)
        self.assertNotIn("skipped all tests", self.said)

    def test_catch2(self):
        self.write(impatient.CATCH2)
        self.outside("sh", "-c",
                     "c++ shop.cc -o shop $(pkg-config --cflags --libs catch2-with-main || echo -lCatch2WithMain)")
        self.check_flaky_tests("./shop", code=None)  # The exit code counts the failures, or is 42.

    def test_go(self):
        self.write(impatient.GO)
        self.outside("go", "test", "-vet=off", "-c")
        self.check_flaky_tests("./shop.test")

    def test_parallel_tests_of_go_overlap(self):
        self.write({"go.mod": "module shop\n", "shop_test.go": """package shop
            import ("testing"; "time")
            var users int
            func use(t *testing.T) {
              t.Parallel()
              if users++; users > 1 { t.Error("taken") }
              time.Sleep(9 * time.Second)
              users--
            }
            func TestOrders(t *testing.T) { use(t) }
            func TestRefunds(t *testing.T) { use(t) }"""})
        self.assertIn("taken", self.sweep(["go", "test", "-vet=off"], code=1, seeds=1))
        self.sweep(["go", "test", "-vet=off", "-parallel=1"], code=0, seeds=1)
        self.inside(["go", "test", "-vet=off"])

    def test_node(self):
        self.write(impatient.NODE)
        self.check_flaky_tests("node", "--test")

    def test_subtests_count_in_place_of_their_test(self):
        self.write(endings.SUBTESTS)
        self.outside("go", "test", "-vet=off", "-c")
        for command in ["./shop.test"], ["node", "--test"]:
            self.sweep([*SERVE, "--", *command], code=0, seeds=1)
            self.assertIn("1 test passed, 2 skipped", self.said)
        none = self.judged([*SERVE, "--", "./shop.test", "-test.run=Shop/typo"], "--max-delay=1s", "--seeds=1",
                           code=11)
        self.assertIn("or found none", none.stderr)

    def test_maven(self):
        self.write(impatient.JAVA)
        self.check_flaky_tests("mvn", "-B", "test", seeds=12)

    def test_hang_and_crash_name_their_test(self):
        self.write({"shop.cc": impatient.GOOGLE_TEST["shop.cc"].replace('FAILS("too late")', "abort()", 1)
                    .replace('FAILS("too late")', "for (;;) sleep(60)")})
        self.outside("c++", "shop.cc", "-o", "shop", "-lgtest_main", "-lgtest")
        self.assertRegex(self.sweep([*SERVE, "--", "./shop"], code=None, seeds=40),
                         "Shop.hasty fails if .*Shop.hasty hangs.*Shop.patient fails if .*Shop.patient crashes")

    def test_each_race_of_a_test_has_its_own_explanation(self):
        self.write({"test_shop.py": impatient.ASK_IN_PYTHON + textwrap.dedent("""
            def test_orders():
                assert took_ms() < 200, "first" + " order"
                assert took_ms() < 700, "second" + " order"
        """)})
        self.environment["PYTEST_DISABLE_PLUGIN_AUTOLOAD"] = "1"
        words = self.sweep([*SERVE, "--", python_with_pytest(), "-m", "pytest"], code=1, seeds=24)
        self.assertRegex(words, r"passes at [12]\d\d ms\. \S+ fails at \S+ AssertionError: first order"
                                r".*passes at [67]\d\d ms\. \S+ fails at \S+ AssertionError: second order")
        self.assertRegex(words, r"Smallest delay Failed in Test 2\d\d ms \d+ of 24 \S+test_orders$")

    def test_tests_that_need_one_pause_are_one_finding_with_their_own_delay(self):
        self.write({"test_shop.py": impatient.ASK_IN_PYTHON + textwrap.dedent(JOIN + """
    import pytest
    def create(name):
        link = socket.create_connection(("127.0.0.1", 9092))
        body = struct.pack(">i", 1) + text(name) + struct.pack(">ihiii?", 1, 1, 0, 0, 9000, False)
        link.send(struct.pack(">ihhih", 10 + len(body), 19, 2, 1, 0) + body); link.recv(999)
        link.send(bytes([0,0,0,14, 0,3, 0,1, 0,0,0,1, 0,0, 255,255,255,255]))
        return link.recv(9999)
    def test_patient(): create(b"rice"); time.sleep(0.15)
    @pytest.mark.parametrize("name", [b"oolong", b"quince"])
    def test_hasty(name): assert name in create(name)
""")})
        self.environment["PYTEST_DISABLE_PLUGIN_AUTOLOAD"] = "1"
        words = self.sweep([*SERVE, "--", python_with_pytest(), "-m", "pytest"], code=1, seeds=16)
        self.assertEqual(words.count("TEST-FAILS"), 1, words)
        self.assertRegex(words, r"Also: \S+test_hasty\S+ fails by the same pause")
        self.assertEqual(len(re.findall(r" 1?\d ms \d+ of 16 ", words)), 2, words)

    def after_a_commit(self, code):
        self.write({"shop.py": impatient.ASK_IN_PYTHON + textwrap.dedent("""
            from confluent_kafka import Consumer, Producer, TopicPartition
            settings = {"bootstrap.servers": "127.0.0.1:9092"}
            audit = Consumer({**settings, "group.id": "shop", "isolation.level": "read_uncommitted"})
            def committed(): return audit.committed([TopicPartition("orders", 0)])[0].offset
            till = Producer({**settings, "transactional.id": "till"})
            till.init_transactions()
            committed()
            till.begin_transaction()
            till.send_offsets_to_transaction([TopicPartition("orders", 0, 7)], audit.consumer_group_metadata())
            till.commit_transaction()
        """) + textwrap.dedent(code)})
        return [*SERVE, "--topic=orders", "--", python_with_pytest(), "shop.py"]

    def test_markers_follow_the_commit_for_a_client_but_not_for_a_query(self):
        self.inside(self.after_a_commit("""
            import os, urllib.request
            assert committed() < 0
            with urllib.request.urlopen(os.environ["WAVETANK_CONTROL"] + "/v1/transactions/till") as state:
                assert b'"state":"CompleteCommit"' in state.read()
            assert committed() == 7
        """), code=0)

    def test_markers_can_be_later_than_usual(self):
        self.assertRegex(self.sweep(self.after_a_commit("time.sleep(0.05); assert committed() == 7"), code=1),
                         r"the markers after EndTxn #1 are \d+ ms late")

    def test_pause_in_one_test_that_fails_another_is_named(self):
        self.write({"test_shop.py": impatient.ASK_IN_PYTHON + textwrap.dedent("""
            times = []
            def test_writes(): times.append(took_ms())
            def test_reads(): assert times[0] < 300
        """)})
        self.environment["PYTEST_DISABLE_PLUGIN_AUTOLOAD"] = "1"
        self.assertRegex(self.sweep([*SERVE, "--", python_with_pytest(), "-m", "pytest"], code=1, seeds=12),
                         r"test_reads fails if [^.]*(\.\d+)?[^.]* \(in test_shop.py::test_writes\)")


if __name__ == "__main__":
    unittest.main()
