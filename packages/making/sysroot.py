#!/usr/bin/env python3
"""Unpacks Debian's packages of another architecture into a folder: `sysroot.py FOLDER ARCHITECTURE PACKAGE...`.

apt works with a state of its own here. Multiarch would tie the machine's own packages to the same versions as the
foreign ones, and some of the development packages cannot be installed for two architectures at once."""

import os
import pathlib
import shutil
import subprocess
import sys
import tempfile


def download(state: pathlib.Path, architecture: str, packages: list[str]) -> list[pathlib.Path]:
    """Returns the files of the packages and of all that they depend on."""
    for folder in ("lists/partial", "archives/partial"):
        (state / folder).mkdir(parents=True)
    (state / "status").touch()
    options = {
        "APT::Architecture": architecture,
        "APT::Architectures": architecture,
        "Dir::State": state,
        "Dir::State::status": state / "status",
        "Dir::Cache": state,
    }
    # The download runs as apt's own user, who must reach the folder.
    state.chmod(0o755)
    apt = ["apt-get", "-qq", *(f"-o{name}={value}" for name, value in options.items())]
    # A source that lacks the architecture fails here. It matters only if a package is then missing.
    subprocess.run([*apt, "update"], check=False)
    install = [*apt, "install", "--download-only", "--no-install-recommends", *packages]
    if subprocess.run(install, check=False).returncode != 0:
        sys.exit(f"sysroot: apt cannot download the packages for {architecture}; see above")
    return sorted((state / "archives").glob("*.deb"))


def keep_links_inside(root: pathlib.Path) -> None:
    """Rewrites absolute symbolic links, which would lead to the machine's own files."""
    for link in root.rglob("*"):
        if link.is_symlink() and (target := link.readlink()).is_absolute():
            link.unlink()
            link.symlink_to(os.path.relpath(root / target.relative_to("/"), link.parent))


def main(root: pathlib.Path, architecture: str, packages: list[str]) -> None:
    """Makes the sysroot unless it already has these packages."""
    contents = root / "packages.txt"
    wanted = "\n".join([architecture, *packages, ""])
    if contents.exists() and contents.read_text() == wanted:
        return
    with tempfile.TemporaryDirectory() as state:
        files = download(pathlib.Path(state), architecture, packages)
        shutil.rmtree(root, ignore_errors=True)
        root.mkdir(parents=True)
        for file in files:
            subprocess.run(["dpkg-deb", "--extract", file, root], check=True)
    keep_links_inside(root)
    contents.write_text(wanted)


if __name__ == "__main__":
    main(pathlib.Path(sys.argv[1]).resolve(), sys.argv[2], sys.argv[3:])
