"""Compares the output that a page shows with what its commands have printed."""
import re

from making.place import CheckFailed

TEXT = re.compile(r"^```text\n(.*?)^```$", re.DOTALL | re.MULTILINE)


def pattern_of(line):
    """Numbers, spacing and whatever an ellipsis stands for depend on the machine and the clients' versions."""
    parts = re.split(r"(\s*…\s*|\d[\d.,]*|\s+)", line.strip())
    return "".join(re.escape(part) if index % 2 == 0 else ".*?" if "…" in part else r"\s*" if part.isspace()
                   else r"[\d.,]+" for index, part in enumerate(parts))


def not_printed(markdown, output):
    """Returns the lines of the `text` blocks that the output lacks."""
    shown = "".join(TEXT.findall(markdown)).splitlines()
    return [line for line in shown if not re.search(pattern_of(line), output, re.DOTALL)]


def require_printed(page, markdown, output):
    if missing := not_printed(markdown, output):
        raise CheckFailed(f"{output[-20000:]}\n{page} shows lines that were not printed: {missing}")
