"""Decides whether a skipped test fails the run, so that CI cannot pass on a machine that lacks the test's tools."""
from __future__ import annotations

import os


def outcome(name: str, output: str) -> str:
    """Returns "skipped" or "failed" for a test that declined to run with this output, and explains a failure."""
    if os.environ.get("CI") != "true":
        return "skipped"
    print(f"{name} FAILED: with CI=true a skip is a failure. "
          f"'./dev setup' installs missing tools. The test said: {' '.join(output.split())[-500:]}")
    return "failed"
