"""A plugin of pytest that reports each test to `wavetank test`, and runs one alone. PYTEST_DONT_REWRITE"""
from __future__ import annotations

import functools
import gc
import json
import os
import sys
import time
import traceback
from collections.abc import Callable, Generator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest

# A pytest that a test starts reports nothing.
_REPORT = os.environ.pop("WAVETANK_PROBE_REPORT", os.devnull)
_CHOSEN = os.environ.pop("WAVETANK_PROBE_TEST", "").splitlines()
_MOMENTS = os.environ.pop("WAVETANK_PROBE_MOMENTS", "")
os.environ["WAVETANK_PROBED"] = "1"
os.environ["PYTEST_PLUGINS"] = os.environ.get("PYTEST_PLUGINS", "").replace("wavetank_probe", "").strip(",")
# These work while a test replaces the file system or the modules' functions.
_report = os.open(_REPORT, os.O_WRONLY | os.O_CREAT | os.O_APPEND)
_requests = os.open(os.path.join(os.path.dirname(__file__), "requests"), os.O_RDONLY | os.O_CREAT)
_moments = os.open(os.path.join(os.path.dirname(__file__), "moments"), os.O_RDONLY | os.O_CREAT)
_write, _fstat, _access, _dumps, _time = os.write, os.fstat, os.access, json.dumps, time.time_ns
# The files and shared fixtures that have sent requests, which a later test may judge. "" stands for the imports.
_senders: set[str] = set()
_last: list[tuple[pytest.Item, int]] = []  # The latest test, and the requests until its end.
# The exceptions of this test with their moments. An attribute would show in what a program makes of its exception.
_exceptions: list[tuple[BaseException, int]] = []
_MOST_EXCEPTIONS = 100
_calls: list[str] = []  # The outcomes of this test and its subtests, unless they have failed.
_repeated_items = 0  # A file that the command names twice has each of its tests twice.


def _tell(**event: object) -> None:
    _write(_report, _dumps(event, ensure_ascii=False).encode(errors="replace") + b"\n")


def _tell_of(item: pytest.Item, **event: object) -> None:
    selector = [str(getattr(item, "path", None) or item.fspath), item.nodeid]
    _tell(id=" ".join(selector), name=item.nodeid, qualifier=selector[0], selector=selector, **event)


def _tell_of_hook(outcome: Any) -> None:
    """An exception that leaves a hook of pytest has arisen before the first test or after the last."""
    error = outcome.excinfo[1] if outcome.excinfo else None
    if error is not None and not isinstance(error, pytest.exit.Exception):
        _tell(**_failure(None, error))


def _note_exception_in_flight(*_event: object) -> None:
    """A `finally` that calls the cluster causes audit events, while its exception is the current one."""
    # An exception holds the clients of its frames, so it goes when only this list and the call refer to it.
    _exceptions[:] = [one for one in _exceptions[-_MOST_EXCEPTIONS:] if sys.getrefcount(one[0]) > 2]
    error = sys.exc_info()[1]
    if error is not None and not any(known is error for known, _ in _exceptions):
        _exceptions.append((error, _fstat(_moments).st_size))


def _noting_exception(function: Callable[..., Any]) -> Callable[..., Any]:
    """This is for a function that hands the work on, and causes no audit event in the thread of the exception."""
    @functools.wraps(function)
    def call(*arguments: object, **options: object) -> object:
        _note_exception_in_flight()
        return function(*arguments, **options)
    return call


@pytest.hookimpl(hookwrapper=True)
def pytest_load_initial_conftests() -> Generator[None, Any, None]:
    _tell_of_hook((yield))


@pytest.hookimpl(hookwrapper=True)
def pytest_cmdline_main(config: pytest.Config) -> Generator[None, Any, None]:
    options = config.option
    options.maxfail = 0
    options.numprocesses, options.dist, options.tx = 0, "no", []  # The workers of xdist would have no probe.
    if _CHOSEN:
        config.args[:] = _CHOSEN[:1]
        options.tbstyle = "native"
        options.lf = options.stepwise = False
    outcome = yield
    _tell_of_hook(outcome)
    for item, requests in _last:  # Some run must have the requests that follow the last test.
        if _fstat(_requests).st_size > requests:
            _tell_of(item, ending="unfinished", requests=True)
    if not outcome.excinfo:
        _tell(exit_code=int(outcome.get_result() or 0))


@pytest.hookimpl(hookwrapper=True)
def pytest_collection_modifyitems(items: list[pytest.Item]) -> Generator[None, Any, None]:
    chosen = [item for item in items if item.nodeid in _CHOSEN[1:]]
    yield
    if _CHOSEN:
        items[:] = chosen
        gc.freeze()  # Collecting the modules at the exit would take half the time of a short test.


