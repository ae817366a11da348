"""What the compatibility tests share: the program under test, and a running cluster."""
import contextlib
import json
import os
import pathlib
import subprocess
import urllib.error
import urllib.request
from collections.abc import Iterator
from typing import Any

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parent.parent
PROGRAM = str(pathlib.Path(os.environ.get("WT_BUILD_DIR", ROOT / "build" / "dev")) / "bin" / "wavetank")
TIMEOUT_S = 600  # Sanitizers need minutes for the shipped scenarios.


def wavetank(*arguments: object) -> "subprocess.CompletedProcess[str]":
    return subprocess.run([PROGRAM, *map(str, arguments)], capture_output=True, encoding="utf-8", timeout=TIMEOUT_S)


class Served:
    """A cluster that `wavetank serve` runs on loopback."""

    def __init__(self, addresses: dict[str, Any]) -> None:
        self.addresses = addresses

    def call(self, method: str, path: str, body: object = None) -> tuple[int, Any]:
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(self.addresses["control"] + path, data, method=method)
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=TIMEOUT_S) as reply:
                return reply.status, json.load(reply)
        except urllib.error.HTTPError as rejection:
            return rejection.code, json.load(rejection)


@contextlib.contextmanager
def serve(*arguments: str) -> Iterator[Served]:
    with subprocess.Popen([PROGRAM, "serve", "--port", "0", "--control-port", "0", *arguments],
                          stdout=subprocess.PIPE) as process:
        try:
            assert process.stdout is not None
            yield Served(json.loads(process.stdout.readline()))
        finally:
            process.terminate()
