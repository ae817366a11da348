"""A plugin of pytest that reports each test to `wavetank test`, and runs one alone. PYTEST_DONT_REWRITE"""
from __future__ import annotations

import gc
import json
import os
import traceback
from collections.abc import Generator
from typing import Any

import pytest

# A pytest that a test starts reports nothing.
_REPORT = os.environ.pop("WAVETANK_PROBE_REPORT", os.devnull)
_CHOSEN = os.environ.pop("WAVETANK_PROBE_TEST", "").splitlines()
os.environ["WAVETANK_PROBED"] = "1"
os.environ["PYTEST_PLUGINS"] = os.environ.get("PYTEST_PLUGINS", "").replace("wavetank_probe", "").strip(",")
# These work while a test replaces the file system or the modules' functions.
_report = os.open(_REPORT, os.O_WRONLY | os.O_CREAT | os.O_APPEND)
_requests = os.open(os.path.join(os.path.dirname(__file__), "requests"), os.O_RDONLY | os.O_CREAT)
_write, _fstat, _access, _dumps = os.write, os.fstat, os.access, json.dumps
# The files and shared fixtures that have sent requests, which a later test may judge. "" stands for the imports.
_senders: set[str] = set()


def _tell(**event: object) -> None:
    _write(_report, _dumps(event, ensure_ascii=False).encode(errors="replace") + b"\n")


@pytest.hookimpl(hookwrapper=True)
def pytest_cmdline_main(config: pytest.Config) -> Generator[None, Any, None]:
    options = config.option
    options.maxfail = 0
    options.numprocesses, options.dist, options.tx = 0, "no", []  # The workers of xdist would have no probe.
    if _CHOSEN:
        config.args[:] = _CHOSEN[:1]
        options.tbstyle = "native"
        options.lf = options.stepwise = False
    yield


@pytest.hookimpl(hookwrapper=True)
def pytest_collection_modifyitems(items: list[pytest.Item]) -> Generator[None, Any, None]:
    chosen = [item for item in items if item.nodeid in _CHOSEN[1:]]
    yield
    if _CHOSEN:
        items[:] = chosen
        gc.freeze()  # Collecting the modules at the exit would take half the time of a short test.
    for item in items:
        _tell(name=item.nodeid, ending="absent",
              selector=[str(getattr(item, "path", None) or item.fspath), item.nodeid])


def _watch_requests(sender: str) -> Generator[None, Any, None]:
    before = _fstat(_requests).st_size
    yield
    if _fstat(_requests).st_size > before:
        _senders.add(sender)


@pytest.hookimpl(hookwrapper=True)
def pytest_collection() -> Generator[None, Any, None]:
    yield from _watch_requests("")


@pytest.hookimpl(hookwrapper=True)
def pytest_fixture_setup(request: pytest.FixtureRequest) -> Generator[None, Any, None]:
    yield from _watch_requests(str(request.fixturename))


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_protocol(item: pytest.Item) -> Generator[None, Any, None]:
    file = item.nodeid.partition("::")[0]
    _tell(name=item.nodeid, ending="unfinished")
    _access(b"/proc/wavetank/start/" + item.nodeid.encode(errors="replace")[:1000], os.F_OK)
    yield from _watch_requests(file)
    _tell(name=item.nodeid, ending="unfinished",
          requests=bool(_senders & {"", file, *getattr(item, "fixturenames", ())}))


def _assertion_in(error: BaseException | None, depth: int = 0) -> BaseException | None:
    """A clean-up or a task group can wrap it. A fixture's wait that has timed out is one too."""
    if not isinstance(error, BaseException) or depth > 8:
        return None
    has_waited = type(error).__name__ == "WavetankError" and getattr(error, "code", "") == "timed_out"
    if has_waited or isinstance(error, (AssertionError, pytest.fail.Exception)):
        return error
    group = getattr(error, "exceptions", ())
    inner = [error.__cause__ or error.__context__, *(group if isinstance(group, tuple) else ())]
    return next(filter(None, (_assertion_in(one, depth + 1) for one in inner)), None)


def _failure(item: pytest.Item, error: BaseException) -> dict[str, object]:
    assertion = _assertion_in(error)
    error = assertion or error
    places = [(frame.f_code.co_filename, line) for frame, line in traceback.walk_tb(error.__traceback__)]
    own = [place for place in places if place[0] == str(item.reportinfo()[0])]
    file, line = (own or places or [("", 0)])[-1]
    # The test itself has looked into a result that is not there.
    lacks_result = own[-1:] == places[-1:] and type(error) in (IndexError, KeyError, AttributeError, TypeError)
    return {"ending": "assertion" if assertion or lacks_result else "exception", "file": file, "line": line,
            "text": "".join(traceback.format_exception_only(type(error), error)).partition("\n ")[0]}


@pytest.hookimpl(hookwrapper=True, tryfirst=True)
def pytest_runtest_makereport(item: pytest.Item, call: pytest.CallInfo[None]) -> Generator[None, Any, None]:
    report = (yield).get_result()
    if report.failed:
        _tell(name=item.nodeid, **(_failure(item, call.excinfo.value) if call.excinfo else {"ending": "assertion"}))
    elif report.skipped or call.when == "call":
        _tell(name=item.nodeid, ending="skipped" if report.skipped else "passed")


def pytest_sessionfinish(exitstatus: int) -> None:
    _tell(done=exitstatus in (pytest.ExitCode.OK, pytest.ExitCode.TESTS_FAILED, pytest.ExitCode.NO_TESTS_COLLECTED))
