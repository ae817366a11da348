"""Env files. The values without a warning are those of `docker compose config` 5.5, unless a comment says otherwise."""

import json
import os
import resource
from unittest import main, mock

from program import ProgramTest, http


class EnvFiles(ProgramTest):
    def cluster_id(self, *lines):
        with mock.patch.dict(os.environ, OUTER="env", EMPTY=""):
            self.serve_config("KAFKA_NODE_ID=7", *lines, flags=["--strict"])
        return http("GET", self.ready["control"] + "/v1/status")[1]["cluster_id"]

    def start(self, name, text, code=0):
        (self.folder / name).write_text(text)
        return self.wavetank("serve", "--config", name, "--ready-file", "ready", "--", "true", code=code)

    def test_quotes_comments_and_placeholders(self):
        for written, value in (
            ('"west" # or "east"', "west"),
            ('"a"# b', "a"),
            ("a#b  # c", "a#b"),
            (r"'it\'s $OUTER'", "it's $OUTER"),
            (r'"a\" # \$OUTER"', 'a" # $OUTER'),
            ('"two\n# lines"', "two\n# lines"),
            ("a$ b$1", "a$ b$1"),
            ("${OUTER}-$OUTER-${NONE:-n${KAFKA_NODE_ID}}", "env-env-n7"),
            ("${EMPTY-a}.${EMPTY:-b}.${EMPTY+c}.${EMPTY:+d}.${NONE+e}.${OUTER:?f}", ".b.c...env"),
            # The adapters write a JAAS config like this, which Compose does not read.
            ('"user="a" password="b";"', 'user="a" password="b";'),
            ('"password="#b";"', 'password="#b";'),
        ):
            with self.subTest(written):
                self.assertEqual((value, ""), (self.cluster_id(f"CLUSTER_ID={written}"), self.log()))

    def test_a_path_of_windows_is_refused_only_in_a_properties_file(self):
        for written, value in (
            (r"C:\users\tom", r"C:\users\tom"),
            (r'"C:\users"', r"C:\users"),
            (r"a # in C:\users", "a"),
            (r"\u0041", "A"),
        ):
            with self.subTest(written):
                self.assertEqual((value, ""), (self.cluster_id(f"CLUSTER_ID={written}"), self.log()))
        self.assertIn("read as a broker.conf", self.start("a.env", "clusterName=west\nHOME=C:\\users"))
        self.assertIn("line 2: \\u must", self.start("a.properties", "node.id=1\nlog.dirs=C:\\users", code=2))

    def test_a_folder_with_a_last_backslash_swallows_no_setting(self):
        self.assertEqual("west", self.cluster_id("KAFKA_NUM_PARTITIONS=2 # not in C:\\", "CLUSTER_ID=west"))
        self.assertNotIn("is unknown", self.start("a", "DATA=C:\\kafka\\\nCLUSTER_ID=west"))
        self.assertEqual("aB=b", self.cluster_id("CLUSTER_ID=a\\", "B=b"))
        self.assertIn("broker.conf:2: CLUSTER_ID continues after a backslash", self.log())

    def test_a_name_alone_takes_the_environments_value(self):
        with mock.patch.dict(os.environ, CLUSTER_ID="shop"):
            self.assertEqual("shop", self.cluster_id("CLUSTER_ID"))

    def test_a_doubtful_value_stays_and_is_named_without_failing_a_strict_run(self):
        for written, said in (
            ("${NONE}", "${NONE}"),
            ("${NONE:?secret}", "${NONE}"),
            ("a$secret", "names no variable"),
            ("a$$secret", "$$"),
            ('"secret', "no closing quote"),
            ("${OUTER", "placeholder"),
        ):
            with self.subTest(written):
                self.assertEqual(written, self.cluster_id(f"CLUSTER_ID={written}", 'KAFKA_NUM_PARTITIONS="2"'))
                self.assertIn(said, self.log().partition("broker.conf:2: CLUSTER_ID ")[2])
                self.assertNotIn("secret", self.log())

    def test_a_refusal_names_the_placeholder(self):
        self.assertIn("${NONE}, which has no value", self.start("a.env", "KAFKA_NUM_PARTITIONS=${NONE}", code=2))

    def test_a_file_of_pulsar_is_told_from_a_broker_conf(self):
        setting = "brokerDeduplicationEnabled"
        for name, text, brokers, is_doubted in (
            ("a", f'PULSAR_MEM="-Xms1g -Xmx1g"\n{setting}="true"', 1, False),
            ("a", f"export {setting}=true", 1, False),
            ("a.env", f"{setting}=${{NONE:-true}}", 1, False),
            ("a.conf", f"{setting}=true", 3, False),
            ("a.env", f"{setting}=true", 3, True),
            ("a", f"PULSAR_MEM=a\n{setting}=true\nnum.partitions=2", 3, True),
        ):
            with self.subTest(name=name, text=text):
                self.assertEqual(is_doubted, "read as a broker.conf" in self.start(name, text))
                self.assertEqual(brokers, len(json.loads((self.folder / "ready").read_text())["brokers"]))

    def test_placeholders_cannot_fill_the_memory_or_the_stack(self):
        self.assertIn(
            "more than 4 MiB", self.start("a.env", "KAFKA_NODE_ID=1\nTWICE=a\n" + "TWICE=$TWICE$TWICE\n" * 60, code=2)
        )
        self.assertIn("placeholder", self.start("a.env", "KAFKA_NODE_ID=1\nA=" + "${NONE:-" * 50_000 + "}" * 50_000))

    def test_the_time_is_linear_in_the_number_of_variables(self):
        def cpu_s(count):
            before_s = resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime
            self.start("a.env", "KAFKA_NODE_ID=1\n" + "".join(f"KAFKA_{number}=\n" for number in range(count)))
            return resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime - before_s

        self.assertLess(cpu_s(40_000), 30 * cpu_s(4_000))


if __name__ == "__main__":
    main()
