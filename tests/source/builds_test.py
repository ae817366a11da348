"""How often the workflow compiles the product for a push. It reads the parts' commands, and runs the plan."""
import json
import os
import re
import subprocess
import sys
import tempfile
import textwrap
import unittest
from collections import Counter
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tools/ci"))
from parts import GROUPS, PARTS  # noqa: E402 (It needs the path above.)

MOST_BUILDS_OF_A_PUSH = 12
# The configurations that a command compiles. The first pattern that matches counts.
BUILDS = {
    r"\./dev (lint|docs)\b": "",
    r"python3 -B (tests/docs/examples|tools/ci/hashes)\.py": "",
    r"\./dev (?:test|build) (asan|gcc|release)\b": r"\1",
    r"\./dev test -L '\^packages\$'": "dev fetch_content",
    r"\./dev (test|build|interop|conformance)\b": "dev",
    r"\./dev hashes": "dev gcc",
    r"\./dev package --quick.* wasm\b": "dev wasm",
    r"\./dev package --quick": "dev",
    r"\./dev package --check$": "instrumented profiled",
    r"\./dev threads": "threads",
    r"\./dev (?:port )?(current|windows|macos|libcxx|arm)$": r"dev \1",
    r"python3 -B tests/install/follow\.py": "debian-13",
}
JOBS = dict(re.findall(r"(?m)^  ([\w-]+):\n((?:    .*\n|\n)*)",
                       (ROOT / ".github/workflows/ci.yml").read_text(encoding="utf-8").partition("\njobs:\n")[2]))


def builds_of_command(command):
    for pattern, builds in BUILDS.items():
        if found := re.search(pattern, command):
            return found.expand(builds).split()
    raise AssertionError(f"Say in BUILDS what `{command}` compiles.")


def builds_of_group(group):
    return {build for name in GROUPS[group] for command in (*PARTS[name].preparations, *PARTS[name].checks)
            for build in builds_of_command(command)}


def plan(event, ref_type):
    """Returns the scope and the groups that the workflow runs for this event."""
    with tempfile.NamedTemporaryFile("r", encoding="utf-8") as output:
        subprocess.run(["bash", "-eo", "pipefail", "-c", textwrap.dedent(JOBS["plan"].partition("run: |\n")[2])],
                       env={**os.environ, "GITHUB_EVENT_NAME": event, "GITHUB_REF_TYPE": ref_type,
                            "GITHUB_OUTPUT": output.name}, cwd=ROOT, check=True)
        values = dict(line.split("=", 1) for line in output)
    return values["scope"].strip(), ["merge", *json.loads(values["groups"])]


class Builds(unittest.TestCase):
    def test_each_part_is_in_one_group(self):
        self.assertCountEqual([name for names in GROUPS.values() for name in names], PARTS)

    def test_a_push_compiles_each_configuration_once(self):
        builds = Counter(build for group in plan("push", "branch")[1] for build in builds_of_group(group))
        self.assertLessEqual(builds.total(), MOST_BUILDS_OF_A_PUSH, builds)
        self.assertLessEqual({"profiled", "release", "threads", "asan", "wasm"}, set(builds))
        # The groups after `merge` have its compiler cache.
        self.assertEqual({build for build, count in builds.items() if count > 1}, builds_of_group("merge"))

    def test_no_other_job_runs_for_a_push(self):
        self.assertEqual(plan("push", "branch")[0], "push")
        rare = re.compile(r"(?m)^    (if: (needs.plan.outputs.scope == 'all'|github.ref_type == 'tag')|needs: smoke)$")
        self.assertEqual([name for name, job in JOBS.items() if not rare.search(job)], ["merge", "plan", "groups"])

    def test_every_group_runs_weekly_and_for_a_release(self):
        self.assertEqual(plan("schedule", "branch"), ("all", [*GROUPS]))
        self.assertEqual(plan("push", "tag"), ("all", [*GROUPS, "assets"]))

    def test_every_command_is_counted(self):
        self.assertEqual([group for group in GROUPS if not builds_of_group(group)], ["lint"])


if __name__ == "__main__":
    unittest.main()
