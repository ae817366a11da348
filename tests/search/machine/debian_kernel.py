"""Gets Debian's stock kernels for a guest of QEMU. apt has lists of its own here, and installs nothing."""
import re
import subprocess
import tempfile
from pathlib import Path

KEYRING = Path("/usr/share/keyrings/debian-archive-keyring.gpg")


def unpack_kernel(cache, suite, flavour, patterns=("vmlinuz*",)):
    """Returns a folder with those files of the suite's newest kernel that match a pattern."""
    folder = cache / f"{suite}-{flavour}"
    (folder / "lists/partial").mkdir(parents=True, exist_ok=True)
    mirror = subprocess.check_output(["apt-get", "indextargets", "--format", "$(REPO_URI)", "Label: Debian"], text=True)
    (folder / "sources.list").write_text(f"deb [signed-by={KEYRING}] {mirror.split()[0]} {suite} main\n")
    architecture = flavour.partition("-")[0]
    settings = [f"-o{one}" for one in (
        f"Dir::Etc::SourceList={folder}/sources.list", "Dir::Etc::SourceParts=-", f"Dir::State::Lists={folder}/lists",
        f"Dir::Cache={folder}", "Dir::State::Status=/dev/null", "Acquire::Languages=none",
        f"APT::Architecture={architecture}", f"APT::Architectures={architecture}")]
    subprocess.run(["apt-get", *settings, "-qq", "update", "--error-on=any"], check=True)
    # The files lie in a tree of packages, whose shape differs between releases.
    packages, unseen = [], [f"linux-image-{flavour}"]
    while unseen:
        needs = subprocess.check_output(["apt-cache", *settings, "depends", *unseen], text=True)
        named = re.findall(r"(?m)^ .Depends: (linux-(?:image|binary|modules)-\d\S+)", needs)
        unseen = sorted(set(named) - set(packages))
        packages += unseen
    files = folder / packages[0]
    if not files.exists():
        with tempfile.TemporaryDirectory(dir=folder) as name:
            subprocess.run(["apt-get", *settings, "-qq", "download", *packages], cwd=name, check=True)
            for archive in Path(name).glob("*.deb"):
                subprocess.run(["dpkg-deb", "-x", archive, f"{name}/all"], check=True)
            Path(name, "kept").mkdir()
            for path in [path for pattern in patterns for path in Path(name, "all").rglob(pattern)]:
                if not path.is_symlink():
                    path.rename(Path(name, "kept", path.name))
            Path(name, "kept").rename(files)
    return files


def image_in(files):
    return min(files.glob("vmlinuz*"))


def pack_initrd(root, init, archive):
    (root / "init").write_text(init)
    (root / "init").chmod(0o755)
    subprocess.run(["cpio", "--quiet", "-o", "-Hnewc", "-O", archive], cwd=root, text=True, check=True,
                   input="".join(f"{path.relative_to(root)}\n" for path in sorted(root.rglob("*"))))
