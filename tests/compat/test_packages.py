"""No public name of the Python, Node and Java packages is gone. A member may move to a base class."""
import ast
import functools
import importlib
import inspect
import os
import re
import sys
import unittest

from python_names import python_names
from released import PROGRAM, ROOT, gone

PACKAGES = ROOT / "packages"
JAVA_INTERNALS = re.compile(r"wavetank\.(adapter\.|embedded\.|spring\.|testcontainers\.(spring\.|Abstract))")


# --- Python: the real objects ---

def accepts_calls_of(old, new):
    """Whether every call that fits the old signature fits the new one and means the same."""
    old_parameters, new_parameters = list(old.parameters.values()), list(new.parameters.values())
    for place, was in enumerate(old_parameters):
        if was.kind in (was.VAR_POSITIONAL, was.VAR_KEYWORD):
            if was.kind not in [now.kind for now in new_parameters]:
                return False
            continue
        now = new.parameters.get(was.name)
        if now is None or (was.default is not was.empty and now.default != was.default):
            return False
        if was.kind == was.POSITIONAL_OR_KEYWORD and (now.kind != was.kind or new_parameters.index(now) != place):
            return False
    return all(now.name in old.parameters or now.default is not now.empty
               or now.kind in (now.VAR_POSITIONAL, now.VAR_KEYWORD) for now in new_parameters)


def python_has(line, tank):
    if line.startswith("python -m "):
        path = PACKAGES / "python" / line.split()[-1].replace(".", "/")
        return (path / "__main__.py").exists() or path.with_suffix(".py").exists()
    name, _, parameters = line.partition("(")
    parts = name.split(".")
    if parts[1] == "pytest_plugin":  # Importing it would need pytest.
        plugin = ast.parse((PACKAGES / "python" / "wavetank" / "pytest_plugin.py").read_text(encoding="utf-8"))
        return parts[2] in [node.name for node in plugin.body if isinstance(node, ast.FunctionDef)]
    try:
        owner = functools.reduce(getattr, parts[1:-1], importlib.import_module("wavetank"))
        found = getattr(tank if owner is type(tank) and not parameters else owner, parts[-1])
    except AttributeError:
        return False
    if not parameters:
        return True
    if inspect.isclass(owner) and not isinstance(inspect.getattr_static(owner, parts[-1]), (staticmethod, classmethod)):
        found = functools.partial(found, None)
    return accepts_calls_of(inspect.signature(eval(f"lambda {parameters[:-1]}: None")), inspect.signature(found))


# --- Node and Java: their declarations ---

def without_comments(source):
    """The source without comments, and with empty string and character literals."""
    return re.sub(r'''"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|//[^\n]*|/\*.*?\*/''',
                  lambda match: '""' if match[0][0] in "\"'" else " ", source, flags=re.S)


def declarations(source):
    """Each declaration as the heads of the blocks around it and its own text up to a semicolon or a brace."""
    blocks = []
    text = ""
    parentheses = 0
    for character in without_comments(source):
        parentheses += {"(": 1, ")": -1}.get(character, 0)
        if character not in "{};" or parentheses > 0:
            text += character
            continue
        text = " ".join(text.split())
        if text:
            yield tuple(blocks), text
        if character == "{":
            blocks.append(text)
        if character == "}":
            blocks.pop()
        text = ""


def inherited(members, bases, owner):
    return members.get(owner, set()).union(*(inherited(members, bases, base) for base in bases.get(owner, [])))


def node_names():
    names, members, bases = set(), {}, {}
    for file in (PACKAGES / "node").glob("*.d.ts"):
        for blocks, text in declarations(file.read_text(encoding="utf-8")):
            exported = re.match(r"export (?:declare )?(?:interface|class|type|function) (\w+)(?: extends (.*))?",
                                blocks[0] if blocks else text)
            member = re.match(r"(?:static |readonly )*(\w+|\[[\w.]+\])\??([(<])?", text)
            if exported and not blocks:
                names.add(exported[1])
                bases[exported[1]] = re.findall(r"\w+", exported[2] or "")
            elif exported and member and len(blocks) == 1:
                members.setdefault(exported[1], set()).add(member[1] + ("()" if member[2] else ""))
    return names | {f"{name}.{member}" for name in names for member in inherited(members, bases, name)}


