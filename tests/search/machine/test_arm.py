"""Virtual time on aarch64. `./dev port arm` builds what these tests need, and WT_BUILD_DIR has the build for x86-64."""
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from arm_guest import CHECKOUT, PORTS, Guest
from machine import HERE, PROGRAM

sys.path.append(str(CHECKOUT / "tests/interop"))

import clients

SERVICES = HERE.parent / "process"
WORK = PORTS / "arm-work"
IN_CONTAINER = shlex.join(["python3", "-BS", str(HERE / "restrict.py"), "docker"])
TEST = "wavetank test --date=2040-05-01"
PROBE = f"{TEST} --allow no-test"
EXPLORE = ["wavetank", "explore", "--brokers=1", "--set=offsets.topic.num.partitions=1",
           "--repeats=0"]
FOUND = 5
LOCK_IN_C = """#include <stdatomic.h>
atomic_int lock;
int main(void) { return !atomic_compare_exchange_strong(&lock, &(int){0}, 1); }"""


def build_go(source, folder, program, level="v8.0"):
    subprocess.run(["go", "build", "-o", program, source], cwd=folder, check=True,
                   env={**os.environ, "GOARCH": "arm64", "CGO_ENABLED": "0", "GOARM64": level})


class InGuest(unittest.TestCase):
    machine = ()

    @classmethod
    def setUpClass(cls):
        cls.guest = Guest(*cls.machine)
        cls.addClassCleanup(cls.guest.close)

    def new_folder(self):
        WORK.mkdir(exist_ok=True)
        folder = Path(tempfile.mkdtemp(dir=WORK))  # The guest would remember an earlier folder of the same name.
        folder.chmod(0o755)
        self.addCleanup(shutil.rmtree, folder)
        return folder

    def output_of(self, text, code=0, folder=None):
        """The text runs below the part of Docker's profile that matters, in a copy of the folder."""
        if folder:
            text = f"rm -rf work; cp -R {shlex.quote(str(folder))} work; cd work; {text}"
        ended, output = self.guest.run(f"{IN_CONTAINER} bash -c {shlex.quote(text)}")
        self.assertEqual(ended, code, output)
        return output

    def repeated(self, text, **options):
        first, *later = (self.output_of(text, **options) for _ in range(3))
        self.assertEqual(later, [first, first])
        return first

    def check_basics(self):
        probes = "process_probe chance && process_probe_static chance && process_probe address"
        self.repeated(f"{PROBE} -- sh -c '{probes}'", folder=self.new_folder())
        self.assertIn("60\n", self.output_of(f"{PROBE} -- process_probe counter"))
        code = "for _ in 'ab': block = bytearray(bytes(300000)); assert not any(block); block[:] = b'x' * 300000"
        self.output_of(f"{PROBE} -- python3 -Sc {shlex.quote(code)}")

    def lose_updates_in_go(self, seeds, level="v8.0"):
        folder = self.new_folder()
        build_go(SERVICES / "locks/lost_update.go", folder, "lost_update", level)
        output = self.output_of(f"run_inside 1 {seeds} ./lost_update", folder=folder)
        self.assertEqual(output.count("=== exit 0"), seeds, output)
        return output


class Examples(InGuest):
    def test_catch2(self):
        output = self.repeated(f"RC_PARAMS='max_success=2 max_size=4' {TEST} -- catch2_example --durations yes")
        self.assertIn("All tests passed", output)

    def test_pytest(self):
        settings = f"PYTHONPATH={shlex.quote(str(CHECKOUT / 'packages/python'))} WAVETANK_PROGRAM=$(type -p wavetank)"
        output = self.repeated(f"{settings} {TEST} -- python3 -m pytest -p wavetank.pytest_plugin -sv --durations=0",
                               folder=CHECKOUT / "examples/python")
        self.assertRegex(output, r"= \d+ passed in")


