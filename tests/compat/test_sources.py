"""Released C++ source keeps compiling and working. Arguments: the compiler and the library."""
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

import layout
from released import HERE, ROOT, gone, promised

COMPILER, LIBRARY = sys.argv.pop(1), pathlib.Path(sys.argv.pop(1))
HEADERS = f'#include "{HERE}/public_types.cc"\n#include "wavetank/api.h"\n'


def compile_source(text, *options):
    return subprocess.run([COMPILER, "-std=c++17", f"-I{ROOT}/include", *options, "-xc++", "-"], input=HEADERS + text,
                          capture_output=True, text=True, check=False)


def structs_in(entry, scope=()):
    """Yields the name and the members of each public struct."""
    name = entry.attributes.get("name", "")
    if entry.tag in ("namespace", "structure_type", "class_type"):
        scope = scope if name == "v1" else (*scope, name)
        if scope[0] != "wavetank" or name == "detail" or "<" in name:
            return
    members = [child.attributes["name"] for child in entry.children
               if child.tag == "member" and "data_member_location" in child.attributes]
    if entry.tag == "structure_type" and members:
        yield "::".join(scope), members
    for child in entry.children:
        yield from structs_in(child, scope)


def present_structs():
    with tempfile.TemporaryDirectory() as folder:
        path = pathlib.Path(folder, "types.o")
        compile_source("", "-c", "-gdwarf-4", "-fno-eliminate-unused-debug-types", "-o", path).check_returncode()
        return dict(structs_in(layout.read_entries(path)))


def released_structs():
    return {name: members for name, *members in map(str.split, promised("bindings"))}


class Sources(unittest.TestCase):
    maxDiff = None

    def test_no_struct_is_gone(self):
        released = released_structs()
        now = {" ".join([name, *released.get(name, members)]) for name, members in present_structs().items()}
        self.assertEqual([], gone("bindings", now))

    def test_structured_bindings_name_the_released_members(self):
        checks = [f"{{ auto& it = *std::allocator<{name}>().allocate(1); auto& [{', '.join(members)}] = it; "
                  + " ".join(f"assert(&{member} == &it.{member});" for member in members) + " }"
                  for name, members in released_structs().items()]
        self.assertGreater(len(checks), 100)
        with tempfile.TemporaryDirectory() as folder:
            done = compile_source("#include <cassert>\nint main() {\n" + "\n".join(checks) + "}", "-o", f"{folder}/a")
            self.assertEqual([], re.findall(r".*error.*", done.stderr), "See WAVETANK_BIND_ONLY in wavetank/compat/.")
            subprocess.run([f"{folder}/a"], check=True)

    def test_each_release_has_its_way_where_they_differ(self):
        for release in (0, 3, 4):
            with self.subTest(release), tempfile.TemporaryDirectory() as folder:
                subprocess.run([COMPILER, "-std=c++17", "-Wall", "-Wextra", "-Werror", f"-DWAVETANK_COMPAT={release}",
                                f"-I{ROOT}/include", HERE / "ways_of_releases.cc", LIBRARY, "-pthread",
                                f"-Wl,-rpath,{LIBRARY.parent}", "-o", f"{folder}/a"], check=True)
                said = subprocess.run([f"{folder}/a"], check=True, stderr=subprocess.PIPE, text=True).stderr
                self.assertEqual(release == 0, "never ErrorCode::unavailable" in said)

    def test_an_unknown_release_does_not_compile(self):
        done = compile_source("", "-fsyntax-only", "-DWAVETANK_COMPAT=2")
        self.assertNotEqual(0, done.returncode)
        self.assertIn("WAVETANK_COMPAT must be 3", done.stderr)

    def test_a_header_declares_no_namespace_of_another(self):
        for header, name in (("campaign.h", "api"), ("api.h", "sim"), ("explore.h", "sim"), ("cluster.h", "get")):
            source = f"#include <wavetank/{header}>\nusing namespace wavetank; int {name}; int other = {name};"
            subprocess.run([COMPILER, "-std=c++17", f"-I{ROOT}/include", "-fsyntax-only", "-xc++", "-"], input=source,
                           text=True, check=True)


if __name__ == "__main__":
    unittest.main()
