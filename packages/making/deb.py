"""Debian packages: `wavetank`, the program, and `libwavetank-dev`, the library with its headers."""
import os
import pathlib
import re
import shutil

from .elf import needed, needed_versions
from .library import SYSTEM, assemble
from .place import missing, run

PROGRAM = """Package: wavetank
Version: {version}
Architecture: {architecture}
Maintainer: The Wavetank authors <wavetank@localhost>
Section: devel
Priority: optional
Depends: {depends}
Installed-Size: {size}
Description: Kafka and Pulsar cluster for tests, with a clock and faults that the test owns
 One program that serves Kafka and Pulsar clients as a cluster does, and a control API over
 HTTP that crashes brokers, loses answers, skips time and tells what happened.
"""

LIBRARY = """Package: libwavetank-dev
Version: {version}
Architecture: {architecture}
Maintainer: The Wavetank authors <wavetank@localhost>
Section: libdevel
Priority: optional
Depends: {depends}
Recommends: wavetank (= {version})
Installed-Size: {size}
Description: Kafka and Pulsar cluster for tests in C and C++ programs
 The library of Wavetank with its headers, its CMake package and its pkg-config files.
"""


def missing_to_make():
    return missing("dpkg-deb")


def missing_to_check():
    return missing("chroot", "apt", "g++", "cmake", "make", "pkg-config", "curl", "kcat")


def dependencies_of(root: pathlib.Path) -> str:
    """A newer system than Debian 12 makes files that need newer libraries."""
    files = [*root.glob("usr/bin/*"), *root.rglob("*.so*")]
    versions = needed_versions(*files)
    libraries = set().union(*map(needed, files)) - {file.name for file in files}
    packages = [f"libc6 (>= 2.{versions['GLIBC'][1]})"]
    if "libstdc++.so.6" in libraries:
        gcc = run("dpkg-query", "-Wf", "${Version}", "libstdc++6").partition(".")[0]
        packages += ["libgcc-s1", f"libstdc++6 (>= {gcc})"]
    owners = {run("dpkg-query", "-S", f"*-linux-gnu/{name}").partition(":")[0] for name in libraries - SYSTEM}
    return ", ".join([*packages, *sorted(owners)])


def pack(place, root, control):
    """A package of what is in `root`, owned by root whoever makes it."""
    size = sum(path.stat().st_size for path in root.rglob("*") if path.is_file()) // 1024
    text = control.format(version=place.version, architecture=place.architecture.debian, size=size,
                          depends=dependencies_of(root))
    (root / "DEBIAN").mkdir()
    (root / "DEBIAN/control").write_text(text)
    name = re.match("Package: (.*)", text).group(1)
    package = place.dist / f"{name}_{place.version}_{place.architecture.debian}.deb"
    # The default, xz, takes longer than making all the other packages.
    run("dpkg-deb", "--build", "-Zgzip", "-z6", "--root-owner-group", root, package)
    return package


def add_licences(place, root, name):
    folder = root / "usr/share/doc" / name
    folder.mkdir(parents=True)
    both = [(place.unpacked / file).read_text() for file in ("LICENSE", "THIRD-PARTY-NOTICES.txt")]
    (folder / "copyright").write_text("\n".join(both))


def make(place):
    root = place.empty("deb-program")
    (root / "usr/bin").mkdir(parents=True)
    shutil.copy2(place.unpacked / "wavetank", root / "usr/bin/wavetank")
    add_licences(place, root, "wavetank")
    made = [pack(place, root, PROGRAM)]
    if place.library is not None:
        root = place.empty("deb-library")
        assemble(place, root / "usr")
        add_licences(place, root, "libwavetank-dev")
        made.append(pack(place, root, LIBRARY))
    return made


APT_CONFIG = """Dir "{root}";
Dir::State::status "{root}/var/lib/dpkg/status";
APT::Get::Assume-Yes "true";
APT::Sandbox::User "root";
Dpkg::Use-Pty "false";
DPkg::Options {{ "--root={root}"; "--log={root}/dpkg.log"; "--force-script-chrootless"; }};
"""


def private_root(folder):
    """Returns variables with which apt installs below `folder` and leaves the machine alone.

    apt sees the machine's packages as installed, so it checks our dependencies against them."""
    root = folder / "root"
    for part in ("var/lib/dpkg/info", "var/lib/dpkg/updates", "var/lib/apt/lists/partial", "var/log/apt",
                 "var/cache/apt/archives/partial", "etc/apt/apt.conf.d", "etc/apt/preferences.d",
                 "etc/apt/sources.list.d"):
        (root / part).mkdir(parents=True)
    installed = pathlib.Path("/var/lib/dpkg/status").read_text().strip().split("\n\n")
    others = [entry for entry in installed if not re.match(r"Package: (lib)?wavetank", entry)]
    (root / "var/lib/dpkg/status").write_text("\n\n".join(others) + "\n\n")
    (root / "apt.conf").write_text(APT_CONFIG.format(root=root))
    return {"APT_CONFIG": root / "apt.conf", "CMAKE_PREFIX_PATH": root / "usr",
            "PATH": f"{root / 'usr/bin'}:{os.environ['PATH']}"}


def check(place):
    """Follows the pages that install these packages."""
    # The samples of the container image need Docker.
    sections = {"any-language": ("Install", "Write a first test"), "cpp": ("",)}
    for page in ["any-language"] + ([] if place.library is None else ["cpp"]):
        folder = place.empty(f"deb-{page}")
        # The real sudo would drop the variables, and apt would install into the machine itself.
        place.follow(f"docs/start/{page}.md", folder, prelude='sudo() { "$@"; }\n', sections=sections[page],
                     **private_root(folder))