class Findings(InGuest):
    def repeat_line_of_x86(self, folder, *options, path=""):
        """The last option names the fault. Returns the command with the options of the Repeat line in its place."""
        done = subprocess.run([*EXPLORE, *options], cwd=folder, capture_output=True, text=True, check=False,
                              env={**os.environ, "PATH": f"{PROGRAM.parent}:{path}:{os.environ['PATH']}"})
        self.assertEqual(done.returncode, FOUND, done.stdout + done.stderr)
        return shlex.join([*EXPLORE, *options[:-1]]) + re.search(r"Repeat:( .*)", done.stdout)[1]

    def test_python_with_postgres(self):
        folder = self.new_folder()
        shutil.copytree(CHECKOUT / "examples/python", folder, dirs_exist_ok=True)
        schema = (folder / "schema.sql").rename(folder / "corrected.sql").read_text()
        (folder / "schema.sql").write_text(re.sub(r",\s*UNIQUE.*", "", schema))
        python = clients.Python(str(HERE), "confluent-kafka", "psycopg2-binary").prepare("arm")[0]
        line = self.repeat_line_of_x86(
            folder, "--postgres", "--prepare=psql -f schema.sql", "--load=payments=payments.txt",
            "--service=python3 ledger.py", "--check=psql -Atc 'SELECT item FROM ledger'",
            "--only=kill before OffsetCommit payments by ledger #1", path=os.path.dirname(python))
        self.assertRegex(self.output_of(line, FOUND, folder), r"(?s)CHECK-DIFFERS.*\+ tea")
        self.output_of(f"mv corrected.sql schema.sql; {line}", 0, folder)

    def test_go(self):
        folder = self.new_folder()
        [program] = clients.Go(str(SERVICES / "go")).prepare("process_go")
        shutil.copy(program, folder / "billing")
        (folder / "orders").write_text("1\n2\n3\n")
        line = self.repeat_line_of_x86(folder, "--load=orders=orders", "--topic=invoices",
                                       "--service=./billing buffer faulty",
                                       "--only=billing: SIGTERM after receiving records #1")
        build_go(".", os.path.dirname(program), folder / "billing")
        self.assertIn("LOST", self.output_of(line, FOUND, folder))
        self.output_of(line.replace("buffer faulty", "buffer correct"), 0, folder)


class Processes(InGuest):
    def test_the_library(self):
        # Under emulation the search of one twin takes about five minutes.
        code, output = self.guest.run("process_tests --order decl --durations yes '~[.]~[billing],[gdb]'", limit_s=7200)
        self.assertEqual(code, 0, output)

    def test_go_switches_at_its_locks(self):
        totals = [int(line) for line in self.lose_updates_in_go(20).splitlines() if line.isdigit()]
        self.assertLess(min(totals), 150)

    def test_the_report_names_the_locks_at_which_no_thread_switches(self):
        self.assertIn("no lock was found", self.lose_updates_in_go(1, "v8.1"))
        for option, is_named in ("-moutline-atomics", False), ("-mno-outline-atomics", True):
            folder = self.new_folder()
            subprocess.run(["aarch64-linux-gnu-gcc", "-O2", "-static", option, "-xc", "-"], input=LOCK_IN_C, text=True,
                           cwd=folder, check=True)
            self.assertEqual("built without them" in self.output_of("run_inside 1 1 ./a.out", folder=folder), is_named)

    def test_addresses_repeat_without_a_limit_for_the_stack(self):
        self.repeated(f"ulimit -s unlimited && {PROBE} -- process_probe address")


class NewestKernelAndProcessor(InGuest):
    machine = ("unstable", "arm64", "max,pauth-impdef=on")

    def test_basics(self):
        self.check_basics()

    def test_chance_is_off_or_hidden(self):
        self.assertIn("signs=1 rng=1 id=1", self.output_of("process_probe features"))
        for probe in "process_probe", "process_probe_static":
            self.assertIn("signs=0 rng=0 id=0 frequency=1000000000\n",
                          self.output_of(f"{PROBE} -- env {probe} features"))


class LargePages(InGuest):
    machine = ("trixie", "arm64-16k")

    def test_basics(self):
        self.assertEqual(self.output_of("python3 -Sc 'import mmap; print(mmap.PAGESIZE)'"), "16384\n")
        self.check_basics()
        self.lose_updates_in_go(1)


class OldProcessor(InGuest):
    machine = ("trixie", "arm64", "cortex-a72")

    def test_the_report_says_that_threads_do_not_switch_at_locks(self):
        self.assertIn("this processor lacks them", self.lose_updates_in_go(1))


class OldKernel(InGuest):
    machine = ("bookworm",)

    def test_it_is_refused(self):
        output = self.output_of(f"{PROBE} -- process_probe counter", code=125)
        self.assertIn("cannot trap the processor's counter, which on aarch64 came with Linux 6.12", output)


if __name__ == "__main__":
    # CTest does not run this file, so it prints the count that .ci/run adds up.
    result = unittest.main(exit=False).result
    failed, skipped = len(result.failures) + len(result.errors), len(result.skipped)
    print(f"{max(0, result.testsRun - failed - skipped)} passed, {failed} failed, {skipped} skipped")
    raise SystemExit(not result.wasSuccessful())
