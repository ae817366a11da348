"""Wavetank inside a project that has settings of its own. Only a few small C files are compiled."""
import json
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
CMAKE = os.environ.get("CMAKE", "cmake")


class Subproject(unittest.TestCase):
    def cmake(self, *arguments):
        done = subprocess.run([CMAKE, *map(str, arguments)], capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stderr

    def configure(self, before, *options):
        """Returns the warnings."""
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.source = Path(folder.name)
        self.build = self.source / "build"
        (self.source / "own.cc").write_text("int own() { return 0; }\n")
        (self.source / "CMakeLists.txt").write_text(f"""cmake_minimum_required(VERSION 4.4)
            project(user CXX)
            {before}
            add_subdirectory("{ROOT}" wavetank)
            install(FILES own.cc TYPE LIB)""")
        return self.cmake("-S", self.source, "-B", self.build, "-G", "Unix Makefiles",
                          "-DCMAKE_EXPORT_COMPILE_COMMANDS=ON", *options)

    def link_command(self, target):
        return (self.build / f"wavetank/harness/CMakeFiles/{target}.dir/link.txt").read_text()

    def test_the_project_and_wavetank_keep_their_own_settings(self):
        self.configure("""add_library(warnings INTERFACE)
                          link_libraries(warnings)
                          add_compile_options(-fno-exceptions)""",
                       "-DCMAKE_INSTALL_PREFIX=/usr", "-DCMAKE_BUILD_TYPE=Debug", "-DCMAKE_DEBUG_POSTFIX=d",
                       "-DCMAKE_INTERPROCEDURAL_OPTIMIZATION=ON", "-DWT_INSTALL=OFF")
        prefix = self.source / "prefix"
        self.cmake("--install", self.build, "--prefix", prefix)
        self.assertEqual([file for file in prefix.rglob("*") if file.is_file()], [prefix / "lib/own.cc"])
        self.assertIn("-soname,libwavetank.so.", self.link_command("wavetank_shared"))
        self.assertNotIn("-fuse-ld=lld", self.link_command("wavetank_shared"))
        commands = json.loads((self.build / "compile_commands.json").read_text())
        command = next(one["command"] for one in commands if "wt_embed" in one["command"])
        self.assertGreater(command.rfind("-fexceptions"), command.rfind("-fno-exceptions"))

    def test_the_library_is_installed_with_the_project_without_moving_its_files(self):
        self.configure("", "-DCMAKE_INSTALL_PREFIX=/usr")
        self.assertRegex((self.build / "cmake_install.cmake").read_text(), r'PREFIX}/lib" TYPE FILE FILES .*own.cc')
        self.assertRegex((self.build / "wavetank/harness/cmake_install.cmake").read_text(),
                         r'PREFIX}/lib" TYPE SHARED_LIBRARY')

    def test_the_program_is_built_only_for_a_target_that_depends_on_it(self):
        for dependency in ("", "add_dependencies(tests wavetank::program)"):
            self.configure(f"add_library(wavetank INTERFACE)\nadd_custom_target(tests)\n{dependency}")
            rules = (self.build / "CMakeFiles/Makefile2").read_text()
            self.assertNotRegex(rules, r"harness/all: .*(wt_tools|wavetank_program)")
            self.assertEqual(bool(dependency),
                             "tests.dir/all: wavetank/harness/CMakeFiles/wavetank_program.dir" in rules)
            self.assertIn("bin/wavetank ", self.link_command("wavetank_program"))

    def test_only_the_program_needs_protobuf(self):
        self.configure("", "-DCMAKE_DISABLE_FIND_PACKAGE_Protobuf=ON")
        done = subprocess.run([CMAKE, "--build", self.build, "--target", "wavetank_program"], capture_output=True,
                              text=True, check=False)
        self.assertRegex(done.stderr, "wavetank::program needs .*libprotobuf-dev")

    def test_the_projects_own_re2_is_used(self):
        warnings = self.configure("""add_library(own_re2 STATIC own.cc)
                                     add_library(re2::re2 ALIAS own_re2)""")
        self.assertIn("CMAKE_POSITION_INDEPENDENT_CODE", warnings)
        self.assertIn("libown_re2.a", self.link_command("wavetank_shared"))
        self.assertNotIn("libre2", self.link_command("wavetank_shared"))

    @unittest.skipUnless(shutil.which("clang++-22") and shutil.which("gcc"), "It needs two compilers.")
    def test_the_compilers_of_c_and_cxx_may_differ(self):
        self.configure("", "-DCMAKE_CXX_COMPILER=clang++-22", "-DCMAKE_C_COMPILER=gcc")
        self.cmake("--build", self.build, "--target", "wt_shim")


if __name__ == "__main__":
    unittest.main()
