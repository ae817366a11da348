#!/usr/bin/env python3
"""Counts the server's instructions for one produce with few and with many ACLs. It needs valgrind.

  python3 tests/bench/sockets/acl_cost.py build/release/bin/wavetank

The exit code is 1 if a produce with 10,000 ACLs costs more than twice as much as with ten.
"""
from __future__ import annotations

import argparse
import sys
import tempfile
from pathlib import Path

from produce_cost import Kind, instructions


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    program = parser.parse_args().program
    costs = []
    with tempfile.TemporaryDirectory() as folder:
        for count in (10, 10_000):
            costs.append(instructions(program, Kind(acls=count), Path(folder, str(count))))
            print(f"{count:,} ACLs: {costs[-1]:,.0f} instructions per produce ({costs[-1] / costs[0]:.3f} times)",
                  flush=True)
    return 0 if costs[1] <= 2 * costs[0] else 1


if __name__ == "__main__":
    sys.exit(main())
