"""The portable library: an archive with libwavetank.so, the C library, the headers, the package files and the
program."""

import pathlib
import shlex
import shutil
import sys
import tarfile

from .elf import C_LIBRARY, CPP_RUNTIME, check_portable, needed
from .place import CheckFailed, Place, copy_files, missing, run
from .root import add_system_libraries, run_inside, system_library

SYSTEM = C_LIBRARY | CPP_RUNTIME
DOCUMENTED_PARTS = ("libwavetank.so", "libwavetank-c.so", "wavetank.pc", "wavetank-c.pc", "wavetankConfig.cmake")


def missing_to_make() -> str | None:
    return missing("readelf")


def missing_to_check() -> str | None:
    return missing("chroot", "g++", "pkg-config")


def assemble(place: Place, prefix: pathlib.Path) -> None:
    """Copies the installed library to `prefix`, with the shared libraries that a machine may lack."""
    shutil.copytree(place.library, prefix, symlinks=True)
    if lacking := [name for name in DOCUMENTED_PARTS if not any(prefix.rglob(name))]:
        raise CheckFailed(f"the build has left out {', '.join(lacking)}")
    library = next(prefix.rglob("libwavetank.so"))
    if "$ORIGIN/wavetank" not in run("readelf", "--dynamic", library):
        return  # The ordinary library uses those of the machine.
    # This library's flags are known, so the compiler can name a misfit in plain words.
    shutil.copy(place.root / "packages/making/standard_library.h", prefix / "include/wavetank")
    private = library.parent / "wavetank"
    private.mkdir()
    for name in needed(library) - SYSTEM:
        shutil.copy(system_library(place, name), private / name)


def archive_of(place: Place) -> pathlib.Path:
    return pathlib.Path(place.dist, f"lib{place.unpacked.name}.tar.gz")


def make(place: Place) -> list[pathlib.Path]:
    prefix = place.empty("library-package") / f"lib{place.unpacked.name}"
    assemble(place, prefix)
    copy_files(place.unpacked, prefix, "LICENSE", "THIRD-PARTY-NOTICES.txt")
    # The library starts the program for scenarios, and a failed test prints its commands.
    (prefix / "bin").mkdir()
    copy_files(place.unpacked, prefix / "bin", "wavetank")
    with tarfile.open(archive_of(place), "w:gz", compresslevel=6) as archive:
        archive.add(prefix, prefix.name)
    return [archive_of(place)]


def pkg_config(folder: pathlib.Path, name: str) -> list[str]:
    return shlex.split(run("pkg-config", "--cflags", "--libs", name, PKG_CONFIG_LIBDIR=folder / "pkgconfig"))


def check(place: Place) -> None:
    """Builds users' programs against the archive, and runs them where there is only the C and C++ runtime."""
    root = place.empty("library")
    run("tar", "-xzf", archive_of(place), "--strip-components", "1", "--one-top-level=opt", folder=root)
    folder = next(root.rglob("libwavetank.so")).parent
    private = list((folder / "wavetank").iterdir())
    own = list(folder.glob("libwavetank*"))
    for file in (*own, *private):
        check_portable(file, SYSTEM | {path.name for path in (*own, *private)})
    add_system_libraries(place, root, SYSTEM | needed(system_library(place, "libstdc++.so.6")))

    def try_program(compiler: str, source: str, *options: object) -> None:
        run(place.architecture.tool(compiler), place.root / "tests/consumer/project" / source, *options,
            f"-Wl,-rpath,/{folder.relative_to(root)}", "-o", root / "consumer")
        told = run_inside(place, root, "/consumer")
        if "consumer: linked" not in told:
            raise CheckFailed(f"{source} with the library says: {told}")

    try_program("g++", "main.cc", "-std=c++17", *pkg_config(folder, "wavetank"))
    try_program("gcc", "main.c", *pkg_config(folder, "wavetank-c"))
    if not place.architecture.is_foreign:
        run(sys.executable, "-B", place.root / "tests/consumer/sanitized/test_sanitized.py", root / "opt", limit=900)
