#!/usr/bin/env python3
"""Runs the default search on services whose library has, or has repaired, a publicly reported bug."""
from __future__ import annotations

import argparse
import json
import os
import shlex
import shutil
import subprocess
import sys
import tempfile
from dataclasses import asdict, dataclass
from pathlib import Path

from install import InstallError, Service, install
from pairs import HERE, PAIRS, Pair

_BUILD = HERE.parents[2] / "build/real-bugs-bench"
_SIDES = ("affected", "repaired", "current")
_EXIT_CODES_OF_VERDICTS = (0, 1, 5, 6, 11)
_FAULTS_SHOWN = 5
_EPILOG = """Words after -- go to explore. The exit code is 1 if an installation or a search could not be made,
or if a repaired release shows its bug. A miss is no failure.

examples:
  run.py build/release/bin/wavetank --install-only
  run.py build/release/bin/wavetank sarama kafkajs_outage --side affected -- --jobs 2
  run.py build/release/bin/wavetank --table"""


@dataclass(frozen=True)
class Result:
    version: str
    options: list[str]
    exit_code: int
    cpu_seconds: float
    findings: dict[str, list[str]]  # The faults of the confirmed findings, by verdict.

    def faults_of_bug(self, pair: Pair) -> list[str]:
        return [fault for verdict in pair.verdicts for fault in self.findings.get(verdict, [])
                if not any(part.startswith(pair.unrelated) for part in fault.split(" + "))]

    def outcome(self, pair: Pair) -> str:
        if self.exit_code not in _EXIT_CODES_OF_VERDICTS:
            return "not searched"
        return "found" if self.faults_of_bug(pair) else "not found"


def explore(program: str, pair: Pair, service: Service, options: list[str]) -> list[str]:
    feed = pair.sources / "feed.py"
    source = ["--", sys.executable, "-S", str(feed)] if feed.exists() else ["--load", str(HERE / "orders.jsonl")]
    return [program, "explore", "--service", shlex.join(service.command),
            *(f"--topic={topic}" for topic in pair.topics), *options, *source]


def children_cpu_seconds() -> float:
    times = os.times()
    return times.children_user + times.children_system


def read_findings(report: Path) -> dict[str, list[str]]:
    findings: dict[str, list[str]] = {}
    for finding in json.loads(report.read_bytes())["findings"]:
        if finding["confirmed"]:
            verdict = finding["verdict"] + (" (known defect)" if finding["known_defect"] else "")
            findings.setdefault(verdict, []).extend(finding["faults"])
    return findings


def search(program: str, pair: Pair, service: Service, options: list[str], folder: Path) -> Result:
    """Keeps the search's files in `folder`, in place of those of an earlier one."""
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    report = folder / "report.json"
    command = explore(program, pair, service, ["--json", "--out", str(folder / "found"), *options])
    before = children_cpu_seconds()
    with report.open("wb") as output, (folder / "progress.txt").open("wb") as progress, \
            tempfile.TemporaryDirectory() as work:
        exit_code = subprocess.call(command, cwd=work, env={**os.environ, **service.environment}, stdout=output,
                                    stderr=progress)
    cpu_seconds = children_cpu_seconds() - before
    findings = {}
    if exit_code in _EXIT_CODES_OF_VERDICTS and report.stat().st_size:
        findings = read_findings(report)
        with (folder / "report.txt").open("wb") as text:
            subprocess.call([program, "explore", "--merge", report], stdout=text)
    result = Result(service.version, options, exit_code, cpu_seconds, findings)
    (folder / "result.json").write_text(json.dumps(asdict(result)), encoding="utf-8")
    return result


def print_result(pair: Pair, result: Result, folder: Path) -> None:
    print(f"{result.outcome(pair)}, exit code {result.exit_code}, {result.cpu_seconds:.0f} CPU s, in {folder}")
    of_bug = result.faults_of_bug(pair)
    for verdict, faults in result.findings.items():
        for fault in sorted(faults, key=lambda fault: fault not in of_bug)[:_FAULTS_SHOWN]:
            print(f"  {'*' if fault in of_bug else ' '} {verdict}: {fault}")
        if len(faults) > _FAULTS_SHOWN:
            print(f"    {verdict}: {len(faults) - _FAULTS_SHOWN} more")


