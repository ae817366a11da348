#!/usr/bin/env python3
"""Makes the packages of `./dev package` into dist/ and tries each where nothing else is installed.

  make.py --program FILE --scratch FOLDER [--library FOLDER] [--module FILE] [--arch NAME --sysroot FOLDER]
          [--check [--reference FILE]] [program|wasm|library|python|node|java|go|deb|container]...

The program and the library are the portable ones, the library as an install tree. With the WebAssembly
module, the packages of the languages contain it and run their tests on it too. With --check each package is
installed by its ordinary client from dist/ and runs its tests; the last line counts them. A package that cannot be
made is a failure. A trial whose tools are not here is skipped, which is a failure with CI=true."""
import argparse
import os
import pathlib
import platform
import sys
import time

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
sys.path.insert(0, os.path.join(sys.path[0], "..", "tools", "ci"))
import skips  # noqa: E402
from making import container, deb, go, java, library, node, program, python, wasm  # noqa: E402
from making.architecture import ARCHITECTURES  # noqa: E402
from making.place import CannotBeHad, CheckFailed, Place, missing  # noqa: E402

# The program and the module are in the others, so they come first.
KINDS = {"program": program, "wasm": wasm, "library": library, "python": python, "node": node, "java": java, "go": go,
         "deb": deb, "container": container}
# The trials of these run under qemu too. The others need a language's tools for the package's architecture.
EMULATED = {"program", "library", "container"}


def skip(kind, reason):
    """Prints why a package is skipped, and returns how that counts."""
    print(f"package {kind}: {reason}")
    return skips.outcome(f"package.{kind}", reason)


def attempt(kind, what, work, place):
    """Runs one step of a package; says 'passed', 'failed' or 'skipped', and why."""
    begun = time.monotonic()
    try:
        result = work(place)
    except CannotBeHad as reason:
        return skip(kind, f"not {what}, no registry gives what that needs: {reason}")
    except CheckFailed as failure:
        print(f"package {kind}: FAILED: {failure}")
        return "failed"
    for path in result or []:
        print(f"package {kind}: {path.relative_to(place.root)}")
    if what == "tried":
        print(f"package {kind}: works when installed alone ({time.monotonic() - begun:.0f} s)")
    return "passed"


def treat(kind, module, place, and_check):
    """Makes one package, and tries it where that is wanted."""
    steps = [("made", module.missing_to_make, module.make)]
    if and_check and place.architecture.is_foreign and kind not in EMULATED:
        steps.append(("tried", lambda: f"{place.architecture.name} processor", None))
    elif and_check:
        steps.append(("tried", module.missing_to_check, module.check))
    for what, missing_tool, work in steps:
        tool = missing_tool()
        outcome = skip(kind, f"not {what}, there is no {tool} here") if tool else attempt(kind, what, work, place)
        if outcome == "skipped" and what == "made":
            return "failed"
        if outcome != "passed":
            return outcome
    return "passed"


def main():
    parser = argparse.ArgumentParser(usage=__doc__)
    parser.add_argument("--program", type=pathlib.Path)
    parser.add_argument("--module", type=pathlib.Path, help="wavetank.wasm, where its build has left it")
    parser.add_argument("--library", type=pathlib.Path)
    parser.add_argument("--scratch", type=pathlib.Path, required=True, help="a folder for trials, emptied first")
    parser.add_argument("--arch", choices=ARCHITECTURES, default=platform.machine())
    parser.add_argument("--sysroot", type=pathlib.Path, default=pathlib.Path("/"), help="Debian's libraries for --arch")
    parser.add_argument("--check", action="store_true")
    parser.add_argument("--reference", type=pathlib.Path, help="a program whose trace hashes the packaged one must give")
    parser.add_argument("kinds", nargs="*", choices=[*KINDS, []])
    arguments = parser.parse_args()
    if "library" in arguments.kinds and arguments.library is None:
        parser.error("the package 'library' needs --library")
    if "wasm" in arguments.kinds and arguments.module is None:
        parser.error("the package 'wasm' needs --module")
    if arguments.program is None and (arguments.kinds != ["wasm"] or arguments.check):
        parser.error("--program is needed, except to make the package 'wasm' alone")
    place = Place(arguments)
    if arguments.check and place.architecture.is_foreign and missing(place.architecture.emulator):
        parser.error(f"--check needs {place.architecture.emulator}, from the package qemu-user-static")
    possible = [kind for kind in KINDS if {"library": arguments.library, "wasm": arguments.module}.get(kind, True)]
    wanted = [kind for kind in possible if kind in (*arguments.kinds, "wasm") or not arguments.kinds]
    counts = {"passed": 0, "failed": 0, "skipped": 0}
    if "program" not in wanted and arguments.program:
        program.make(place)
    for kind in wanted:
        counts[treat(kind, KINDS[kind], place, arguments.check)] += 1
    if arguments.check:
        print("{passed} passed, {failed} failed, {skipped} skipped".format(**counts))
    sys.exit(1 if counts["failed"] else 0)


if __name__ == "__main__":
    main()
