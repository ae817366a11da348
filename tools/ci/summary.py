#!/usr/bin/env python3
"""Summarises a ctest run: summary.py JUNIT_REPORT.

It prints a line for each second attempt that a test reports and for each test with a skip, then the counts.
The exit code is 1 if a test failed or none ran.
"""
from __future__ import annotations

import re
import sys
from collections import Counter
from pathlib import Path
from xml.etree import ElementTree

import skips

_UNITTEST_WITH_SKIPS = re.compile(r"(?m)^OK \(skipped=(\d+)")


def outcome(case: ElementTree.Element) -> str:
    """A test that could not start has failed. One that declined to run, or is disabled, was skipped."""
    if case.get("status") == "run":
        return "passed"
    reason = case.find("skipped")
    message = "" if reason is None else reason.get("message", "")
    if case.get("status") == "disabled" or message.startswith(("SKIP_", "Disabled")):
        return skips.outcome(case.get("name", ""), case.findtext("system-out", ""))
    return "failed"


def main(report: Path) -> int:
    cases = {case.get("name", ""): case for case in ElementTree.parse(report).iter("testcase")}
    outcomes = {name: outcome(case) for name, case in cases.items()}
    for name, result in outcomes.items():
        output = cases[name].findtext("system-out", "")
        for what in re.findall(r"(?m)^retried: (.*)", output):
            print(f"retried: {name}: {what}")
        if result == "skipped":
            print(f"skipped: {name}")
        elif result == "passed" and (verdicts := _UNITTEST_WITH_SKIPS.findall(output)):
            print(f"skipped in part: {name}: {verdicts[-1]} of its cases")
    if not outcomes:
        print("no test was run: nothing matches the arguments")
    counts = Counter(outcomes.values())
    skipped = f", {counts['skipped']} skipped" if counts["skipped"] else ""
    print(f"{counts['passed']} passed, {counts['failed']} failed{skipped}")
    return 1 if counts["failed"] or not outcomes else 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1])))
