"""Only a failed test keeps its recording."""
import os
import subprocess
import sys

from wavetank.tank import program_command

TESTS = """
import pytest, wavetank as package

def test_passes(wavetank):
    with pytest.raises(package.WavetankError), package.start() as tank:
        tank.crash_leader("missing")

@pytest.mark.xfail
def test_known(wavetank):
    assert False

def test_fixture(wavetank):
    wavetank.create_topic("orders")
    assert wavetank.crash_leader("orders") == 0

def test_block():
    with package.start():
        assert False
"""


def test_failed_tests_name_recordings_that_replay(tmp_path):
    (tmp_path / "test_some.py").write_text(TESTS)
    output = subprocess.run([sys.executable, "-m", "pytest"], cwd=tmp_path, capture_output=True, text=True, check=False,
                            env={**os.environ, "WAVETANK_RECORDINGS": str(tmp_path / "kept")}).stdout
    files = sorted((tmp_path / "kept").iterdir())
    assert [file.name.split("-")[1] for file in files] == ["test_block", "test_fixture"], output
    for file in files:
        assert f"wavetank replay '{file}'" in output
        subprocess.run([*program_command(), "replay", file], check=True)
