"""Writes cmake/hot_functions.txt: the functions that each single record passes, for the linker to lay side by side.

  python3 tests/bench/sockets/hot_functions.py --bin build/release/bin

Between two requests the client runs, and the processor forgets where the server's pages are. Left alone these functions are spread
over four times as many. Needs valgrind. A name that has changed since does no harm: that function lies where it would without the list."""
import argparse
import collections
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests/bench/pulsar"))
from run import client  # noqa: E402

CALLS = re.compile(r"^cfn=([^'\n]+).*\ncalls=(\d+)", re.M)


def hot(program, load):
    """What is called at least half as often as something is appended."""
    with tempfile.TemporaryDirectory() as folder:
        with subprocess.Popen(["valgrind", "-q", "--tool=callgrind", "--demangle=no", "--compress-strings=no",
                               "--callgrind-out-file=calls", program, "serve", "--record", "run.wtj"],
                              cwd=folder, stdout=subprocess.PIPE) as server:
            try:
                addresses = json.loads(server.stdout.readline())
                subprocess.run(["callgrind_control", "--zero", str(server.pid)], capture_output=True, check=True)
                subprocess.run(load(addresses), stdout=subprocess.DEVNULL, check=True)
            finally:
                server.terminate()
        calls = collections.Counter()
        for name, count in CALLS.findall(pathlib.Path(folder, "calls").read_text()):
            calls[name] += int(count)
    appends = max(count for name, count in calls.items() if "append_now" in name)
    return {name for name, count in calls.items() if 2 * count >= appends and name.startswith("_Z")}


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--bin", required=True, type=os.path.abspath)
    binaries = parser.parse_args().bin
    python = client(f"{binaries}/../bench-pulsar")
    kafka = hot(f"{binaries}/wavetank",
                lambda at: [f"{binaries}/raw_loader", at["kafka"], "--topic", "t", "--connections", "1", "--seconds", "8"])
    pulsar = hot(f"{binaries}/wavetank", lambda at: [python, "-B", ROOT / "tests/bench/pulsar/load.py", at["pulsar"], "single", "8"])
    names = sorted(kafka - pulsar) + sorted(kafka & pulsar) + sorted(pulsar - kafka)
    (ROOT / "cmake/hot_functions.txt").write_text("# Written by tests/bench/sockets/hot_functions.py.\n" + "\n".join(names) + "\n")
    print(f"{len(names)} functions; remove {binaries}/wavetank to have it linked anew")


if __name__ == "__main__":
    main()
