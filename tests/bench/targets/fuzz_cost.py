"""Counts the instructions with which a program plays a fixed set of fuzzing plans.

fuzz_plans.tar.xz holds the scenarios that version 0.2.0's fuzzer generates from the seeds 1 to 200. They are files
because the generator changes from release to release, and two programs must be given the same work.
"""
from __future__ import annotations

import os
import subprocess
import tarfile
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import callgrind

PLANS = 200
ARCHIVE = Path(__file__).with_name("fuzz_plans.tar.xz")
# Reading a plan's file is no part of a campaign.
PLAYING = "--toggle-collect=wt::harness::scenario::play(*"
# A process builds its tables once, so the count depends on the number of processes, which must not follow the machine.
PARTS = 4


def unpack(folder: Path, count: int) -> list[Path]:
    plans = []
    with tarfile.open(ARCHIVE) as archive:
        for member in archive.getmembers()[:count]:
            content = archive.extractfile(member)
            assert content is not None
            plans.append(folder / member.name)
            plans[-1].write_bytes(content.read())
    return plans


def play(program: str, plans: list[Path]) -> int:
    profile = plans[0].with_suffix(".profile")
    played = subprocess.run([*callgrind.command(profile, PLAYING), program, "run", *plans],
                            capture_output=True, text=True, check=False)
    if played.returncode != 0:
        raise RuntimeError(f"{program} does not pass every plan:\n{played.stdout}{played.stderr}")
    if callgrind.total(profile) == 0:
        raise RuntimeError(f"nothing was counted; {program} must have its symbols")
    return callgrind.total(profile)


def instructions(program: str, count: int = PLANS) -> int:
    """Returns the count for the first `count` plans, each of which `wavetank run` plays twice."""
    with tempfile.TemporaryDirectory() as folder, ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        plans = unpack(Path(folder), count)
        parts = [plans[first::PARTS] for first in range(min(PARTS, len(plans)))]
        return sum(pool.map(lambda part: play(program, part), parts))
