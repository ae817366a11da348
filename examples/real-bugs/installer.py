"""Installs a released client or program with its package manager, and builds a test against a client."""
from __future__ import annotations

import fcntl
import hashlib
import os
import re
import shlex
import shutil
import subprocess
import sys
from collections.abc import Callable, Iterable
from pathlib import Path

from entries import Entry, GalleryError

ROOT = Path(__file__).resolve().parents[2]
_OLD_PYTHON = "3.11"  # Some of the old clients and programs have no wheels for a newer one.
_POM = """<project><modelVersion>4.0.0</modelVersion>
<groupId>example</groupId><artifactId>client</artifactId><version>1</version>
<dependencies>
<dependency><groupId>{}</groupId><artifactId>{}</artifactId><version>{}</version></dependency>
</dependencies>
</project>"""


def _call(folder: Path, *words: str | Path) -> str:
    command = list(map(str, words))
    if shutil.which(command[0]) is None:
        raise GalleryError(f"This entry needs {command[0]}, which is not on PATH.")
    done = subprocess.run(command, cwd=folder, stdin=subprocess.DEVNULL, capture_output=True, errors="replace",
                          check=False)
    if done.returncode != 0:
        raise GalleryError(f"{done.stdout}{done.stderr}This command has failed: {shlex.join(command)}")
    return done.stdout


def _old_python() -> str:
    return _call(ROOT, f"python{_OLD_PYTHON}", "-c", "import sys; print(sys.executable, end='')")


