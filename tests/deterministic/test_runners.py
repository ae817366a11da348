"""No runner's cache may answer for a seed, however the runner is started."""
import re
import shlex
import shutil
import time
import unittest

import projects
from inside import PROGRAM, Inside, python_with_pytest


class Runners(Inside):
    # At a far date, a tool that runs inside would take its whole cache for stale.
    def today(self, command, *options, **expected):
        return self.outside(PROGRAM, "test", *options, "--", *command, **expected)

    def check_row(self, *command, counts="1 test passed, 0 skipped"):
        line = shlex.join(map(str, command))
        self.write({"Makefile": f"check:\n\t{line}\n", "check.sh": f"set -e\nenv COLOUR=no {line}\necho done\n"})
        self.outside(*command)
        self.assertIn(counts, self.today(command, "--seeds=1").stderr)
        for start in (command, ["make", "check"], ["sh", "check.sh"]):
            with self.subTest(start=start[0]):
                self.outside(*start)
                found = self.today(start, "--seeds=2", code=None)
                self.assertRegex(found.stderr, "(?s)Seed 2 fails, after 1 seed passed.*failed again", found.stdout)
                again = self.repeat(found.stderr, found.returncode)
                self.assertIn(projects.FAILURE, again.stdout + again.stderr)


class Go(Runners):
    def test_row(self):
        self.write(projects.GO)
        self.environment["GOFLAGS"] = "-vet=off"
        self.check_row("go", "test", "./...", counts="1 Go package tested")

    def test_flags_of_the_user_keep_their_effect(self):
        self.write({f"shop/{name}": text for name, text in projects.GO.items()})
        for words in (["test", "-C", "shop"], ["-C=shop", "test"]):
            self.assertIn(projects.FAILURE, self.today(["go", *words], "--seed=2", code=1).stdout)
        for flags, words in (("-count=2", []), ("", ["-count=2"])):
            command = ["env", f"GOFLAGS=-vet=off {flags}", "go", "-C", "shop", "test", "-v", *words, "."]
            self.assertIn("2 tests passed", self.today(command, "--seeds=1").stderr)
        self.write({"settings": "GOFLAGS=-vet=off -count=2\n"})
        command = ["env", "-uGOFLAGS", f"GOENV={self.folder}/settings", "go", "-C", "shop", "test", "-v", "."]
        self.assertIn("2 tests passed", self.today(command, "--seeds=1").stderr)
        command = ["go", "-C", "shop", "test", "-run=None", "."]
        self.assertIn("found none", self.today(command, "--seeds=1", code=11).stderr)

    def test_warning_passes_a_tool_that_hides_the_output(self):
        self.write({"go.mod": "module shop\n", "shop_test.go": """package shop
            import ("net"; "testing")
            func TestShop(t *testing.T) { if _, err := net.Dial("tcp", "db:5432"); err != nil { t.Skip() } }"""})
        said = self.today(["go", "test", "./..."], code=11).stderr
        self.assertIn("warning: The command looked up the host 'db'", said)


class Others(Runners):
    def test_node(self):
        self.write(projects.NODE)
        self.check_row("node", "--test")

    def test_pytest(self):
        self.write(projects.PYTHON)
        self.check_row(python_with_pytest(), "-Bm", "pytest")

    def test_google_test_and_ctest(self):
        self.write(projects.GOOGLE_TEST)
        self.outside("c++", "nap.cc", "-o", "nap", "-lgtest_main", "-lgtest")
        self.check_row("./nap")
        self.check_row("ctest", "--output-on-failure")

    def test_catch2(self):
        self.write(projects.CATCH2)
        self.outside("c++", "nap.cc", "-o", "nap")
        self.check_row("./nap")


