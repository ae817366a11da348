"""The Go module, with the program in it: a folder that `go mod edit -replace` can point to."""
import gzip
import shutil

from . import wasm
from .place import copy_files, missing, run


def missing_to_make():
    return None


def missing_to_check():
    return missing("go")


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
    place.follow("docs/go.md", folder, GOFLAGS="-count=1")
    shutil.copytree(place.sources / "go/tests", folder / "tests")
    run("go", "test", "-count=1", "./tests/...", folder=folder)
    if place.module:
        run("go", "test", "-count=1", "-skip", "Explor", "./tests/...", folder=folder, WAVETANK_ENGINE="wasm")
