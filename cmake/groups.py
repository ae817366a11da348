#!/usr/bin/env python3
"""Says which sources are compiled together as one unit, so that a build from nothing reads each header less often.

  groups.py SOURCES GROUPS [--sanitized]
                               SOURCES has a line for each source: target, tab, absolute path
                               GROUPS gets a line for each source: target, number of the group (0: alone), path;
                               the folder groups beside it gets what is compiled: target_number.cc
  groups.py --compile COMMAND  runs a compiler; a group that cannot be compiled as one unit is no error

What a source keeps to itself (unnamed namespaces, `static`, aliases, macros) is seen by those behind it in its
group. Most of these names are therefore changed there. Where that could hit something else of the same name, a source
only joins a group where each of its names still means what it does alone. So no name has to be unique for this build's
sake. Groups that exist stay as they are, and a source that changed since they were made is compiled alone from then
on, so that working on it costs no more than itself.
"""
import functools
import os
import re
import subprocess
import sys
import tempfile
import zlib

ROOT = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
MAX_BYTES = 450_000  # of source text; what fits takes less than the limit of a unit, see tests/source/compile_times.py
SANITIZED_MAX_BYTES = 225_000  # Instrumented code takes the compiler twice the memory, and a job has 2 GB.
CHANGED_AT_MOST = 40  # with more changed sources, new groups cost less than so many units alone

_ALONE = re.compile(r"(?m)^// slow-unit-ok: ")  # heavy headers in one place
# What tables of messages are called, and the line: sim/formats/schema/schema_build.h.
_TABLE, _TABLE_NAME = re.compile(r"(?m)^WT_(?:STRUCT|MESSAGE)\("), "TableFields"
# Functions that libraries find by these names.
_LOOKED_UP = {"showValue", "swap", "begin", "end", "tag_invoke"}
_LITERALS = re.compile(r'//[^\n]*|/\*.*?\*/|(?:u8|[uUL])?R"(?P<d>[^\s()\\]{0,16})\(.*?\)(?P=d)"|"(?:[^"\\\n]|\\.)*"'
                       r"|(?<![0-9A-Za-z_])'(?:[^'\\\n]|\\.)+'", re.S)
_MENTIONED = re.compile(r"(?<![\w.])(?<!->)(?<!::)[A-Za-z_]\w*")
_MEMBER = re.compile(r"(?:\.|->|::)\s*([A-Za-z_]\w*)")
_NAMESPACE = re.compile(r"(?m)^namespace ([\w:]+) \{")
_NAMED_BY_MACRO = re.compile(r"\bWT_\w+\(([^()]*)")  # which may make a text of it
_CALLED = re.compile(r"\b([A-Za-z_]\w*)\(")
_MACRO_TEXT = re.compile(r"(?m)^#define (?:.*\\\n)*.*")
_INCLUDE = re.compile(r'(?m)^#include (["<][^">]+[">])')
_ALIAS = re.compile(r"(?:using|namespace)\s+(\w+)\s*=|using\s+(?:\w+::)+(\w+);")
_MACRO = re.compile(r"#\s*define\s+(\w+)")
_TYPE = re.compile(r"(?:struct|class|enum class|enum|union)\s+(\w+)")
_FUNCTION = re.compile(r"[^=(]*?(::)?(\w+)\(")
_VARIABLE = re.compile(r"[^=({\[;]*?(\w+)\s*[={\[;]")


def private_names(text, everything=False):
    """Name → declaration, for what a source keeps to itself or, with `everything`, for all that a header declares.

    The house format puts what stands in a namespace at the first column, and only that."""
    names, unnamed = {}, everything
    for line in text.split("\n"):
        if line == "namespace {":
            unnamed = True
            continue
        if line == "}  // namespace":
            unnamed = everything
        if line.startswith("using enum "):
            continue  # It declares no name of its own.
        macro, alias = _MACRO.match(line), _ALIAS.match(line)
        if macro or alias:
            names[next(filter(None, (macro or alias).groups()))] = line
            continue
        line = re.sub(r"^template <.*?> (?=\w)", "", line)
        if line.startswith("using namespace ") or not re.match(r"[A-Za-z_\[]", line):
            continue
        if not unnamed and not line.startswith(("static ", "const")):
            continue
        function = _FUNCTION.match(line)
        if function and not unnamed and line.startswith("const "):
            continue  # that is what it gives
        found = _TYPE.match(line) or (None if function else _VARIABLE.match(line))
        if found:
            names[found.group(1)] = line
        elif function and not function.group(1) and not function.group(2).isupper():  # no macro such as TEST_CASE
            names[function.group(2)] = line
    return names


