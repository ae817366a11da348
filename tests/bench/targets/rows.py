"""The speed targets. Each function measures one group of rows with the code of that subject's own bench."""
from __future__ import annotations

import argparse
import importlib.util
import os
import statistics
import sys
import tempfile
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from types import ModuleType
from typing import Any

import fuzz_cost
import growth
import produce_cost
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


def fuzz(options: Options) -> Iterator[Row]:
    own = fuzz_cost.instructions(program(options), options.plans)
    what = f"instructions of {options.plans} fuzzing plans"
    yield Row(f"{what}, millions", own / 1e6)
    if options.baseline:
        other = fuzz_cost.instructions(options.baseline, options.plans)
        yield Row(f"{what} ÷ the baseline's", own / other, f"{own:,} / {other:,}", at_most=0.5)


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
    limits = {"limit": 0.85, "mock": 1.2, "kfake": 2.0}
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
    cells: Cells = {}
    for number in range(options.rounds):
        for name, start in sides if number % 2 == 0 else sides[::-1]:
            server = start()
            try:
                result = runner.run_load(python, server, "unbatched", 2 * options.seconds)
            finally:
                server.stop()
            if result is None:
                raise RuntimeError(f"the load failed against {name}")
            cells.setdefault(name, []).append({"rate": result[0], "server_cpu_us": result[1]})
    yield rate_row("Pulsar's unbatched sends ÷ pulsar-lite", cells, "wavetank", "pulsar-lite", 1.2)


def go(options: Options) -> Iterator[Row]:
    runner = bench("start")
    start = runner.go(os.path.join(options.cache, "start"), program(options, "wavetank_portable"))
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
                      f"{large:.3g} / {usual:.3g} {unit}", at_most=growth.LIMIT)


def memory(options: Options) -> Iterator[Row]:
    rounds = [produce_cost.bytes_per_record(program(options)) for _ in range(options.rounds)]
    yield Row("bytes of memory for a record of 100 B", statistics.median(rounds), at_most=300)


GROUPS: dict[str, Callable[[Options], Iterator[Row]]] = {
    "fuzz": fuzz, "raw": raw, "produce": produce, "bulk": bulk, "fetch": fetch, "pulsar": pulsar, "go": go,
    "growth": tenfold, "memory": memory}
