"""Measures the CPU time in which a program plays a fixed set of fuzzing plans.

fuzz_plans.tar.xz holds the scenarios that version 0.2.0's fuzzer generates from the seeds 1 to 200. They are files
because the generator changes from release to release, and two programs must be given the same work.
"""
from __future__ import annotations

import tarfile
import tempfile
from pathlib import Path

import growth

PLANS = 200
ARCHIVE = Path(__file__).with_name("fuzz_plans.tar.xz")


def unpack(folder: Path, count: int) -> list[Path]:
    plans = []
    with tarfile.open(ARCHIVE) as archive:
        for member in archive.getmembers()[:count]:
            content = archive.extractfile(member)
            assert content is not None
            plans.append(folder / member.name)
            plans[-1].write_bytes(content.read())
    return plans


def cpu_seconds(program: str, count: int = PLANS) -> float:
    """Returns the time for the first `count` plans, each of which `wavetank run` reads and plays twice."""
    with tempfile.TemporaryDirectory() as folder:
        return growth.cost_of(program, "run", *map(str, unpack(Path(folder), count)))[0]
