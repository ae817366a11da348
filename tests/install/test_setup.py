"""What ./dev and CMake choose on other distributions. Small scripts play each machine, so nothing is installed."""

import json
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

import follow
from debian_root import ROOT

TOOLS = "awk bash cat cksum cut dirname env grep mkdir mktemp realpath rm sed sort tail touch tr true uname"
INSTALL = 'echo "ran ${0##*/} $*"; echo 1_83 >"$PLAY/boost"'
READY = {
    "id": "echo 1000",
    "sudo": 'exec "$@"',
    "protoc": "echo libprotoc 25.1",
    "pkg-config": "echo 20240722",
    "g++": 'case "$(cat)" in *BOOST*) cat "$PLAY/boost" ;; esac',
    "dev/bin/wavetank": "",
    "cmake": 'echo cmake version 4.4.1; echo "$*" >>"$PLAY/configured"',
    "ninja": 'echo "wavetank: $*"',
    "python3": 'echo "Python 3.14.3 $*"',
}
APT = {
    "dpkg-query": "",
    "apt-get": f'[ "$1" = install ] || exit 0; {INSTALL}',
    "apt-cache": """shift
for name; do sed -n "s/^$name \\(.*\\)/$name:\\n  Candidate: \\1/p" "$PLAY/offers"; done""",
}
DNF = {"dnf": f'if [ "$1" = install ]; then {INSTALL}; else echo "$6 1.83.0"; fi'}
CONDA = 'echo "ran ${0##*/} $*"; mkdir "$5"'


