#!/usr/bin/env python3
"""Measures the packaged program's speed targets beside its peers, and prints each figure with its limit.

  ./dev bench targets -- --baseline OLD/wavetank
  ./dev bench targets -- --only raw --only pulsar

Times and rates are medians of the rounds, in which the servers take turns, so use an idle machine. Instructions are
counted once, because they do not vary. A search has at most three rounds. All rows take over an hour on two cores,
and need valgrind, PostgreSQL, Go, Node, Maven and pip.
The exit code is 1 if a row could not be measured.
"""
from __future__ import annotations

import argparse
import os
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "sockets"))
import fuzz_cost  # noqa: E402
import rows  # noqa: E402
import run as sockets  # noqa: E402
import searches  # noqa: E402
import table  # noqa: E402
from targets import Unavailable  # noqa: E402


def positive(text: str) -> int:
    if int(text) < 1:
        raise argparse.ArgumentTypeError("it must be at least 1")
    return int(text)


def seconds(text: str) -> float:
    if not 0 < float(text) <= 60:
        raise argparse.ArgumentTypeError("it must be above 0 and at most 60")
    return float(text)


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--bin", required=True, type=os.path.abspath, help="the folder with the built programs")
    parser.add_argument("--only", action="append", choices=rows.GROUPS, help="measure only these rows; repeatable")
    parser.add_argument("--baseline", type=os.path.abspath,
                        help="the last release's packaged program, with which searches and fuzzing plans are compared")
    parser.add_argument("--rounds", type=positive, default=5)
    parser.add_argument("--seconds", type=seconds, default=1.0,
                        help="the length of a round; Pulsar's are twice as long")
    parser.add_argument("--plans", type=positive, default=fuzz_cost.PLANS, help="play only so many fuzzing plans")
    parser.add_argument("--size", type=positive, default=1000, help="the smaller size of growth.py")
    parser.add_argument("--cache", type=os.path.abspath, help="the folder in which the peers are built",
                        default=os.path.join(tempfile.gettempdir(), "wavetank-bench-cache"))
    parser.add_argument("--markdown", action="store_true")
    parser.set_defaults(pin="auto")
    options = parser.parse_args()
    options.plans = min(options.plans, fuzz_cost.PLANS)
    if options.baseline and not (os.path.isfile(options.baseline) and os.access(options.baseline, os.X_OK)):
        parser.error(f"{options.baseline} is no program")
    if options.size < 100:
        parser.error("--size must be at least 100, or the smaller cost cannot be measured")
    try:
        os.makedirs(options.cache, exist_ok=True)
    except OSError as error:
        parser.error(f"--cache: {error}")
    return options


def cells_of(row: rows.Row) -> list[str]:
    limit = f"≥ {row.at_least:g}" if row.at_least else f"≤ {row.at_most:g}" if row.at_most else ""
    figure = f"{row.figure:,.0f}" if row.figure >= 100 else f"{row.figure:.2f}"
    return [row.what, figure, limit, limit and ("missed" if row.is_missed() else "met"), row.detail]


def packaged(binaries: Path) -> str:
    """Returns a folder with the same programs, in which `wavetank` is the one that the packages have."""
    folder = binaries / "packaged"
    folder.mkdir(exist_ok=True)
    targets = {path.name: path for path in binaries.iterdir() if path.is_file()}
    for name, path in (targets | {"wavetank": binaries / "wavetank_portable"}).items():
        (folder / name).unlink(missing_ok=True)
        (folder / name).symlink_to(path)
    return str(folder)


def main() -> int:
    options = arguments()
    options.bin = packaged(Path(options.bin))
    about = sockets.machine(options)
    lines = [["row", "figure", "limit", "", "from"]]
    failures = []
    for name in options.only or rows.GROUPS:
        rows.note(f"measuring: {name}")
        try:
            for row in rows.GROUPS[name](options):
                lines.append(cells_of(row))
                rows.note(f"  {row.what}: {lines[-1][1]}")
        except (Unavailable, searches.clients.CannotBeHad, RuntimeError, OSError, subprocess.SubprocessError) as error:
            failures.append(f"not measured: {name}: {error}")
    print(about, table.grid(lines, options.markdown), *failures, sep="\n")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
