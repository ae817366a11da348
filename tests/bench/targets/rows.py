"""The speed targets. Each function measures one group of rows with the code of that subject's own bench."""
from __future__ import annotations

import argparse
import importlib.util
import os
import re
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from types import ModuleType
from typing import Any

import fuzz_cost
import growth
import produce_cost
import replicated
import run as sockets
import searches
import table
import targets as servers

SEARCH_ROUNDS = 3  # A search takes up to minutes.
Options = argparse.Namespace
Cells = dict[str, list[dict[str, Any]]]


@dataclass(frozen=True)
class Row:
    what: str
    figure: float
    detail: str = ""
    at_least: float | None = None
    at_most: float | None = None

    def is_missed(self) -> bool:
        return ((self.at_least is not None and self.figure < self.at_least)
                or (self.at_most is not None and self.figure > self.at_most))


def note(text: str) -> None:
    print(text, file=sys.stderr, flush=True)


def bench(name: str) -> ModuleType:
    """Imports the run.py of another bench. They all have that name."""
    spec = importlib.util.spec_from_file_location(f"{name}_run", Path(__file__).resolve().parents[1] / name / "run.py")
    assert spec is not None and spec.loader is not None
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


def program(options: Options, name: str = "wavetank") -> str:
    return os.path.join(options.bin, name)


def in_turns(options: Options, own: Callable[[], float], other: Callable[[], float]) -> tuple[float, float, float]:
    """Returns the median of the rounds' ratios, and that of each side."""
    rounds = [(own(), other()) for _ in range(options.rounds)]
    return (statistics.median(one / two for one, two in rounds), statistics.median(one for one, _ in rounds),
            statistics.median(two for _, two in rounds))


def median_of(options: Options, measure: Callable[[], float]) -> float:
    return statistics.median(measure() for _ in range(options.rounds))


def fuzz(options: Options) -> Iterator[Row]:
    own = partial(fuzz_cost.cpu_seconds, program(options), options.plans)
    what = f"CPU time of {options.plans} fuzzing plans"
    if not options.baseline:
        yield Row(f"{what}, seconds", median_of(options, own))
        return
    ratio, one, two = in_turns(options, own, partial(fuzz_cost.cpu_seconds, options.baseline, options.plans))
    yield Row(f"{what} ÷ the baseline's", ratio, f"{one:.2f} / {two:.2f} s", at_most=1.1)


def printed_figure(unit: str, *command: str) -> float:
    output = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    return float(re.findall(rf"([\d.]+) {unit}", output)[-1])


def processes(options: Options) -> Iterator[Row]:
    def check(mode: str, count: int, unit: str) -> float:
        return printed_figure(unit, program(options, "check_service"), mode, str(count), "at-least-once",
                              program(options, "process_twins"))

    yield Row("runs per CPU second of a process", median_of(options, partial(check, "measure", 300, "runs per CPU")))
    yield Row("the cluster's CPU time for an idle minute, ms", median_of(options, partial(check, "idle", 60, "ms for")))


def of_few_rounds(options: Options, measure: Callable[[], float]) -> float:
    return statistics.median(measure() for _ in range(min(options.rounds, SEARCH_ROUNDS)))


def verdict(name: str, limit_s: float, make: Callable[[], searches.Service], options: Options) -> Iterator[Row]:
    service = make()
    rounds = [searches.search(program(options), service) for _ in range(min(options.rounds, SEARCH_ROUNDS))]
    seconds = statistics.median(one.seconds for one in rounds)
    start = of_few_rounds(options, partial(searches.native_start_seconds, program(options), service))
    yield Row(f"seconds for a complete verdict, {name} with PostgreSQL", seconds,
              f"{rounds[0].faults()}, {seconds / start:,.0f} native starts of {start:.2f} s",
              at_most=limit_s)
    if ratios := [one.estimate_ratio for one in rounds if one.estimate_ratio]:
        yield Row(f"the estimate after a tenth ÷ the time that was left, {name}", statistics.median(ratios),
                  at_least=0.5, at_most=2)
    if limit_s > 60:
        return
    every = searches.search(program(options), service, "--every-occurrence")
    yield Row(f"that ÷ every occurrence, {name}", seconds / every.seconds,
              f"{every.faults()} in {every.seconds:.0f} s, once", at_most=0.1)


def against_baseline(name: str, make: Callable[[], searches.Service], options: Options) -> Iterator[Row]:
    if not options.baseline:
        return
    service, programs = make(), (program(options), options.baseline)
    repeat = "--only=" + next(fault for fault in searches.faults_of(options.baseline, service) if " by " in fault)
    for what, words, limits in (("a complete verdict", (), (1, 1.7)), ("one fault", (repeat,), (0.5, None))):
        rounds = [[searches.search(one, service, *words) for one in programs]
                  for _ in range(min(options.rounds, SEARCH_ROUNDS))]
        for (kind, field), limit in zip((("wall", "seconds"), ("CPU", "cpu_seconds")), limits, strict=False):
            own, other = (statistics.median(getattr(pair[side], field) for pair in rounds) for side in (0, 1))
            yield Row(f"{kind} time of {what} ÷ the baseline's, {name} with PostgreSQL", own / other,
                      f"{own:.1f} / {other:.1f} s, {rounds[0][0].faults()} / {rounds[0][1].faults()}", at_most=limit)


