"""No command destroys a file, a failed write names its cause, and a secured cluster keeps its control API close."""

import json
import os
import resource
import shutil
import signal
import socket
import unittest

from test_data import ROOT, SAMPLE, Scratch, dump_of, serve, wavetank

SCENARIO = ROOT / "scenarios" / "incidents_of_a_zombie.textproto"


def with_full_disk():
    signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
    resource.setrlimit(resource.RLIMIT_FSIZE, (0, 0))


class Outputs(Scratch):
    def setUp(self):
        super().setUp()
        self.recording = self.folder / "run.wtj"
        self.assertEqual(wavetank("run", "--record", self.recording, SCENARIO).returncode, 0)

    def test_no_output_replaces_a_file_of_another_kind(self):
        kinds = {"a dump": dump_of().encode("utf-16"), "an export of records": SAMPLE.read_bytes(),
                 "a recording": self.recording.read_bytes(), "a scenario": SCENARIO.read_bytes()}
        file = self.folder / "file"
        with serve() as cluster:
            commands = {"a recording": ["serve", "--record", file, "--", "true"],
                        "a dump": ["dump", cluster.addresses["control"], "-o", file],
                        "a scenario": ["convert", self.recording, "-o", file],
                        "a ready file": ["serve", "--ready-file", file, "--", "true"],
                        "a report": ["report", self.recording, "-o", file],
                        "a JUnit report": ["explore", "--merge", self.folder / "none", "--junit", file]}
            for output, command in commands.items():
                for kind, contents in kinds.items():
                    with self.subTest(output=output, kind=kind):
                        file.write_bytes(contents)
                        done = wavetank(*command)
                        if kind == output:
                            self.assertEqual(done.returncode, 0, done.stderr)
                        else:
                            self.assertIn(f"it is {kind}, which would be lost", done.stderr)
                            self.assertEqual((done.returncode != 0, file.read_bytes()), (True, contents))
        self.assertEqual(sorted(self.folder.iterdir()), [file, self.recording])

    def test_an_export_is_known_in_the_forms_that_a_shell_gives_it(self):
        file = self.folder / "file"
        for contents in (b"% Auto-selecting Consumer mode\n" + SAMPLE.read_bytes(), b"CreateTime:17\tk\ttea\n"):
            file.write_bytes(contents)
            self.assert_refused(1, "it is an export of records", "serve", "--record", file, "--", "true")

    def test_a_search_that_cannot_start_removes_only_an_earlier_report(self):
        file = self.folder / "file"
        for contents, stays in (("my notes", True), ("<testsuites/>", False)):
            file.write_text(contents)
            self.assertEqual((wavetank("explore", "--junit", file, "--nonsense").returncode, file.exists()), (2, stays))

    def test_data_takes_only_a_dump(self):
        file = self.folder / "file"
        for contents in (SAMPLE.read_bytes(), b'{"type":"record","topic":"t"}', b"notes", self.recording.read_bytes()):
            file.write_bytes(contents)
            self.assert_refused(4, "Give it to --load", "serve", "--data", file, "--", "true")
            self.assertEqual(file.read_bytes(), contents)

    def test_a_failed_write_names_its_cause_and_leaves_the_former_file(self):
        file = self.folder / "file"
        for command in (["report", self.recording, "-o", file], ["convert", self.recording, "-o", file],
                        ["serve", "--ready-file", file, "--", "true"], ["fmt", file]):
            file.write_text('name:  "former"')
            done = wavetank(*command, preexec_fn=with_full_disk)
            self.assertIn("File too large", done.stderr)
            self.assertEqual((done.returncode != 0, file.read_text()), (True, 'name:  "former"'))

    def test_a_start_that_fails_leaves_the_former_recording(self):
        former = shutil.copy(self.recording, self.folder / "former")
        with socket.create_server(("127.0.0.1", 0)) as taken:
            done = wavetank("serve", "--brokers", 1, "--port", taken.getsockname()[1], "--record", former, "--", "true")
        self.assertEqual((done.returncode, former.read_bytes()), (1, self.recording.read_bytes()))

    @unittest.skipIf(os.environ.get("WT_SANITIZE"), "UBSan needs a free descriptor to read an object's type")
    def test_a_lack_of_descriptors_gets_a_message(self):
        for limit in range(6, 25):
            done = wavetank("serve", "--brokers", 1, "--", "true",
                            preexec_fn=lambda most=limit: resource.setrlimit(resource.RLIMIT_NOFILE, (most, most)))
            self.assertTrue(done.returncode == 0 or (done.returncode > 0 and "open files" in done.stderr), done)

    def test_the_recording_of_a_long_run_has_its_end(self):
        variables = {**os.environ, "WAVETANK_RECORDINGS": self.folder}
        with serve("--exit-with-parent", "--topic", "t", env=variables) as cluster:
            for _ in range(12):
                cluster.write("x" * 900_000)
            cluster.write("the end")
            path = cluster.call("/v1/commands/keep_recording", {"name": "long"})["path"]
        result = json.loads(wavetank("replay", "--json", path).stdout)
        self.assertEqual((result["equal"], result["complete"]), (True, True))
        with serve("--resume", path) as cluster:
            self.assertEqual(cluster.kcat("-C", "-e", "-o", "12", "-t", "t"), b"the end\n")


class Control(unittest.TestCase):
    def test_a_secured_cluster_keeps_it_on_loopback_unless_its_port_is_asked_for(self):
        login = ["--security-protocol", "SASL_PLAINTEXT", "--sasl-user", "ann:hers"]
        for flags, is_open in (([], True), (login, False), (["--security-protocol", "SSL"], False),
                               ([*login, "--control-port", 0], True)):
            with serve("--listen", "0.0.0.0", "--advertise", "localhost", *flags) as cluster, socket.socket() as probe:
                port = int(cluster.addresses["control"].rpartition(":")[2])
                self.assertEqual(probe.connect_ex(("127.0.0.2", port)) == 0, is_open, flags)
                self.assertIn("topics", cluster.call("/v1/topics"))


if __name__ == "__main__":
    unittest.main()
