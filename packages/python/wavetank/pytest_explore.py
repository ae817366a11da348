"""`pytest --wavetank-explore`, which runs `wavetank explore` on each test that has the fixture `wavetank`.

Every run is a new pytest process, so fixtures of any scope start afresh and a test that hangs can be stopped."""
from __future__ import annotations

import contextlib
import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterable
from pathlib import Path
from typing import Any

import pytest

from .tank import program_command

# It tells the pytest of a run which test to keep.
_TEST_VARIABLE = "WAVETANK_EXPLORE_TEST"
# With these exit codes the test never connects, or has no service.
_NOTHING_TO_EXPLORE = (8, 10)
_PROGRESS = re.compile(r"Running the command twice without faults\.|\d+ of \d+ faults tried")
# The first line of a finding that counts has its verdict in capitals, and that of an error has the program's name.
_HEADLINE = re.compile(r"^([A-Z][A-Z-]+  |wavetank: |\d+ faults?: .*inconclusive).*\n", re.MULTILINE)
# pytest-xdist carries the properties of a test from its worker to the terminal.
_REPORT_PROPERTY = "wavetank_explore"


class Exploration(pytest.Item):
    """Takes the place of a test, and so sets up none of its fixtures."""

    def __init__(self, *, test: pytest.Item, **arguments: Any) -> None:
        super().__init__(**arguments)
        self.test = test
        self.own_markers = list(test.own_markers)

    def runtest(self) -> None:
        marker = self.get_closest_marker("wavetank_explore")
        options = [str(option) for option in marker.args] if marker else []
        with tempfile.TemporaryDirectory() as cache, subprocess.Popen(
                [*program_command(), "explore", "--test-name", self.nodeid, *options, "--", *self._command(cache)],
                cwd=self.config.invocation_params.dir, env={**os.environ, _TEST_VARIABLE: self.nodeid},
                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace") as explore:
            try:
                report = self._follow(explore.stdout or [])
            except BaseException:
                explore.terminate()
                raise
        if explore.returncode in _NOTHING_TO_EXPLORE and not marker:
            pytest.skip("The test has no service to explore.")
        if explore.returncode != 0:
            # pytest's short summary and its JUnit report show only the first line.
            headline = _HEADLINE.search(report)
            pytest.fail(f"{headline[0]}\n{report}" if headline and headline.start() > 0 else report, pytrace=False)
        self.user_properties.append((_REPORT_PROPERTY, report))

    def reportinfo(self) -> tuple[os.PathLike[str] | str, int | None, str]:
        return self.test.reportinfo()

    def _follow(self, lines: Iterable[str]) -> str:
        """Shows each failure as soon as it is seen, and returns the report."""
        report = ""
        in_sighting = False
        for line in lines:
            in_sighting = line.startswith("seen ") or (in_sighting and line.startswith(" "))
            if in_sighting:
                self._show(line if line.startswith(" ") else f"\n{self.nodeid}\n{line}")
            elif not _PROGRESS.match(line):
                report += line
        return report

    def _show(self, text: str) -> None:
        # A worker of pytest-xdist has no terminal reporter, but it shares the standard error of the terminal.
        capture = self.config.pluginmanager.getplugin("capturemanager")
        with capture.global_and_fixture_disabled() if capture else contextlib.nullcontext():
            print(text, end="", file=sys.stderr, flush=True)

    def _command(self, cache: str) -> list[str]:
        # A run keeps the user's options, but it must not change what --last-failed knows.
        command = [sys.executable, "-m", "pytest", *self.config.invocation_params.args]
        if self.config.pluginmanager.hasplugin("cacheprovider"):
            command += ["-o", f"cache_dir={cache}"]
        if self.config.pluginmanager.hasplugin("xdist"):
            command += ["-n", "0"]
        return command


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--wavetank-explore", action="store_true",
                     help="run each test that has the fixture wavetank or the marker wavetank_explore once for each "
                          "fault, and deselect the others")


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "wavetank_explore(*options): options of `wavetank explore` for this test")


def pytest_ignore_collect(collection_path: Path) -> bool | None:
    """Saves a run from importing the other test files."""
    file = os.environ.get(_TEST_VARIABLE, "").partition("::")[0]
    if file and collection_path.match("test*.py") and collection_path.name != Path(file).name:
        return True
    return None


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    if _TEST_VARIABLE in os.environ:
        items[:] = [item for item in items if item.nodeid == os.environ[_TEST_VARIABLE]]
    elif config.getoption("wavetank_explore") and "WAVETANK_EXPLORE" not in os.environ:
        config.hook.pytest_deselected(items=[item for item in items if not _is_explored(item)])
        items[:] = [Exploration.from_parent(item.parent, name=item.name, test=item)
                    for item in items if item.parent is not None and _is_explored(item)]


def pytest_terminal_summary(terminalreporter: Any) -> None:
    """Shows the roles, limits and notes of the explorations that found nothing."""
    for result in terminalreporter.stats.get("passed", []):
        report = dict(getattr(result, "user_properties", ())).get(_REPORT_PROPERTY)
        if report is not None:
            terminalreporter.write_sep("-", f"wavetank explore: {result.nodeid}")
            terminalreporter.write(report)


def _is_explored(item: pytest.Item) -> bool:
    return "wavetank" in getattr(item, "fixturenames", ()) or item.get_closest_marker("wavetank_explore") is not None
