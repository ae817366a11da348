"""Filters the output of tools that read old files along with new ones, so that only the new files count."""
from __future__ import annotations

import re
from collections.abc import Collection

from workspace import Output, ToolError


def split(text: str, start: re.Pattern[str]) -> list[tuple[re.Match[str], str]]:
    """Splits output into diagnostics, each from a match of `start` to the next one."""
    matches = list(start.finditer(text))
    ends = [match.start() for match in matches[1:]] + [len(text)]
    return [(match, text[match.start():end].rstrip()) for match, end in zip(matches, ends, strict=False)]


def in_files(output: Output, start: re.Pattern[str], names: Collection[str]) -> list[str]:
    """Returns the diagnostics whose group `file` is one of `names`.

    A diagnostic that matches the group `fatal` counts in any file, because it has kept the tool from checking.
    """
    found = split(output.text, start)
    if output.code and not found:
        raise ToolError(output.text.strip() or f"exit code {output.code}")
    return [text for match, text in found if match["file"] in names or match["fatal"]]
