"""Runs a test command in real time and under `wavetank test`, and compares its time and peak memory.

  test_cost.py PROGRAM [--rounds N] [--without-real-time] -- COMMAND...

It also prints what private files cost, what --postgres adds to a further seed, and what a seed with --max-delay costs.
The figures are medians. Memory is the largest sum of the PSS of all descendants, sampled ten times a second.
"""
import argparse
import contextlib
import ctypes
import os
import resource
import statistics
import subprocess
import threading
import time
from pathlib import Path

FURTHER_SEEDS = 20
PR_SET_CHILD_SUBREAPER = 36


def memory_kib(pid):
    total = 0
    with contextlib.suppress(OSError, IndexError):  # The process may end at any time.
        total = int(Path(f"/proc/{pid}/smaps_rollup").read_text().split("\nPss:")[1].split()[0])
        for children in Path(f"/proc/{pid}/task").glob("*/children"):
            total += sum(map(memory_kib, children.read_text().split()))
    return total


def cpu_of_children_s():
    with contextlib.suppress(ChildProcessError):
        while os.waitpid(-1, os.WNOHANG)[0]:
            pass
    return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])


def measure(command):
    samples, has_ended = [0], threading.Event()
    began, cpu_before_s = time.monotonic(), cpu_of_children_s()
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                          stderr=subprocess.STDOUT) as run:
        def sample():
            while not has_ended.wait(0.1):
                samples.append(memory_kib(run.pid))
        threading.Thread(target=sample, daemon=True).start()
        code = run.wait()
        has_ended.set()
    wall_s = time.monotonic() - began
    time.sleep(0.2)  # The orphans take a moment to die.
    return wall_s, cpu_of_children_s() - cpu_before_s, max(samples) / 1024, code


def further_seed_s(test):
    one, many = (measure([*test, "--allow=no-test", f"--seeds={count}", "--", "true"])
                 for count in (1, 1 + FURTHER_SEEDS))
    assert one[-1] == many[-1] == 0, f"{test} has failed"
    return (many[0] - one[0]) / FURTHER_SEEDS


def cost_of_seed(test, command):
    """Returns the CPU time of a further seed, and the memory. The sweep's first runs cost the same for any count."""
    (_, one_s, _, _), (_, many_s, peak_mib, code) = (
        measure([*test, f"--seeds={count}", "--", *command]) for count in (1, 1 + FURTHER_SEEDS))
    assert code == 0, f"{test} has failed, so its time would include the explanations"
    return (many_s - one_s) / FURTHER_SEEDS, max(1, peak_mib)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--without-real-time", action="store_true")
    parser.add_argument("command", nargs="+")
    arguments = parser.parse_args()
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1)  # The CPU time of a run's orphans counts too.
    test = [arguments.program, "test"]
    starts = {"real time": [], "--real-files": [*test, "--real-files", "--"], "wavetank test": [*test, "--"]}
    if arguments.without_real_time:
        del starts["real time"]
    rounds = [{name: measure(start + arguments.command) for name, start in starts.items()}
              for _ in range(arguments.rounds)]
    costs = {}
    for name in starts:
        *figures, codes = zip(*(one[name] for one in rounds), strict=True)
        wall_s, cpu_s, peak_mib = map(statistics.median, figures)
        costs[name] = cpu_s, max(1, peak_mib)
        print(f"{name:14}{wall_s:9.3f} s{cpu_s:9.3f} CPU s{peak_mib:7.0f} MiB   exit codes {sorted(set(codes))}")
    cpu, memory = (one / plain for one, plain in zip(costs["wavetank test"], costs["--real-files"], strict=True))
    print(f"private files take {cpu:.2f} times the CPU time, and {memory:.2f} times the memory (limit 1.1)")
    print(f"--postgres adds {further_seed_s([*test, '--postgres']) - further_seed_s(test):.2f} s to a seed (limit 0.5)")
    delayed, calm = (cost_of_seed([*test, option], arguments.command) for option in ("--max-delay=1s", "--isolated"))
    cpu, memory = (one / plain for one, plain in zip(delayed, calm, strict=True))
    print(f"a seed with --max-delay takes {cpu:.2f} times the CPU time, and {memory:.2f} times the memory (limit 1.3)")


if __name__ == "__main__":
    main()
