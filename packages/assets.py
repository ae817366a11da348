#!/usr/bin/env python3
"""Collects the files of a release in DIST/assets: assets.py VERSION DIST SITE. A missing one is an error."""
import hashlib
import shutil
import sys
from pathlib import Path


def only(folder: Path, pattern: str) -> Path:
    found = list(folder.glob(pattern))
    if len(found) != 1:
        sys.exit(f"assets: {folder} should have one {pattern}, and has {len(found)}")
    return found[0]


def archive(folder: Path, target: Path) -> None:
    shutil.make_archive(str(target), "gztar", folder.parent, folder.name)


def collect_packages(version: str, dist: Path, suffix: str, assets: Path) -> None:
    """Copies the packages of one architecture. Those whose name is the same for every architecture get the suffix."""
    name = f"wavetank-{version}"
    for pattern in (f"{name}-linux-*.tar.gz", f"lib{name}-linux-*.tar.gz", f"{name}-*.whl",
                    f"wavetank_{version}_*.deb", f"libwavetank-dev_{version}_*.deb"):
        shutil.copy(only(dist, pattern), assets)
    for path in (only(dist, f"{name}.tgz"), only(dist, f"{name}-container.tar"), only(dist, f"{name}-compose.tar")):
        shutil.copy(path, assets / f"{path.stem}{suffix}{path.suffix}")
    for folder in ("go", "maven"):
        archive(only(dist, folder), assets / f"{name}-{folder}{suffix}")


def main(version: str, dist: Path, site: Path) -> None:
    assets = dist / "assets"
    shutil.rmtree(assets, ignore_errors=True)
    assets.mkdir()
    collect_packages(version, dist, "", assets)
    collect_packages(version, dist / "aarch64", "-aarch64", assets)
    for pattern in ("playground.html", f"conda/wavetank-{version}-*.conda"):
        shutil.copy(only(dist, pattern), assets)
    archive(only(dist, f"wavetank-{version}-wasm"), assets / f"wavetank-{version}-wasm")
    archive(only(site, "index.html").parent, assets / f"wavetank-{version}-site")
    sums = [f"{hashlib.sha256(path.read_bytes()).hexdigest()}  {path.name}\n" for path in sorted(assets.iterdir())]
    (assets / "SHA256SUMS").write_text("".join(sums), encoding="utf-8")
    print(f"{len(sums)} files in {assets}")


if __name__ == "__main__":
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    main(sys.argv[1], Path(sys.argv[2]), Path(sys.argv[3]))
