#!/usr/bin/env python3
"""Writes the files that follow from the control commands, the sources and the tests, or checks that they are current.

The commands' definitions come from a running program, so build it first. `./dev generate` does both."""
from __future__ import annotations

import argparse
import json
import pathlib
import subprocess
import sys
import urllib.request

import border_page
import cpp_api
import go_api
import interface_pages
import java_api
import limits_page
import node_api
import python_api
import reference_pages
import samples
import scenario_schema
from model import Schema, read_api

ROOT = pathlib.Path(__file__).resolve().parents[2]
TIMEOUT_S = 60


def fetch(program: str, paths: list[str]) -> list[Schema]:
    """Starts a cluster on the loopback interface, and returns its responses to these paths."""
    command = [program, "serve", "--brokers", "1", "--exit-with-parent"]
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE) as process:
        try:
            ready = process.stdout.readline() if process.stdout else b""
            if not ready:
                sys.exit(f"generate: {program} did not start")
            control = json.loads(ready)["control"]
            direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
            return [json.load(direct.open(control + path, timeout=TIMEOUT_S)) for path in paths]
        finally:
            process.terminate()


def generated_files(document: Schema, points: Schema) -> dict[str, str]:
    api = read_api(document)
    simulated = read_api(document, with_session=False)
    return {
        "harness/replay/scenario/scenario.proto": scenario_schema.render(simulated),
        "include/wavetank/api.h": cpp_api.render(simulated),
        "packages/go/api/api.go": go_api.render(api),
        "packages/java/src/main/java/wavetank/Api.java": java_api.render(api),
        "packages/node/api.d.ts": node_api.render_declarations(api),
        "packages/node/api.js": node_api.render_code(api),
        "packages/python/wavetank/api.py": python_api.render(api),
        "docs/reference/commands.md": reference_pages.render_commands(api),
        "docs/reference/fault-points.md": reference_pages.render_points(points),
    }


def manual_pages(program: str) -> dict[str, str]:
    return {
        "docs/contents.md": interface_pages.render_contents(ROOT),
        "docs/reference/cli.md": interface_pages.render_command_line(program),
        "docs/reference/limits.md": limits_page.render(ROOT),
        "docs/reference/methods.md": interface_pages.render_methods(ROOT),
        "docs/reference/options.md": interface_pages.render_options(ROOT),
        "docs/reference/pulsar-settings.md": interface_pages.render_pulsar_settings(ROOT),
        "docs/reference/rules-across-protocols.md": border_page.render(ROOT),
        **samples.filled_pages(ROOT),
    }


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--program", required=True, help="the wavetank program that was built from these sources")
    parser.add_argument("--check", action="store_true", help="write nothing, and fail if a file is stale")
    arguments = parser.parse_args()

    files = generated_files(*fetch(arguments.program, ["/v1/openapi.json", "/v1/points"]))
    try:
        files.update(manual_pages(arguments.program))
    except ValueError as mistake:
        sys.exit(f"generate: {mistake}")
    stale = [name for name, text in files.items()
             if not (ROOT / name).is_file() or (ROOT / name).read_text(encoding="utf-8") != text]
    for name in stale:
        if arguments.check:
            print(f"{name} is stale; run ./dev generate")
            continue
        (ROOT / name).parent.mkdir(parents=True, exist_ok=True)
        (ROOT / name).write_text(files[name], encoding="utf-8")
        print(f"wrote {name}")
    if not stale:
        print(f"all {len(files)} generated files are current")
    return 1 if stale and arguments.check else 0


if __name__ == "__main__":
    sys.exit(main())