class Text:
    """A file of the repository."""
    known = {}

    def __init__(self, path):
        with open(path, encoding="utf-8") as file:
            self.text = file.read()
        self.code = _LITERALS.sub(lambda match: "" if match.group(0)[0] == "/" else '""', self.text)
        # RapidCheck's templates make a property test twice as costly as other code of its length.
        self.counted_bytes = len(self.text) * (2 if "/tests/property/" in path else 1)
        self.is_header = path.endswith(".h")
        self.private = private_names(self.text, everything=self.is_header)
        self.mentioned = set(_MENTIONED.findall(self.code))
        self.namespaces = set(_NAMESPACE.findall(self.text))
        # A test outside of all namespaces gets one of its own, so that those which it uses stay its own affair.
        self.enclosed = path.endswith("_test.cc") and not self.namespaces and "template <>" not in self.text
        self.includes = _INCLUDE.findall(self.text)
        paths = (os.path.join(ROOT, folder, line[1:-1]) for line in self.includes for folder in ("", "include"))
        self.included = [header for header in paths if os.path.exists(header)]
        # What a class that derives from one of its own may call, and what its macros mean.
        self.lends = set(_CALLED.findall(self.code))
        for macro in _MACRO_TEXT.findall(self.code):
            self.lends.update(re.findall(r"[A-Za-z_]\w*", macro))

    @functools.cached_property
    def headers(self):
        found, left = set(), list(self.included)
        while left:
            header = left.pop()
            if header not in found:
                found.add(header)
                left += Text.of(header).included
        return found

    @functools.cached_property
    def renamed(self):
        """Private names that can have another one in a group: those that nothing else is called here."""
        conditional = re.search(r"(?m)^#\s*(?:if|define)\b", self.text)
        if conditional and _INCLUDE.search(self.text, conditional.start()):
            return set()  # a header could come where they are renamed
        texts = _MENTIONED.findall(" ".join(_NAMED_BY_MACRO.findall(self.code)))
        lent = (Text.of(header).lends for header in self.headers)
        others = _LOOKED_UP.union(texts, _MEMBER.findall(self.code), *lent)
        names = {name for name, line in self.private.items()
                 if name not in others and not line.startswith("namespace ") and not _MACRO.match(line)}
        return names | {_TABLE_NAME} if _TABLE.search(self.text) else names

    @functools.cached_property
    def fixed(self):
        """Private names that stay what they are."""
        return self.private.keys() - self.renamed - _LOOKED_UP

    def meets(self, name, other):
        """Whether a name that both declare could mean the wrong thing in one unit."""
        mine, theirs = self.private[name], other.private[name]
        if _MACRO.match(mine) or _MACRO.match(theirs):
            return f"#undef {name}" not in self.text + other.text
        if mine == theirs and _ALIAS.match(mine):
            return False
        if other.is_header and any(f"::{space}".endswith("::" + qualifier) for qualifier in re.findall(rf"([\w:]+)::{name};$", mine)
                                   for space in other.namespaces):
            return False  # it only says which one is meant
        if other.is_header and "(" in theirs and "(" in mine:
            return True  # functions are found by their arguments, too
        if self.enclosed or other.enclosed:
            return False
        return not self.namespaces or not other.namespaces or any(
            f"{inner}::".startswith(f"{outer}::") for inner in self.namespaces for outer in other.namespaces)

    @staticmethod
    def of(path):
        if path not in Text.known:
            Text.known[path] = Text(path)
        return Text.known[path]


class Group:
    """Sources that are compiled behind one another, as unit() says."""

    def __init__(self):
        self.paths, self.size_bytes, self.fixed, self.headers = [], 0, [], set()

    def clashes(self, source):
        """The names that keep the source from standing behind those that are here."""
        for name, owner in self.fixed:
            if name in source.fixed:
                clash = owner.meets(name, source)
            else:  # what it does not declare itself may come from a header, and would be hidden
                clash = name in source.mentioned and name not in source.private and not owner.enclosed and (
                    not owner.namespaces or _MACRO.match(owner.private[name]) or meets_any(owner, name, source.headers))
            if clash or meets_any(owner, name, source.headers - self.headers):
                yield name
        yield from (name for name in source.fixed if meets_any(source, name, self.headers - source.headers))

    def takes(self, source, max_bytes: int = MAX_BYTES):
        return self.size_bytes + source.counted_bytes <= max_bytes and not any(self.clashes(source))

    def add(self, path, source):
        self.paths.append(path)
        self.size_bytes += source.counted_bytes
        self.fixed += [(name, source) for name in source.fixed]
        self.headers |= source.headers


def meets_any(source, name, headers):
    return any(name in header.private and source.meets(name, header) for header in map(Text.of, headers))


