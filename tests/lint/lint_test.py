#!/usr/bin/env python3
"""Plants mistakes in every language and checks that the lint driver reports them in new files only.

It needs the linters, so `./dev lint --self-test` runs it and `./dev test` does not. Its arguments go to the driver.
The trees have no git data, like an export.
"""
import json
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
DRIVER_ARGUMENTS = sys.argv[1:]

SUPPORT = {
    "packages/go/go.mod": "module wavetank\n\ngo 1.27\n",
    "packages/java/pom.xml": "<project></project>\n",
}
JAVA = "packages/java/src/main/java/wavetank"
SAME_OPERANDS = "inline bool {}(int a) {{ return a == a; }}\n"
BAD_PRINTF = 'package wavetank\n\nimport "fmt"\n\nfunc {}() {{ fmt.Printf("%d", "text") }}\n'
RAW_TYPE = "package wavetank;\nclass {} {{ java.util.List list; }}\n"

# These names are in legacy_files.txt. Each file has a mistake, and the clean new files below use them.
OLD = {
    "sim/kernel/time.h": "#pragma once\n" + SAME_OPERANDS.format("old_header"),
    "sim/kernel/trace.cc": SAME_OPERANDS.format("old_source"),
    "packages/python/wavetank/__init__.py": "",
    "packages/python/wavetank/rules.py": "import os\nWRONG: int = ''\ndef untyped(a):\n    return a\n",
    "packages/go/rules.go": BAD_PRINTF.format("Old") + "var   unformatted = 1\n",
    f"{JAVA}/Json.java": RAW_TYPE.format("Json"),
    "packages/node/index.js": "exports.old = function(untyped) { const unused = 1; return untyped; };\n",
    "harness/core/report/pages/shared.js": "function shared(untyped) { debugger; return untyped; }\n",
    "dev": "#!/bin/sh\necho $1\n",
}
PRIVATE_NAME = ('#include "sim/kernel/time.h"\nnamespace {{\nint helper{0}() {{ return 0; }}\n}}  // namespace\n'
                "int main() {{ return helper{0}(); }}\n")
CLEAN = {
    "sim/new/first.cc": PRIVATE_NAME.format(1),
    "sim/new/second.cc": PRIVATE_NAME.format(2),
    "packages/python/wavetank/clean.py": "from .rules import untyped\n\nuntyped(1)\n",
    "tests/new/untyped_test.py": "def untyped(a):\n    return a\n",
    "packages/go/clean.go": "package wavetank\n\nfunc Clean() { Old() }\n",
    f"{JAVA}/Clean.java": "package wavetank;\nclass Clean { Json json = new Json(); }\n",
    "packages/node/clean.js": "exports.clean = require('./index.js').old(process.pid);\n",
    "packages/node/test/untyped.test.js": "exports.untyped = a => a;\n",
    "harness/core/report/pages/clean.js": "document.title = shared('title');\n",
    "tools/clean.sh": '#!/bin/sh\necho "$1"\n',
}
# Each entry is a file's text, and a pattern that must follow its name in the output.
LINT_ERRORS = {
    "sim/new/lint.cc": ("\n\n" + SAME_OPERANDS.format("in_source"), r":3:\d+: .*misc-redundant-expression"),
    "sim/new/using.cc": ("namespace a {\nstruct B {};\n}\nusing a::B;\n", r":4:\d+: .*misc-unused-using-decls"),
    "sim/new/alone.h": (SAME_OPERANDS.format("in_header"), r":1:\d+: .*misc-redundant-expression"),
    "tests/new/lint_test.cc": (SAME_OPERANDS.format("in_test"), r":1:\d+: .*misc-redundant-expression"),
    "tests/new/lint.c": ("int same(int a) { return a == a; }\n", r":1:\d+: .*misc-redundant-expression"),
    "tests/new/lint_test.py": ("import os\n", r":1:\d+: .*(F401|unused-import)"),
    "packages/go/lint.go": (BAD_PRINTF.format("Lint"), r":5:\d+: .*wrong type"),
    "packages/go/format.go": ("package   wavetank\n", ": not formatted"),
    f"{JAVA}/Lint.java": (RAW_TYPE.format("Lint"), r":2: warning: \[rawtypes\]"),
    "packages/node/test/lint.test.js": ("const unused = 1;\n", r"\s+1:7 .*no-unused-vars"),
    "packages/node/lint.d.ts": ("export const loose: any;\n", r"\s+1:21 .*no-explicit-any"),
    "tools/lint.sh": ("#!/bin/sh\necho $1\n", r":2:\d+: .*SC2086"),
    "tools/no_suffix": ("#!/usr/bin/env bash\necho $1\n", r":2:\d+: .*SC2086"),
}
TYPE_ERRORS = {
    "sim/new/type.cc": ('int number = "text";\n', r":1:\d+: .*clang-diagnostic-error"),
    "packages/python/wavetank/wrong.py": ("NUMBER: int = 'text'\n", r":1: .*\[assignment\]"),
    "packages/python/wavetank/untyped.py": ("def untyped(a):\n    return a\n", r":1: .*\[no-untyped-def\]"),
    "packages/go/wrong.go": ('package wavetank\n\nvar Number int = "text"\n', r":3:\d+: cannot use"),
    f"{JAVA}/Wrong.java": ('package wavetank;\nclass Wrong { int number = "text"; }\n', ":2: error: incompatible"),
    "packages/node/wrong.ts": ("export const number: number = 'text';\n", r"\(1,\d+\): error TS2322"),
    "packages/node/untyped.js": ("exports.untyped = a => a;\n", r"\(1,\d+\): error TS7006"),
    "harness/core/report/pages/wrong.js": ("undeclared();\n", r"\(1,\d+\): error TS2304"),
}