class Installer:
    def __init__(self, build: Path) -> None:
        self._build = build
        self._cache = build / "real-bugs"

    def command_for(self, entry: Entry, version: str) -> list[str]:
        """Returns the command that runs the test with this version of its client."""
        prepare = {".py": self._python, ".java": self._java, ".cc": self._cpp, ".go": self._go, ".mjs": self._node}
        return ["env", f"WAVETANK_PROGRAM={Path(__file__).resolve().with_name('recorded.sh')}",
                f"GALLERY_PROGRAM={self._build}/bin/wavetank", f"GALLERY_RECORDING={self._recording(entry, version)}",
                *prepare[entry.path.suffix](entry, version)]

    def diagnosis_of(self, entry: Entry, version: str) -> str:
        """Returns the diagnosis of the latest run. A C++ test has no recording, and prints its diagnosis itself."""
        recording = self._recording(entry, version)
        if not recording.exists():
            return ""
        with open(f"{recording}.lock", "w", encoding="utf-8") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            return subprocess.run([self._build / "bin/wavetank", "inspect", "--story", recording], check=False,
                                  stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, errors="replace").stderr

    def _recording(self, entry: Entry, version: str) -> Path:
        return self._cache / f"{entry.path.stem}-{version}.wtj"

    def python_program(self, *requirements: str) -> dict[str, str]:
        """Installs a program from PyPI, and returns the variables with which `python3` finds it."""
        def install(folder: Path) -> None:
            _call(folder, _old_python(), "-m", "venv", folder)
            _call(folder, folder / "bin/pip", "install", "--quiet", "--only-binary=:all:", "--no-compile",
                  *requirements)

        return {"PATH": str(self._cached(f"python{_OLD_PYTHON}-{'-'.join(requirements)}", install) / "bin")}

    def debian_program(self, *packages: str) -> dict[str, str]:
        """Unpacks Debian's packages without installing or starting them, and returns the variables that find them."""
        def unpack(folder: Path) -> None:
            plan = _call(folder, "apt-get", "install", "--simulate", "--no-install-recommends", *packages)
            _call(folder, "apt-get", "download", *sorted({*packages, *re.findall(r"(?m)^Inst (\S+)", plan)}))
            for package in folder.glob("*.deb"):
                _call(folder, "dpkg", "--extract", package, ".")

        root = self._cached(f"debian-{'-'.join(packages)}", unpack)
        return {"PATH": f"{root}/usr/sbin", "RSYSLOG_MODDIR": f"{root}/usr/lib/x86_64-linux-gnu/rsyslog",
                "LD_LIBRARY_PATH": f"{root}/usr/lib/x86_64-linux-gnu:{root}/lib/x86_64-linux-gnu"}

    def _cached(self, name: str, fill: Callable[[Path], object], sources: Iterable[Path] = ()) -> Path:
        """Fills a folder anew unless that has succeeded with the same sources."""
        self._cache.mkdir(exist_ok=True)
        folder = self._cache / re.sub(r"[^\w.-]", "-", name)
        digest = hashlib.sha256(b"".join(path.read_bytes() for path in sorted(sources))).hexdigest()
        with open(f"{folder}.lock", "w", encoding="utf-8") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            stamp = folder / f"done-{digest}"
            if not stamp.exists():
                shutil.rmtree(folder, ignore_errors=True)
                folder.mkdir()
                fill(folder)
                stamp.touch()
        return folder

    def _python(self, entry: Entry, version: str) -> list[str]:
        python = _old_python()

        def install(folder: Path) -> None:
            _call(folder, sys.executable, "-m", "pip", "--python", python, "install", "--quiet", "--only-binary=:all:",
                  "--no-compile", "--target", folder, f"{entry.client}=={version}")

        client = self._cached(f"python{_OLD_PYTHON}-{entry.client}-{version}", install)
        # -S hides other installed versions, and PYTHONOPTIMIZE would remove the assertions.
        return [f"PYTHONPATH={client}:{ROOT}/packages/python", "PYTHONOPTIMIZE=", "NO_COLOR=1", python, "-S",
                str(entry.path)]

    def _jars(self, library: str, version: str) -> str:
        def install(folder: Path) -> None:
            group, _, artifact = library.partition(":")
            (folder / "pom.xml").write_text(_POM.format(group, artifact, version), encoding="utf-8")
            _call(folder, "mvn", "--batch-mode", "--quiet", "-DoutputDirectory=.",
                  "org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy-dependencies")

        return f"{self._cached(f'{library}-{version}', install)}/*"

    def _java(self, entry: Entry, version: str) -> list[str]:
        def javac(*arguments: str | Path) -> Callable[[Path], object]:
            return lambda folder: _call(folder, "javac", "-J-XX:TieredStopAtLevel=1", "-encoding", "UTF-8",
                                        "-proc:none", "-d", folder, *arguments)

        sources = ROOT / "packages/java/src/main/java"
        files = list(sources.rglob("*.java"))
        junit = self._jars("org.junit.jupiter:junit-jupiter-api", "5.10.2")
        build_fixture = javac("-cp", junit, "-sourcepath", sources, sources / "wavetank/WavetankCluster.java")
        libraries = f"{self._cached('java-fixture', build_fixture, files)}:{self._jars(entry.client, version)}"
        classes = self._cached(f"{entry.name}-{version}", javac("-cp", libraries, entry.path), [entry.path, *files])
        return ["java", "-ea", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", f"{classes}:{libraries}",
                entry.path.stem]

    def _cpp(self, entry: Entry, version: str) -> list[str]:
        def install(folder: Path) -> None:
            _call(folder, "micromamba", "create", "--yes", "--quiet", "--override-channels", "--channel", "conda-forge",
                  "--prefix", folder / "env", f"{entry.client}=={version}")

        def build(folder: Path) -> None:
            _call(folder, *shlex.split(os.environ.get("CXX") or "c++"), "-std=c++23", f"-I{ROOT}/include",
                  f"-I{client}/include", entry.path, "-o", "test", f"-L{self._build}/harness", "-lwavetank",
                  f"-L{client}/lib", "-lrdkafka++", "-Wl,--allow-shlib-undefined")

        client = self._cached(f"conda-{entry.client}-{version}", install) / "env"
        sources = [entry.path, *entry.path.parent.glob("*.h"), *(ROOT / "include").rglob("*.h")]
        return [f"LD_LIBRARY_PATH={client}/lib:{self._build}/harness",
                str(self._cached(f"{entry.name}-{version}", build, sources) / "test")]

    def _go(self, entry: Entry, version: str) -> list[str]:
        def build(folder: Path) -> None:
            shutil.copytree(fixture, folder / "wavetank")
            # The released module embeds the program, for which WAVETANK_PROGRAM stands in here.
            (folder / "wavetank/program.gz").touch()
            shutil.copy(entry.path, folder)
            _call(folder, "go", "mod", "init", "bugs")
            _call(folder, "go", "mod", "edit", f"-require={entry.client}@v{version}", "-require=wavetank@v0.0.0",
                  "-replace=wavetank=./wavetank")
            _call(folder, "go", "test", "-mod=mod", "-vet=off", "-c", "-o", "test")

        fixture = ROOT / "packages/go"
        return [str(self._cached(f"{entry.name}-{version}", build, [entry.path, *fixture.rglob("*.go")]) / "test")]

    def _node(self, entry: Entry, version: str) -> list[str]:
        def install(folder: Path) -> None:
            _call(folder, "npm", "install", "--prefix", folder, "--ignore-scripts", "--no-audit", "--no-fund",
                  f"{entry.client}@{version}")
            (folder / "node_modules/wavetank").symlink_to(ROOT / "packages/node")
            # Node looks for imports beside the test.
            shutil.copy(entry.path, folder)

        return ["node", str(self._cached(f"{entry.name}-{version}", install, [entry.path]) / entry.path.name)]
