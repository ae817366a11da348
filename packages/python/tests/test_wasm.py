"""The WebAssembly module in the wheel. A wheel that was made without it leaves these tests out."""
import os
import subprocess
import sys

import pytest

from wavetank import WavetankError, start


@pytest.fixture
def on_macos(monkeypatch):
    monkeypatch.delenv("WAVETANK_ENGINE", raising=False)
    monkeypatch.setattr(sys, "platform", "darwin")


def test_another_system_gets_the_module_and_a_complete_recording(on_macos, tmp_path):
    with start(topics=["orders"], record=tmp_path / "run.wtj") as tank:
        tank.write("orders", "a")
        with pytest.raises(WavetankError, match="needs the native program for Linux"):
            tank.on("kafka.request.received").kill_client()
    subprocess.run([sys.executable, "-m", "wavetank", "replay", tmp_path / "run.wtj"], check=True)


def test_the_error_without_node_says_what_to_install(on_macos, monkeypatch, tmp_path):
    monkeypatch.setenv("PATH", str(tmp_path))
    with pytest.raises(WavetankError, match="Install Node 26 or later"):
        start()


def test_the_command_starts_node_under_its_own_name(tmp_path):
    (tmp_path / "name.js").write_text("console.log(require('path').basename(process.argv0)); process.exit()")
    environment = {**os.environ, "WAVETANK_ENGINE": "wasm", "NODE_OPTIONS": f"--require {tmp_path / 'name.js'}"}
    assert subprocess.check_output([sys.executable, "-m", "wavetank", "version"], env=environment) == b"node\n"