def pytest_collection_finish(session: pytest.Session) -> None:
    global _repeated_items  # noqa: PLW0603
    _repeated_items = len(session.items) - len({(item.location[0], item.nodeid) for item in session.items})
    for item in session.items:
        _tell_of(item, ending="absent")
    if _MOMENTS:
        sys.addaudithook(_note_exception_in_flight)
        ThreadPoolExecutor.submit = _noting_exception(ThreadPoolExecutor.submit)  # type: ignore[method-assign]


def _watch_requests(sender: str) -> Generator[None, Any, None]:
    before = _fstat(_requests).st_size
    yield
    if _fstat(_requests).st_size > before:
        _senders.add(sender)


@pytest.hookimpl(hookwrapper=True)
def pytest_collection() -> Generator[None, Any, None]:
    if _fstat(_requests).st_size > 0:
        _senders.add("")
    yield from _watch_requests("")


@pytest.hookimpl(hookwrapper=True)
def pytest_fixture_setup(request: pytest.FixtureRequest) -> Generator[None, Any, None]:
    yield from _watch_requests(str(request.fixturename))


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_protocol(item: pytest.Item) -> Generator[None, Any, None]:
    file = item.nodeid.partition("::")[0]
    _calls.clear()
    _tell_of(item, ending="unfinished")
    _access(b"/proc/wavetank/start/" + item.nodeid.encode(errors="replace")[:1000], os.F_OK)
    yield from _watch_requests(file)
    _tell_of(item, ending="unfinished", requests=bool(_senders & {"", file, *getattr(item, "fixturenames", ())}))
    _last[:] = [(item, _fstat(_requests).st_size)]


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_call(item: pytest.Item) -> Generator[None, Any, None]:
    _tell_of(item, ending="unfinished", began_ns=_time())
    if _MOMENTS and hasattr(item, "addError"):  # unittest keeps an error there until tearDown has ended.
        item.addError = _noting_exception(item.addError)
    yield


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


def _moment_of(error: BaseException | None, depth: int = 0) -> int:
    """An exception that wraps the one that is being handled is as old as that."""
    now = _fstat(_moments).st_size
    if error is None or depth > 8:
        return now
    wrapped = error.__cause__ if error.__cause__ is error.__context__ else None
    return min(next((at for known, at in _exceptions if known is error), now), _moment_of(wrapped, depth + 1))


def _failure(item: pytest.Item | None, error: BaseException) -> dict[str, object]:
    moment = _moment_of(error)
    if item is None and error.__cause__:  # pytest wraps what an import raises.
        error = error.__cause__
    assertion = _assertion_in(error)
    error = assertion or error
    places = [(frame.f_code.co_filename, line) for frame, line in traceback.walk_tb(error.__traceback__)]
    own = [place for place in places if item and place[0] == str(item.reportinfo()[0])]
    file, line = (own or places or [("", 0)])[-1]
    # The test itself has looked into a result that is not there.
    lacks_result = own[-1:] == places[-1:] and type(error) in (IndexError, KeyError, AttributeError, TypeError)
    # Outside a test, SystemExit would have ended the process.
    ending = "assertion" if assertion or lacks_result else "crash" if isinstance(error, SystemExit) else "exception"
    return {"ending": ending, "file": file, "line": line, "moment": moment,
            "text": "".join(traceback.format_exception_only(type(error), error)).partition("\n ")[0]}


@pytest.hookimpl(hookwrapper=True, tryfirst=True)
def pytest_runtest_makereport(item: pytest.Item, call: pytest.CallInfo[None]) -> Generator[None, Any, None]:
    report = (yield).get_result()
    if report.failed:
        _tell_of(item, **(_failure(item, call.excinfo.value) if call.excinfo else {"ending": "assertion"}))
    elif report.skipped or call.when == "call":
        # Each subtest has a report, before that of its test.
        _calls.append(report.outcome)
        skips = _calls.count("skipped")
        subtests = {"passed": 1, "skipped": skips} if 0 < skips < len(_calls) else None
        _tell_of(item, ending="skipped" if report.skipped else "passed", subtests=subtests)


def pytest_exception_interact(node: object, call: pytest.CallInfo[None]) -> None:
    if call.excinfo and not isinstance(node, pytest.Item):
        _tell(**_failure(None, call.excinfo.value))


def pytest_internalerror(excinfo: pytest.ExceptionInfo[BaseException]) -> None:
    _tell(**_failure(None, excinfo.value))


def pytest_sessionfinish(session: pytest.Session, exitstatus: int) -> None:
    is_done = exitstatus in (pytest.ExitCode.OK, pytest.ExitCode.TESTS_FAILED, pytest.ExitCode.NO_TESTS_COLLECTED)
    _tell(done=is_done, count=session.testscollected - _repeated_items if is_done else None)
