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
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from types import ModuleType
from typing import Any

import fuzz_cost
import growth
import produce_cost
import replicated
import run as sockets
import table
import targets as servers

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
    yield Row(f"{what} ÷ the baseline's", ratio, f"{one:.2f} / {two:.2f} s", at_most=0.65)


def printed_figure(unit: str, *command: str) -> float:
    output = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    return float(re.findall(rf"([\d.]+) {unit}", output)[-1])


def processes(options: Options) -> Iterator[Row]:
    def check(checker: str, mode: str, count: int, unit: str) -> float:
        return printed_figure(unit, checker, mode, str(count), "at-least-once", program(options, "process_bench"))

    own = program(options, "check_service")
    ratio, one, two = in_turns(options, partial(check, own, "measure", 300, "runs per CPU"),
                               partial(printed_figure, "per CPU", program(options, "rdkafka_bench_simulated")))
    yield Row("runs per CPU second of a process ÷ the librdkafka model", ratio, f"{one:.0f} / {two:.0f}", at_least=0.5)
    idle = partial(check, mode="idle", count=60, unit="ms for")
    what = "the cluster's CPU time for an idle minute"
    if not options.baseline_check_service:
        yield Row(f"{what}, ms", median_of(options, partial(idle, own)))
        return
    ratio, one, two = in_turns(options, partial(idle, own), partial(idle, options.baseline_check_service))
    yield Row(f"{what} ÷ the baseline's", ratio, f"{one:.2f} / {two:.2f} ms", at_most=0.4)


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


def bulk(options: Options) -> Iterator[Row]:
    for load in ("bulk 100 B", "bulk 1000 B"):
        cells = take_turns(options, load, ["wavetank", "wavetank-5MB", "mock"])
        yield rate_row(f"{load} ÷ mock, both keep 5 MB", cells, "wavetank-5MB", "mock", 1.0)
        yield rate_row(f"{load} ÷ mock, Wavetank keeps all", cells, "wavetank", "mock", None)


def fetch(options: Options) -> Iterator[Row]:
    for load in ("fetch 100 B", "fetch 1000 B"):
        cells = take_turns(options, load, ["wavetank", "kfake"])
        yield rate_row(f"{load} ÷ kfake", cells, "wavetank", "kfake", 1.2)


def pulsar(options: Options) -> Iterator[Row]:
    runner = bench("pulsar")
    cache = os.path.join(options.cache, "pulsar")
    python = runner.client(cache)
    sides = [("wavetank", runner.wavetank(program(options))), ("pulsar-lite", runner.pulsar_lite(cache))]
    loaders = {"the Python client": ([python, "-B", os.path.join(runner.HERE, "load.py")], ["unbatched"], 1.0),
               "pulsar_loader": ([program(options, "pulsar_loader")], ["1000", "2000000"], 2.0)}
    for loader, (command, words, limit) in loaders.items():
        cells: Cells = {}
        for number in range(options.rounds):
            for name, start in sides if number % 2 == 0 else sides[::-1]:
                server = start()
                try:
                    result = runner.run_loader(command, server, words, 2 * options.seconds)
                finally:
                    server.stop()
                if result is None:
                    raise RuntimeError(f"{loader} failed against {name}")
                cells.setdefault(name, []).append({"rate": result[0], "server_cpu_us": result[1]})
        yield rate_row(f"Pulsar's unbatched sends ÷ pulsar-lite, with {loader}", cells, "wavetank", "pulsar-lite",
                       limit)


def go(options: Options) -> Iterator[Row]:
    runner = bench("start")
    start = runner.go(os.path.join(options.cache, "start"), program(options))
    # A process is short and has only one first test, so a round has four processes.
    medians = runner.measure(start, ("wavetank", "kfake"), runner.ROUNDS, 4 * options.rounds)
    for test, own, peer in zip(("first test", "each further test"), medians["wavetank"], medians["kfake"]):
        yield Row(f"Go's time to the first record ÷ kfake's, {test}", own / peer, f"{own:.1f} / {peer:.1f} ms",
                  at_most=1.2)


def tenfold(options: Options) -> Iterator[Row]:
    for name in (name for name in growth.MEASURES if name.startswith(("restart", "schema"))):
        note(name)
        rounds = [growth.costs(growth.MEASURES[name], program(options), options.size) for _ in range(options.rounds)]
        for index, (what, unit) in enumerate((("CPU time", "s"), ("memory", "MiB"))):
            usual, large = (statistics.median(costs[side][index] for costs in rounds) for side in (0, 1))
            yield Row(f"{what} at ten times the size, {name}",
                      statistics.median(costs[1][index] / costs[0][index] for costs in rounds),
                      f"{large:.3g} / {usual:.3g} {unit}", at_most=12 if name == "restart" else growth.LIMIT)


def memory(options: Options) -> Iterator[Row]:
    rounds = [produce_cost.bytes_per_record(program(options)) for _ in range(options.rounds)]
    yield Row("bytes of memory for a record of 100 B", statistics.median(rounds), at_most=300)
    stored = partial(replicated.bytes_per_batch, options, record_bytes=100, batches=200_000)
    ratio, one, two = in_turns(options, partial(stored, "replicated"), partial(stored, "shared"))
    yield Row("memory of the replicated log ÷ the shared log", ratio, f"{one:.0f} / {two:.0f} bytes", at_most=1.3)


GROUPS: dict[str, Callable[[Options], Iterator[Row]]] = {
    "fuzz": fuzz, "processes": processes, "raw": raw, "produce": produce, "bulk": bulk, "fetch": fetch,
    "pulsar": pulsar, "go": go, "growth": tenfold, "memory": memory}
