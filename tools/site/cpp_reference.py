"""Writes the C++ reference as pages of the site, so that the site's own search finds every name."""
from __future__ import annotations

import re
import textwrap
from collections.abc import Iterator

from cpp_entries import HEADERS, Entry, read_entries
from doxygen_filter import GROUP, text_of

FOLDER = "reference/cpp"
FIRST_HEADERS = ("cluster.h", "types.h", "incidents.h", "campaign.h", "scenario.h", "process.h", "peers.h", "api.h")
# Programs get the names of these headers by including another.
PAGE_OF_HEADER = {"printing.h": "types.h", "api_values.h": "api.h"}
# Every struct of api.h has this function, so its page names it once.
VISITOR = "for_each_field"


def page_of(header: str) -> str:
    """Returns the place in the site's sources of the page that has the names of this header."""
    return f"{FOLDER}/{PAGE_OF_HEADER.get(header, header).removesuffix('.h')}.md"


def prose(comment: str) -> str:
    """Returns a comment as Markdown, in which indented lines are code and the manual's pages are links."""
    def in_words(text: str) -> str:
        text = re.sub(r"`[^`]*`|([<*_\[|])", lambda found: f"&#{ord(found[1])};" if found[1] else found[0], text)
        return re.sub(r"\bdocs/([\w/-]+\.md)", r"[\g<0>](../../\1)", " ".join(text.split()))

    blocks = re.split(r"(?m)((?:^  .*\n?)+)|\n\n", comment)
    return "\n\n".join(f"```cpp\n{textwrap.dedent(block).rstrip()}\n```" if block.startswith("  ") else in_words(block)
                       for block in blocks if block and block.strip())


def group_of(entry: Entry) -> str:
    """Returns the last title above a member, in a class whose header divides it."""
    lines = (HEADERS / entry.header).read_text(encoding="utf-8").splitlines(keepends=True)
    return ["", *GROUP.findall("".join(lines[:entry.line]).rpartition("\n};")[2])][-1]


def anchor(entry: Entry) -> str:
    return f'<span id="{entry.name.replace("<", "&lt;")}"></span>'


def table(entries: list[Entry]) -> Iterator[str]:
    if entries:
        yield "| Member | Description |\n|---|---|\n" + "\n".join(
            f"| {anchor(entry)}`{entry.declaration}` | {prose(entry.comment)} |" for entry in entries)


def sections(entries: list[Entry], level: int) -> Iterator[str]:
    """Yields a section for each name, which its overloads share."""
    by_name: dict[str, list[Entry]] = {}
    for entry in entries:
        by_name.setdefault(entry.name, []).append(entry)
    for name, overloads in by_name.items():
        yield f"{'#' * level} `{name}`\n\n{anchor(overloads[0])}"
        for declaration in dict.fromkeys(entry.declaration for entry in overloads):
            yield f"```cpp\n{declaration};\n```".replace(";", "", declaration.startswith("#"))
            yield prose(max((entry.comment for entry in overloads if entry.declaration == declaration), key=len))
        yield from members_of(overloads[0], level + 1)


def members_of(owner: Entry, level: int) -> Iterator[str]:
    yield from table([member for member in owner.members if member.kind in ("variable", "value")])
    groups: dict[str, list[Entry]] = {}
    for member in owner.members:
        if member.kind not in ("variable", "value") and not member.name.endswith(f"::{VISITOR}"):
            # A nested type stands under a title of the class around it, which does not divide its own members.
            title = group_of(member)
            groups.setdefault("" if title == group_of(owner) else title, []).append(member)
    for title, members in groups.items():
        if title:
            yield f"{'#' * level} {prose(title[0].upper() + title[1:])}"
        yield from sections(members, level + bool(title))


def introduction(header: str) -> str:
    comment = text_of((HEADERS / header).read_text(encoding="utf-8").partition("#pragma once")[0].rstrip())
    comment = re.sub(r"\ACode generated .*\n+", "", comment)
    visitor = f" Each struct also has `{VISITOR}`, which the library uses to convert it." if header == "api.h" else ""
    scope = "" if header == "wavetank.h" else f"All names but the macros are in the namespace `wavetank`.{visitor}\n"
    return f"# `wavetank/{header}`\n\n{prose(comment)}\n\n{scope}"


def entries_by_header() -> dict[str, list[Entry]]:
    headers: dict[str, list[Entry]] = {header: [] for header in FIRST_HEADERS}
    for entry in sorted(read_entries(), key=lambda entry: entry.header in PAGE_OF_HEADER):
        if entry.name not in ("WAVETANK_API", "WT_API"):
            headers.setdefault(PAGE_OF_HEADER.get(entry.header, entry.header), []).append(entry)
    return headers


def render() -> tuple[dict[str, str], str]:
    """Returns the pages by their place, and their lines for the site's navigation."""
    headers = entries_by_header()
    pages = {page_of(header): "\n\n".join(filter(None, [introduction(header), *sections(entries, 2)])) + "\n"
             for header, entries in headers.items()}
    return pages, "- C++ reference:\n" + "".join(f"    - {header}: {page_of(header)}\n" for header in headers)
