"""The fixture `wavetank`, and the timeline and the recording of the cluster under every test that fails.

    def test_orders(wavetank): …

    @pytest.mark.wavetank(brokers=1, topics=["orders:3"])
    def test_more(wavetank): …

A cluster for many tests is a fixture of their own: `with wavetank.start(…) as tank: yield tank`."""
import contextlib
import os
import sys
import traceback
import weakref
import zlib

import pytest

from .tank import Wavetank, WavetankError, keep_recording, on_unwinding, running, start


def _merged_options(markers):
    """Takes the closest marker first. Settings, topics and lists add up, and otherwise the closest value counts."""
    options = {}
    for marker in reversed(markers):
        if marker.args:
            raise TypeError("The marker wavetank takes only named options, such as topics=['orders'].")
        for name, value in marker.kwargs.items():
            values = [value] if isinstance(value, (str, os.PathLike)) else value
            if name == "settings":
                options[name] = {**options.get(name, {}), **(value or {})}
            elif name == "topics":
                options[name] = list({one.split(":")[0]: one for one in [*options.get(name, []), *values]}.values())
            elif name in ("load", "arguments"):
                if list(values) != options.setdefault(name, []):
                    options[name] += values
            else:
                options[name] = value
    return options


@pytest.fixture
def wavetank(request):
    """A cluster of its own for each test; the markers `wavetank` of the test, its class and its module have its
    options."""
    with start(**_merged_options(list(request.node.iter_markers("wavetank")))) as tank:
        yield tank


def pytest_configure(config):
    config.addinivalue_line("markers", "wavetank(**options): options of the cluster, as for wavetank.start()")


# Only a test's report says whether the exception that has closed a cluster was expected.
_unwound = []
# For each cluster, the number of rules that fixtures for several tests have added.
_rules_of_set_up = weakref.WeakKeyDictionary()
# A teardown may drop the last reference to a cluster that nobody closes, before its rules are checked.
_held = []
_TEST_RUN = "/proc/wavetank"


def _story(tank):
    try:
        return tank.story()
    except WavetankError as error:
        return str(error)


def _drop_unwound():
    while _unwound:
        tank, _, kept = _unwound.pop()
        if kept.path and tank.addresses.get("recording", "attached") is None:  # It is a copy of one in memory.
            with contextlib.suppress(OSError):
                os.remove(kept.path)


def _keep_evidence(tank, item):
    # Hypothesis fails many examples while it shrinks, and the last one is the smallest.
    if getattr(getattr(item, "obj", None), "is_hypothesis_test", False):
        error = sys.exc_info()[1]
        if type(error).__module__.startswith("hypothesis"):  # It has rejected the example.
            return
        _drop_unwound()
    _unwound.append((tank, _story(tank), keep_recording(tank, item.name)))


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_protocol(item):
    # Only `wavetank test` has this path. The test then does not depend on those before it.
    os.access(f"{_TEST_RUN}/case/{zlib.crc32(item.nodeid.encode(errors='replace'))}", os.F_OK)
    on_unwinding.append(lambda tank: _keep_evidence(tank, item))
    yield
    on_unwinding.pop()


@pytest.hookimpl(trylast=True)
def pytest_runtest_teardown(nextitem):
    # A cluster that outlives the test may have a rule of a wider fixture, which a later test fires.
    for tank in list(running):
        tank._check_end(_rules_of_set_up.get(tank, 0) if nextitem else 0)


@pytest.hookimpl(hookwrapper=True)
def pytest_fixture_setup(fixturedef):
    yield
    if fixturedef.scope != "function":
        for tank in list(running):
            _rules_of_set_up[tank] = len(tank._rules)


def pytest_keyboard_interrupt(excinfo):
    # `wavetank test` interrupts a test that is stuck, and pytest would name neither that test nor its line.
    test = os.environ.get("PYTEST_CURRENT_TEST")
    if test and excinfo.errisinstance(KeyboardInterrupt) and os.access(_TEST_RUN, os.F_OK):
        frames = [frame for frame in traceback.format_tb(excinfo.tb) if "_pytest/" not in frame and "pluggy/" not in frame]
        stories = [_story(tank) + keep_recording(tank, "interrupted").text for tank in list(running)]
        stories += [story + kept.text for _, story, kept in _unwound]
        print(f"\nInterrupted in {test}:\n", *frames, *stories, sep="", file=sys.stderr)


def _add_section(report, title, text):
    # A JUnit XML report has the failure's own sections, but not those of the report.
    if hasattr(report.longrepr, "addsection"):
        report.longrepr.addsection(title, text)
    else:
        report.sections.append((title, text))


def _settle_unwound(report, call):
    if report.failed and (_unwound or running) and call.excinfo and call.excinfo.typename.startswith("Flaky"):
        _add_section(report, "the failure did not recur",
                     "Under 'wavetank test', that points to state which the test or a client keeps between examples."
                     if os.access(_TEST_RUN, os.F_OK) else
                     "Real clients race in real time. To make them repeat, run 'wavetank test -- pytest'.")
    while report.failed and _unwound:
        _, story, kept = _unwound.pop(0)
        _add_section(report, "the cluster's recording", story + kept.text)
    _drop_unwound()


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item, call):
    outcome = yield
    report = outcome.get_result()
    _settle_unwound(report, call)
    _held[:] = [] if report.when == "teardown" else running
    for tank in [] if report.passed else list(running):
        # A test that has begun may have been the one to fire a wider fixture's rule.
        if report.when != "setup" or report.failed:
            _rules_of_set_up[tank] = 0
        tank._forget_test(_rules_of_set_up.get(tank, 0))
    if report.when == "teardown" or not report.failed:
        return
    # A fixture that failed is no argument yet, and others may hide their cluster.
    given = [value for value in getattr(item, "funcargs", {}).values() if isinstance(value, Wavetank)]
    for tank in given if given and report.when == "call" else list(running):
        _add_section(report, "what the cluster saw", _story(tank) + keep_recording(tank, item.name).text)