class Cargo(Runners):
    def test_row(self):
        self.write(projects.CARGO)
        self.check_row("cargo", "test", "--offline")

    def test_edit_is_seen_after_a_build_inside(self):
        self.write(projects.CARGO)
        self.today(["env", "cargo", "test", "--offline", "--lib"])
        time.sleep(0.05)
        self.write({"src/lib.rs": "#[test] fn sum() { assert_eq!(1 + 1, 3); }"})
        self.outside("cargo", "test", "--offline", "--lib", code=101)

    def test_build_script_runs_outside_and_an_own_runner_stays(self):
        outside = 'fn main() { assert!(!std::path::Path::new("/proc/wavetank").exists()); }'
        self.write({**projects.CARGO, "build.rs": outside})
        for words in (["--config", "net.offline=true", "t"], ["test", "--config=net.offline=true", "--", "nap"]):
            self.assertIn(projects.FAILURE, self.today(["cargo", *words], "--seed=2", code=101).stdout)
        (self.folder / "build.rs").unlink()
        self.write({".cargo/config.toml": "[target.'cfg(unix)']\nrunner = 'echo own'"})
        self.assertRegex(self.today(["cargo", "test", "--offline", "--lib"], "--allow=no-test").stdout, "^own ")


class Maven(Runners):
    def setUp(self):
        super().setUp()
        self.write(projects.JAVA)

    def test_row(self):
        self.check_row("mvn", "-B", "test")

    def test_old_surefire_is_named(self):
        self.assertIn("Surefire 2.22.2 is not supported",
                      self.today(["mvn", "-B", "test", "-Dsurefire=2.22.2"], code=None).stderr)

    def test_class_in_real_time_is_named_beside_a_simulated_one(self):
        unforked = """<executions><execution><goals><goal>test</goal></goals>
            <configuration><forkCount>0</forkCount><test>Loose</test></configuration></execution></executions>"""
        version = "${surefire}</version>"
        self.write({"pom.xml": projects.JAVA["pom.xml"].replace(version, version + unforked),
                    "src/test/java/Loose.java": "class Loose { @org.junit.jupiter.api.Test void runs() {} }"})
        said = self.today(["mvn", "-B", "test"], "--seeds=1", code=11).stderr
        self.assertIn("in real time, without a seed: Loose.", said)


class Gradle(Runners):
    def setUp(self):
        super().setUp()
        self.write(projects.JAVA)
        self.outside("mvn", "-B", "-q", "test")  # That fills the repository which Gradle reads.
        self.use_own_gradle_home()

    def test_row(self):
        self.check_row("gradle", "--offline", "test")

    def test_task_with_a_program_runs_inside_or_is_named(self):
        self.write({"build.gradle": """tasks.register('year', Exec) { commandLine 'date', '+year %Y' }
                                       tasks.register('check') { dependsOn 'year' }"""})
        self.assertIn("year 2040", self.inside(["gradle", "--offline", "check"], "--real-files").stdout)
        self.assertIn(":year runs in real time", self.inside(["gradle", "--offline", "check"]).stdout)

    def test_wrapper_filters_and_reports_with_both_junits(self):
        self.write({"gradlew": f'#!/bin/sh\nexec {shutil.which("gradle")} --offline "$@"\n',
                    "src/test/java/ShopTest.java": """public class ShopTest {
              @org.junit.Test @org.junit.jupiter.api.Test public void breaks() { throw new AssertionError(); }
              @org.junit.Test @org.junit.jupiter.api.Test public void opens() throws Exception {
                Thread.sleep(60000);
                System.out.println("at " + java.time.Instant.now() + " " + System.getenv("shop.name") + " "
                                   + java.io.File.createTempFile("till", null));
              }
            }"""})
        (self.folder / "gradlew").chmod(0o755)
        for flag in ("--configuration-cache", "-Pjunit4"):
            command = ["./gradlew", flag, "test", "--tests", "ShopTest.opens"]
            runs = [self.inside(command, "--isolated", "--seed=3") for _ in range(2)]
            [line] = {re.search("at 2040-05-01T00:01.* corner /wavetank/.*", done.stdout)[0] for done in runs}
            self.assertNotIn("wavetank: warning", runs[0].stderr)
            self.assertIn(line, (self.folder / "build/test-results/test/TEST-ShopTest.xml").read_text())
        self.assertIn("No test has run", self.judged(["./gradlew", "testClasses"], code=125).stderr)


if __name__ == "__main__":
    unittest.main()