def unit(paths):
    """What is compiled: all that they include, then each with other names for what it keeps to itself."""
    includes = dict.fromkeys(line for path in paths for line in Text.of(path).includes if not line.endswith('.inc"'))
    lines = [f"#include {line}" for line in includes]
    for path in paths:
        number = zlib.crc32(os.path.relpath(path, ROOT).encode())  # the same in any group, for hot_functions.txt
        names = sorted(Text.of(path).renamed)
        lines += [f"#define {name} {name}_{number}" for name in names]
        include = f'#include "{path}"'
        lines += [f"namespace source_{number} {{", include, "}"] if Text.of(path).enclosed else [include]
        lines += [f"#undef {name}" for name in names]
    return "\n".join(lines) + "\n"


def grouped(paths, max_bytes: int = MAX_BYTES):
    """Path → number of its group, from 1; 0 for one that is compiled alone."""
    groups, numbers = [], {}
    for path in paths:
        numbers[path] = 0
        source = Text.of(path)
        if _ALONE.search(source.text):
            continue
        home = next((group for group in groups if group.takes(source, max_bytes)), None)
        if home is None:
            home = Group()
            groups.append(home)
        home.add(path, source)
    for number, group in enumerate((g for g in groups if len(g.paths) > 1), 1):
        numbers.update((path, number) for path in group.paths)
    return numbers


def read_rows(path):
    if not os.path.exists(path):
        return []
    with open(path, encoding="utf-8") as file:
        return [tuple(line.rstrip("\n").split("\t")) for line in file]


def kept(groups_path, sources):
    """The groups of before, target → path → number, without the sources that changed; none if many changed."""
    made = os.path.getmtime(groups_path) if os.path.exists(groups_path) else 0
    changed = {path for _, path in sources if os.path.getmtime(path) > made}
    if len(changed) > CHANGED_AT_MOST:
        return {}
    targets = {}
    for target, number, path in read_rows(groups_path):
        targets.setdefault(target, {})[path] = 0 if path in changed else int(number)
    return targets


def write(path, text):
    """Leaves a file alone that says the same already: nothing is compiled again for it."""
    if not os.path.exists(path) or open(path, encoding="utf-8").read() != text:
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)


def main(sources_path, groups_path, max_bytes: int = MAX_BYTES):
    sources = read_rows(sources_path)
    targets = kept(groups_path, sources)
    units = os.path.join(os.path.dirname(groups_path), "groups")
    os.makedirs(units, exist_ok=True)
    rows = []
    for target in sorted({target for target, _ in sources}):
        paths = [path for of, path in sources if of == target]
        numbers = targets.get(target) or grouped(paths, max_bytes)
        rows += [f"{target}\t{numbers.get(path, 0)}\t{path}\n" for path in paths]
        for number in set(numbers.values()) - {0}:
            members = [path for path in paths if numbers.get(path) == number]
            write(os.path.join(units, f"{target}_{number}.cc"), unit(members))
    with open(groups_path, "w", encoding="utf-8") as file:
        file.writelines(rows)


def is_unit(path):
    """True for what main() writes; sources have folders called groups, too."""
    folder = os.path.dirname(path)
    return os.path.basename(folder) == "groups" and os.path.exists(folder + ".txt")


def run_compiler(command):
    """Compiles what a command names last. A refused group is compiled source by source and joined."""
    unit_path = command[-1]
    if not is_unit(unit_path):
        os.execvp(command[0], command)
    whole = subprocess.run(command, stderr=subprocess.PIPE, check=False)
    if whole.returncode == 0:
        sys.stderr.buffer.write(whole.stderr)
        return 0
    with open(unit_path, encoding="utf-8") as file:
        members = re.findall(r'(?m)^#include "(/.*)"', file.read())
    print(f"{unit_path} does not compile as one; its {len(members)} sources are compiled alone", file=sys.stderr)
    output, listed = command.index("-o") + 1, command.index("-MF") + 1
    objects, dependencies = [], b""
    with tempfile.TemporaryDirectory() as folder:
        for number, member in enumerate(members):
            alone = [*command[:-1], member]
            alone[output], alone[listed] = (os.path.join(folder, f"{number}.{kind}") for kind in "od")
            code = subprocess.run(alone, check=False).returncode
            if code:
                return code
            objects.append(alone[output])
            with open(alone[listed], "rb") as file:
                dependencies += file.read()
        with open(command[listed], "wb") as file:
            file.write(dependencies)
        linker = "wasm-ld" if any(os.path.basename(word) == "em++" for word in command) else "ld"
        return subprocess.run([linker, "-r", "-o", command[output], *objects], check=False).returncode


if __name__ == "__main__":
    if sys.argv[1] == "--compile":
        sys.exit(run_compiler(sys.argv[2:]))
    main(sys.argv[1], sys.argv[2], SANITIZED_MAX_BYTES if sys.argv[3:] == ["--sanitized"] else MAX_BYTES)
