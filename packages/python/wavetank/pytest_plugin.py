"""The fixture `wavetank`, and the timeline and the recording of the cluster under every test that fails.

    def test_orders(wavetank): …

    @pytest.mark.wavetank(brokers=1, topics=["orders:3"])
    def test_more(wavetank): …

A cluster for many tests is a fixture of their own: `with wavetank.start(…) as tank: yield tank`."""
import contextlib
import os

import pytest

from .tank import Wavetank, WavetankError, keep_recording, on_unwinding, running, start

# Exploring needs pytest 7, and the fixture does not.
pytest_plugins = ["wavetank.pytest_explore"] if hasattr(pytest, "StashKey") else []


@pytest.fixture
def wavetank(request):
    """A cluster of its own for each test; the marker `wavetank` has its options."""
    marker = request.node.get_closest_marker("wavetank")
    with start(**(marker.kwargs if marker else {})) as tank:
        yield tank


def pytest_configure(config):
    config.addinivalue_line("markers", "wavetank(**options): options of the cluster, as for wavetank.start()")


# Only a test's report says whether the exception that has closed a cluster was expected.
_unwound = []


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_protocol(item):
    on_unwinding.append(lambda tank: _unwound.append((tank, keep_recording(tank, item.name))))
    yield
    on_unwinding.pop()


def _add_section(report, title, text):
    # A JUnit XML report has the failure's own sections, but not those of the report.
    if hasattr(report.longrepr, "addsection"):
        report.longrepr.addsection(title, text)
    else:
        report.sections.append((title, text))


def _settle_unwound(report):
    while _unwound:
        tank, kept = _unwound.pop(0)
        if report.failed:
            _add_section(report, "the cluster's recording", kept.text)
        elif kept.path and tank.addresses.get("recording", "attached") is None:  # It is a copy of one in memory.
            with contextlib.suppress(OSError):
                os.remove(kept.path)


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item, call):
    outcome = yield
    report = outcome.get_result()
    _settle_unwound(report)
    if report.when == "teardown" or not report.failed:
        return
    # A fixture that failed is no argument yet, and others may hide their cluster.
    given = [value for value in getattr(item, "funcargs", {}).values() if isinstance(value, Wavetank)]
    for tank in given if given and report.when == "call" else list(running):
        try:
            story = tank.story()
        except WavetankError as error:
            story = str(error)
        _add_section(report, "what the cluster saw", story + keep_recording(tank, item.name).text)
