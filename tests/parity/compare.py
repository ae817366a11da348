#!/usr/bin/env python3
"""Runs each program with the real librdkafka and with wavetank::rdkafka, and compares what they print.

Both must print the program's section of expected.txt, which --record takes from the real library.

  compare.py build/dev/bin
  compare.py build/dev/bin --side simulated seeking pausing
  compare.py build/dev/bin --record seeking
"""
import argparse
import difflib
import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

EXPECTED = Path(__file__).with_name("expected.txt")
RECORDED_VERSION = "2.0.2"
SKIPPED = 77
TIMEOUT_S = 150
# The real clients spend nearly all their time waiting, so many programs fit on one core.
JOBS = 12


def output_of(*command):
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout


def read_expected():
    parts = re.split(r"(?m)^== (\w+)\n", EXPECTED.read_text())
    return dict(zip(parts[1::2], parts[2::2]))


def run(runner, name):
    """Returns the output, with a last line for an abnormal end, and the log."""
    try:
        done = subprocess.run([runner, name], capture_output=True, timeout=TIMEOUT_S, check=False)
        ending = f"(exit code {done.returncode})\n" if done.returncode else ""
    except subprocess.TimeoutExpired as expired:
        done, ending = expired, "(timed out)\n"
    return (done.stdout or b"").decode(errors="replace") + ending, (done.stderr or b"").decode(errors="replace")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("bin", type=Path, help="the folder with parity_real and parity_simulated")
    parser.add_argument("programs", nargs="*", help="the programs to run; all by default")
    parser.add_argument("--side", choices=["real", "simulated"], help="run only this library")
    parser.add_argument("--record", action="store_true", help="write the real library's output to expected.txt")
    arguments = parser.parse_intermixed_args()
    sides = ["real"] if arguments.record else [arguments.side] if arguments.side else ["real", "simulated"]
    runners = {side: arguments.bin / f"parity_{side}" for side in sides}

    if "real" in sides and (version := output_of(runners["real"], "--version").strip()) != RECORDED_VERSION:
        print(f"The expected output is that of librdkafka {RECORDED_VERSION}, and this is {version}.")
        return SKIPPED
    known = sorted(output_of(runners[sides[0]], "--list").split())
    if unknown := set(arguments.programs) - set(known):
        parser.error(f"there is no program {', '.join(sorted(unknown))}")
    runs = [(side, name) for side in sides for name in arguments.programs or known]
    with ThreadPoolExecutor(JOBS) as pool:
        results = dict(zip(runs, pool.map(lambda one: run(runners[one[0]], one[1]), runs)))

    expected = read_expected()
    if arguments.record:
        expected.update({name: output for (_, name), (output, _) in results.items()})
        EXPECTED.write_text("".join(f"== {name}\n{expected[name]}" for name in known if name in expected))
        return 0
    failures = [f"{name} is expected but does not exist" for name in expected if name not in known]
    for (side, name), (output, log) in results.items():
        if output == expected.get(name):
            continue
        failures.append(f"{name} differs with the {side} library")
        sys.stdout.writelines(difflib.unified_diff(expected.get(name, "").splitlines(True), output.splitlines(True),
                                                   f"{name}, expected", f"{name}, {side}"))
        print(log[-3000:])
    print("\n".join([*failures, f"{len(runs)} runs, {len(failures)} failures"]))
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
