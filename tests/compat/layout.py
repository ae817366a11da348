"""The binary layout of the library's public types, and what was recorded of it for each soname.

As a program it records the layout of a soname that is not released yet: `layout.py SONAME OBJECT`. The build target
`record_layout` calls it so.
"""
import pathlib
import re
import subprocess
import sys
from dataclasses import dataclass, field

FOLDER = pathlib.Path(__file__).parent / "layouts"
RELEASED = "# released"
UNRELEASED = "# not released"
RECORD_COMMAND = "cmake --build BUILD_FOLDER --target record_layout"
TYPES = {"structure_type", "class_type", "union_type", "enumeration_type"}


@dataclass
class Entry:
    """An entry of the debug information."""
    tag: str
    attributes: dict[str, str] = field(default_factory=dict)
    children: list["Entry"] = field(default_factory=list)


def read_entries(object_file: str) -> Entry:
    dump = subprocess.run(["readelf", "--debug-dump=info", object_file], capture_output=True, text=True, check=True)
    path = [Entry("root")]
    for line in dump.stdout.splitlines():
        if entry := re.match(r" <(\d+)><\w+>: Abbrev Number: \d+ \(DW_TAG_(\w+)\)", line):
            del path[int(entry[1]) + 1:]
            path[-1].children.append(Entry(entry[2]))
            path.append(path[-1].children[-1])
        elif attribute := re.match(r"\s+<\w+>\s+DW_AT_(\w+)\s*: (?:\(.*?\):? )*(.*)", line):
            path[-1].attributes[attribute[1]] = attribute[2].strip()
    return path[0]


def lines_of(entry: Entry, scope: str) -> list[str]:
    """One line for the size of each public type, the offset of each member and the value of each enumerator."""
    name = entry.attributes.get("name", "")
    if entry.tag in ("root", "compile_unit") or (entry.tag, scope, name) == ("namespace", "wavetank::", "v1"):
        return [line for child in entry.children for line in lines_of(child, scope)]
    if not (scope or name == "wavetank" or name.startswith("wt_")):
        return []
    # Compilers name these differently, and they show in the sizes and offsets of the others.
    if not name or "<" in name or name.startswith("_vptr"):
        return []
    if entry.tag == "member" and "data_member_location" in entry.attributes:
        return [f"offset {scope}{name} {int(entry.attributes['data_member_location'], 0)}"]
    if entry.tag == "enumerator":
        return [f"value {scope}{name} {int(entry.attributes['const_value'], 0)}"]
    is_type = entry.tag in TYPES and "byte_size" in entry.attributes
    if not is_type and entry.tag != "namespace":
        return []
    own = [f"size {scope}{name} {int(entry.attributes['byte_size'], 0)}"] if is_type else []
    return own + [line for child in entry.children for line in lines_of(child, f"{scope}{name}::")]


def layout_of(object_file: str) -> list[str]:
    return sorted(set(lines_of(read_entries(object_file), "")), key=lambda line: line.split()[1])


def breaks(recorded: list[str], now: list[str]) -> list[str]:
    """What keeps a program that was compiled for the recorded layout from running with the present one."""
    old_types = {line.split()[1] for line in recorded if line.startswith("size ")}
    # A new member may fit into padding, which the constructors compiled into an old program leave as it is.
    new_members = [line for line in now if line.startswith("offset ") and line not in recorded
                   and line.split()[1].rpartition("::")[0] in old_types]
    return [f"was: {line}" for line in recorded if line not in now] + [f"now: {line}" for line in new_members]


def problems(soname: str, now: list[str], folder: pathlib.Path = FOLDER) -> list[str]:
    file = folder / f"{soname}.txt"
    if not file.exists():
        return [f"No layout is recorded for {soname}. Run: {RECORD_COMMAND}"]
    state, *recorded = file.read_text(encoding="utf-8").splitlines()
    if state == RELEASED:
        found = breaks(recorded, now)
        advice = f"{soname} is released. Raise the minor version in CMakeLists.txt, then run: {RECORD_COMMAND}"
    else:
        found = sorted(set(recorded) ^ set(now))
        advice = f"The layout of {soname} has changed. It is not released yet, so run: {RECORD_COMMAND}"
    return [advice, *found] if found else []


def record(soname: str, now: list[str], folder: pathlib.Path = FOLDER) -> str:
    """Returns why the layout was not recorded, or nothing."""
    file = folder / f"{soname}.txt"
    is_released = file.exists() and file.read_text(encoding="utf-8").splitlines()[0] == RELEASED
    if is_released and (found := problems(soname, now, folder)):
        return "\n".join(found)
    state = RELEASED if is_released else UNRELEASED
    file.write_text("".join(f"{line}\n" for line in [state, *now]), encoding="utf-8")
    return ""


if __name__ == "__main__":
    sys.exit(record(sys.argv[1], layout_of(sys.argv[2])) or None)
