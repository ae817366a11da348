"""A root folder with the program, the C library and nothing else: to try the program in, and what images are made of."""
import pathlib
import re
import shutil

from .place import run

LIBRARIES = {"libc.so.6", "libm.so.6", "ld-linux-x86-64.so.2"}  # all parts of the C library


def make_root(place, root):
    shutil.copy2(place.unpacked / "wavetank", root / "wavetank")
    needed = run("readelf", "--dynamic", place.unpacked / "wavetank")
    for library in {*re.findall(r"\(NEEDED\).*\[(.+)\]", needed), "ld-linux-x86-64.so.2"} & LIBRARIES:
        folder = "lib64" if library.startswith("ld-") else "lib/x86_64-linux-gnu"
        (root / folder).mkdir(parents=True, exist_ok=True)
        shutil.copy2(f"/{folder}/{library}", root / folder / library)
    licences = root / "usr/share/doc/wavetank"
    licences.mkdir(parents=True)
    for licence in ("LICENSE", "THIRD-PARTY-NOTICES.txt"):
        shutil.copy2(place.unpacked / licence, licences / licence)
    shutil.copy2(pathlib.Path("/usr/share/doc/libc6/copyright"), licences / "libc6.txt")
    (root / "tmp").mkdir()
    (root / "tmp").chmod(0o1777)  # The mode of mkdir is subject to the umask.
