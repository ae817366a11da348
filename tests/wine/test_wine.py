"""The program and the installed library for Windows, beside the program and the clients of Linux."""
import contextlib
import json
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
import urllib.request
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests/interop"))
from clients import Python  # noqa: E402 (It needs the path above.)

BUILD = Path(os.environ["WT_BUILD_DIR"])
WINDOWS = ("wine", BUILD / "bin/wavetank.exe")
LINUX = (os.environ["WT_REFERENCE"],)
READER = b"""#include <stdio.h>
int main(void) {
  puts(fopen("data.jsonl", "r") ? "open" : "failed");
  fflush(stdout);
  getchar();
}"""


class InFolder(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="Grüße 日本 ")))

    def output_of(self, *command, code=0, **options):
        done = subprocess.run(command, capture_output=True, check=False, **{"cwd": self.folder, **options})
        self.assertEqual(code, done.returncode, (done.stdout + done.stderr).decode(errors="replace"))
        return done.stdout.decode()

    def error_of(self, *command, code=1):
        done = subprocess.run(command, capture_output=True, check=False, cwd=self.folder)
        self.assertEqual(code, done.returncode, done.stderr)
        return done.stderr.decode()

    @contextlib.contextmanager
    def serving(self, *options):
        with subprocess.Popen([*WINDOWS, "serve", *options], cwd=self.folder, stdin=subprocess.PIPE,
                              stdout=subprocess.PIPE, env={**os.environ, "WAVETANK_STOP_ON_INPUT": "1"}) as server:
            yield json.loads(server.stdout.readline())
        self.assertEqual(0, server.returncode)

    def check_replays(self, recording):
        here, there = (json.loads(self.output_of(*program, "replay", "--json", recording))
                       for program in (LINUX, WINDOWS))
        self.assertTrue(here["equal"] and here["complete"] and there["equal"])
        self.assertEqual(here["hash"], there["hash"])


