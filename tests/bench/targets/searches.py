"""Measures what `wavetank explore` takes for services with 20 records on three partitions."""
from __future__ import annotations

import contextlib
import json
import os
import re
import resource
import shlex
import shutil
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
TESTS = HERE.parents[1]
sys.path[:0] = [str(TESTS / "interop"), str(TESTS / "search/process")]
import clients  # noqa: E402
import runtimes  # noqa: E402

RECORDS = 20
PROGRESS = re.compile(r"(\d+) of (\d+) faults tried.*about (\d+) s left")
SCHEMA = TESTS / "search/explore/systems/schema.sql"
ORDERS = "psql -XAtc 'SELECT item FROM orders'"
WITH_POSTGRES = ("--postgres", "--prepare", f"psql -Xf {shlex.quote(str(SCHEMA))}", "--check", ORDERS)
# Debian's wrappers would add the start of Perl to each use of psql outside the simulation.
POSTGRES_PROGRAMS = [str(folder) for folder in sorted(Path("/usr/lib/postgresql").glob("*/bin"))[-1:]]
ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.startswith("PG")} | {
    "PYTHONPATH": str(TESTS / "search/explore"), "PATH": ":".join([*POSTGRES_PROGRAMS, os.environ["PATH"]])}


@dataclass(frozen=True)
class Service:
    command: str
    options: Sequence[str] = WITH_POSTGRES
    topics: tuple[str, str] = ("input", "output")


@dataclass(frozen=True)
class Search:
    seconds: float
    cpu_seconds: float
    first_finding_seconds: float | None
    estimate_ratio: float | None  # the time left that was announced after a tenth of the faults ÷ the real one
    output: str

    def faults(self) -> str:
        """Returns the start of the last line, such as "44 faults"."""
        return self.output.splitlines()[-1].partition(":")[0]


def python(*words: str) -> str:
    return shlex.join([sys.executable, "-B", "-m", *words])


def nest() -> Service:
    packages = [f"@nestjs/{name}@10.4.22" for name in ("common", "core", "microservices")]
    packages += ["@nestjs/typeorm@10.0.2", "typeorm@0.3.30", "pg@8.21.0", "kafkajs@2.2.4", "rxjs@7.8.2",
                 "reflect-metadata@0.2.2"]
    folder = Path(clients.Node(str(HERE / "nest"), *packages).prepare("bench_nest")[-1]).parent
    subprocess.run(["npm", "pkg", "set", "scripts.start=node client.mjs"], cwd=folder, check=True)
    return Service(f"cd {shlex.quote(str(folder))}; npm start")


def spring() -> Service:
    words = clients.Java(str(HERE / "spring"), "3.9.1", "shop.Shop").prepare("bench_spring")
    return Service(shlex.join(["java", *words[words.index("-cp"):]]))


def go() -> Service:
    return Service(shlex.join(clients.Go(str(TESTS / "search/explore/systems/clerk")).prepare("systems_clerk")))


def relay(runtime: str, design: str) -> Service:
    """Returns a service without a database."""
    words = runtimes.RUNTIMES[runtime][0].prepare("process_" + runtime)
    return Service(shlex.join([*words, design, "correct"]), (), ("orders", "invoices"))


def pipeline(length: int, *options: str) -> Service:
    """Returns services that pass each record on, from `input` to `output`."""
    topics = ["input", *(f"stage{number}" for number in range(1, length)), "output"]
    first, *others = (python("systems.courier", *pair) for pair in zip(topics, topics[1:], strict=False))
    return Service(first, [*(f"--topic={topic}:3" for topic in topics[1:-1]),
                           *(f"--service={command}" for command in others), *options])


def cpu_seconds_of_children() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def cluster_options(service: Service, folder: str) -> list[str]:
    source, target = service.topics
    lines = [{"type": "record", "topic": source, "partition": number % 3, "key": f"k{number}", "value": str(number + 1)}
             for number in range(RECORDS)]
    Path(folder, "input.jsonl").write_text("".join(json.dumps(line) + "\n" for line in lines))
    return ["--topic", f"{source}:3", "--topic", f"{target}:3", "--load", f"{folder}/input.jsonl"]


