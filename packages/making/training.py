#!/usr/bin/env python3
"""Runs the work from which the compiler learns the packages' profile: training.py BIN-FOLDER.

It has the scenario files, the fuzzer, the socket loads, a dump with its load, and a search in virtual time.
"""
from __future__ import annotations

import json
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# The benchmark plays the plans of the seeds 1 to 200.
FIRST_SEED = 1_000_001
SEEDS = {"shared": 400, "replicated": 200}
KAFKA_LOADS = [
    "raw_loader --connections 1 --requests 20000",
    "raw_loader --connections 16 --requests 60000",
    "raw_loader --connections 4 --window 8 --acks -1 --partitions 4 --requests 40000 --topic wide",
    "rdk_loader single --records 5000 --topic bench",
    "rdk_loader bulk --records 300000 --topic bench --set enable.idempotence=true",
    "rdk_loader fetch --records 50000 --bytes 500 --seconds 1 --topic read",
    "rdk_loader transactions --records 5000 --each 10 --seconds 1 --topic committed",
    "group_loader --members 3 --topic grouped",
]
PULSAR_WINDOWS = {1: 10_000, 20: 40_000, 500: 100_000}


def run(*command: object, folder: Path = ROOT) -> None:
    words = [str(word) for word in command]
    print(" ", Path(words[0]).name, *words[1:], flush=True)
    ran = subprocess.run(words, cwd=folder, capture_output=True, text=True, timeout=1800, check=False)
    if ran.returncode != 0:
        sys.exit(f"{ran.stdout}{ran.stderr}training: that command ended with the exit code {ran.returncode}")


@contextmanager
def serving(program: Path, *options: str) -> Iterator[dict[str, str]]:
    with subprocess.Popen([program, "serve", "--exit-with-parent", *options], stdout=subprocess.PIPE) as server:
        try:
            assert server.stdout is not None
            yield json.loads(server.stdout.readline())
        finally:
            server.terminate()


def load_sockets(binaries: Path, program: Path, folder: Path) -> None:
    for options in (["--no-record"], ["--record", str(folder / "run.wtj")],
                    ["--log-kind", "replicated", "--set", "default.replication.factor=3"]):
        with serving(program, *options) as addresses:
            for loader, *words in map(str.split, KAFKA_LOADS):
                run(binaries / loader, addresses["kafka"], *words)
            for window, messages in PULSAR_WINDOWS.items() if "replicated" not in options else ():
                run(binaries / "pulsar_loader", addresses["pulsar"], window, messages, 10)


def dump_and_load(binaries: Path, program: Path, folder: Path) -> None:
    dump = folder / "dump.jsonl"
    with serving(program) as addresses:
        run(binaries / "raw_loader", addresses["kafka"], "--window", 8, "--requests", 50_000)
        run(program, "dump", addresses["control"], "-o", dump)
    run(program, "serve", "--load", dump, "--", "true")


def search(binaries: Path, program: Path, folder: Path) -> None:
    lines = [{"topic": "orders", "value": f"order {number}"} for number in range(4)]
    (folder / "orders.jsonl").write_text("".join(json.dumps(line) + "\n" for line in lines))
    run(program, "explore", "--topic", "invoices", "--load", "orders.jsonl",
        "--service", binaries / "process_twins", folder=folder)


def main() -> None:
    binaries = Path(sys.argv[1]).resolve()
    program = binaries / "wavetank_portable"
    run(program, "run", "scenarios")
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        for kind, seeds in SEEDS.items():
            run(program, "fuzz", "--first", FIRST_SEED, "--seeds", seeds, "--log-kind", kind, folder=folder)
        load_sockets(binaries, program, folder)
        dump_and_load(binaries, program, folder)
        if (binaries / "process_twins").exists():  # Processes need x86-64 or aarch64.
            search(binaries, program, folder)


if __name__ == "__main__":
    main()