def print_table(pairs: list[Pair], sides: list[str], out: Path) -> None:
    print(f"| Library | Bug | {' | '.join(side.capitalize() for side in sides)} | Found by | CPU seconds |")
    print(f"|---|---|{'---|' * len(sides)}---|--:|")
    for pair in pairs:
        cells, seconds, faults = [], [], []
        for side in sides:
            path = out / f"{pair.name}-{side}/result.json"
            if not path.exists():
                cells.append("not run")
                continue
            result = Result(**json.loads(path.read_bytes()))
            options = f", with `{shlex.join(result.options)}`" if result.options else ""
            cells.append(f"{result.version}: {result.outcome(pair)}, exit code {result.exit_code}{options}")
            seconds.append(f"{result.cpu_seconds:.0f}")
            faults += result.faults_of_bug(pair)
        library = pair.library.replace(":", "/").rpartition("/")[2]
        row = [f"[{library}]({pair.report})", pair.harm, *cells, f"`{faults[0]}`" if faults else "", ", ".join(seconds)]
        print(f"| {' | '.join(row)} |")


def run_side(arguments: argparse.Namespace, pair: Pair, side: str) -> bool:
    """Returns False for what makes the benchmark fail."""
    print(f"{pair.name} {side}", end=" ", flush=True)
    version = {"affected": pair.affected, "repaired": pair.repaired}.get(side)
    try:
        service = install(pair, version, arguments.cache.resolve(), renew=arguments.install_only and not version)
    except InstallError as error:
        print(f"is not installed. {error}")
        return False
    print(f"{service.version}:", end=" ", flush=True)
    if arguments.install_only:
        print("installed")
        return True
    if "--list" in arguments.options:
        print(flush=True)
        with tempfile.TemporaryDirectory() as work:
            return subprocess.call(explore(arguments.program, pair, service, arguments.options), cwd=work,
                                   env={**os.environ, **service.environment}) == 0
    folder = arguments.out.resolve() / f"{pair.name}-{side}"
    result = search(arguments.program, pair, service, arguments.options, folder)
    print_result(pair, result, folder)
    return result.exit_code in _EXIT_CODES_OF_VERDICTS and not (side == "repaired" and result.faults_of_bug(pair))


def parse_arguments(words: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, epilog=_EPILOG,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", metavar="PROGRAM", help="the wavetank program")
    parser.add_argument("names", metavar="NAME", nargs="*", help="take only the pairs whose names begin like this")
    parser.add_argument("--side", action="append", choices=_SIDES,
                        help="the release, of which current is the newest; repeatable (default: affected and repaired)")
    parser.add_argument("--cache", metavar="DIR", type=Path, default=_BUILD / "cache", help="folder for the libraries")
    parser.add_argument("--out", metavar="DIR", type=Path, default=_BUILD / "reports", help="folder for the reports")
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--install-only", action="store_true", help="search nothing; this also renews current releases")
    mode.add_argument("--table", action="store_true", help="search nothing, and print the kept results in Markdown")
    end = words.index("--") if "--" in words else len(words)
    arguments = parser.parse_intermixed_args(words[:end])
    arguments.options = words[end + 1:]
    for name in arguments.names:
        if not any(pair.name.startswith(name) for pair in PAIRS):
            parser.error(f"no pair begins with '{name}'. The pairs are {', '.join(pair.name for pair in PAIRS)}.")
    if program := shutil.which(arguments.program):
        arguments.program = os.path.abspath(program)
    elif not (arguments.install_only or arguments.table):
        parser.error(f"{arguments.program} is no program")
    return arguments


def main() -> int:
    arguments = parse_arguments(sys.argv[1:])
    pairs = [pair for pair in PAIRS if pair.name.startswith(tuple(arguments.names) or "")]
    sides = arguments.side or ["affected", "repaired"]
    if arguments.table:
        print_table(pairs, sides, arguments.out)
        return 0
    succeeded = [run_side(arguments, pair, side) for pair in pairs for side in sides]
    return 0 if all(succeeded) else 1


if __name__ == "__main__":
    sys.exit(main())
