"""The WebAssembly module serves or refuses each command of the native program: module_commands_test.py PROGRAM.

It reads the module's sources, because a merge does not build the module. tests/wasm tries each command in it."""
import re
import subprocess
import sys
import unittest
from pathlib import Path

MODULE = Path(__file__).resolve().parents[2] / "harness/wasm"
PROGRAM = sys.argv.pop(1)


def names_in(source, pattern):
    return re.findall(pattern, re.sub(r"//.*", "", (MODULE / source).read_text(encoding="utf-8")))


class ModuleCommands(unittest.TestCase):
    def test_each_command_is_either_served_or_refused(self):
        usage = subprocess.run([PROGRAM, "--help"], stdout=subprocess.PIPE, text=True, check=True).stdout
        commands = re.findall(r"(?m)^  ([a-z][\w-]*)  ", usage)
        self.assertIn("serve", commands)
        served = names_in("exports.cc", r"arguments\.command == Command::(\w+)")
        refused = names_in("refusals.cc", r'NativeCommand\{"([\w-]+)"')
        self.assertCountEqual(commands, served + refused, "Serve a new command in harness/wasm/exports.cc, or give the "
                              "reason why the module cannot in harness/wasm/refusals.cc.")


if __name__ == "__main__":
    unittest.main()
