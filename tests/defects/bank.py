#!/usr/bin/env python3
"""Puts known defects into the program and asks, for one at a time, whether `wavetank fuzz` finds it.

  bank.py --check                       do all patches still apply?
  bank.py --build build/dev [NAME…]     builds a program with all defects (or the named ones), searches for each, and
                                        writes docs/bug-bank.md; `wavetank` must have been built there
  … --again build/asan                  instead: does each small scenario of that search fail alike in this other build?

Each NAME.patch begins with a sentence that says what is wrong with it, and asks defect.h whether it is wanted. The sources
stay as they are: patched copies are compiled as the build would, and linked before the libraries, so that nothing is taken
from the right ones.
"""
import argparse
import concurrent.futures
import json
import os
import pathlib
import re
import shutil
import statistics
import subprocess
import sys
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parent.parent
PAGE = ROOT / "docs/bug-bank.md"
# The first one that finds it counts. The second is the sweep's first run alone, which has no fault.
SEARCHES = [["--seeds", "400"], ["--sweep", "--passes", "2", "--shard", "0/100000"], ["--seeds", "3600", "--first", "401"],
            ["--sweep", "--passes", "2"], ["--seeds", "20000", "--first", "4001"]]
REPLICATED_SEARCHES = [["--seeds", "24000", "--log-kind", "replicated"]]
NOT_FOUND = "nothing yet"
ROW = re.compile(r"^\| `([\w-]+)` \|")
STEPS = re.compile(r"(\d+) → (\d+) \|$")
PATCHED = re.compile(r"^\+\+\+ b/(\S+)", re.M)
SOURCE = re.compile(r" -c (\S+)$")

HEAD = """# Bug bank

The bug bank measures what [fuzzing](fuzzing.md) can find. Each defect is a patch that puts a bug of a real system, or an
earlier one of Wavetank, into the code. `tests/defects/bank.py --build build/dev` builds each patch, fuzzes until the first
failure, shrinks it and writes this page. The shrunk scenario fails with the defect and passes without it. The step counts
include every operation of a client's program. The defects named `replica-` are searched with `--log-kind replicated`. The
runs are those of all searches up to the failure, and the CPU seconds of the `dev` build include shrinking.

| Defect | What is wrong | Found by | Runs | CPU seconds | Failed check | Steps before → after shrinking |
|---|---|---|---|---|---|---|
"""


