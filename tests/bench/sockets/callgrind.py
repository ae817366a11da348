"""Counts instructions with valgrind's callgrind. The counts do not depend on how busy the machine is."""
from __future__ import annotations

import json
import re
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path


def command(profile: Path, *options: str) -> list[str]:
    return ["valgrind", "-q", "--tool=callgrind", f"--callgrind-out-file={profile}", *options]


def total(profile: Path) -> int:
    return int(re.findall(r"(?m)^totals: (\d+)", profile.read_text())[0])


class Server:
    """A `wavetank serve` whose instructions count only inside `counting`."""

    def __init__(self, process: subprocess.Popen[bytes]) -> None:
        assert process.stdout is not None
        self.addresses: dict[str, str] = json.loads(process.stdout.readline())
        self._pid = process.pid

    @contextmanager
    def counting(self) -> Iterator[None]:
        self._control("--instr=on")
        yield
        self._control("--instr=off")

    def _control(self, option: str) -> None:
        subprocess.run(["callgrind_control", option, str(self._pid)], capture_output=True, check=True)


@contextmanager
def serving(profile: Path, program: str, *flags: str) -> Iterator[Server]:
    """The profile is complete when the block has ended."""
    words = [*command(profile, "--instr-atstart=no"), program, "serve", "--exit-with-parent", *flags]
    with subprocess.Popen(words, stdout=subprocess.PIPE) as process:
        try:
            yield Server(process)
        finally:
            process.terminate()
