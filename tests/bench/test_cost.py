"""Runs a test command in real time and under `wavetank test`, and compares wall time and peak memory.

  test_cost.py PROGRAM [--rounds N] -- COMMAND...

The figures are medians. Memory is the largest sum of the PSS of all descendants, sampled ten times a second.
"""
import argparse
import contextlib
import statistics
import subprocess
import threading
import time
from pathlib import Path


def memory_kib(pid):
    total = 0
    with contextlib.suppress(OSError, IndexError):  # The process may end at any time.
        total = int(Path(f"/proc/{pid}/smaps_rollup").read_text().split("\nPss:")[1].split()[0])
        for children in Path(f"/proc/{pid}/task").glob("*/children"):
            total += sum(map(memory_kib, children.read_text().split()))
    return total


def measure(command):
    samples, has_ended = [0], threading.Event()
    began = time.monotonic()
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                          stderr=subprocess.STDOUT) as run:
        def sample():
            while not has_ended.wait(0.1):
                samples.append(memory_kib(run.pid))
        threading.Thread(target=sample, daemon=True).start()
        code = run.wait()
        has_ended.set()
    return time.monotonic() - began, max(samples) / 1024, code


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("command", nargs="+")
    arguments = parser.parse_args()
    commands = {"real time": arguments.command, "wavetank test": [arguments.program, "test", "--", *arguments.command]}
    rounds = [{name: measure(command) for name, command in commands.items()} for _ in range(arguments.rounds)]
    for name in commands:
        walls_s, peaks_mib, codes = zip(*(one[name] for one in rounds), strict=True)
        print(f"{name:14}{statistics.median(walls_s):9.3f} s{statistics.median(peaks_mib):7.0f} MiB"
              f"   exit codes {sorted(set(codes))}")


if __name__ == "__main__":
    main()
