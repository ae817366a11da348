"""Searches with new seeds for a limited time: a third each for the fuzzer on both log kinds and the property tests.

  new_seeds.py build/dev/bin --seconds 600 --out build/found
"""
import argparse
import json
import os
import pathlib
import random
import shlex
import subprocess
import sys
import time


def new_seed():
    return random.getrandbits(48)  # Every reader of JSON keeps such a number exact.


def fuzz(program, seconds, out):
    """Returns the outcome of the search on each log kind."""
    outcomes, unreached = [], []
    for log_kind in ("shared", "replicated"):
        command = [str(program), "fuzz", "--seeds", "10000000", "--first", str(new_seed()), "--log-kind", log_kind,
                   "--time", str(seconds)]
        print("To repeat this search:", shlex.join(command), flush=True)
        search = subprocess.run([*command, "--json", "--out", out], stdout=subprocess.PIPE, text=True, check=False)
        outcomes.append(search.returncode == 0)
        for line in map(json.loads, search.stdout.splitlines()):
            if "check" in line:
                print(f"FOUND {line['check']}: {line['problem']}\n  {line['file']}\n  To repeat it: {line['again']}")
            else:
                print(f"{line['judged_in_part']} of {line['runs']} runs were judged only in part: {line['gaps']}")
                unreached.append(set(line["unreached_probes"]))
    if unreached:
        print("Probes that no run has reached:", ", ".join(sorted(set.intersection(*unreached))) or "none")
    return outcomes


def properties(program, seconds):
    """Yields the outcome of each file of property tests, in shuffled rounds, until one fails or the time is over."""
    files = [path.stem for path in pathlib.Path(__file__).resolve().parents[1].glob("property/*/*_test.cc")]
    deadline = time.monotonic() + seconds
    while files:
        for name in random.sample(files, len(files)):
            command, seed = [str(program), "--filenames-as-tags", f"[#{name}]"], f"seed={new_seed()}"
            again = f"RC_PARAMS={seed} {shlex.join(command)}"
            try:
                done = subprocess.run(command, env={**os.environ, "RC_PARAMS": seed}, capture_output=True,
                                      errors="replace", timeout=deadline - time.monotonic(), check=False)
            except subprocess.TimeoutExpired:
                print(f"The time ended during: {again}")
                return
            yield done.returncode == 0
            if done.returncode != 0:
                print(f"{done.stdout}{done.stderr}FOUND a failure of {name}\n  To repeat it: {again}")
                return
            print(f"{name}: passed with {seed}", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("programs", type=pathlib.Path, help="the folder with wavetank and property_tests")
    parser.add_argument("--seconds", type=int, required=True)
    parser.add_argument("--out", required=True, help="the folder for failing scenarios")
    arguments = parser.parse_args()
    share = max(1, arguments.seconds // 3)
    outcomes = [*fuzz(arguments.programs / "wavetank", share, arguments.out),
                *properties(arguments.programs / "property_tests", share)]
    print(f"{outcomes.count(True)} passed, {outcomes.count(False)} failed")
    return int(not all(outcomes))


if __name__ == "__main__":
    sys.exit(main())
