"""The harness learns what has happened from typed events, and never from the records of the trace."""
import re
from collections.abc import Iterator

from rules.cpp_text import Source

# The replay compares two traces, and the fuzzer counts their pairs of labels. Neither gives a field a meaning.
READERS = re.compile(r"harness/(core/journal/trace_window|replay/fuzzer/guide)\.(h|cc)")
RECORDS = re.compile(r"\bTraceRecord\b|\bon_record\b|\btrace\(\)\s*\.\s*last\(")


def check(source: Source) -> Iterator[tuple[int, str, str]]:
    if not source.path.startswith("harness/") or READERS.fullmatch(source.path):
        return
    for line, text in enumerate(source.code.split("\n"), 1):
        if RECORDS.search(text):
            yield line, "trace", "reads the trace: observe an event of sim/kernel/events.inc, or add one"
