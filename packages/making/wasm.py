"""The WebAssembly module with its host for Node, which the other packages take along, and the playground."""
import base64
import gzip
import json
import pathlib
import re
import shutil
import sys
import zipfile

from .place import CheckFailed, Place, missing, run

MOST_GZIP_BYTES = 4_000_000
# Whose code is in the module, by the folder of its source package or by the installed package with its headers.
COMPILED_IN = ("abseil", "libmd", "libzstd", "lz4", "re2", "snappy", "zlib")
HEADERS_IN = ("libcli11-dev", "libxxhash-dev")
# These are the licences of Emscripten and of its C and C++ libraries, below its folder.
RUNTIME_LICENCES = ("LICENSE", "system/lib/libc/musl/COPYRIGHT", "system/lib/libcxx/LICENSE.TXT")
DATE = (2026, 1, 1, 0, 0, 0)


def missing_to_make() -> str | None:
    return None


def missing_to_check() -> str | None:
    return missing("node")


def folder_of(place: Place) -> pathlib.Path | None:
    """Returns the folder with the module and its host, if this run has made it."""
    return place.dist / f"wavetank-{place.version}-wasm" if place.module else None


def write_archive(place: Place, target: pathlib.Path) -> None:
    """Writes that folder as a ZIP file, which Go and Java can read, if this run has made it."""
    if (folder := folder_of(place)) is None:
        return
    with zipfile.ZipFile(target, "w") as archive:
        for path in sorted(folder.iterdir()):
            archive.writestr(zipfile.ZipInfo(path.name, DATE), path.read_bytes(), zipfile.ZIP_DEFLATED)


def unstartable_program(place: Place) -> bytes:
    """Returns the native program as it is for a machine whose glibc is too old, to try the fallback to the module."""
    program: bytes = (place.unpacked / "wavetank").read_bytes()
    if b"GLIBC_2.34" not in program:
        raise CheckFailed("the program no longer needs glibc 2.34, which the trial of the fallback replaces")
    return program.replace(b"GLIBC_2.34", b"GLIBC_9.99")


def notices(place: Place) -> str:
    sources = place.module.parents[2] / "wasm-sources"
    cache = (place.module.parents[1] / "CMakeCache.txt").read_text()
    emscripten = pathlib.Path(re.findall(r"(?m)^CMAKE_TOOLCHAIN_FILE:\w+=(.+)/cmake/Modules/", cache)[0])
    boost = pathlib.Path("/usr/share/doc/libboost1.81-dev/copyright").read_text(errors="replace")
    texts = {
        **{name: (sources / name / "debian/copyright").read_text(errors="replace") for name in COMPILED_IN},
        **{name: pathlib.Path("/usr/share/doc", name, "copyright").read_text(errors="replace") for name in HEADERS_IN},
        **{f"Emscripten: {name}": (emscripten / name).read_text(errors="replace") for name in RUNTIME_LICENCES},
        "Boost": next(part for part in boost.split("\n\n") if part.startswith("License: BSL-1.0\n ")),
    }
    return "The WebAssembly module contains code of the following projects.\n" + "".join(
        f"\n{'=' * 100}\n{name}\n{'=' * 100}\n\n{text}" for name, text in texts.items())


def playground(place: Place, packed: bytes, licences: str) -> str:
    """Returns the page, in which {{name}} is replaced by the part of that name."""
    source = place.root / "harness/wasm/playground"
    parts = {path.name: path.read_text() for path in source.iterdir()}
    parts["engine.js"] = (place.sources / "node/wasm/engine.js").read_text()
    parts["look.css"] = (place.root / "harness/core/report/pages/look.css").read_text()
    parts["wavetank.wasm.gz"] = base64.b64encode(packed).decode()
    parts["licences"] = json.dumps(licences).replace("<", "\\u003c")
    return re.sub(r"\{\{([\w.]+)\}\}", lambda found: parts[found[1]], parts["playground.html"])


def make(place: Place) -> list[pathlib.Path]:
    folder = folder_of(place)
    assert folder is not None
    packed = gzip.compress(place.module.read_bytes(), 9, mtime=0)
    if len(packed) > MOST_GZIP_BYTES:
        raise CheckFailed(f"the module has {len(packed)} bytes with gzip, and may have {MOST_GZIP_BYTES}")
    shutil.rmtree(folder, ignore_errors=True)
    shutil.copytree(place.sources / "node/wasm", folder)
    shutil.copyfile(place.module, folder / "wavetank.wasm")
    shutil.copyfile(place.root / "LICENSE", folder / "LICENSE")
    licences = notices(place)
    (folder / "THIRD-PARTY-NOTICES.txt").write_text(licences)
    page = place.dist / "playground.html"
    page.write_text(playground(place, packed, licences))
    return [folder, page]


def check(place: Place) -> None:
    tests = place.root / "tests/wasm"
    native = place.reference or place.program
    run(sys.executable, "-B", tests / "test_replay.py", folder_of(place), native, limit=3000)
    run(place.root / "dev", "smoke", folder_of(place))
    run("node", "--test", tests / "host.test.mjs", WT_WASM=folder_of(place), WT_NATIVE=native, limit=3000)
    run(sys.executable, "-B", tests / "test_playground.py", place.dist / "playground.html", native)