def lint(planted, *paths, changes=None):
    """Runs the driver on a tree of the old, the clean and the planted files, or on later changes to it."""
    with tempfile.TemporaryDirectory() as folder:
        root = Path(folder).resolve()
        files = {**SUPPORT, **OLD, **CLEAN, **{name: text for name, (text, _) in planted.items()},
                 "build/compile_commands.json": json.dumps([{"command": f"c++ -I{root} -c any.cc"}])}
        for name, text in files.items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(text)
        for config in (".clang-tidy", "tests/.clang-tidy"):
            shutil.copy(ROOT / config, root / config)
        command = [sys.executable, "-B", ROOT / "tools/lint/main.py", "--root", root, "--build", root / "build",
                   "--tools", ROOT / "build/lint-tools", *DRIVER_ARGUMENTS, *(root / path for path in paths)]
        if changes:
            subprocess.run("git init -q && git add .", shell=True, cwd=root, check=True)
            command += ["--since", subprocess.check_output(["git", "write-tree"], cwd=root, text=True).strip()]
            for name, text in changes.items():
                (root / name).write_text(text)
        done = subprocess.run(command, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    return done.returncode, done.stdout


class LintTest(unittest.TestCase):
    def assert_reported(self, planted, failing_checks):
        code, output = lint(planted)
        self.assertEqual(code, 1, output)
        self.assertEqual(set(re.findall(r"(?m)^(.+): FAILED", output)), failing_checks, output)
        for name, (_, pattern) in planted.items():
            with self.subTest(name):
                self.assertRegex(output, re.escape(Path(name).name) + pattern)
        for name in {**OLD, **CLEAN}:
            self.assertNotRegex(output, rf"\b{re.escape(Path(name).name)}[:(]")

    def test_old_files_and_untyped_tests_pass(self):
        code, output = lint({})
        self.assertEqual(code, 0, output)
        self.assertIn(f"9 checks ran, 0 failed; {len(OLD)} old files ignored", output)
        self.assertIn("clang-tidy: 2 files in 1 units", output)
        self.assertNotIn("splitting", output)

    def test_sources_with_the_same_private_name_are_checked_apart(self):
        code, output = lint({"sim/new/third.cc": (PRIVATE_NAME.format(1), "")})
        self.assertEqual(code, 0, output)
        self.assertIn("splitting", output)

    def test_lint_errors_fail(self):
        self.assert_reported(LINT_ERRORS, {"clang-tidy", "ruff", "gofmt", "go vet", "javac", "eslint", "shellcheck"})

    def test_type_errors_fail(self):
        self.assert_reported(TYPE_ERRORS, {"clang-tidy", "mypy", "go vet", "javac", "tsc"})

    def test_only_changed_new_files_are_checked(self):
        _, output = lint(LINT_ERRORS, changes=dict.fromkeys(("tools/clean.sh", "tools/added.sh", "dev"), "echo $2\n"))
        self.assertIn("shellcheck: FAILED (2 files", output)
        self.assertIn("1 checks ran", output)

    def test_a_file_that_is_no_longer_old_is_checked(self):
        listing = "tools/lint/legacy_files.txt"
        _, output = lint({**LINT_ERRORS, listing: ("tools/lint.sh\n", "")}, changes={listing: ""})
        self.assertIn("shellcheck: FAILED (1 files", output)

    def test_a_changed_module_is_checked_with_its_users(self):
        _, output = lint({}, changes={"packages/python/wavetank/rules.py": ""})
        self.assertRegex(output, r"clean\.py:1: .*attr-defined")

    def test_only_named_files_are_checked(self):
        code, output = lint(LINT_ERRORS, "tools/clean.sh", "dev")
        self.assertEqual(code, 0, output)
        self.assertIn("1 checks ran, 0 failed; 1 old files ignored", output)
        self.assertEqual(lint({}, "tools/misspelt.sh")[0], 2)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
