"""Whole test programs with campaigns: how they end, whether they repeat, and a team's tools."""
import json
import re
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
sys.path.append(str(ROOT / "tests/deterministic"))
from inside import BUILD, DATE, PROGRAM, Inside  # noqa: E402

TESTS = str(BUILD / "bin/own_code_tests")
LIBRARY = [f"-I{ROOT}/include", f"-L{BUILD}/harness", f"-Wl,-rpath,{BUILD}/harness", "-lwavetank"]
SERVE = [PROGRAM, "serve", "--topic", "orders", "--"]
REFUSAL = "refuse Produce #1"
MARKED_LINE = (HERE / "shop.cc").read_text().split("The tests look")[0].count("\n") + 1


class Endings(Inside):
    def test_a_run_that_ends_the_program_is_named(self):
        for way, code in ("blocks", 1), ("sleeps", 1), ("exits", 1), ("aborts", 134):
            self.environment["WAY"] = way
            said = self.outside(TESTS, "ends badly", code=code).stderr
            self.assertIn(f'run_with(program, {{{{"{REFUSAL}"}}}}, "{way}");', said)
            self.assertEqual("has not returned" in said, way in ("blocks", "sleeps"), said)

    def test_a_stall_that_catch2_has_counted_fails_its_run(self):
        said = self.outside(str(BUILD / "bin/own_code_asserting"), code=1).stdout
        for words in "ok: 0", "A known defect: librdkafka never fetches", '{{"retriable error to OffsetFetch #1"}}':
            self.assertIn(words, said)

    def test_the_program_lists_its_tests_without_the_scheduler(self):
        self.environment["WAVETANK_PROGRAM"] = "/nowhere"
        self.assertEqual(self.outside(TESTS, "--list-tags", code=None).stderr, "")
        done = self.outside(TESTS, "A check on a worker*", code=1)
        self.assertIn("WAVETANK_PROGRAM", done.stderr)
        self.assertIn("no.scheduler", done.stdout)


class Repeats(Inside):
    def test_a_seed_prints_the_same_in_20_runs(self):
        outputs = set()
        for _ in range(20):
            done = self.outside(TESTS, "*offsets apart*")
            outputs.add(re.sub(r"-\w{6}\.wtj", "", done.stdout + done.stderr))
        self.assertEqual(len(outputs), 1, outputs)
        self.assertIn("Falsifiable", outputs.pop())


class Tools(Inside):
    def build_shop(self, compiler, *flags):
        if not shutil.which(compiler):
            self.skipTest(f"it needs {compiler}")
        self.outside(compiler, "-std=c++23", f"-I{ROOT}", *flags, "-c", HERE / "shop.cc")
        self.outside(compiler, *flags, "shop.o", "-lrdkafka++", "-o", "shop")

    def search(self, *options):
        return self.inside([*SERVE, "./shop"], "--faults", *options, code=11)  # A refusal gives only a note.

    def failures_by_gcov(self):
        files = json.loads(self.outside("gcov", "--stdout", "--json-format", "shop.o").stdout)["files"]
        (self.folder / "shop.gcda").unlink()
        lines = next(one["lines"] for one in files if one["file"].endswith("shop.cc"))
        return next(line["count"] for line in lines if line["line_number"] == MARKED_LINE)

    def failures_by_llvm_cov(self):
        profiles = list(self.folder.glob("data/*.profraw"))
        self.outside("llvm-profdata-22", "merge", *profiles, "-o", "all.profdata")
        shutil.rmtree(self.folder / "data")
        shown = self.outside("llvm-cov-22", "show", "shop", "-instr-profile=all.profdata").stdout
        return int(re.search(r"\| *(\d+)\|.*The tests look", shown)[1])

    def check_counts(self, failures):
        self.outside(BUILD / "bin/own_code_shop_campaign", self.folder / "shop")
        self.assertEqual(failures(), 2 + 2)  # A run with a new command is played twice.
        for _ in range(2):
            self.search("--only", REFUSAL)
        self.assertEqual(failures(), 2)

    def test_gcov_adds_up(self):
        self.build_shop("g++", "--coverage")
        self.check_counts(self.failures_by_gcov)

    def test_llvm_cov_adds_up(self):
        if not shutil.which("llvm-cov-22"):
            self.skipTest("it needs llvm-cov-22")
        self.environment["LLVM_PROFILE_FILE"] = "data/shop.profraw"
        self.build_shop("clang++-22", "-fprofile-instr-generate", "-fcoverage-mapping")
        self.check_counts(self.failures_by_llvm_cov)

    @unittest.skipUnless(shutil.which("gdb"), "it needs gdb")
    def test_gdb_stops_in_the_failing_run(self):
        self.build_shop("g++", "-g")
        gdb = f"--debugger=gdb -batch -ex 'break shop.cc:{MARKED_LINE}' -ex c -ex kill"
        done = self.search("--only", REFUSAL, gdb)
        self.assertRegex(done.stderr, r"Breakpoint \d, .*Shop::dr_cb")
        self.environment["WAY"] = "aborts"
        gdb = "--debugger=gdb -batch -ex 'break end_badly' -ex c -ex kill"
        done = self.outside(PROGRAM, "test", DATE, gdb, "--", TESTS, "ends badly", code=None)
        self.assertRegex(done.stdout + done.stderr, r"Breakpoint \d, .*end_badly")


class Bridge(Inside):
    def test_three_mistakes_are_found_and_the_correct_bridge_passes(self):
        if not shutil.which("micromamba"):
            self.skipTest("it needs micromamba")
        clients = BUILD / "conda/clients"
        if not (clients / "installed").exists():
            subprocess.run(["micromamba", "create", "-qy", "-p", clients, "-c", "conda-forge", "--file",
                            ROOT / "tools/lint/conda.txt"], check=True)
            (clients / "installed").touch()
        self.outside("c++", "-std=c++23", f"-I{ROOT}", "-idirafter", clients / "include", HERE / "bridge_test.cc",
                     ROOT / "tests/catch_main.cc", *LIBRARY, "-lrapidcheck", clients / "lib/libpulsar.so",
                     clients / "lib/librdkafka++.so", f"-Wl,-rpath,{clients}/lib,--allow-shlib-undefined",
                     "-o", "bridge")
        self.inside(["./bridge", "[planted]"])
        self.environment["RC_PARAMS"] += " max_success=1000"
        self.assertIn("passed 1000 tests", self.inside(["./bridge", "[correct]"]).stderr)


if __name__ == "__main__":
    unittest.main()
