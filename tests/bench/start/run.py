"""From the start of a cluster in a test's own language to the first acknowledged record, beside its peers.

  run.py --bin DIR [--rounds N] [--processes N] [--only go|java|suite]

Three brokers, one topic, a client of its own in each round. The first round of a new process is what one test costs; the
median of the others is what one more test costs. The sides take turns with their processes, and the program is the
portable one, which the packages contain. `suite` runs one @EmbeddedKafka suite without and with the adapter."""
import argparse
import glob
import gzip
import os
import platform
import shutil
import statistics
import subprocess
import sys

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, "..", "sockets"))
from targets import Unavailable  # noqa: E402

PACKAGES = os.path.join(HERE, "..", "..", "..", "packages")
ROUNDS = 6


def run(command, folder, **variables):
    if shutil.which(command[0]) is None:
        raise Unavailable(f"there is no {command[0]}")
    done = subprocess.run(command, cwd=folder, env={**os.environ, **variables}, capture_output=True, text=True, timeout=900)
    if done.returncode != 0:
        raise Unavailable((done.stderr.strip() or done.stdout.strip() or "failed").splitlines()[-1])
    return done.stdout


def fresh(cache, name):
    folder = os.path.join(cache, name)
    shutil.rmtree(folder, ignore_errors=True)
    shutil.copytree(os.path.join(HERE, name), folder)
    return folder


def class_path(folder):
    run(["mvn", "--batch-mode", "--quiet", "dependency:build-classpath", "-Dmdep.outputFile=classpath"], folder)
    with open(os.path.join(folder, "classpath"), encoding="utf-8") as file:
        return file.read().strip() + ":classes"


def suite(cache, program):
    """The adapter's side includes unpacking the program from its jar."""
    folder = fresh(cache, "java")
    classpath = class_path(folder)
    modules = [os.path.join(PACKAGES, "java", module, "src", "main") for module in (".", "adapters/core", "adapters/spring-kafka")]
    sources = [file for module in modules for file in glob.glob(module + "/java/**/*.java", recursive=True)]
    run(["javac", "-d", "adapter", "-cp", classpath, *sources], folder)
    for module in modules:
        shutil.copytree(module + "/resources", folder + "/adapter", dirs_exist_ok=True)
    os.mkdir(folder + "/adapter/wavetank/program")
    run(["strip", "-o", "adapter/wavetank/program/linux-" + platform.machine().replace("x86_64", "amd64"), program], folder)
    run(["jar", "cf", "adapter.jar", "-C", "adapter", "."], folder)
    run(["javac", "-d", "classes", "-cp", classpath, "Suite.java"], folder)
    return lambda side, _: run(["java", "-cp", ("adapter.jar:" if side == "wavetank" else "") + classpath, "Suite"], folder,
                               WAVETANK_PROGRAM="")


def java(cache, program):
    """Returns what runs one side of the comparison in a new process."""
    folder = fresh(cache, "java")
    fixture = os.path.join(PACKAGES, "java", "src", "main", "java")
    classpath = class_path(folder)
    run(["javac", "-d", "classes", "-cp", classpath, "-sourcepath", fixture, "Start.java"], folder)
    return lambda side, rounds: run(["java", "-cp", classpath, "Start", side, str(rounds)], folder, WAVETANK_PROGRAM=program)


def go(cache, program):
    folder = fresh(cache, "go")
    module = os.path.join(folder, "wavetank")
    shutil.copytree(os.path.join(PACKAGES, "go"), module, ignore=shutil.ignore_patterns("tests"))
    stripped = os.path.join(folder, "program")
    run(["strip", "-o", stripped, program], folder)
    with open(stripped, "rb") as source, open(os.path.join(module, "program.gz"), "wb") as file:
        file.write(gzip.compress(source.read(), 1))
    for command in (["mod", "init", "start"], ["mod", "edit", "-require", "wavetank@v0.0.0", "-replace", "wavetank=./wavetank"],
                    ["get", "github.com/twmb/franz-go@v1.22.3",
                     "github.com/twmb/franz-go/pkg/kfake@v0.0.0-20260918054303-01f206a7e32c"],
                    ["mod", "tidy"], ["test", "-c", "-o", "start.test", "."]):
        run(["go", *command], folder)
    test = os.path.join(folder, "start.test")

    def start(side, rounds):
        return run([test, "-test.run", "TestStart"], folder, START=side, ROUNDS=str(rounds), WAVETANK_PROGRAM="",
                   XDG_CACHE_HOME=folder)

    # A machine unpacks the program only once.
    start("wavetank", 1)
    return start


def measure(start, names, rounds, processes):
    """Returns for each side the median of its first rounds and that of the others."""
    runs = {name: [] for name in names}
    for _ in range(processes):
        for name in names:
            runs[name].append([float(line.split()[1]) for line in start(name, rounds).splitlines() if line.startswith("ms ")])
    return {name: (statistics.median(times[0] for times in runs[name]),
                   statistics.median(time for times in runs[name] for time in times[1:])) for name in names}


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--bin", required=True)
    parser.add_argument("--rounds", type=int, default=ROUNDS)
    parser.add_argument("--processes", type=int, help="for each side; the default is 1 for Java and 20 for Go")
    parser.add_argument("--only", choices=["go", "java", "suite"])
    options = parser.parse_args()
    program = os.path.join(os.path.abspath(options.bin), "wavetank_portable")
    cache = os.path.join(os.path.abspath(options.bin), "..", "bench-start")
    sides = [("Java, kafka-clients", java, ("wavetank", "EmbeddedKafka"), 1),
             ("Go, franz-go", go, ("wavetank", "kfake"), 20),
             ("Spring", suite, ("wavetank", "EmbeddedKafka"), 1)]
    if options.only != "suite":
        print(f"{'ms to the first acknowledged record':38}{'first test':>12}{'each further':>14}")
    for language, build, names, processes in sides:
        if options.only not in (None, build.__name__):
            continue
        if build is suite:
            print(f"{'ms of ten @EmbeddedKafka classes':38}{'starts':>12}{'whole suite':>14}")
        try:
            medians = measure(build(cache, program), names, options.rounds, options.processes or processes)
            for name, (first, further) in medians.items():
                print(f"{language + ': ' + name:38}{first:12.1f}{further:14.1f}", flush=True)
        except Unavailable as reason:
            print(f"{language}: left out: {reason}")


if __name__ == "__main__":
    sys.exit(main())
