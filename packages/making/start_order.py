#!/usr/bin/env python3
"""Lists the functions that run from a start to the first record, for lld: start_order.py BIN-FOLDER OUTPUT."""
from __future__ import annotations

import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path


def trace_start(binaries: Path, trace: Path) -> None:
    command: list[str | Path] = [
        "valgrind", "--quiet", "--tool=callgrind", "--demangle=no", "--compress-strings=no",
        f"--callgrind-out-file={trace}", binaries / "wavetank_portable", "serve", "--exit-with-parent"]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as server:
        try:
            assert server.stdout is not None
            brokers = json.loads(server.stdout.readline())["kafka"]
            subprocess.run([binaries / "raw_loader", brokers, "--acks", "-1", "--warmup", "0", "--requests", "1"],
                           stdout=subprocess.DEVNULL, timeout=300, check=True)
        finally:
            server.terminate()


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        trace = Path(folder) / "callgrind.out"
        trace_start(Path(sys.argv[1]), trace)
        # A recursive call has its depth after an apostrophe.
        names = set(re.findall(r"^fn=([\w.$]+)(?:'\d+)?$", trace.read_text(), re.MULTILINE))
    Path(sys.argv[2]).write_text("".join(f"{name}\n" for name in sorted(names)))


if __name__ == "__main__":
    main()
