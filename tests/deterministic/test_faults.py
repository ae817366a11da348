"""`wavetank test --faults`"""
import json
import re
import signal
import subprocess
import sys
import textwrap
import time
import unittest

import endings
from inside import DATE, HERE, PROGRAM, Inside, python_with_pytest

SERVE = [PROGRAM, "serve", "--port=9092", "--brokers=1"]
LOST = "lose response to Metadata"


class Search(Inside):
    def search(self, command, *options, code):
        done = self.outside(PROGRAM, "test", "--faults", "--json", *options, "--", *command, code=code)
        self.said = done.stderr
        return json.loads(done.stdout or "null")

    def repeat_line(self, words):
        return ["bash", "-c", re.search(f"Repeat: +(.*{re.escape(words)}.*)", self.said)[1]]


class Command(Search):
    def script(self, code, *options):
        self.write({"shop.py": endings.ASK_IN_PYTHON + textwrap.dedent(code)})
        return [*SERVE, *options, "--", sys.executable, "-BS", "shop.py"]

    def test_finding_has_its_output_rule_recording_and_repeat_line(self):
        command = self.script("ask(); ask(); assert ask(), 'no' + ' metadata'")
        [finding] = self.search(command, code=1)["findings"]
        self.assertEqual((finding["fault"], finding["output"][-1]), (f"{LOST} #3", "AssertionError: no metadata"))
        self.outside(PROGRAM, "replay", finding["recording"])
        self.outside(*self.repeat_line("#3"), code=1)
        self.inside(self.script(f"control('add_rule', **{finding['rules'][0]}); ask(); ask(); assert ask()"), code=1)

    def test_hang_names_only_what_the_fault_has_caused_and_its_recording_is_whole(self):
        command = self.script("""
            for group in 'monitor', 'service':
                control('create_topic', name=group)
                control('write_records', topic=group, records=[{'value': 'a'}])
                control('add_client', name=group, kafka_consumer={'group': group, 'topics': [group]})
                control('poll', client=group, count=1)
                control('commit', client=group)
            control('write_records', topic='monitor', records=[{'value': 'b'}])
            control('any_faults')
            if not ask():
                control('write_records', topic='service', records=[{'value': 'b'}])
                while True: time.sleep(10)""")
        [finding] = self.search(command, f"--only={LOST} #1", code=6)["findings"]
        diagnosis, deliveries = " ".join(finding["timeline"]).split("deliveries:")
        self.assertIn("group service, service-0: received offset 0", deliveries)
        self.assertIn("The group service has made no progress", diagnosis)
        self.assertNotIn("monitor", diagnosis)
        self.assertIn("One fault causes it.", self.said)
        self.outside(PROGRAM, "report", finding["recording"])
        self.outside(PROGRAM, "replay", finding["recording"])
        self.assertIn("The group monitor has made no progress",
                      self.outside(PROGRAM, "inspect", "--story", finding["recording"]).stderr)

    def test_pass_says_what_it_covers_and_leaves_no_file(self):
        self.search(self.script("assert ask() or ask() or ask(); open('state', 'x')"), code=0)
        self.assertRegex(self.said, "(?s)1 of 1 test searched.*3 faults fired in 2 runs.*Nothing killed.*explore")
        self.assertEqual([*self.folder.glob("state"), *self.folder.glob("tmp/*")], [])

    def test_pass_says_that_peers_had_no_faults(self):
        self.search(self.script("ask()"), f"--peer={sys.executable} -BSm http.server --bind 127.0.0.1", code=0)
        self.assertIn("peers had no faults", self.said)

    def test_list_of_survived_faults_shrinks(self):
        [finding] = self.search(self.script("control('any_faults'); assert ask() or ask()"), code=1)["findings"]
        self.assertEqual(finding["fault"], f"{LOST} #1 + {LOST} #1")

    def test_only_the_marked_stretch_has_faults_also_after_a_reset(self):
        command = self.script("""
            assert ask(); control('any_faults'); ask(); control('reset'); ask(); assert ask()
            control('end_faults'); assert ask()""")
        self.inside(command)
        runs = {run["fault"]: run["verdict"] for run in self.search(command, code=1)["runs"] if not run["further"]}
        self.assertEqual(runs, {f"{LOST} in part 1 #1": "passed", f"{LOST} in part 2 #1": "passed",
                                f"{LOST} in part 2 #2": "test-fails"})
        self.search(command, f"--only={LOST} in part 2 #3", code=11)

    def test_lookup_of_an_administrative_request_is_spared(self):
        command = self.script("""
            assert ask()
            with socket.create_connection(('127.0.0.1', 9092)) as link:
                link.send(bytes([0,0,0,10, 0,16, 0,0, 0,0,0,1, 0,0])); link.recv(99)  # ListGroups
            ask()""")
        self.assertEqual(self.search(command, code=0)["runs"][0]["fault"], f"{LOST} #2")

    def test_branches_share_no_files(self):
        self.search(self.script("""
            import tempfile
            files = [tempfile.TemporaryFile(buffering=0), open('log', 'wb+', buffering=0)]
            os.mkdir('old'); os.symlink('log', 'link'); open('big', 'wb').write(bytes(5 << 20))
            for file in files: file.write(b'a')
            ask(); ask()
            for file in files:
                assert file.write(b'b') and file.seek(0) == 0 and file.read() == b'ab' and file.write(b'c')
            with open('big', 'rb+') as big: assert big.read(1) != b'x' and big.seek(0) == 0 and big.write(b'x')
            os.rmdir('old'); os.mkdir('new'); os.remove('link'); os.rename('log', 'new/log')
        """), "--jobs=1", code=0)

    def test_nothing_judged_is_no_pass(self):
        for code, options, text in (("", [], "No fault fired"), ("ask()", ["--clock=frozen"], "frozen clock"),
                                    ("ask(); control('any_faults')", [], "no client sends a request after")):
            self.search(self.script(code, *options), code=11)
            self.assertIn(text, self.said)
        self.search(self.script("ask(); assert 0, 'oh' * 2"), code=4)
        self.assertIn("ohoh", self.said)

    def test_flaky_test_is_no_finding_and_no_pass(self):
        self.search(self.script("assert ask()\n" + endings.projects.PYTHON["test_nap.py"] + "test_nap()"), code=11)
        self.assertIn("without faults under seed 2", self.said)

    def test_time_that_a_test_skips_is_no_hang(self):
        self.search(self.script("control('advance', ms=7_200_000); assert ask() or ask() or ask()"), code=0)

    def test_own_recording_and_the_replicated_log(self):
        self.search(self.script("assert ask()", "--record=run.wtj", "--log-kind=replicated"), code=1)

    def test_known_findings_and_shards(self):
        command = self.script("ask(); assert ask()")
        self.write({"known.json": json.dumps(self.search(command, code=1))})
        self.search(command, "--known=known.json", code=0)
        self.write({f"{n}.json": json.dumps(self.search(command, f"--shard={n}/2", code=None)) for n in (0, 1)})
        self.assertIn(f"--faults --only '{LOST} #2' -- ",
                      self.outside(PROGRAM, "explore", "--merge", "0.json", "1.json", code=1).stdout)
        self.search(self.script("assert ask(); assert ask()"), "--known=known.json", code=1)

    def test_mistakes_are_named(self):
        for option, text in (("--only=lose", f"looks like '{LOST} #1'"), ("--without=lose", "leaves no fault"),
                             ("--without=tea", "no fault begins with"), ("--seeds=2", "excludes"),
                             ("--known=none", "no such file"), ("--shard=2/2", "not a shard")):
            self.search(self.script("ask()"), option, code=2)
            self.assertIn(text, self.said)
        self.assertIn("requires --faults", self.inside(["true"], "--only=tea", code=2).stderr)

    def test_interrupt_reports_what_was_found_and_leaves_nothing(self):
        spin = "while :; do :; done"
        command = self.script(f"assert ask()\nask() or os.execlp('sh', 'sh', '-c', '{spin}')")
        with subprocess.Popen([PROGRAM, "test", DATE, "--faults", "--jobs=1", "--", *command],
                              cwd=self.folder, text=True, env=self.environment,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as search:
            next(line for line in search.stdout if line.startswith("seen"))
            while search.poll() is None and spin not in str(self.leftovers()):
                time.sleep(0.05)
            search.send_signal(signal.SIGINT)
            self.assertRegex(search.stdout.read(), f"(?s)Fault: +{LOST} #1.*1 left untried")
        self.assertEqual((search.returncode, self.leftovers()), (130, []))


class Frameworks(Search):
    def check_endings(self, *command, rule):
        result = self.search([*SERVE, "--", *command], code=6)
        verdicts = {re.search("[a-z]+$", run["topic"])[0]: run["verdict"] for run in result["runs"]}
        self.assertEqual(verdicts, {"asserts": "test-fails", "throws": "surfaced", "crashes": "test-fails",
                                    "hangs": "stuck", "retries": "passed"}, self.said)
        for pattern in (r"asserts fails at \S+:\d+: [^|]*?no\s+metadata", "crashes crashes", r"broken fails",
                        "5 of 7 tests searched", "sent no request.*quiet", f"(Rule|Inject): +{re.escape(rule)}",
                        "3 findings"):
            self.assertRegex(self.said, pattern)
        self.assertIn("1 fault: 0 passed", self.outside(*self.repeat_line("asserts: "), code=1).stdout)

    def test_pytest(self):
        self.write(endings.PYTHON)
        self.environment["PYTEST_DISABLE_PLUGIN_AUTOLOAD"] = "1"
        command = [python_with_pytest(), "-m", "pytest", "-x"]
        self.check_endings(*command, rule="wavetank.on(")
        for option, code in (("--seed=1", 4), ("--without=*broken", 0)):
            self.search([*SERVE, "--", *command, "-k", "retries or broken"], option, code=code)

    def test_shared_set_up_and_missing_results_are_judged(self):
        self.write({"conftest.py": endings.ASK_IN_PYTHON + textwrap.dedent("""
            import pytest
            @pytest.fixture(scope="session")
            def answers(): return ["tea"] if ask() else []
        """), "test_a.py": textwrap.dedent("""
            import pytest
            class Odd(Exception): exceptions = 1
            @pytest.mark.parametrize("number", [1, 2])
            def test_first(answers, number):
                if not answers: raise Odd
        """), "test_b.py": "def test_later(answers): assert answers[0] == 'tea'"})
        runs = self.search([*SERVE, "--", python_with_pytest(), "-m", "pytest"], "--without=*[2]", code=1)["runs"]
        self.assertEqual([run["verdict"] for run in runs], ["surfaced", "test-fails"])

    def test_error_that_go_reports_at_once_is_a_note(self):
        self.write({name: text.replace("time.Sleep(5 * time.Second);", "") for name, text in endings.GO.items()})
        self.search([*SERVE, "--", "go", "test", "-vet=off", "-run=asserts"], code=11)
        self.assertIn("does not retry", self.said)

    def test_google_test_below_ctest(self):
        self.write(endings.GOOGLE_TEST)
        self.outside("c++", "-s", "shop.cc", "-o", "shop", "-lgtest_main", "-lgtest")
        self.check_endings("ctest", rule='tank.inject({{"lose response to Metadata #1"}});')

    def test_catch2(self):
        self.write(endings.CATCH2)
        self.outside("sh", "-c",
                     "c++ shop.cc -o shop $(pkg-config --cflags --libs catch2-with-main || echo -lCatch2WithMain)")
        self.check_endings("./shop", "-r", "compact", "[till],[shop]", rule='tank.inject({{"lose resp')

    def test_pass_names_subtests_that_have_not_run(self):
        self.write(endings.SUBTESTS)
        self.outside("go", "test", "-vet=off", "-c")
        for command, reason in ((["./shop.test"], "subtests have skipped"),
                                (["node", "--test"], "subtests have skipped"),
                                (["./shop.test", "-test.run=Shop/typo"], "the filter matches no subtest")):
            self.search([*SERVE, "--", *command], code=0)
            self.assertIn(f"1 test not searched in full, because {reason}", self.said)
        self.search([*SERVE, "--", "./shop.test", "-test.run=Shop/tea"], code=0)
        self.assertNotIn("not searched", self.said)

    def test_go(self):
        self.write(endings.GO)
        self.check_endings("go", "test", "-vet=off", "-cover", "./...", rule="tank.On(")

    def test_go_below_make(self):
        self.write(endings.GO)
        self.outside("go", "test", "-vet=off", "-run=quiet")
        self.search([*SERVE, "--", "make"], "--only=Test_throws", code=11)
        self.assertIn("Test_throws skips", self.said)

    def test_node(self):
        self.write(endings.NODE)
        self.check_endings("node", "--test", "--test-reporter", "spec", rule="await tank.on(")

    def test_maven(self):
        self.write(endings.JAVA)
        self.check_endings("mvn", "-B", "test", rule="tank.on(")

    def test_gradle(self):
        self.write(endings.JAVA)
        self.outside("mvn", "-B", "-q", "test", "-Dtest=*#quiet")  # That fills the repository which Gradle reads.
        self.use_own_gradle_home()
        self.check_endings("gradle", "--offline", "test", rule="tank.on(")


class Pairs(Search):
    def setUp(self):
        super().setUp()
        self.source = (HERE / "pairs.py").read_text()
        self.write({"test_pairs.py": self.source})
        self.environment.update(PYTHONPATH=str(HERE.parents[1] / "packages/python"), PYTEST_DISABLE_PLUGIN_AUTOLOAD="1")
        self.pytest = [python_with_pytest(), "-Bm", "pytest", "-p", "wavetank.pytest_plugin"]

    def test_each_bug_shrinks_to_one_rule_that_fails_when_pasted(self):
        findings = self.search([*self.pytest, "-k", "bug"], code=1)["findings"]
        self.assertEqual(len({one["topic"] for one in findings if len(one["rules"]) == 1}), 5)
        for line in re.findall(r"Repeat: +(.*)\n +Rule:", self.said):
            self.assertIn("AssertionError", self.outside("bash", "-c", line, code=1).stdout)
        for test, rule in re.findall(r"--only '(\S+): .*\n +Rule: +(.*)\n(?! +Rule)", self.said):
            self.write({"test_pairs.py": self.source.replace("wavetank.any_faults()", rule)})
            self.assertIn("AssertionError", self.inside([*self.pytest, test], code=1).stdout)

    def test_twins_pass(self):
        self.search([*self.pytest, "-k", "twin"], code=0)

    def test_unchanged_test_is_excused_only_as_documented(self):
        self.write({"test_pairs.py": textwrap.dedent("""
            from confluent_kafka import Consumer, Producer, TopicPartition
            def test_once(wavetank):
                shop = Producer(wavetank.client_config())
                shop.produce("orders", "tea")
                shop.flush()
                assert len(wavetank.records("orders")) == 1
            def test_marked(wavetank):
                wavetank.any_faults()
                test_once(wavetank)
            def test_watermarks(wavetank):
                wavetank.create_topic("orders")
                wavetank.write("orders", "tea")
                audit = Consumer(wavetank.client_config(group="audit"))
                assert audit.get_watermark_offsets(TopicPartition("orders", 0), 9) == (0, 1)
        """)})
        faults = ["refuse Produce", "lose response to Produce", "retriable error to ListOffsets"]
        runs = self.search(self.pytest, *(f"--only={fault}" for fault in faults), code=1)["runs"]
        self.assertEqual([run["verdict"] for run in runs],
                         ["allowed", "test-fails", "redelivered", "test-fails", "not-judged"])
        self.assertIn("high watermark as the low one", runs[-1]["known_defect"])

    def test_reader_that_gives_up_is_a_finding_or_the_first_note(self):
        self.write({"test_pairs.py": textwrap.dedent("""
            import pytest
            from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition
            def send(wavetank, checks):
                errors = []
                shop = Producer(wavetank.client_config())
                shop.produce("orders", "tea", on_delivery=lambda error, _: error and errors.append(error))
                shop.flush()
                if checks and errors: raise KafkaException(errors[0])
            def receive(wavetank):
                audit = Consumer(wavetank.client_config(group="audit"))
                audit.assign([TopicPartition("orders", 0, 0)])
                if audit.poll(30) is None: raise TimeoutError
            @pytest.mark.parametrize("checks", [True, False], ids=["careful", "careless"])
            @pytest.mark.parametrize("marked", [True, False], ids=["marked", "plain"])
            def test_order(wavetank, marked, checks):
                wavetank.create_topic("orders")
                if marked: wavetank.any_faults()
                try: send(wavetank, checks)
                finally: wavetank.end_faults()
                receive(wavetank)
            def test_work_after_a_look(wavetank):
                wavetank.create_topic("orders")
                wavetank.any_faults()
                wavetank.records("orders")
                send(wavetank, True)
        """)})
        [finding] = self.search(self.pytest, "--only=refuse Produce #1", code=1)["findings"]
        self.assertRegex(finding["message"], r"marked-careless. throws .*TimeoutError")
        notes = re.findall(r"^    \S+::(\S+) throws .*\[refuse Produce #1\]$", self.said, re.MULTILINE)
        self.assertEqual(notes, ["test_order[plain-careless]", "test_order[marked-careful]",
                                 "test_order[plain-careful]", "test_work_after_a_look"])

    def test_cluster_with_sasl_and_acls_is_searched(self):
        self.write({"test_pairs.py": textwrap.dedent("""
            import pytest
            from confluent_kafka import KafkaError, Producer, admin
            @pytest.mark.parametrize("idempotent", [False, True], ids=["bug", "twin"])
            @pytest.mark.wavetank(topics=["orders", "wages"], arguments=[
                "--security-protocol=SASL_PLAINTEXT", "--sasl-user=admin:secret", "--sasl-user=shop:secret",
                "--set=authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "--set=super.users=User:admin"])
            def test_order(wavetank, idempotent):
                grant = admin.AclBinding("topic", "orders", "literal", "User:shop", "*", "write", "allow")
                owner = admin.AdminClient(wavetank.client_config())
                owner.create_acls([grant])[grant].result()
                wavetank.any_faults()
                shop = Producer({**wavetank.client_config(), "sasl.username": "shop", "enable.idempotence": idempotent})
                errors = {}
                for topic in ("orders", "wages"):
                    shop.produce(topic, "tea", on_delivery=lambda error, sent: errors.update({sent.topic(): error}))
                    shop.flush()
                assert errors["wages"].code() == KafkaError.TOPIC_AUTHORIZATION_FAILED
                assert errors["orders"] or len(wavetank.records("orders")) == 1
        """)})
        runs = self.search(self.pytest, "--only=crash broker at Produce #1", code=1)["runs"]
        self.assertEqual([run["verdict"] for run in runs], ["test-fails", "passed"])
        self.assertIn("duplicate", self.said)


if __name__ == "__main__":
    unittest.main()