def pipeline(options: Options) -> Iterator[Row]:
    one = searches.search(program(options), searches.pipeline(1))
    for what, words in (("five services", ()), ("five services with --aim", ("--aim", "systems.courier-3"))):
        five = searches.search(program(options), searches.pipeline(5, *words))
        yield Row(f"CPU time for {what} ÷ one", five.cpu_seconds / one.cpu_seconds,
                  f"{five.cpu_seconds:.0f} / {one.cpu_seconds:.0f} s, {five.faults()} / {one.faults()}, once")


def outbox() -> searches.Service:
    return searches.Service(searches.python("systems.shop", "outbox"))


def runs(options: Options) -> Iterator[Row]:
    for runtime, design, limit in (("python", "pool", 0.7), ("go", "pool", 0.7), ("java", "relay", None)):
        service = searches.relay(runtime, design)
        faults = searches.faults_of(program(options), service)
        what = f"CPU time of a fault under --only, {runtime}"
        if options.baseline:
            faults = sorted(set(faults) & set(searches.faults_of(options.baseline, service)), key=faults.index)
        own = of_few_rounds(options, partial(searches.cpu_seconds_of_fault, program(options), service, faults))
        if not options.baseline:
            yield Row(f"{what}, ms", 1000 * own, f"{len(faults)} faults")
            continue
        other = of_few_rounds(options, partial(searches.cpu_seconds_of_fault, options.baseline, service, faults))
        yield Row(f"{what} ÷ the baseline's", own / other,
                  f"{1000 * own:.0f} / {1000 * other:.0f} ms, {len(faults)} faults", at_most=limit)


def first_finding(options: Options) -> Iterator[Row]:
    total = 'python3 -Sc "import sqlite3, sys; print(*sqlite3.connect(sys.argv[1]).execute(\'SELECT * FROM total\'))"'
    total += ' "$WAVETANK_RUN_DIR/meter.db"'
    services = [searches.Service(searches.python("systems.shop", design)) for design in ("twice", "hopeful")] + [
        searches.Service(searches.python("effects.meter", "buggy"), ("--check", total)),
        searches.Service(searches.python("greeter", "buggy"), (), ("signups", "greetings"))]
    for runtime, design in (("python", "pool"), ("go", "pool"), ("node", "relay")):
        correct = searches.relay(runtime, design)
        services.append(replace(correct, command=correct.command.removesuffix("correct") + "faulty"))
    shares = []
    for service in services:
        found = searches.search(program(options), service, exit_codes=(5,))
        shares.append((found.first_finding_seconds or found.seconds) / found.seconds)
    yield Row(f"time to the first finding ÷ the complete verdict, median of {len(shares)} services",
              statistics.median(shares), f"{min(shares):.2f} to {max(shares):.2f}", at_most=0.25)


def busy(options: Options) -> Iterator[Row]:
    def seconds() -> float:
        return searches.search(program(options), outbox()).seconds

    idle = of_few_rounds(options, seconds)
    with searches.busy_processes():
        loaded = of_few_rounds(options, seconds)
    yield Row("a complete verdict beside two busy processes for each core ÷ on an idle machine", loaded / idle,
              f"{loaded:.1f} / {idle:.1f} s", at_most=3.5)


def database(options: Options) -> Iterator[Row]:
    def cost(store: str, words: tuple[str, ...], variables: dict[str, str] | None = None) -> float:
        service = searches.Service(searches.python("systems.stock", store), words)
        faults = [fault for fault in searches.faults_of(program(options), service, variables) if " by " in fault][:24]
        return 1000 * of_few_rounds(
            options, partial(searches.cpu_seconds_of_fault, program(options), service, faults, variables))

    check = ("--check", searches.python("systems.stock", "postgres", "print"))
    sqlite = cost("sqlite", ("--check", searches.python("systems.stock", "sqlite", "print")))
    inside = cost("postgres", ("--postgres", *check))
    with searches.real_postgres() as variables:
        outside = cost("postgres", ("--outside-port", variables["PGPORT"], *check), variables)
    yield Row("CPU time of a fault with --postgres − with SQLite, ms", inside - sqlite,
              f"{inside:.0f} − {sqlite:.0f} ms", at_most=60)
    yield Row("CPU time of a fault with --postgres ÷ with --outside-port", inside / outside,
              f"{inside:.0f} / {outside:.0f} ms, without the outside server's own time", at_most=1)


def take_turns(options: Options, load: str, names: list[str]) -> Cells:
    """Runs one load of the socket bench against the named servers."""
    targets, missing = servers.open_targets(options.bin, names, options.cache)
    targets = [target for target in targets if target.name in names]
    if len(targets) < len(names):
        raise RuntimeError("; ".join(missing))
    results = sockets.run_matrix(argparse.Namespace(**vars(options) | {"only": [load]}), targets, note)
    if problems := table.problems(results):
        raise RuntimeError("; ".join(problems))
    cells: Cells = results[load]
    return cells


