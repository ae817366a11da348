"""The soname of the library changes whenever the layout of a public type does, and that of the C library never.

Arguments: the library, the object file of public_types.cc, cmake and the C compiler.
"""
import os
import pathlib
import platform
import re
import shlex
import subprocess
import sys
import tempfile
import unittest

import layout
from released import HERE, PROGRAM, ROOT

LIBRARY, OBJECT, CMAKE, C_COMPILER = sys.argv[1:5]


def output_of(*command, **variables):
    return subprocess.run(command, capture_output=True, text=True, check=True, env={**os.environ, **variables}).stdout


class Library(unittest.TestCase):
    maxDiff = None

    @unittest.skipUnless(platform.machine() == "x86_64", "the layouts are those of x86-64")
    def test_the_layout_is_that_of_the_soname(self):
        soname = re.search(r"SONAME.*\[(.*)\]", output_of("readelf", "-d", LIBRARY))[1]
        now = layout.layout_of(OBJECT)
        self.assertIn("offset wavetank::Replay::complete 1", now)
        if found := layout.problems(soname, now):
            self.fail("\n".join(found))

    def test_every_public_header_is_looked_at(self):
        included = re.findall(r'#include "wavetank/(.*)"', (HERE / "public_types.cc").read_text(encoding="utf-8"))
        folder = ROOT / "include" / "wavetank"
        texts = "".join((folder / name).read_text(encoding="utf-8") for name in included)
        included += re.findall(r'#include ["<]wavetank/(.*)[">]', texts)
        included += ["api.h"]  # Its structs are converted in the header, and never reach the library.
        included.append("rapidcheck.h")  # It declares no type.
        included += ["catch2.h", "gtest.h"]  # Their listeners are compiled into the user's program alone.
        self.assertEqual({str(header.relative_to(folder)) for header in folder.rglob("*.h")} - set(included), set())


class CLibrary(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        scratch = tempfile.TemporaryDirectory()
        cls.addClassCleanup(scratch.cleanup)
        cls.prefix = pathlib.Path(scratch.name)
        output_of(CMAKE, "--install", pathlib.Path(PROGRAM).parents[1], "--prefix", cls.prefix,
                  "--component", "wavetank")
        cls.lib = next(cls.prefix.rglob("libwavetank.so")).parent

    def test_a_foreign_function_interface_loads_it(self):
        script = "import ctypes, sys; print(ctypes.CDLL(sys.argv[1]).wt_end_advance(None))"
        self.assertEqual(output_of(sys.executable, "-c", script, self.lib / "libwavetank-c.so.1"), "-1\n")

    def test_a_c_program_needs_only_the_soname_that_stays(self):
        flags = output_of("pkg-config", "--cflags", "--libs", "wavetank-c",
                          PKG_CONFIG_LIBDIR=str(self.lib / "pkgconfig"))
        program = self.prefix / "program"
        output_of(C_COMPILER, ROOT / "tests/consumer/project/main.c", *shlex.split(flags), "-o", program)
        self.assertEqual(re.findall(r"NEEDED.*\[(.*wavetank.*)\]", output_of("readelf", "-d", program)),
                         ["libwavetank-c.so.1"])
        self.assertEqual(output_of(program), "consumer: linked from C\n")

    def test_it_has_every_c_function_and_nothing_of_cpp(self):
        def symbols(name):
            return {line.split()[-1] for line in output_of("nm", "-D", "--defined-only", self.lib / name).splitlines()}

        functions = {name for name in symbols("libwavetank.so") if name.startswith("wt_")}
        self.assertEqual({name for name in symbols("libwavetank-c.so") if "wt_" in name or "wavetank" in name},
                         functions)


class Rule(unittest.TestCase):
    BEFORE = ["size wavetank::A 8", "offset wavetank::A::x 0", "offset wavetank::A::y 4", "value wavetank::E::on 1"]

    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name)
        (self.folder / "so.1.txt").write_text("\n".join([layout.RELEASED, *self.BEFORE]), encoding="utf-8")

    def changed(self, old, new):
        return [line.replace(old, new) for line in self.BEFORE]

    def test_a_released_layout_cannot_change_or_be_recorded_anew(self):
        for now in [self.changed("A 8", "A 16"), self.changed("y 4", "y 6"), self.changed("on 1", "on 2"),
                    [*self.BEFORE, "offset wavetank::A::in_padding 7"]]:
            self.assertIn("Raise the minor version", layout.problems("so.1", now, self.folder)[0])
            self.assertIn("Raise the minor version", layout.record("so.1", now, self.folder))

    def test_new_types_and_enumerators_keep_the_soname(self):
        now = [*self.BEFORE, "size wavetank::B 4", "offset wavetank::B::x 0", "value wavetank::E::off 2"]
        self.assertEqual(layout.problems("so.1", now, self.folder), [])

    def test_an_unreleased_layout_must_be_recorded(self):
        for now in [self.BEFORE, self.changed("A 8", "A 16")]:
            self.assertIn("record_layout", layout.problems("so.2", now, self.folder)[0])
            self.assertEqual(layout.record("so.2", now, self.folder), "")
            self.assertEqual(layout.problems("so.2", now, self.folder), [])


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
