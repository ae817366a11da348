"""Prints the targets that the selected tests need: targets.py FOLDER [CTEST_ARGUMENT...]. It fails if there is no test.

A test needs the program unless it has the label `no-program`, and the target of each label `needs:TARGET`.
"""
from __future__ import annotations

import json
import subprocess
import sys


def labels_by_test(folder: str, *selection: str) -> dict[str, list[str]]:
    listing = subprocess.run(["ctest", "--test-dir", folder, *selection, "--show-only=json-v1"], check=False,
                             stdout=subprocess.PIPE, text=True).stdout
    # With --verbose, other lines come first.
    _, brace, rest = f"\n{listing}".partition("\n{")
    tests = json.JSONDecoder().raw_decode("{" + rest)[0]["tests"] if brace else []
    return {test["name"]: next((each["value"] for each in test.get("properties", []) if each["name"] == "LABELS"), [])
            for test in tests}


def targets_of(labels: list[str]) -> set[str]:
    named = {label.removeprefix("needs:") for label in labels if label.startswith("needs:")}
    return named if "no-program" in labels else {"wavetank", *named}


if __name__ == "__main__":
    selected = labels_by_test(*sys.argv[1:])
    print(*sorted({target for labels in selected.values() for target in targets_of(labels)}))
    sys.exit(0 if selected else 1)
