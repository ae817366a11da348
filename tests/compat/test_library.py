"""The shared library keeps its symbols, and its soname changes whenever the layout of a public type does.

Arguments: the library, and the object file of public_types.cc.
"""
import pathlib
import platform
import re
import subprocess
import sys
import tempfile
import unittest

import layout
from released import HERE, ROOT, gone

LIBRARY, OBJECT = sys.argv[1:3]


def output_of(*command):
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout


class Library(unittest.TestCase):
    maxDiff = None

    def test_no_exported_symbol_is_gone(self):
        rows = [line.split(" ", 2) for line in output_of("nm", "-DC", "--defined-only", LIBRARY).splitlines()]
        # A weak function is a template that this build has not inlined. Programs have their own copy.
        symbols = {name for _, kind, name in rows if kind != "W"}
        self.assertEqual(gone("symbols", symbols), [])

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
        included += ["api.h", "compat/api.h"]  # Their structs are converted in the header, and never reach the library.
        included.append("rapidcheck.h")  # It declares no type.
        included += ["catch2.h", "gtest.h"]  # Their listeners are compiled into the user's program alone.
        self.assertEqual({str(header.relative_to(folder)) for header in folder.rglob("*.h")} - set(included), set())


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
