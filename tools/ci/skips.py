"""Decides whether a skipped test fails the run, so that CI cannot pass on a machine that lacks the test's tools."""
from __future__ import annotations

import fnmatch
import os
import re
from pathlib import Path

_ALLOWED = Path(__file__).resolve().with_name("allowed_skips.txt")


def _is_allowed(name: str, output: str) -> bool:
    lines = _ALLOWED.read_text(encoding="utf-8").splitlines()
    rules = (line.split(maxsplit=1) for line in lines if line.strip() and not line.startswith("#"))
    return any(fnmatch.fnmatchcase(name, names) and re.search(reason, output) for names, reason in rules)


def outcome(name: str, output: str) -> str:
    """Returns "skipped" or "failed" for a test that declined to run with this output, and explains a failure."""
    if os.environ.get("CI") != "true" or _is_allowed(name, output):
        return "skipped"
    print(f"{name} FAILED: with CI=true a skip is a failure, unless tools/ci/allowed_skips.txt allows it. "
          f"'./dev setup' installs missing tools. The test said: {output.strip()[-500:]}")
    return "failed"
