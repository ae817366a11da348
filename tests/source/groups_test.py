#!/usr/bin/env python3
"""Which sources cmake/groups.py compiles together: never two that would see each other's private names."""
import os
import subprocess
import sys
import tempfile

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path.insert(0, os.path.join(ROOT, "cmake"))
import groups  # noqa: E402


def unnamed(text):
    return "namespace {\n" + text + "}  // namespace\n"


def named(name, text):
    return f"namespace {name} {{\n{text}}}  // namespace {name}\n"


KEEPS_F = unnamed("int f() {\n  return a.f();\n}\n")  # a member has its name, so it cannot get another one
# First source, second source, whether they share a unit.
PAIRS = [
    (unnamed("int f() {\n}\n"), unnamed("int g() {\n}\n"), True),
    (unnamed("int f() {\n}\n"), unnamed("int f() {\n}\n"), True),
    (unnamed("int f() {\n}\n"), "int g(int f);\n", True),
    (unnamed("int f() {\n  return a.f();\n}\n"), unnamed("int f() {\n}\n"), True),  # the second is renamed
    (KEEPS_F, KEEPS_F, False),
    (named("a", KEEPS_F), named("a", KEEPS_F), False),
    (named("a", KEEPS_F), named("b", KEEPS_F), True),
    (named("a", KEEPS_F), named("a", "int g(int f);\n"), True),
    (named("wt::a", unnamed("int mix64(int) {\n  return a.mix64();\n}\n")),
     '#include "sim/kernel/hash.h"\n' + named("wt::a", "int x = mix64(1);\n"), False),
    (unnamed("int f() {\n  return a.f();\n}\n"), "int g(int f);\n", False),
    (unnamed("int f() {\n  return a.f();\n}\n"), "int g() {\n  return a.f() + b::f();\n}\n", True),
    (unnamed("int f() {\n  return a.f();\n}\n"), "// f\nconst char* g = \"f\";\n", True),
    (named("wt::a", unnamed("int kNever_ns = a.kNever_ns;\n")),
     '#include "sim/kernel/time.h"\n' + named("wt::a", "long x = kNever_ns;\n"), False),
    (named("wt", unnamed("using Process = Host::Process;\n")),
     '#include "sim/kernel/process.h"\n' + named("wt", "Process* x;\n"), False),
    ("using json = a::json;\n", "using json = a::json;\njson x;\n", True),
    ("using json = a::json;\n", "using json = b::json;\njson x;\n", False),
    ("#define M 1\n", "int M;\n", False),
    ("int f();\n", "int f();\n", True),
    (unnamed("class Process {\n};\n"), '#include "sim/kernel/process.h"\n', True),
    ('#include "sim/kernel/process.h"\n', unnamed("struct Process {\n};\n"), True),
    ("// slow-unit-ok: heavy\n", "int x;\n", False),
]


def write(path, text, changed_s=0):
    with open(path, "w", encoding="utf-8") as file:
        file.write(text)
    os.utime(path, (changed_s, changed_s))


def rows_of(folder, *names, options=()):
    write(os.path.join(folder, "sources"), "".join(f"t\t{os.path.join(folder, name)}\n" for name in names))
    files = [os.path.join(folder, name) for name in ("sources", "groups.txt")]
    subprocess.run([sys.executable, "-B", groups.__file__, *files, *options], check=True)
    with open(os.path.join(folder, "groups.txt"), encoding="utf-8") as file:
        return [int(line.split("\t")[1]) for line in file]


def compiled(first, second):
    """What a unit of both defines, compiled as one or, where that is impossible, alone; and whether
    the list of what it was made from is complete."""
    with tempfile.TemporaryDirectory() as folder:
        os.mkdir(os.path.join(folder, "groups"))
        write(os.path.join(folder, "groups.txt"), "")
        write(os.path.join(folder, "a.cc"), first)
        write(os.path.join(folder, "b.cc"), second)
        unit, output = os.path.join(folder, "groups", "t_1.cc"), os.path.join(folder, "t.o")
        write(unit, "".join(f'#include "{os.path.join(folder, name)}"\n' for name in ("a.cc", "b.cc")))
        command = ["g++", "-MD", "-MT", output, "-MF", output + ".d", "-o", output, "-c", unit]
        if subprocess.run([sys.executable, groups.__file__, "--compile", *command], stderr=subprocess.PIPE).returncode:
            return None
        names = subprocess.check_output(["nm", "-C", "--defined-only", output], text=True)
        with open(output + ".d", encoding="utf-8") as file:
            listed = file.read()
        return sorted(line.split()[-1] for line in names.splitlines()), "a.cc" in listed and "b.cc" in listed


def main():
    failures = []
    for number, (first, second, together) in enumerate(PAIRS):
        with tempfile.TemporaryDirectory() as folder:
            write(os.path.join(folder, "a.cc"), first)
            write(os.path.join(folder, "b.cc"), second)
            found = rows_of(folder, "a.cc", "b.cc")
            if found != ([1, 1] if together else [0, 0]):
                failures.append(f"pair {number}: {found}\n{first}---\n{second}")
    with tempfile.TemporaryDirectory() as folder:
        for name in "abc":
            write(os.path.join(folder, name), "int x;\n")
        first = rows_of(folder, "a", "b", "c")
        write(os.path.join(folder, "b"), "int y;\n", changed_s=2**31)
        then = rows_of(folder, "a", "b", "c")
        if (first, then) != ([1, 1, 1], [1, 0, 1]):
            failures.append(f"a source that changed leaves its group: {first}, then {then}")
    for options, expected in ((), [1, 1, 1, 1]), (["--sanitized"], [1, 1, 2, 2]):
        with tempfile.TemporaryDirectory() as folder:
            for name in "abcd":
                write(os.path.join(folder, name), "int f();\n" * 11_000)
            found = rows_of(folder, *"abcd", options=options)
            if found != expected:
                failures.append(f"four sources of 99 kB with {options}: {found}")
    clash = compiled("static int s = 1;\nint f() { return s; }\n", "static int s = 2;\nint g() { return s; }\n")
    if clash != (["f()", "g()", "s", "s"], True):
        failures.append(f"sources that clash are compiled alone, and joined: {clash}")
    if groups.is_unit(os.path.join(ROOT, "sim/kafka/groups/coordinator.cc")):
        failures.append("a source in a folder called groups is no group")
    if compiled("int f() { return 0; }\n", "int g() { return wrong; }\n") is not None:
        failures.append("an error stays an error")
    print("\n".join(failures + [f"{len(failures)} failures"]))
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
