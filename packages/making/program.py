"""The program alone: one file that needs the C library and nothing else, and the licences of what is in it."""
import subprocess
import tarfile

from .elf import C_LIBRARY, check_portable, needed
from .hashes import compare_hashes
from .place import CheckFailed, copy_files, missing
from .root import make_root, run_inside

# Whose code is linked in, by Debian package; its file of copyright says under which licence.
LINKED_IN = ["libabsl-dev", "libboost1.*[0-9]-dev", "libcli11-dev", "liblz4-dev", "libprotobuf-dev", "libre2-dev",
             "libsnappy-dev", "libssl-dev", "libstdc++-*-dev", "libxxhash-dev", "libzstd-dev", "zlib1g-dev"]


def missing_to_make():
    return missing("strip", "readelf")


def missing_to_check():
    return missing("chroot", "readelf")


def notices(place):
    found = [max((place.sysroot / "usr/share/doc").glob(pattern), default=None) for pattern in LINKED_IN]
    if not all(found):
        if needed(place.program) <= C_LIBRARY:
            raise CheckFailed(f"the licence of {LINKED_IN[found.index(None)]} is not in /usr/share/doc")
        return ("This build uses the shared libraries of the machine that made it, and contains code of their headers\n"
                "and of Boost and CLI11. Add their licences before you pass it on.\n")
    packages = [folder.name for folder in found]
    parts = ["The wavetank program contains code of these projects. Their licences, as Debian states them, follow.\n\n  " +
             "\n  ".join(packages) + "\n"]
    for package in packages:
        text = (place.sysroot / f"usr/share/doc/{package}/copyright").read_text(errors="replace")
        if "boost" in package:
            # Of hundreds of libraries it is Asio, Beast and JSON, all under the licence that has its text once.
            text = next((part for part in text.split("\n\n") if part.startswith("License: BSL-1.0\n ")), text)
        parts.append(f"\n{'=' * 100}\n{package}\n{'=' * 100}\n\n{text}")
    return "".join(parts)


def make(place):
    place.unpacked.mkdir(exist_ok=True)
    target = place.unpacked / "wavetank"
    subprocess.run([place.architecture.tool("strip"), "-o", target, place.program], check=True)
    target.chmod(0o755)
    (place.unpacked / "THIRD-PARTY-NOTICES.txt").write_text(notices(place))
    copy_files(place.root, place.unpacked, "LICENSE")
    with tarfile.open(f"{place.unpacked}.tar.gz", "w:gz") as archive:
        archive.add(place.unpacked, place.unpacked.name)
    return [place.unpacked]


def check(place):
    check_portable(place.unpacked / "wavetank", C_LIBRARY)
    # A root in which there is the C library and nothing else.
    root = place.empty("program")
    make_root(place, root)
    told = run_inside(place, root, "/wavetank", "demo", "--once")
    if "LEO" not in told and "record" not in told:
        raise CheckFailed(f"the demonstration told nothing:\n{told}")
    if place.reference is not None:
        compare_hashes(place, root)
