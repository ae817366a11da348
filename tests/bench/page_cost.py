#!/usr/bin/env python3
"""Checks that a refresh of the live page takes at most 12 times as long with 2,000 partitions as with 200.

Each partition has a record, which a group has read and committed, and one partition is chosen. A refresh is the
overview with its drawing in Chromium, and the queries for that partition. The figures are means of CPU time.
"""
from __future__ import annotations

import argparse
import os
import sys
from contextlib import ExitStack

sys.path[:0] = [os.path.join(os.path.dirname(__file__), folder) for folder in ("sockets", "../browser")]

from chromium import Page  # noqa: E402
from crowds import LIMIT, Server, partitions_of_group  # noqa: E402
from growth import cpu_seconds, serving  # noqa: E402

REFRESHES = 20  # The diagnosis of a large cluster is renewed only at every tenth.
# A hidden page does not look by itself.
HIDE = "Object.defineProperty(document, 'hidden', {value: true})"
REFRESH = """(async () => {
  await look();
  while (detailRounds > 0) await new Promise(done => setTimeout(done, 5));
  return document.body.offsetHeight;
})()"""


def refresh_seconds(program: str, page: Page, partitions: int) -> tuple[float, float]:
    """Returns the CPU time of the server and of the page's thread."""
    flags = ("--brokers", "1", "--clock", "frozen", "--set", "group.initial.rebalance.delay.ms=0")
    with serving(program, *flags) as (pid, addresses), ExitStack() as opened:
        server = Server(addresses, opened)
        partitions_of_group(server, partitions)
        page.open(addresses["control"], HIDE)
        page.run("look().then(() => choose('orders-0'))")
        page.run(REFRESH)
        before = cpu_seconds(pid), page.cpu_seconds()
        for _ in range(REFRESHES):
            server.run("write_records", topic="orders", records=[{"value": "new", "partition": 0}])
            page.run(REFRESH)
        cost = (cpu_seconds(pid) - before[0]) / REFRESHES, (page.cpu_seconds() - before[1]) / REFRESHES
        page.open("about:blank")
    return cost


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True, help="the folder of the wavetank program")
    program = os.path.join(parser.parse_args().bin, "wavetank")
    with Page("about:blank", width=1280, height=800) as page:
        usual, large = (refresh_seconds(program, page, partitions) for partitions in (200, 2000))
    for name, small, big in zip(("server", "page", "both"), (*usual, sum(usual)), (*large, sum(large)), strict=True):
        print(f"{name:6} {small * 1000:6.1f} ms to {big * 1000:6.1f} ms ({big / small:4.1f} times)")
    return int(sum(large) > LIMIT * sum(usual))


if __name__ == "__main__":
    sys.exit(main())
