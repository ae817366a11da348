"""Runs real clients with their default timeouts under `wavetank serve --skip-idle`.

Each trial waits for timeouts and prints how long they took. A run passes if each is within 2% or 1 s of its setting.
The trial `overhead` instead compares a command that is never idle with and without the option.
WT_BUILD_DIR names the build folder, into which the clients are installed.
"""
import argparse
import contextlib
import dataclasses
import os
import re
import resource
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from stub import running_stub

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "interop"))
import clients
import double

TRIALS = Path(__file__).resolve().parent / "trials"
# It holds the number of timeouts that each trial measures.
MEASURES = {"librdkafka": 3, "java": 2, "kafkajs": 2, "pulsar": 3, "pulsar_java": 1,
            "http": 1, "postgres": 3, "overhead": 0}
LONGEST_RUN_S = 900


@dataclasses.dataclass
class Run:
    output: str
    exit_code: int
    wall_s: float
    cpu_s: float
    supervisor_mb: float

    def skipped_s(self):
        found = re.search(r"^wavetank: skipped ([\d.]+) s", self.output, re.MULTILINE)
        return float(found[1]) if found else 0

    def measured(self):
        lines = re.findall(r"^measured (\w+) (\d+) ([\d.]+)$", self.output, re.MULTILINE)
        return [(name, int(setting_s), float(took_s)) for name, setting_s, took_s in lines]


def installed(client):
    clients.CLIENTS[client].prepare(client)
    return Path(double.BUILD, "interop", client).resolve()


def python_command(client, script, *arguments):
    return [installed(client) / "venv/bin/python", "-B", TRIALS / script, *arguments]


def command_of(trial, resources):
    """Installs what the trial needs. `resources` keeps what must last as long as its runs."""
    if trial == "java":
        version = clients.CLIENTS["java_4_4_0"].version
        return clients.Java(TRIALS / "java", version, "Timeouts").prepare("skip_java")
    if trial == "pulsar_java":
        return clients.Java(TRIALS / trial, clients.CLIENTS[trial].version, "Redelivery").prepare("skip_pulsar_java")
    if trial == "kafkajs":
        return ["env", f"NODE_PATH={installed('kafkajs')}/node_modules", "node", TRIALS / "kafkajs.cjs"]
    if trial == "pulsar":
        return python_command("pulsar_python", "pulsar_client.py")
    if trial == "http":
        return python_command("confluent_kafka", "http_caller.py", resources.enter_context(running_stub()))
    if trial == "postgres":
        versions = sorted(Path("/usr/lib/postgresql").glob("*/bin/initdb"))
        if not versions:
            raise clients.CannotBeHad("PostgreSQL is not installed")
        return [sys.executable, "-B", TRIALS / "postgres.py", versions[-1].parent]
    return python_command("confluent_kafka", "never_idle.py" if trial == "overhead" else "librdkafka.py")


def peak_memory_mb(pid):
    found = re.search(r"VmHWM:\s*(\d+) kB", Path(f"/proc/{pid}/status").read_text())
    return int(found[1]) * 1024 / 1e6 if found else 0


def children_cpu_s():
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def run_once(program, options, command):
    with tempfile.TemporaryFile("w+") as output:
        start_s, start_cpu_s, memory_mb = time.monotonic(), children_cpu_s(), 0
        with subprocess.Popen([program, "serve", "--topic", "orders", *options, "--", *command],
                              stdin=subprocess.DEVNULL, stdout=output, stderr=output) as process:
            while process.poll() is None:
                memory_mb = max(memory_mb, peak_memory_mb(process.pid))
                if time.monotonic() - start_s > LONGEST_RUN_S:
                    process.terminate()
                time.sleep(0.02)
        wall_s = time.monotonic() - start_s
        output.seek(0)
        return Run(output.read(), process.returncode, wall_s, children_cpu_s() - start_cpu_s, memory_mb)


def problems_of(trial, run):
    problems = [f"{name} took {took_s} s and not {setting_s} s" for name, setting_s, took_s in run.measured()
                if abs(took_s - setting_s) > max(1, 0.02 * setting_s)]
    if run.exit_code != 0:
        problems.append(f"the exit code is {run.exit_code}")
    if len(run.measured()) != MEASURES[trial]:
        problems.append(f"{len(run.measured())} of {MEASURES[trial]} timeouts were measured")
    if run.skipped_s() < sum(setting_s for _, setting_s, _ in run.measured()) / 4:
        problems.append(f"only {run.skipped_s()} s were skipped")
    return problems


def repeat_trial(trial, command, arguments):
    """Returns whether every run has passed."""
    runs, passed = [], 0
    for _ in range(arguments.runs):
        run = run_once(arguments.program, ["--skip-idle"], command)
        problems = problems_of(trial, run)
        measured = ", ".join(f"{name} {took_s:.1f} s" for name, _, took_s in run.measured())
        print(f"{trial}: {measured}; {run.wall_s:.1f} s real, {run.cpu_s:.1f} s CPU", flush=True)
        if problems:
            print(f"FAILED: {'; '.join(problems)}\n{run.output[-4000:]}", flush=True)
        runs.append(run)
        passed += not problems
    speedup = statistics.median(1 + run.skipped_s() / run.wall_s for run in runs)
    print(f"{trial}: {passed} of {len(runs)} passed, {speedup:.0f} times faster than waiting, "
          f"supervisor {max(run.supervisor_mb for run in runs):.1f} MB", flush=True)
    return passed == len(runs)


def measure_overhead(command, arguments):
    pairs = [(run_once(arguments.program, [], command), run_once(arguments.program, ["--skip-idle"], command))
             for _ in range(arguments.runs)]
    failed = [run for pair in pairs for run in pair if run.exit_code != 0]
    for run in failed:
        print(f"FAILED: {run.output[-4000:]}")
    plain_s = statistics.median(plain.wall_s for plain, _ in pairs)
    # Whatever was skipped is added again, so that it cannot hide a cost.
    skipping_s = statistics.median(run.wall_s + run.skipped_s() for _, run in pairs)
    print(f"overhead: {plain_s:.2f} s without and {skipping_s:.2f} s with --skip-idle, "
          f"{skipping_s / plain_s:.3f} times; {statistics.median(plain.cpu_s for plain, _ in pairs):.2f} s and "
          f"{statistics.median(run.cpu_s for _, run in pairs):.2f} s CPU", flush=True)
    return not failed


def start_busy_process(resources):
    loop = f"import os\nwhile os.getppid() == {os.getpid()}: sum(range(100_000))"
    process = resources.enter_context(subprocess.Popen([sys.executable, "-c", loop]))
    resources.callback(process.kill)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("trials", nargs="+", choices=MEASURES)
    parser.add_argument("--runs", type=int, default=1, help="how often each trial runs")
    parser.add_argument("--busy", action="store_true", help="run two busy processes beside the trials")
    parser.add_argument("--program", default=double.PROGRAM, help="the wavetank program")
    arguments = parser.parse_args()
    with contextlib.ExitStack() as resources:
        try:
            commands = {trial: command_of(trial, resources) for trial in arguments.trials}
        except clients.CannotBeHad as reason:
            double.skip(str(reason))
        for _ in range(2 if arguments.busy else 0):
            start_busy_process(resources)
        passed = [measure_overhead(command, arguments) if trial == "overhead"
                  else repeat_trial(trial, command, arguments) for trial, command in commands.items()]
    return 0 if all(passed) else 1


if __name__ == "__main__":
    sys.exit(main())
