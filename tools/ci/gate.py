"""Runs the merge check, or other parts of the checks. The last line is the count of all their steps.

A step that has passed is not repeated until a file or a tool that its part depends on changes.
"""
from __future__ import annotations

import argparse
import dataclasses
import hashlib
import json
import os
import re
import subprocess
import sys
import time
from pathlib import Path

from parts import GROUPS, PARTS, PUSH_GROUPS, Part

_COUNT = re.compile(r"(\d+) passed, (\d+) failed(?:, (\d+) skipped)?")
_VERSIONS = """dpkg-query -W clang-22 clang-tidy-22 libc6 libabsl-dev libboost1.81-dev librdkafka-dev libssl-dev
g++ --version; cmake --version; python3 --version; go version; node --version; javac -version"""


@dataclasses.dataclass
class Result:
    name: str
    passed: int = 0
    failed: int = 0
    skipped: int = 0
    retried: int = 0
    wall_s: float = 0
    cpu_s: float = 0
    is_remembered: bool = False

    def row(self) -> str:
        verdict = "FAILED" if self.failed else "passed earlier" if self.is_remembered else "passed"
        return f"{self.wall_s:6.0f} s {self.cpu_s:6.0f} CPU s  {verdict:14}  {self.name}"


def children_cpu_s() -> float:
    times = os.times()
    return times.children_user + times.children_system


def run_step(name: str, command: str) -> Result:
    """Shows a command's output and takes the count from its last line. A failure without a count counts as one."""
    result = Result(f"{name}: {command}")
    print(f"### {result.name}", flush=True)
    began_s, cpu_before_s, line = time.monotonic(), children_cpu_s(), ""
    with subprocess.Popen(["bash", "-c", command], stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          encoding="utf-8", errors="replace") as process:
        for line in process.stdout or ():
            print(line.rstrip("\n"), flush=True)
            result.retried += line.startswith("retried: ")
    if count := _COUNT.fullmatch(line.strip()):
        result.passed, result.failed, result.skipped = map(int, count.groups("0"))
    if process.returncode != 0:
        result.failed = max(result.failed, 1)
    result.wall_s, result.cpu_s = time.monotonic() - began_s, children_cpu_s() - cpu_before_s
    print(f"### {result.row()}", flush=True)
    return result


def hash_of_inputs(part: Part) -> str | None:
    """Returns None outside a git checkout, where the files are not known and so nothing is remembered."""
    listing = subprocess.run(["git", "ls-files", "-z", "-co", "--exclude-standard"], capture_output=True, check=False)
    if listing.returncode != 0 or not listing.stdout:
        return None
    digest = hashlib.sha256(subprocess.run(["bash", "-c", _VERSIONS], capture_output=True, check=False).stdout)
    for name in sorted(set(listing.stdout.split(b"\0"))):
        path = Path(os.fsdecode(name))
        if part.depends_on(str(path)) and path.is_file():
            digest.update(name + bytes([os.access(path, os.X_OK)]) + hashlib.sha256(path.read_bytes()).digest())
    return digest.hexdigest()


def read_passes(stamp: Path, inputs: str | None) -> dict[str, Result]:
    try:
        return {command: Result(**{**fields, "is_remembered": True})
                for command, fields in json.loads(stamp.read_text(encoding="utf-8"))[inputs].items()}
    except (OSError, ValueError, KeyError, TypeError):
        return {}


def run_part(name: str, part: Part, stamp: Path) -> list[Result]:
    results = [run_step(name, part.setup)]
    inputs = hash_of_inputs(part)
    passes = read_passes(stamp, inputs)
    for command in part.preparations if set(part.checks) - set(passes) else ():
        if not results[-1].failed:
            results.append(run_step(name, command))
    if results[-1].failed:
        return results
    for command in part.checks:
        result = passes.get(command) or run_step(name, command)
        results.append(result)
        if result.is_remembered or inputs is None:
            continue
        if hash_of_inputs(part) != inputs:
            print(f"### Files have changed meanwhile, so no further pass of {name} is remembered.", flush=True)
            inputs = None
        elif not result.failed:
            passes[command] = result
            stamp.parent.mkdir(parents=True, exist_ok=True)
            stamp.write_text(json.dumps({inputs: passes}, default=dataclasses.asdict), encoding="utf-8")
    return results


