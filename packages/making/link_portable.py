#!/usr/bin/env python3
"""Runs a linker's command with everything but the C library linked in: `link_portable.py g++ ... libssl.so ...`.

CMake names one library file for all programs of a build. Here each shared one gives way to the archive that lies
beside it, so that the portable program is linked from the objects that are compiled already. What comes from no
archive stops the link.

A shared library keeps two kinds of dependencies. It shares the C++ runtime with its program, because exceptions pass
between the two. Debian's archives of Abseil and RE2 are not position-independent, so these stay shared libraries, which
packages/making/library.py puts beside it."""
import os
import re
import subprocess
import sys


def archive_of(path: str) -> list[str]:
    """What stands for a shared library on the command line."""
    folder, file = os.path.split(path)
    name = re.sub(r"\.so[.0-9]*$", "", file)
    archive = os.path.join(folder, name + ".a")
    if not os.path.exists(archive):
        sys.exit(f"link_portable: {archive} is not there, and the program must not need {file}")
    return [archive]


def rewritten(arguments: list[str]) -> list[str]:
    out = []
    for before, argument in zip(["", *arguments], arguments):
        if before == "-o":
            out.append(argument)
        elif re.search(r"/libwavetank\.so[.0-9]*$", argument):
            out.append(argument)
        elif "-shared" in arguments and re.search(r"/lib(absl_\w+|re2)\.so[.0-9]*$|^-lre2$", argument):
            # A run path serves only the library that has it, so it must also name what these need of each other.
            out += ["-Wl,--push-state,--no-as-needed", argument, "-Wl,--pop-state"]
        elif re.search(r"/lib[^/]*\.so[.0-9]*$", argument):
            out += archive_of(argument)
        elif re.fullmatch(r"-l[a-z0-9_]+", argument):
            out.append(f"-l:lib{argument[2:]}.a")
        else:
            out.append(argument)
    return out


if __name__ == "__main__":
    compiler, *arguments = sys.argv[1:]
    # OpenSSL leaves destructors with threads, so a library that contains it must stay loaded.
    runtime = ["-Wl,-z,nodelete"] if "-shared" in arguments else ["-static-libstdc++", "-static-libgcc"]
    command = [compiler, *runtime, "-Wl,--start-group", *rewritten(arguments), "-Wl,--end-group", "-Wl,--gc-sections"]
    sys.exit(subprocess.run(command).returncode)