def java_signature(text):
    """A declaration without what does not concern callers: modifiers, annotations and the names of parameters."""
    text = re.sub(r"@\w+(\([^)]*\))? |\b(public|final|synchronized|default) ", "", text.replace("( ", "("))
    text = text.partition(" = ")[0]
    if found := re.match(r"(static |abstract )*class \w+", text):
        return found[0]
    if text.startswith("record "):
        return text.partition(" implements ")[0]
    return re.sub(r" \w+(?=[,)])(?![^<(]*>)", "", text)


def java_names():
    """Returns the members and the bases of each type, and the lines of surface/java.txt for those that users name."""
    members, bases, public = {}, {}, set()
    for file in sorted((PACKAGES / "java").glob("**/src/main/java/**/*.java")):
        if not {"tests", "target"}.isdisjoint(file.relative_to(PACKAGES).parts):
            continue
        package = file.parent.as_posix().rpartition("/src/main/java/")[2].replace("/", ".")
        source = file.read_text(encoding="utf-8")
        imported = {name: whole for whole, name in re.findall(r"import ([\w.]+\.(\w+));", source)}
        for blocks, text in declarations(source):
            types = [re.search(r"\b(?:class|record|interface|enum) (\w+)", head) for head in blocks or [text]]
            if not all(types):
                continue
            owner = ".".join([package, *(found[1] for found in types)])
            if not blocks:
                plain = re.sub(r"<(?:[^<>]|<[^<>]*>)*>", "", text)
                supertypes = re.findall(r"[\w.]+", "".join(re.split(r"\b(?:extends|implements)\b", plain)[1:]))
                bases[owner] = [imported.get(name, f"{package}.{name}") for name in supertypes]
            if re.search(r"\b(public|default)\b", text):
                members.setdefault(owner, set()).add(java_signature(text))
                if re.search(r"\bpublic\b", (blocks or [text])[0]) and not JAVA_INTERNALS.match(owner):
                    public.add(owner)
    whole = {owner: inherited(members, bases, owner) for owner in members}
    # An adapter gets its methods from internal classes, whose own names are not promised.
    lines = {f"{owner}: {member}" for owner in public for member in whole[owner]
             if member in members[owner] or re.match(r"(?!record ).* \w+\(", member)}
    return whole, bases, lines


class Packages(unittest.TestCase):
    maxDiff = None

    def test_python(self):
        os.environ["WAVETANK_PROGRAM"] = PROGRAM
        sys.path.insert(0, str(PACKAGES / "python"))
        importlib.import_module("wavetank.testcontainers")
        changed = gone("python", python_names(PACKAGES / "python" / "wavetank"))
        with importlib.import_module("wavetank").start() as tank:
            self.assertEqual([line for line in changed if not python_has(line, tank)], [])
            for line in ["wavetank.tank.Wavetank.never", "wavetank.tank.Wavetank.crash(number)",
                         "wavetank.tank.Wavetank.crash()", "wavetank.tank.Wavetank.partition(topic, partition=1)"]:
                self.assertFalse(python_has(line, tank), line)

    def test_node(self):
        self.assertEqual(gone("node", node_names()), [])

    def test_java(self):
        members, bases, lines = java_names()
        missing = []
        for line in gone("java", lines):
            owner, _, text = line.partition(": ")
            supertypes = re.findall(r"\w+", "".join(re.split(r"\b(?:extends|implements)\b", text)[1:]))
            if (java_signature(text) not in members.get(owner, ())
                    or not set(supertypes) <= {base.rpartition(".")[2] for base in bases.get(owner, [])}):
                missing.append(line)
        self.assertEqual(missing, [])


if __name__ == "__main__":
    unittest.main()
