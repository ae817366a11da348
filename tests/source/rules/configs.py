"""A Kafka config has an effect exactly if code refers to the symbol of its row in sim/config."""
import re
from collections.abc import Iterator

from rules.cpp_text import Source

_ROW_FILE = re.compile(r"sim/config/(\w+)_rows\.inc")
_SYMBOL = re.compile(r"^WT_CONFIG\((\w+),", re.MULTILINE)
_REFERENCE = re.compile(r"\b(\w+)::(k\w+)")
# Names without a dot, such as "match", are ordinary words too.
_DEFINED_NAME = re.compile(r'_def\((?:Type::\w+, )?"(\w+\.[\w.]+)"')
# A name right after a brace begins a pair that sets the config, as for a new topic.
_READ_NAME = re.compile(r'(?<!\{)"([\w.]+)"')

Finding = tuple[Source, int, str, str]


def _unread_rows(sources: list[Source]) -> Iterator[Finding]:
    references = {pair for source in sources for pair in _REFERENCE.findall(source.code)}
    for source in sources:
        resource = _ROW_FILE.fullmatch(source.path)
        if resource is None:
            continue
        for row in _SYMBOL.finditer(source.code):
            if (resource[1], row[1]) not in references:
                message = f"no code reads `{resource[1]}::{row[1]}`: read it, or move its row to other_rows.cc"
                yield source, source.line_of(row.start()), "config", message


def _reads_by_name(sources: list[Source]) -> Iterator[Finding]:
    rows = [source for source in sources if source.path.startswith("sim/config/")]
    names = {name for source in rows for name in _DEFINED_NAME.findall(source.text)}
    for source in sources:
        if source.path.startswith("sim/config/") or not source.path.startswith(("sim/", "harness/host/config/")):
            continue
        for number, line in enumerate(source.lines, 1):
            for name in _READ_NAME.findall(line.split("//")[0]):
                if name in names and not source.excused(number, "config"):
                    yield source, number, "config", f"`{name}` is named by its text: use the symbol of its row"


def check(sources: list[Source]) -> Iterator[Finding]:
    """`sources` are all files of the repository. A reference in a test gives a config no effect."""
    product = [source for source in sources if source.is_cpp and source.path.startswith(("sim/", "harness/"))]
    yield from _unread_rows(product)
    yield from _reads_by_name(product)
