"""Runs the samples of the pages that need only the program: samples.py PROGRAM.

`./dev package --check` runs those of the language pages, and examples.py the others that need the packages.
"""
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "packages"))
from making.pages import script_of  # noqa: E402


def follow(page):
    """Runs a page's samples in an empty directory, with the program on the path."""
    with tempfile.TemporaryDirectory() as folder:
        (pathlib.Path(folder) / "wavetank").symlink_to(PROGRAM)
        environment = {**os.environ, "PATH": f"{folder}:{os.environ['PATH']}", "no_proxy": "127.0.0.1"}
        return subprocess.run(["bash", "-c", script_of(page)], cwd=folder, env=environment, timeout=120, text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)


def follow_text(text):
    with tempfile.NamedTemporaryFile("w", suffix=".md") as page:
        page.write(text)
        page.flush()
        return follow(pathlib.Path(page.name))


class Samples(unittest.TestCase):
    def test_pages_run_as_printed(self):
        for name in ("replay/scenarios.md", "reference/history-checker.md"):
            with self.subTest(name):
                done = follow(ROOT / "docs" / name)
                self.assertEqual(0, done.returncode, done.stdout)

    def test_the_dev_commands_of_the_readme_exist(self):
        commands = set(re.findall(r"^\./dev (\w+)", (ROOT / "README.md").read_text(), re.MULTILINE))
        usage = subprocess.run([ROOT / "dev", "help"], text=True, stdout=subprocess.PIPE, check=True).stdout
        self.assertTrue(commands)
        self.assertLessEqual(commands, set(re.findall(r"^  (\w+) ", usage, re.MULTILINE)))

    def test_the_readme_begins_with_lines_of_the_demo(self):
        start = (ROOT / "README.md").read_text().partition("\n## ")[0]
        shown = re.search(r"(?s)```text\n(.+?)```", start)[1].splitlines()
        printed = subprocess.check_output([PROGRAM, "demo", "--once"], text=True, timeout=120).splitlines()
        self.assertEqual(shown, [line for line in printed if line in shown])

    def test_the_help_names_the_exit_code_for_an_unreadable_file(self):
        for command in ("replay", "inspect", "report", "run", "explain", "fmt", "judge"):
            with self.subTest(command), tempfile.TemporaryDirectory() as folder:
                code = subprocess.run([PROGRAM, command, "missing"], cwd=folder, capture_output=True).returncode
                usage = subprocess.check_output([PROGRAM, command, "--help"], text=True)
                self.assertRegex(usage, rf"(?is)exit code.* {code} ")

    def test_a_command_that_should_fail_must_do_so(self):
        self.assertEqual(0, follow_text("```sh\nfalse  # This fails.\n```\n").returncode)
        self.assertEqual(1, follow_text("```sh\ntrue  # This fails.\ntrue\n```\n").returncode)

    def test_a_command_must_have_the_exit_code_that_its_comment_names(self):
        for code, outcome in ((5, 0), (6, 1), (0, 1)):
            page = f"```sh\nsh -c \\\n  'exit {code}'  # This exits with 5.\ntrue\n```\n"
            self.assertEqual(outcome, follow_text(page).returncode)

    def test_a_diff_changes_its_file(self):
        page = "```sh\nseq 3 > a.txt\n```\n```diff\n--- a.txt\n-%s\n 2\n+4\n```\n```sh\ncat a.txt\n```\n"
        self.assertEqual("2\n4\n3\n", follow_text(page % 1).stdout)
        self.assertEqual(1, follow_text(page % 7).returncode)

    def test_a_failing_command_fails_the_page(self):
        done = follow_text("```python\n# a/b.py\nprint('it\\'s')\n```\n```sh\ncat a/b.py\nfalse\ntrue\n```\n")
        self.assertEqual(1, done.returncode)
        self.assertIn("print('it\\'s')", done.stdout)
        self.assertIn("this command failed: false", done.stdout)

    def test_a_sample_without_a_file_name_is_rejected(self):
        with self.assertRaisesRegex(ValueError, "names its file"):
            follow_text("```sh\ntrue\n```\n```python\nprint(1)\n```\n")


if __name__ == "__main__":
    PROGRAM = pathlib.Path(sys.argv.pop(1)).resolve()
    unittest.main()