class Machine(unittest.TestCase):
    def machine(self, programs, boost="1_74", offers=""):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.play = Path(folder.name)
        (self.play / "dev/bin").mkdir(parents=True)
        for tool in TOOLS.split():
            (self.play / tool).symlink_to(shutil.which(tool))
        for name, text in (READY | programs).items():
            (self.play / name).write_text(f"#!/bin/sh\n{text}\n")
            (self.play / name).chmod(0o755)
        for name, text in {"boost": boost, "offers": offers + "\n", "configured": ""}.items():
            (self.play / name).write_text(text)

    def call(self, *command, code=0, **variables):
        done = subprocess.run(
            command,
            env=dict.fromkeys(("PATH", "PLAY", "WT_BUILD_ROOT"), self.play) | variables,
            text=True,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            check=False,
        )
        self.assertEqual(code, done.returncode, done.stdout)
        self.assertNotIn("not found", done.stdout)
        return done.stdout + (self.play / "configured").read_text()

    def dev_run(self, **options):
        return self.call(ROOT / "dev", "run", "--once", **options)

    def test_a_machine_that_can_build_keeps_its_compiler_and_may_warn(self):
        self.machine(APT | {"clang++-22": "exit 1"}, boost="1_100", offers="clang-22 1:22.1.8")
        said = self.dev_run()
        self.assertNotIn("ran ", said)
        self.assertIn("-DWT_WERROR=OFF -DCMAKE_CXX_COMPILER=g++ -DCMAKE_C_COMPILER=gcc ", said)
        self.assertIn("CXX names 'clang++-22'", self.dev_run(code=1, CXX="clang++-22"))

    def test_an_old_compiler_hides_no_library(self):
        old = 'case "$(cat)" in *__GNUC__*) exit 1 ;; *BOOST*) cat "$PLAY/boost" ;; esac'
        self.machine({"g++": old, "c++": old}, boost="1_85")
        self.assertIn("missing: g++ 16 or later.", self.dev_run(code=1))

    def test_the_first_package_that_is_new_enough_is_installed_and_hinted(self):
        for manager, offers, package in (
            (APT, "libboost-dev 1.83.0.2+b2", "libboost-dev"),
            (DNF, "", "boost-devel"),
            (APT, "libboost-dev 2:1.74.0.3\nlibboost1.81-dev 1.81.0-5", "libboost1.81-dev"),
        ):
            self.machine(manager, offers=offers)
            self.assertIn(f" install {package}\n", self.hint())
            self.assertRegex(self.dev_run(), rf"ran \S+ install .* {package}\s")

    def test_apt_as_a_tool_on_fedora_is_not_its_package_manager(self):
        for dpkg_query, package in (("exit 1", "boost-devel"), ("", "libboost-dev")):
            self.machine(DNF | APT | {"dpkg-query": dpkg_query}, offers="libboost-dev 1.83")
            self.assertIn(f" install {package}\n", self.hint())
            self.assertRegex(self.dev_run(), rf"ran \S+ install .* {package}\s")

    def hint(self):
        script = self.play / "hint.cmake"
        script.write_text(
            f'include("{ROOT}/cmake/WavetankHints.cmake")\nwt_install_hint(hint boost)\nmessage("${{hint}}")'
        )
        return self.call(shutil.which("cmake"), "-P", script)

    def test_conda_forge_serves_an_old_system_a_user_without_root_and_an_unknown_system(self):
        for programs, offers, conda in (
            (APT, "libboost-dev 1.74.0.3ubuntu7", "micromamba"),
            ({}, "", "conda"),
            (APT | {"sudo": "exit 1"}, "libboost-dev 1.83", "mamba"),
        ):
            self.machine(programs, offers=offers)
            self.assertEqual("sudo" not in programs, "environment.yml" in self.hint())
            said = self.dev_run(code=1)
            self.assertIn("missing: boost 1.81 or later.", said)
            self.assertNotRegex(said, "ran |--preset")
            self.machine(programs | {conda: CONDA}, offers=offers)
            self.assertRegex(
                self.dev_run(), rf"(?s)ran {conda} env create .* environment.yml.*PREFIX_PATH=\S+/conda-forge"
            )
            self.assertNotRegex(self.dev_run(), "ran |dev: ")

    def test_an_outdated_environment_without_conda_is_named(self):
        self.machine(APT | {"micromamba": CONDA})
        self.dev_run()
        (self.play / "micromamba").unlink()
        self.dev_run()
        (self.play / "conda-forge/.packages").write_text("of an earlier environment.yml")
        self.assertRegex(self.dev_run(code=1), r"environment.yml has changed.*\n.* delete \S+/conda-forge")

    def test_a_system_without_archives_and_dpkg_gets_the_other_packages(self):
        self.machine(DNF | dict.fromkeys(("node", "npm", "mvn"), "") | {"javac": "echo javac 25.0.3"})
        self.assertRegex(
            self.call(ROOT / "dev", "package", "--quick"), "bin/wavetank .* program library python node java go\n"
        )
        self.assertIn("Dockerfile", self.call(ROOT / "dev", "package", "--quick", "deb", code=1))

    def test_an_old_jdk_is_replaced_or_else_the_java_package_is_left_out(self):
        programs = APT | dict.fromkeys(("node", "npm", "mvn"), "")
        programs["javac"] = 'if [ -e "$PLAY/jdk" ]; then echo javac 25.0.5; else echo javac 21.0.9; fi'
        programs["apt-get"] = '[ "$1" = install ] || exit 0; echo "ran apt-get $*"; touch "$PLAY/jdk"'
        self.machine(programs, boost="1_83", offers="default-jdk-headless 2:1.21-76\nopenjdk-25-jdk-headless 25.0.5+8")
        said = self.call(ROOT / "dev", "package", "--quick")
        self.assertRegex(said, r"(?s)ran apt-get install [^\n]* openjdk-25-jdk-headless .* python node java go ")
        self.machine(programs, boost="1_83", offers="default-jdk-headless 2:1.17-74")
        said = self.call(ROOT / "dev", "package", "--quick")
        self.assertRegex(said, r"(?s)'java' needs jdk 25 or later.* python node go ")


class Files(unittest.TestCase):
    def test_conda_forge_and_vcpkg_are_asked_for_every_library(self):
        conda = (ROOT / "environment.yml").read_text()
        vcpkg = json.loads((ROOT / "vcpkg.json").read_text())["dependencies"]
        libraries = re.findall(r"(?m)^(\S+) +library +\S+ +(\S+)", (ROOT / "cmake/packages.txt").read_text())
        self.assertTrue(libraries)
        for name, minimum in libraries:
            self.assertRegex(conda, rf"- (lib)?{name}\S*" + ("" if minimum == "-" else f" >={minimum}\n"))
            self.assertIn("boost-json" if name == "boost" else name, vcpkg)

    def test_the_readme_and_the_dockerfile_can_be_followed(self):
        for script in (follow.readme(is_fedora=False)[0], follow.readme(is_fedora=True)[0], follow.dockerfile()):
            subprocess.run(["bash", "-nc", script], check=True)
            self.assertRegex(script, r"(?s)\./dev package --quick.*pip install.*wavetank (test|explore) ")


if __name__ == "__main__":
    unittest.main()
