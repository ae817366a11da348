"""The Go module, with the program in it: a folder that `go mod edit -replace` can point to."""
import gzip
import re
import shutil

from . import wasm
from .place import copy_files, missing, run


def missing_to_make():
    return None


def missing_to_check():
    # The module of the trial needs this version, and Debian 12 has 1.19.
    if missing("go") or int(re.search(r"go1\.(\d+)", run("go", "version"))[1]) < 27:
        return "Go 1.27 or later"
    return None


def make(place):
    module = place.dist / "go" / "wavetank"
    shutil.rmtree(module, ignore_errors=True)
    shutil.copytree(place.sources / "go", module, ignore=shutil.ignore_patterns("tests"))
    copy_files(place.unpacked, module, "LICENSE", "THIRD-PARTY-NOTICES.txt")
    program = (place.unpacked / "wavetank").read_bytes()
    (module / "program.gz").write_bytes(gzip.compress(program, 9, mtime=0))
    wasm.write_archive(place, module / "engine/wasm.zip")
    return [module]


def check(place):
    folder = place.empty("go")
    # A cached result would not run the test.
    place.follow("docs/start/go.md", folder, GOFLAGS="-count=1")
    shutil.copytree(place.sources / "go/tests", folder / "tests")
    run("go", "test", "-count=1", "./tests/...", folder=folder)
    if place.module:
        run("go", "test", "-count=1", "./tests/...", folder=folder, WAVETANK_ENGINE="wasm")
        module = shutil.copytree(place.dist / "go/wavetank", place.empty("go-unstartable") / "wavetank")
        (module / "program.gz").write_bytes(gzip.compress(wasm.unstartable_program(place), 1))
        run("go", "mod", "edit", f"-replace=wavetank={module}", folder=folder)
        run("go", "test", "-count=1", ".", folder=folder)