def patch_copies(paths, home):
    """Applies all patches to copies of their sources below a folder, and returns the names of these sources."""
    names = sorted({name for path in paths for name in PATCHED.findall(path.read_text())})
    for name in names:
        (home / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(ROOT / name, home / name)
    # Without a repository above it, the folder is all that git knows.
    alone = {**os.environ, "GIT_CEILING_DIRECTORIES": str(home.parent)}
    for path in paths:
        if subprocess.run(["git", "apply", "-C1", path], cwd=home, env=alone, check=False).returncode != 0:
            sys.exit(f"{path.name} does not apply: write it anew against today's code, apart from the lines of other patches")
    return names


def commands_of(build):
    """How the build compiles each source (the text of its unit, the command), and how it links the program."""
    commands = subprocess.run(["ninja", "-C", build, "-t", "commands", "wavetank"], capture_output=True, text=True,
                              check=True).stdout.splitlines()
    units = {}
    for command in commands:
        unit = SOURCE.search(command)
        if not unit or not unit.group(1).endswith((".cc", ".cxx")):
            continue
        path = build / unit.group(1)
        grouped = re.findall(r'^#include "(\S+\.cc)"', path.read_text(), re.M)
        for source in grouped or [str(path)]:
            units[os.path.relpath(source, ROOT)] = (path, command)
    return units, next(line for line in commands if " -o bin/wavetank " in line)


def with_defects(build, paths, jobs):
    """The program with all defects, each of them asleep."""
    home = build / "defects"
    shutil.rmtree(home, ignore_errors=True)
    names = patch_copies(paths, home)
    units, link = commands_of(build)
    link = link.replace(".dir/./", ".dir/")
    objects, compiling = [], []
    for unit, command in sorted({units[name] for name in names}):
        text = unit.read_text() if build in unit.parents else f'#include "{unit}"\n'
        for name in names:
            text = text.replace(f'"{ROOT / name}"', f'"{home / name}"')
        copy = home / f"unit_{len(objects)}.cc"
        copy.write_text(f'#include "{HERE}/defect.h"\n{text}')
        objects.append(str(copy.with_suffix(".o")))
        # The optimised sources are linked as objects, so the linker would find them twice.
        link = link.replace(" " + re.search(r" -o (\S+)", command).group(1) + " ", " ")
        compiling.append(re.sub(r" -MT \S+ -MF \S+ -o \S+ -c \S+$", f" -w -MF {copy}.d -o {objects[-1]} -c {copy}", command))
    with concurrent.futures.ThreadPoolExecutor(jobs) as pool:
        list(pool.map(lambda command: subprocess.run(command, shell=True, cwd=build, check=True), compiling))
    program = home / "wavetank"
    subprocess.run(link.replace(" -o bin/wavetank ", f" {' '.join(objects)} -o {program} "), shell=True, cwd=build, check=True)
    return program


def cpu_seconds():
    times = os.times()
    return times.children_user + times.children_system


def search(program, right_program, name, jobs, budget):
    """Returns the cells that say how the defect was found, or how much was tried in vain."""
    started, runs, seconds = cpu_seconds(), 0, 0
    for arguments in REPLICATED_SEARCHES if name.startswith("replica-") else SEARCHES:
        left = int(budget - seconds) // jobs
        if left < 1:
            break
        run = subprocess.run([program, "fuzz", *arguments, "--jobs", str(jobs), "--time", str(left), "--stop", "--json",
                              "--out", program.parent / "found" / name],
                             env={**os.environ, "WAVETANK_DEFECT": name}, capture_output=True, text=True, check=False)
        seconds = cpu_seconds() - started
        answers = [json.loads(line) for line in run.stdout.splitlines()]
        runs += answers[-1]["runs"]
        for found in (answer for answer in answers if "check" in answer):
            # 1: a fault that never happens, which is right when the defect had led there.
            if subprocess.run([right_program, "run", found["file"]], capture_output=True, check=False).returncode > 1:
                print(f"{found['file']} fails without the defect, too", flush=True)
                continue
            return (f"`fuzz {arguments[0]}`: {found['first']} | {runs} | {seconds:.0f} | "
                    f"`{found['check']}` | {found['steps_before']} → {found['steps']}")
    return f"{NOT_FOUND} | {runs} | {seconds:.0f} | | "


def again(program, other, names):
    """How many of the scenarios that were found end in another way in the other program."""
    def outcome(which, name, file):
        run = subprocess.run([which, "run", "--json", file], env={**os.environ, "WAVETANK_DEFECT": name},
                             capture_output=True, text=True, check=False)
        answer = json.loads(run.stdout or "{}")
        return run.returncode, answer.get("check"), answer.get("hash")

    files = [(name, file) for name in names for file in sorted((program.parent / "found" / name).glob("*.textproto"))]
    alike = 0
    for name, file in files:
        here, there = outcome(program, name, file), outcome(other, name, file)
        if here == there and here[0] != 0:
            alike += 1
        else:
            print(f"{file}: {here}, and there {there}")
    print(f"{alike} of {len(files)} scenarios fail alike, with the same hash")
    return len(files) - alike if files else 1


def medians(rows):
    """What the page says below its table."""
    steps = [(int(match[1]), int(match[2])) for row in rows if (match := STEPS.search(row))]
    if not steps:
        return ""
    before, after = (statistics.median(column) for column in zip(*steps))
    share = statistics.median(small / large for large, small in steps)
    return (f"{len(steps)} defects are found. Median steps: {before:g} before, {after:g} after, which is {100 * after / before:.1f} %; "
            f"the median of the single shares is {100 * share:.1f} %.\n")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--check", action="store_true")
    parser.add_argument("--build", type=pathlib.Path)
    parser.add_argument("--again", type=pathlib.Path)
    parser.add_argument("--jobs", type=int, default=os.cpu_count())
    parser.add_argument("--budget", type=int, default=1800, help="the most seconds that all jobs together search for one defect")
    parser.add_argument("names", nargs="*", metavar="NAME")
    arguments = parser.parse_args()
    paths = sorted(HERE.glob("*.patch"))
    if arguments.check or not arguments.build:
        with tempfile.TemporaryDirectory() as folder:
            patch_copies(paths, pathlib.Path(folder))
        return 0
    build = arguments.build.resolve()
    if arguments.again:
        other = with_defects(arguments.again.resolve(), paths, arguments.jobs)
        return min(1, again(build / "defects/wavetank", other, arguments.names or [path.stem for path in paths]))
    paths = [path for path in paths if not arguments.names or path.stem in arguments.names]
    program = with_defects(build, paths, arguments.jobs)
    # A search takes long, and the build may change meanwhile.
    right_program = shutil.copy(build / "bin/wavetank", program.with_name("without_defects"))
    missed = 0
    for path in paths:
        about = path.read_text().split("\n\n")[0].replace("\n", " ")
        row = search(program, right_program, path.stem, arguments.jobs, arguments.budget)
        missed += row.startswith(NOT_FOUND)
        known = PAGE.read_text().splitlines() if PAGE.exists() else []
        rows = {match.group(1): line for line in known if (match := ROW.match(line))}
        rows[path.stem] = f"| `{path.stem}` | {about} | {row} |"
        print(rows[path.stem], flush=True)
        PAGE.write_text(HEAD + "\n".join(rows[name] for name in sorted(rows)) + "\n\n" + medians(rows.values()))
    print(medians(PAGE.read_text().splitlines()), end="")
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main())
