"""Prints a header with its ordinary comments as Doxygen's, line for line: doxygen_filter.py HEADER.

The comments are plain text, so Doxygen gets them verbatim. Titles such as `--- topics ---` are left out."""
from __future__ import annotations

import pathlib
import re
import sys

# It matches the code of a line, and the comment that begins there with all lines of comments below it.
COMMENT = re.compile(r'^(?P<code>(?:[^"/\n]|"[^"\n]*"|/(?![/*]))*?)(?P<text>//.*(?:\n *//.*)*|/\*(?s:.*?)\*/)',
                     re.MULTILINE)
MARKER = re.compile(r"^ *(?://|/\*|\*(?!/)) ?| ?\*/$", re.MULTILINE)
GROUP = re.compile(r"^ *// --- (.*) ---$", re.MULTILINE)
FOR_TOOLS = re.compile(r" *// (NOLINT|layers-ok:|clang-format |namespace\b).*")
AFTER_CONDITION = re.compile(r"^(#if\w* \w+) +/[/*].*", re.MULTILINE)


def text_of(comment: str) -> str:
    return MARKER.sub("", comment)


def documented(found: re.Match[str]) -> str:
    code, (first, *others) = found["code"], found["text"].split("\n")
    if not code.strip():
        return f"{code}/** \\verbatim {text_of(found['text'])} \\endverbatim */"
    # The comment of the next declaration can follow a trailing one directly.
    own = [first, *(line for line in others if line.index("//") == len(code))]
    below = COMMENT.sub(documented, "".join(f"\n{line}" for line in others[len(own) - 1:]))
    text = text_of("\n".join(own))
    return f"{code}/**< \\verbatim {text} \\endverbatim */{below}"


def filtered(source: str) -> str:
    # The comment at the top is about the file, and one above an empty line is about no declaration.
    head, pragma, body = source.partition("#pragma once")
    body = GROUP.sub("", FOR_TOOLS.sub("", AFTER_CONDITION.sub(r"\1", body)))
    body = re.sub(r"(?m)(^ *//.*\n)+(?=\n|namespace )", lambda found: "\n" * found[0].count("\n"), body)
    return "\n" * head.count("\n") + pragma + COMMENT.sub(documented, body)


if __name__ == "__main__":
    sys.stdout.buffer.write(filtered(pathlib.Path(sys.argv[1]).read_text(encoding="utf-8")).encode())
