"""Compares the five storage profiles."""
from __future__ import annotations

import argparse
import json
import pathlib
import resource
import subprocess
import tempfile

PROFILES = ("OBJECT_WAL", "OBJECT_WAL_ASYNC_OBJECT", "BOOKKEEPER_WAL_ONLY", "BOOKKEEPER_WAL_ASYNC_OBJECT",
            "BOOKKEEPER_WAL_SYNC_OBJECT")
SCENARIO = """
cluster { real_delays: true bookies: 3 storage_profile: "%s" }
step { create_topic { name: "t" partitions: 1 } }
step { add_client { name: "p" kafka_producer {} } }
step {
  within_ms: 3600000
  run_program { client: "p" rounds: %d every_ms: 0 operation { send { topic: "t" value: "%s-%%" } } }
}
"""


def cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def measure(program: str, profile: str, produces: int, folder: pathlib.Path) -> str:
    scenario, recording = folder / "bench.textproto", folder / f"{profile}.wtj"
    scenario.write_text(SCENARIO % (profile, produces, "x" * 100), encoding="utf-8")
    before = cpu_seconds()
    run = subprocess.run([program, "run", "--json", "--record", recording, scenario], capture_output=True, check=True)
    cpu_us = (cpu_seconds() - before) * 1e6 / produces
    virtual_ms = json.loads(run.stdout.splitlines()[0])["virtual_ms"] / produces
    shown = subprocess.run([program, "inspect", "--storage", recording], capture_output=True, check=True)
    _, objects, *bookies = json.loads(shown.stdout.splitlines()[0])["stores"]
    on_bookies = sum(bookie["bytes"] for bookie in bookies)
    return (f"| `{profile}` | {virtual_ms:.2f} | {cpu_us:.0f} | {objects['bytes'] / produces:.0f} "
            f"| {on_bookies / produces:.0f} |")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("produces", type=int, nargs="?", default=10_000)
    options = parser.parse_args()
    print("| Profile | Virtual ms per produce | CPU µs per produce | Object bytes each | Bookie bytes each |")
    print("|---|--:|--:|--:|--:|")
    with tempfile.TemporaryDirectory() as folder:
        for profile in PROFILES:
            print(measure(options.program, profile, options.produces, pathlib.Path(folder)), flush=True)


if __name__ == "__main__":
    main()