def summarise(results: list[Result]) -> int:
    fresh = [result for result in results if not result.is_remembered]
    failed = sum(result.failed for result in results)
    skipped = sum(result.skipped for result in results)
    total = Result("this run", failed=failed, wall_s=sum(result.wall_s for result in fresh),
                   cpu_s=sum(result.cpu_s for result in fresh))
    print(*(result.row() for result in (*results, total)), sep="\n")
    print(f"{sum(result.retried for result in results)} retried")
    print(f"{sum(result.passed for result in results)} passed, {failed} failed"
          + (f", {skipped} skipped" if skipped else ""))
    return 1 if failed else 0


def parse_arguments() -> argparse.Namespace:
    table = "".join(f"  {group}:\n" + "".join(f"    {name:19}{PARTS[name].summary}\n" for name in names)
                    for group, names in GROUPS.items())
    parser = argparse.ArgumentParser(
        prog=".ci/run", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog=f"groups and their parts:\n{table}\nexamples:\n  .ci/run\n  .ci/run searches sanitize-explore\n"
               "  .ci/run --group sanitizers\n  .ci/run --full")
    parser.add_argument("parts", nargs="*", metavar="PART", help="the default is merge")
    parser.add_argument("--group", choices=GROUPS, metavar="GROUP", help="run the parts that share these builds")
    parser.add_argument("--full", action="store_true", help="run all parts")
    parser.add_argument("--again", action="store_true", help="forget the passes of these parts first")
    parser.add_argument("--list", action="store_true", help="print the names of the parts as JSON")
    parser.add_argument("--list-groups", choices=("push", "all"), help="print the names of these groups as JSON")
    arguments = parser.parse_intermixed_args()
    if unknown := set(arguments.parts) - set(PARTS):
        parser.error(f"there is no part '{min(unknown)}'; the parts are {', '.join(PARTS)}")
    if arguments.full and (arguments.parts or arguments.group):
        parser.error("--full runs all parts, so name none")
    return arguments


def chosen_parts(arguments: argparse.Namespace) -> list[str]:
    if arguments.full:
        return [name for names in GROUPS.values() for name in names]
    return [*GROUPS.get(arguments.group, ()), *arguments.parts] or ["merge"]


def main() -> int:
    arguments = parse_arguments()
    if arguments.list_groups:
        print(json.dumps(list(PUSH_GROUPS if arguments.list_groups == "push" else GROUPS)))
        return 0
    if arguments.list:
        print(json.dumps(list(PARTS)))
        return 0
    # With a fixed seed, a commit passes or fails whenever it is checked.
    # Each run of Maven is short, and the optimising compiler would take more time than it saves.
    os.environ.update(CI="true", RC_PARAMS="seed=1",
                      MAVEN_OPTS=f"{os.environ.get('MAVEN_OPTS', '')} -XX:TieredStopAtLevel=1 -XX:+UseSerialGC")
    for weakening in ("WT_LINT_BASE", "WT_UPDATE_DOCS"):
        os.environ.pop(weakening, None)
    folder = Path(os.environ.get("WT_BUILD_ROOT") or "build", "passed")
    stamps = {name: folder / f"{name}.json" for name in chosen_parts(arguments)}
    for stamp in stamps.values() if arguments.again else ():
        stamp.unlink(missing_ok=True)
    try:
        return summarise([result for name, stamp in stamps.items() for result in run_part(name, PARTS[name], stamp)])
    except KeyboardInterrupt:
        print("\nInterrupted. The next run continues with this step.", file=sys.stderr)
        return 130


if __name__ == "__main__":
    sys.exit(main())