def rate_row(what: str, cells: Cells, own: str, peer: str, at_least: float | None) -> Row:
    rates = " / ".join(table.number(table.median(cells[name], "rate"), 0) for name in (own, peer))
    cpu = " / ".join(table.number(table.median(cells[name], "server_cpu_us")) for name in (own, peer))
    return Row(what, table.ratio(cells, own, (peer,)), f"{rates} a second, server CPU {cpu} µs", at_least=at_least)


def raw(options: Options) -> Iterator[Row]:
    limits = {"limit": 0.85, "mock": 1.3, "kfake": 2.2}
    cells = take_turns(options, "raw 32 acks=1", ["wavetank", *limits])
    for peer, limit in limits.items():
        yield rate_row(f"raw 32 ÷ {peer}", cells, "wavetank", peer, limit)


def produce(options: Options) -> Iterator[Row]:
    with tempfile.TemporaryDirectory() as folder:
        costs = {name: produce_cost.instructions(program(options), kind, Path(folder, name))
                 for name, kind in produce_cost.KINDS.items()}
    plain = costs.pop("plain")
    for name, cost in costs.items():
        yield Row(f"instructions of a produce, {name} ÷ plain", cost / plain,
                  f"{cost:,.0f} / {plain:,.0f} for each partition", at_most=1.4)


def pulsar(options: Options) -> Iterator[Row]:
    runner = bench("pulsar")
    cache = os.path.join(options.cache, "pulsar")
    runner.client(cache)  # This installs pulsar-lite.
    sides = [("wavetank", runner.wavetank(program(options))), ("pulsar-lite", runner.pulsar_lite(cache))]
    cells: Cells = {}
    for number in range(options.rounds):
        for name, start in sides if number % 2 == 0 else sides[::-1]:
            server = start()
            try:
                result = runner.run_loader([program(options, "pulsar_loader")], server, ["1000", "2000000"],
                                           2 * options.seconds)
            finally:
                server.stop()
            if result is None:
                raise RuntimeError(f"pulsar_loader failed against {name}")
            cells.setdefault(name, []).append({"rate": result[0], "server_cpu_us": result[1]})
    yield rate_row("Pulsar's unbatched sends ÷ pulsar-lite", cells, "wavetank", "pulsar-lite", 2.0)


def go(options: Options) -> Iterator[Row]:
    runner = bench("start")
    start = runner.go(os.path.join(options.cache, "start"), program(options))
    # A process is short and has only one first test, so a round has four processes.
    medians = runner.measure(start, ("wavetank", "kfake"), runner.ROUNDS, 4 * options.rounds)
    for test, own, peer in zip(("first test", "each further test"), medians["wavetank"], medians["kfake"], strict=True):
        yield Row(f"Go's time to the first record ÷ kfake's, {test}", own / peer, f"{own:.1f} / {peer:.1f} ms",
                  at_most=1.2)


def tenfold(options: Options) -> Iterator[Row]:
    for name in (name for name in growth.MEASURES if name.startswith(("restart", "schema", *growth.LIMITS))):
        note(name)
        rounds = [growth.costs(growth.MEASURES[name], program(options), options.size) for _ in range(options.rounds)]
        for index, (what, unit) in enumerate((("CPU time", "s"), ("memory", "MiB"))):
            usual, large = (statistics.median(costs[side][index] for costs in rounds) for side in (0, 1))
            yield Row(f"{what} at ten times the size, {name}",
                      statistics.median(costs[1][index] / costs[0][index] for costs in rounds),
                      f"{large:.3g} / {usual:.3g} {unit}",
                      at_most=12 if name == "restart" else growth.LIMITS.get(name, growth.LIMIT))


def memory(options: Options) -> Iterator[Row]:
    rounds = [produce_cost.bytes_per_record(program(options)) for _ in range(options.rounds)]
    yield Row("bytes of memory for a record of 100 B", statistics.median(rounds), at_most=300)
    stored = partial(replicated.bytes_per_batch, options, record_bytes=100, batches=200_000)
    ratio, one, two = in_turns(options, partial(stored, "replicated"), partial(stored, "shared"))
    yield Row("memory of the replicated log ÷ the shared log", ratio, f"{one:.0f} / {two:.0f} bytes", at_most=1.3)


GROUPS: dict[str, Callable[[Options], Iterator[Row]]] = {
    "verdict-python": partial(verdict, "Python", 60, outbox),
    "verdict-go": partial(verdict, "Go", 60, searches.go),
    "verdict-nest": partial(verdict, "NestJS", 300, searches.nest),
    "verdict-spring": partial(verdict, "Spring", 600, searches.spring),
    "baseline-python": partial(against_baseline, "Python", outbox),
    "baseline-go": partial(against_baseline, "Go", searches.go),
    "baseline-spring": partial(against_baseline, "Spring", searches.spring),
    "pipeline": pipeline, "runs": runs, "first-finding": first_finding, "busy": busy, "database": database,
    "fuzz": fuzz, "processes": processes, "raw": raw, "produce": produce, "pulsar": pulsar, "go": go,
    "growth": tenfold, "memory": memory}
