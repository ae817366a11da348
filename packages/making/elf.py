"""What a program or a shared library asks of the machine that loads it."""

import pathlib
import re

from .place import CheckFailed, run

C_LIBRARY = frozenset({"libc.so.6", "libm.so.6", "ld-linux-x86-64.so.2", "ld-linux-aarch64.so.1"})
CPP_RUNTIME = frozenset({"libstdc++.so.6", "libgcc_s.so.1"})
# These are the symbol versions of glibc 2.34, as in RHEL 9, and of the runtime of GCC 16.
NEWEST_VERSIONS = {"GLIBC": (2, 34), "GLIBCXX": (3, 4, 36), "CXXABI": (1, 3, 17), "GCC": (16, 0)}


def needed(file: pathlib.Path) -> set[str]:
    """Returns the shared libraries that the file names."""
    return set(re.findall(r"\(NEEDED\).*\[(.+)\]", run("readelf", "--dynamic", file)))


def needed_versions(*files: pathlib.Path) -> dict[str, tuple[int, ...]]:
    """Returns the newest symbol version of each family that the files ask for, and at least the supported one."""
    versions: dict[str, tuple[int, ...]] = dict(NEWEST_VERSIONS)
    for family, version in re.findall(r"Name: ([A-Z]+)_([0-9.]+) ", run("readelf", "--version-info", *files)):
        if family in versions:
            versions[family] = max(versions[family], tuple(map(int, version.split("."))))
    return versions


def check_portable(file: pathlib.Path, allowed: frozenset[str]) -> None:
    """Raises CheckFailed if the file needs another library than these, or a version that is too new."""
    if others := needed(file) - allowed:
        raise CheckFailed(f"{file.name} needs {', '.join(sorted(others))}")
    for family, version in needed_versions(file).items():
        if version > NEWEST_VERSIONS[family]:
            raise CheckFailed(f"{file.name} needs {family}_{'.'.join(map(str, version))}, which is too new")
