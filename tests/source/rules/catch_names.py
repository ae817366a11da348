"""The tests must compile with Catch2 3, although a merge builds them only with version 2."""
import re
from collections.abc import Iterator

from rules.cpp_text import Source

# tests/catch.h provides these in both versions.
SHARED = {"Contains", "EndsWith", "Matches", "StartsWith", "VectorContains", "Matchers::UnorderedEquals",
          "getResultCapture"}


def check(source: Source) -> Iterator[tuple[int, str, str]]:
    if not source.path.startswith(("tests/unit/", "tests/property/", "tests/conformance/")):
        return
    for match in re.finditer(r"\bCatch::((?:\w+::)*\w+)", source.code):
        if match[1] not in SHARED:
            yield source.line_of(match.start()), "catch", (
                f"Catch2 3 may lack {match[0]}: provide it in tests/catch.h, and add it to rules/catch_names.py")