def search(program: str, service: Service, *options: str, exit_codes: Sequence[int] = (0,),
           variables: dict[str, str] | None = None) -> Search:
    with tempfile.TemporaryDirectory() as folder, tempfile.TemporaryFile("w+") as output:
        command = [program, "explore", *cluster_options(service, folder),
                   "--service", service.command, *service.options, *options]
        began, cpu_before, first_finding = time.monotonic(), cpu_seconds_of_children(), None
        with subprocess.Popen(command, cwd=folder, env=ENVIRONMENT | (variables or {}), stdout=output,
                              stderr=subprocess.PIPE, text=True) as process:
            news = []
            estimates: list[tuple[float, int]] = []
            for line in process.stderr or ():
                news.append(line)
                if first_finding is None and line.startswith("seen "):
                    first_finding = time.monotonic() - began
                if (shown := PROGRESS.match(line)) and 10 * int(shown[1]) >= int(shown[2]):
                    estimates.append((time.monotonic(), int(shown[3])))
        output.seek(0)
        if process.returncode not in exit_codes:
            raise RuntimeError(f"{shlex.join(command)} ended with {process.returncode}:\n{''.join(news[-20:])}"
                               + output.read())
        ended = time.monotonic()
        ratio = estimates[0][1] / (ended - estimates[0][0]) if estimates else None
        return Search(ended - began, cpu_seconds_of_children() - cpu_before, first_finding, ratio, output.read())


def faults_of(program: str, service: Service, variables: dict[str, str] | None = None) -> list[str]:
    lines = search(program, service, "--list", variables=variables).output.splitlines()
    return [line.removeprefix("fault").strip() for line in lines if line.startswith("fault ")]


def cpu_seconds_of_fault(program: str, service: Service, faults: list[str],
                         variables: dict[str, str] | None = None) -> float:
    """The runs without faults cost the same in a search of all these faults and in one of two.

    Under `--only`, a fault can run twice: with records held back, and with the whole input.
    A second job would make its own snapshots, and slow down a CPU that shares its core.
    """
    def cost(chosen: list[str]) -> float:
        return search(program, service, "--jobs=1", "--repeats=0", *(f"--only={fault}" for fault in chosen),
                      exit_codes=(0, 5, 6, 11), variables=variables).cpu_seconds

    return (cost(faults) - cost(faults[:2])) / (len(faults) - 2)


@contextlib.contextmanager
def real_postgres() -> Iterator[dict[str, str]]:
    """Yields the variables of a new server on loopback."""
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    address = f"127.0.0.1:{port}/postgres"
    variables = {"PGHOST": "127.0.0.1", "PGPORT": str(port), "PGUSER": "postgres", "PGSSLMODE": "disable",
                 "DATABASE_URL": f"postgresql://postgres@{address}", "SPRING_DATASOURCE_USERNAME": "postgres",
                 "SPRING_DATASOURCE_URL": f"jdbc:postgresql://{address}"}
    user = "nobody" if os.geteuid() == 0 else None  # PostgreSQL refuses to run as root.
    with tempfile.TemporaryDirectory() as folder:
        def call(*words: str) -> None:
            subprocess.run(words, cwd=folder, env=ENVIRONMENT | variables, user=user, check=True,
                           stdout=subprocess.DEVNULL)

        if user:
            shutil.chown(folder, user)
        call("initdb", "-D", "data", "-U", "postgres", "--auth=trust", "--no-sync")
        call("pg_ctl", "-D", "data", "-l", "log", "-o", "-h 127.0.0.1 -k '' -F", "start")
        try:
            yield variables
        finally:
            call("pg_ctl", "-D", "data", "-m", "immediate", "stop")


def native_start_seconds(program: str, service: Service) -> float:
    """Returns the real time until the service has stored its first row, in a group that needs no wait."""
    with real_postgres() as variables, tempfile.TemporaryDirectory() as folder:
        environment = ENVIRONMENT | variables
        subprocess.run(["psql", "-Xqf", SCHEMA], env=environment, check=True)
        command = [program, "serve", "--set", "group.initial.rebalance.delay.ms=0", *cluster_options(service, folder),
                   "--", "sh", "-c", service.command]
        began = time.time()
        with subprocess.Popen(command, cwd=folder, env=environment, stdout=subprocess.DEVNULL,
                              stderr=subprocess.DEVNULL) as process:
            first = ""
            while not first and process.poll() is None and time.time() < began + 120:
                time.sleep(0.5)
                first = subprocess.run(["psql", "-XAtc", "SELECT extract(epoch FROM min(placed)) FROM orders"],
                                       env=environment, check=True, capture_output=True, text=True).stdout.strip()
            process.terminate()  # `serve` ends its command, which has a process group of its own.
        if not first:
            raise RuntimeError(f"{service.command} stores no row outside the simulation")
        return float(first) - began


@contextlib.contextmanager
def busy_processes() -> Iterator[None]:
    spin = f"import os\nwhile os.getppid() == {os.getpid()}: pass"
    processes = [subprocess.Popen([sys.executable, "-c", spin]) for _ in range(2 * len(os.sched_getaffinity(0)))]
    try:
        yield
    finally:
        for process in processes:
            process.kill()
            process.wait()
