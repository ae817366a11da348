"""Reads the public declarations of include/wavetank and their comments, from Doxygen's XML."""
from __future__ import annotations

import dataclasses
import pathlib
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from xml.etree import ElementTree

HERE = pathlib.Path(__file__).resolve().parent
HEADERS = HERE.parents[1] / "include/wavetank"


@dataclasses.dataclass
class Entry:
    name: str  # It is qualified, without `wavetank::`.
    kind: str
    declaration: str
    comment: str
    header: str
    line: int
    members: list[Entry] = dataclasses.field(default_factory=list)


def _text(element: ElementTree.Element, path: str) -> str:
    return "".join(text for found in element.findall(path) for text in found.itertext()).strip()


def _comment(element: ElementTree.Element) -> str:
    return "\n".join("".join(found.itertext()).strip() for found in element.findall("detaileddescription//verbatim"))


def _tidy(code: str) -> str:
    """Turns Doxygen's spacing into that of the headers."""
    code = re.sub(r"(?<=\w<) | (?=>)", "", " ".join(code.split()))
    code = re.sub(r"(?<=\d) '(?=\d)", "'", re.sub(r" \*(?=\d)", " * ", code))
    return re.sub(r" ([&*]+)(?= ?[A-Za-z_,)>]) ?(\w?)", lambda found: f"{found[1]} {found[2]}".rstrip(), code)


def _template(element: ElementTree.Element) -> str:
    """Leaves out the parameters that only steer overload resolution."""
    parameters = [f"{_text(one, 'type')} {_text(one, 'declname')}".strip()
                  for one in element.findall("templateparamlist/param") if one.find("defval") is None]
    return f"template <{', '.join(parameters)}> " if parameters else ""


def _declaration(member: ElementTree.Element) -> str:
    kind, name, type_ = member.get("kind"), _text(member, "name"), _text(member, "type")
    if kind == "define":
        parameters = ", ".join(_text(one, "defname") for one in member.findall("param"))
        return f"#define {name}({parameters})" if parameters else f"#define {name}"
    if kind == "enum":
        return f"enum {'class ' if member.get('strong') == 'yes' else ''}{name}"
    if kind == "typedef":
        return _tidy(f"using {name} = {type_}{_text(member, 'argsstring')}")
    words = "".join(f"{word} " for word in ("static", "explicit") if member.get(word) == "yes")
    arguments = re.sub(r"(?<=\w)=", " = ", _text(member, "argsstring"))
    value = _text(member, "initializer").removesuffix("{}") if _text(member, "initializer") != "= {}" else ""
    return _tidy(f"{_template(member)}{words}{type_} {name}{arguments}{' ' if value.startswith('=') else ''}{value}")


def _entry(element: ElementTree.Element, name: str, declaration: str) -> Entry:
    location = element.find("location")
    place = {} if location is None else location.attrib
    return Entry(name, element.get("kind", "value"), declaration, _comment(element),
                 place.get("declfile", place.get("file", "")), int(place.get("declline", place.get("line", 0))))


def _members(compound: ElementTree.Element, scope: str) -> Iterator[Entry]:
    for member in compound.findall("sectiondef/memberdef[@prot='public']"):
        arguments = _text(member, "argsstring")
        if arguments.endswith("=delete") or (member.get("kind") == "friend" and not arguments):
            continue
        entry = _entry(member, scope + _text(member, "name"), _declaration(member))
        entry.members = [_entry(value, f"{entry.name}::{_text(value, 'name')}", _text(value, "name"))
                         for value in member.findall("enumvalue")]
        yield entry


def _entries_of(compound: ElementTree.Element) -> Iterator[Entry]:
    kind, qualified = compound.get("kind"), _text(compound, "compoundname")
    name = re.sub(r"^wavetank(::v1)?(::|$)", "", qualified)
    if kind == "file":
        yield from _members(compound, "")
    elif kind == "namespace":
        if "::v1" in qualified:  # Doxygen repeats the members of an inline namespace in the one around it.
            yield from _members(compound, f"{name}::" if name else "")
    elif name != qualified and compound.get("prot") == "public":
        bases = ", ".join(f"public {(base.text or '').replace('wavetank::v1::', '')}"
                          for base in compound.findall("basecompoundref[@prot='public']"))
        entry = _entry(compound, name, f"{_template(compound)}{kind} {name}{' : ' if bases else ''}{bases}")
        entry.members = sorted(_members(compound, f"{name}::"), key=lambda member: member.line)
        yield entry


def read_entries() -> list[Entry]:
    """Returns the types and the names outside them, in the order of their headers' lines."""
    with tempfile.TemporaryDirectory() as folder:
        settings = (f'@INCLUDE = "{HERE / "Doxyfile"}"\nOUTPUT_DIRECTORY = "{folder}"\n'
                    f'INPUT_FILTER = "{sys.executable} -B ../../tools/site/doxygen_filter.py"\n')
        subprocess.run(["doxygen", "-"], input=settings, text=True, cwd=HEADERS, check=True)
        entries = [entry for path in sorted(pathlib.Path(folder).glob("xml/*.xml"))
                   for compound in ElementTree.parse(path).findall("compounddef") if compound.get("kind") != "dir"
                   for entry in _entries_of(compound)]
    return sorted(entries, key=lambda entry: (entry.header, entry.line))
