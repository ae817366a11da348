"""Checks that the runs of a racy service take the same course on hosts that differ in five ways."""
import argparse
import os
import shutil
import subprocess
import sys
import tempfile

from runtimes import HERE, RUNTIMES, clients

CHECK = os.path.join(clients.BUILD, "bin", "check_service")
EXTRA = [f"EXTRA_{number}={'x' * number}" for number in range(150)]
GO_BUILDS = {"stripped static": ["-ldflags=-s -w"], "relocatable": ["-buildmode=pie"],
             "C-linked": ["-ldflags=-linkmode=external"]}


def courses(command, seeds, before=(), variables=()):
    """Returns a line for each seed, with the cluster's trace and the order of the invoices."""
    return subprocess.check_output([*before, CHECK, "courses", str(seeds), "at-least-once", "env", *variables, *command,
                                    "pool", "faulty"], text=True).splitlines()


def heap_repeats(folder, name, flags):
    """The racy service is too short for Go's collector, whose timing follows the state of the heap."""
    program = f"{folder}/heap"
    subprocess.check_call(["go", "build", "-o", program, *flags, f"{HERE}/go/heap/main.go"], cwd=folder)
    inside = [os.path.join(clients.BUILD, "bin", "run_inside"), "1", "1", "env", "WANTED=found", "GOGC=50"]
    outputs = {subprocess.check_output([*inside, *more, program], text=True) for more in ([], ["A=b"], EXTRA)}
    print(f"heap of a {name} program: {len(outputs)} state under 3 environments", flush=True)
    return len(outputs) == 1 and outputs.pop().startswith("found 50 found 0\n")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("runtime", choices=["python", "go"])
    parser.add_argument("--seeds", type=int, default=20)
    options = parser.parse_args()
    try:
        command = RUNTIMES[options.runtime][0].prepare("process_" + options.runtime)
    except clients.CannotBeHad as reason:
        print("skipped:", reason)
        return 77
    expected = courses(command, options.seeds)
    print(f"{len({line.split()[-1] for line in expected})} orders of invoices in {len(expected)} seeds")
    with tempfile.TemporaryDirectory(suffix="-a-much-longer-path-of-another-checkout") as folder:
        changes = {
            "checkout path": {"command": [*command[:-1], shutil.copy(command[-1], folder)]},
            "user": {"before": ["unshare", "--map-user=4321", "--map-group=4321"]},
            "environment": {"variables": EXTRA},
            "bytecode caches": {"variables": [f"PYTHONPYCACHEPREFIX={folder}/empty"]},
            "file system": {"before": ["env", "TMPDIR=/dev/shm"]},
        }
        if subprocess.call([*changes["user"]["before"], "true"]) != 0:
            print("user: not tried, because it needs a user namespace")
            del changes["user"]
        differences = 0
        for name, change in changes.items():
            lines = courses(**{"command": command, "seeds": options.seeds, **change})
            same = sum(line == other for line, other in zip(lines, expected, strict=False))
            print(f"{name}: {same} of {len(expected)} seeds repeat", flush=True)
            differences += len(expected) - same
        if options.runtime == "go":
            differences += sum(not heap_repeats(folder, *build) for build in GO_BUILDS.items())
    return 0 if differences == 0 and len(set(expected)) > 1 else 1


if __name__ == "__main__":
    sys.exit(main())
