"""A user's sanitizers and debug flags meet a library that was compiled without them: test_sanitized.py PREFIX."""
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
PREFIX = Path(sys.argv.pop(1)).resolve()
LIBRARIES = next(PREFIX.rglob("libwavetank.so")).parent
WAVETANK = [f"-I{PREFIX}/include", f"-L{LIBRARIES}", f"-Wl,-rpath,{LIBRARIES}", "-lwavetank"]
# Each flag, with the word that names it in the message. The last stands for libc++, which few machines have.
OTHER_STANDARD_LIBRARIES = {"-D_GLIBCXX_DEBUG": "GLIBCXX_DEBUG", "-D_GLIBCXX_USE_CXX11_ABI=0": "GLIBCXX_USE_CXX11_ABI",
                            "-D_LIBCPP_VERSION=190000": r"libc(\+\+|xx)"}


class UsersFlags(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def run_command(self, *command, **variables):
        inherited = {name: value for name, value in os.environ.items() if not name.endswith("SAN_OPTIONS")}
        return subprocess.run(command, cwd=self.folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              env={**inherited, "WAVETANK_RECORDINGS": str(self.folder), **variables}, timeout=300)

    def succeed(self, *command, **variables):
        done = self.run_command(*command, **variables)
        self.assertEqual(done.returncode, 0, done.stdout)
        return done.stdout

    def build_tests(self, sanitizers, *objects):
        self.succeed("g++", "-std=c++20", "-g1", f"-fsanitize={sanitizers}", "-fno-sanitize-recover=undefined",
                     HERE / "user_test.cc", HERE.parent / "fetched/threads_test.cc", *objects, *WAVETANK, "-lrdkafka",
                     "-lgtest_main", "-lgtest", "-o", "tests")

    def cases(self, pattern):
        cases, suite = [], ""
        for line in self.succeed("./tests", "--gtest_list_tests", f"--gtest_filter={pattern}").splitlines():
            if line.startswith(" "):
                cases.append(suite + line.split()[0])
            else:
                suite = line
        self.assertTrue(cases)
        return cases

    def test_thread_sanitizer_reports_only_the_users_races(self):
        self.succeed("gcc", "-c", HERE / "c11_threads.c")
        self.build_tests("thread", "c11_threads.o")
        # Debian's librdkafka is not instrumented either, and has reports without any cluster.
        (self.folder / "librdkafka.txt").write_text("called_from_lib:librdkafka.so\n", encoding="utf-8")
        for case in self.cases("-Racy.*"):
            with self.subTest(case):
                self.succeed("./tests", f"--gtest_filter={case}",
                             TSAN_OPTIONS="suppressions=librdkafka.txt" if "RealClient" in case else "")
        for case in self.cases("Racy.*"):
            with self.subTest(case):
                self.assertRegex(self.run_command("./tests", f"--gtest_filter={case}").stdout,
                                 r"(?s)ThreadSanitizer: data race.*#0 [^\n]*user_test\.cc")

    def test_address_and_undefined_behaviour_sanitizers_report_nothing(self):
        self.build_tests("address,undefined")
        self.assertNotIn("Sanitizer", self.succeed("./tests", "--gtest_filter=-Racy.*"))

    def test_another_standard_library_is_named(self):
        # It calls nothing whose symbol would tell the standard libraries apart.
        (self.folder / "main.cc").write_text("#include <wavetank/cluster.h>\nint main() { wavetank::Cluster tank; }\n")
        for flag, word in OTHER_STANDARD_LIBRARIES.items():
            with self.subTest(flag):
                done = self.run_command("g++", "-O2", "-Wl,--gc-sections", flag, "main.cc", *WAVETANK)
                self.assertNotEqual(done.returncode, 0)
                self.assertRegex(done.stdout, f"(?i){word}.*build.wavetank")

    def test_a_library_with_the_same_flags_is_accepted(self):
        (self.folder / "main.cc").write_text("#include <wavetank/types.h>\nint main() {}\n")
        for flag in OTHER_STANDARD_LIBRARIES:
            with self.subTest(flag):
                compiler = ["g++", "-Wall", "-Wextra", "-Werror", flag, f"-I{ROOT}/include"]
                self.succeed(*compiler, "-shared", "-fPIC", "-fvisibility=hidden", "-o", "libsame.so",
                             f"-Wl,--version-script={ROOT}/cmake/wavetank.map",
                             ROOT / "harness/embed/api/standard_library.cc")
                self.succeed(*compiler, "main.cc", "./libsame.so")
                self.succeed("./a.out")


if __name__ == "__main__":
    unittest.main()
