"""Programs that were linked against an earlier release meet the installed files of this one.

Each is linked against a stand-in with that release's soname and symbols. Arguments: cmake, the C compiler and the C++
compiler.
"""
import os
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile
import unittest

import layout
from released import PROGRAM, ROOT, TIMEOUT_S, promised

CMAKE, C_COMPILER, CPP_COMPILER = sys.argv[1:4]
C_PROGRAM = ROOT / "tests/consumer/project/main.c"
C_FUNCTIONS = "".join(f"void {name}(void) {{}}\n" for name in promised("symbols") if name.startswith("wt_"))
# The program passes a struct whose layout the library no longer has.
CPP_INTERFACE = """namespace wavetank { inline namespace v1 {
struct Options { long seed = 1; };
struct Cluster { explicit Cluster(const Options&); };
} }
"""
CPP_LIBRARY = CPP_INTERFACE + "wavetank::Cluster::Cluster(const Options&) {}\n"
CPP_PROGRAM = CPP_INTERFACE + """extern "C" int puts(const char*);
int main() { puts("main"); wavetank::Cluster cluster({}); }
"""


def run(*command, check=True, **variables):
    return subprocess.run([str(part) for part in command], capture_output=True, text=True, check=check,
                          timeout=TIMEOUT_S, env={**os.environ, **variables})


def install(prefix):
    run(CMAKE, "--install", pathlib.Path(PROGRAM).parent.parent, "--prefix", prefix, "--component", "wavetank")
    return next(prefix.rglob("libwavetank.so")).parent


def dynamic_names(file, kind):
    return re.findall(rf"\({kind}\).*\[(.*)\]", run("readelf", "--dynamic", file).stdout)


class Linked(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        scratch = tempfile.TemporaryDirectory()
        cls.addClassCleanup(scratch.cleanup)
        cls.scratch = pathlib.Path(scratch.name)
        cls.lib = install(cls.scratch / "prefix")
        cls.present = dynamic_names(cls.lib / "libwavetank.so", "SONAME")[0]
        cls.former = sorted({file.stem for file in layout.FOLDER.iterdir()} - {cls.present})

    def source(self, name, text):
        (self.scratch / name).write_text(text, encoding="utf-8")
        return self.scratch / name

    def link(self, compiler, soname, library_source, *arguments):
        """Returns a program that needs `soname` and looks for it in the installed folder."""
        stand_in, program = self.scratch / "stand_in.so", self.scratch / "program"
        run(compiler, "-shared", "-fPIC", f"-Wl,-soname,{soname}", library_source, "-o", stand_in)
        run(compiler, f"-I{ROOT}/include", *arguments, stand_in, f"-Wl,-rpath,{self.lib}", "-o", program)
        self.assertIn(soname, dynamic_names(program, "NEEDED"))
        return program

    def test_a_c_program_of_every_former_release_works(self):
        self.assertEqual(self.former[:2], ["libwavetank.so.0.1", "libwavetank.so.0.2"])
        for soname in self.former:
            for options in [["-pie", "-fPIE", "-Wl,-z,now"], ["-no-pie", "-Wl,-z,lazy"]]:
                with self.subTest(soname=soname, options=options):
                    program = self.link(C_COMPILER, soname, self.source("c.c", C_FUNCTIONS), C_PROGRAM, *options)
                    self.assertEqual(run(program).stdout, "consumer: linked from C\n")

    def test_a_cpp_program_of_a_former_release_is_told_to_be_compiled_again(self):
        for soname in self.former:
            for options in [["-pie", "-fPIE", "-Wl,-z,now"], ["-no-pie", "-Wl,-z,lazy"]]:
                with self.subTest(soname=soname, options=options):
                    program = self.link(CPP_COMPILER, soname, self.source("cpp.cc", CPP_LIBRARY),
                                        self.source("main.cc", CPP_PROGRAM), *options)
                    ended = run(program, check=False)
                    self.assertEqual((ended.returncode, ended.stdout), (127, ""))
                    self.assertIn(f"{program} uses the C++ interface of {soname}", ended.stderr)

    def test_a_foreign_function_interface_loads_every_name(self):
        script = "import ctypes, sys; sys.exit(ctypes.CDLL(sys.argv[1]).wt_end_advance(None) != -1)"
        for soname in [*self.former, "libwavetank-c.so.1"]:
            with self.subTest(soname=soname):
                self.assertEqual(run(sys.executable, "-c", script, self.lib / soname, check=False).returncode, 0)

    def test_a_new_c_program_needs_only_the_soname_that_stays(self):
        flags = run("pkg-config", "--cflags", "--libs", "wavetank-c", PKG_CONFIG_LIBDIR=str(self.lib / "pkgconfig"))
        program = self.scratch / "program"
        run(C_COMPILER, C_PROGRAM, *shlex.split(flags.stdout), "-o", program)
        self.assertEqual([name for name in dynamic_names(program, "NEEDED") if "wavetank" in name],
                         ["libwavetank-c.so.1"])
        self.assertEqual(run(program).stdout, "consumer: linked from C\n")

    def test_the_c_library_has_every_c_function_and_nothing_of_cpp(self):
        def symbols(name):
            return {line.split()[-1] for line in run("nm", "-D", "--defined-only", self.lib / name).stdout.splitlines()}

        functions = {name for name in symbols("libwavetank.so") if name.startswith("wt_")}
        self.assertEqual({name for name in symbols("libwavetank-c.so") if "wt_" in name or "wavetank" in name},
                         functions)

    def test_installing_leaves_a_former_release_in_place(self):
        prefix = self.scratch / "prefix"
        link, kept = self.lib / self.former[-1], self.source("former_release", "the former release")
        self.addCleanup(install, prefix)
        self.addCleanup(link.unlink)
        link.unlink()
        link.symlink_to(kept)
        install(prefix)
        self.assertEqual(link.read_bytes(), b"the former release")


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