class Program(InFolder):
    def test_scenarios_and_recordings_move_between_systems(self):
        text = (ROOT / "scenarios/zombie_producer.textproto").read_bytes()
        (self.folder / "ü 日.textproto").write_bytes(text.replace(b"\n", b"\r\n"))
        for program in (LINUX, WINDOWS):
            self.output_of(*program, "run", "--record", "ä 本.wtj", "ü 日.textproto")
            self.check_replays("ä 本.wtj")
        self.output_of(*WINDOWS, "fmt", "ü 日.textproto")
        self.output_of(*WINDOWS, "report", "ä 本.wtj", "-o", "ö 語.html")
        self.assertIn("<html", (self.folder / "ö 語.html").read_text())
        self.assertEqual(*(self.output_of(*program, "convert", "ä 本.wtj") for program in (LINUX, WINDOWS)))

    def test_fuzzing_gives_the_hash_of_linux(self):
        self.assertEqual(*(json.loads(self.output_of(*program, "fuzz", "--seeds", "10", "--json"))["hash"]
                           for program in (LINUX, WINDOWS)))

    def test_data_outlives_a_server(self):
        with self.serving("--data", "ä 本.jsonl", "--topic", "orders") as addresses:
            with urllib.request.urlopen(addresses["control"]) as page:
                self.assertIn(b"<html", page.read())
            self.output_of(*WINDOWS, "serve", "--data", "ä 本.jsonl", code=4)
            port = addresses["control"].rpartition(":")[2]
            for option in ("--port", "--control-port"):
                self.assertIn("Address already in use", self.error_of(*WINDOWS, "serve", option, port))
        self.assertIn('"orders"', self.output_of(*WINDOWS, "serve", "--data", "ä 本.jsonl", "--", WINDOWS[1], "dump"))
        self.assertEqual(["ä 本.jsonl"], [path.name for path in self.folder.iterdir()])

    def test_data_is_saved_while_another_program_reads_it(self):
        self.output_of("x86_64-w64-mingw32-gcc", "-xc", "-", "-o", "reader.exe", input=READER)
        (self.folder / "data.jsonl").touch()
        with subprocess.Popen(["wine", "./reader.exe"], cwd=self.folder, stdin=subprocess.PIPE,
                              stdout=subprocess.PIPE) as reader:
            self.assertEqual(b"open", reader.stdout.readline().strip())
            self.output_of(*WINDOWS, "serve", "--data", "data.jsonl", "--topic", "late", "--", "cmd", "/c", "exit")
        self.assertIn('"late"', self.output_of(*LINUX, "serve", "--data", "data.jsonl", "--", *LINUX, "dump"))
        self.assertEqual({"data.jsonl", "reader.exe"}, {path.name for path in self.folder.iterdir()})

    def test_data_is_kept_beside_a_file_whose_reader_forbids_writing(self):
        (self.folder / "data.jsonl").touch()
        program = self.output_of("winepath", "-w", WINDOWS[1]).strip()
        (self.folder / "held.cmd").write_text(f'"{program}" serve --data data.jsonl --topic late <data.jsonl')
        self.assertIn("another program has it open", self.error_of("wine", "cmd", "/c", "held.cmd", code=4))
        (kept,) = self.folder.glob("data.jsonl.wavetank-*")
        self.assertIn('"late"', kept.read_text())

    def test_wildcards_and_paths_that_begin_with_two_backslashes(self):
        for name in ("ä.textproto", "b.textproto"):
            shutil.copy(ROOT / "scenarios/zombie_producer.textproto", self.folder / name)
        folder = "\\\\?\\" + self.output_of("winepath", "-w", self.folder).strip()
        for path in ("*.textproto", folder):
            self.assertEqual(2, self.output_of(*WINDOWS, "run", "--json", path).count('"hash"'))
        self.output_of(*WINDOWS, "run", "c*.textproto", code=4)
        self.output_of(*WINDOWS, "serve", "--data", folder + "\\data.jsonl", "--topic", "t", "--", "cmd", "/c", "exit")
        self.assertIn('"t"', (self.folder / "data.jsonl").read_text())

    def test_a_command_for_cmd_keeps_its_quotes(self):
        self.assertIn('"a b"', self.output_of(*WINDOWS, "serve", "--", "cmd", "/c", 'echo "a b"').splitlines())

    def test_a_missing_folder_for_temporary_files_is_named(self):
        program = self.output_of("winepath", "-w", WINDOWS[1]).strip()
        (self.folder / "gone.cmd").write_text(
            f'set TMP=C:\\gone\n"{program}" serve --security-protocol SSL -- cmd /c exit')
        self.assertIn("TMP=C:\\gone", self.error_of("wine", "cmd", "/c", "gone.cmd"))

    def test_a_batch_file_gets_its_arguments_and_the_addresses(self):
        (self.folder / "my suite.cmd").write_bytes(b"@echo %1 %KAFKA_BOOTSTRAP_SERVERS%\r\n@exit 7\r\n")
        self.assertIn('"a & b" 127.0.0.1:', self.output_of(*WINDOWS, "serve", "--", "my suite", "a & b", code=7))
        self.output_of(*WINDOWS, "serve", "--", "no-such-command", code=127)


class Clients(InFolder):
    def test_both_protocols_survive_a_failover(self):
        client = Python(str(ROOT / "tests/wine"), "confluent-kafka==2.16.2", "pulsar-client==3.13.0").prepare("wine")
        for protocol in ("PLAINTEXT", "SSL"):
            with self.subTest(protocol):
                with self.serving("--topic", "orders", "--record", "run.wtj", "--security-protocol", protocol) as ready:
                    ca = [self.output_of("winepath", ready["tls_ca"]).strip()] if protocol == "SSL" else []
                    self.output_of(*client, json.dumps(ready), *ca)
                self.check_replays("run.wtj")


class Example(InFolder):
    def test_the_simulator_example_passes_with_the_installed_library(self):
        example, prefix = ROOT / "examples/cpp-simulator", self.folder / "prefix"
        shutil.copytree(BUILD / "bin", prefix / "bin", ignore=shutil.ignore_patterns("*.exe", "libwavetank*"))
        self.output_of("cmake", "--install", BUILD, "--prefix", prefix)
        self.output_of("cmake", "-G", "Ninja", "-S", example, "--toolchain", ROOT / "cmake/ports/windows.cmake",
                       f"-DCMAKE_PREFIX_PATH={prefix};{BUILD}/tests/wine/packages")
        self.output_of("ninja", "-j", "1")
        printed = self.output_of("wine", self.folder / "simulator_test.exe", cwd=example,
                                 env={**os.environ, "WINEPATH": f"Z:{prefix}/bin"})
        self.assertIn("All tests passed", printed)


if __name__ == "__main__":
    unittest.main()
