"""Installs a service with one release of its library. What is in the cache needs no network."""
from __future__ import annotations

import hashlib
import importlib.metadata
import json
import os
import shlex
import shutil
import subprocess
import sys
from dataclasses import asdict, dataclass, field
from pathlib import Path

from pairs import Pair

_SARAMA_MOVE = ("github.com/Shopify/sarama", "github.com/IBM/sarama")
# The C extensions of aiokafka 0.7.2 predate Python 3.11, and are optional.
_BUILD_ENVIRONMENT = {"AIOKAFKA_NO_EXTENSIONS": "1", "CGO_ENABLED": "0", "GOTOOLCHAIN": "local"}


class InstallError(Exception):
    """A library cannot be installed, or its service does not compile."""


@dataclass(frozen=True)
class Service:
    version: str
    command: list[str]
    environment: dict[str, str] = field(default_factory=dict)


def _call(folder: Path, *command: str) -> str:
    if shutil.which(command[0]) is None:
        raise InstallError(f"This pair needs {command[0]}, which is not on PATH.")
    done = subprocess.run(command, cwd=folder, env={**os.environ, **_BUILD_ENVIRONMENT}, capture_output=True,
                          errors="replace", check=False)
    if done.returncode != 0:
        raise InstallError(f"{shlex.join(command)} has failed:\n{done.stdout}{done.stderr}")
    return done.stdout.strip()


def _python(pair: Pair, version: str | None, folder: Path) -> Service:
    library = pair.library + pair.extras
    packages = str(folder / "packages")
    _call(folder, sys.executable, "-m", "pip", "install", "--quiet", "--target", packages,
          *([f"{library}=={version}", *pair.requirements] if version else [library]))
    [installed] = importlib.metadata.distributions(name=pair.library, path=[packages])
    # -S hides the interpreter's own packages.
    return Service(installed.version, [sys.executable, "-S", str(folder / "service.py")], {"PYTHONPATH": packages})


def _go(pair: Pair, version: str | None, folder: Path) -> Service:
    module = pair.library
    _call(folder, "go", "mod", "init", "service")
    if version:
        # Both old releases get the dependencies of the repaired one, so that only the library differs.
        _call(folder, "go", "mod", "edit", f"-require={module}@v{pair.repaired}")
        _call(folder, "go", "list", "-mod=mod", "-deps", ".")
        _call(folder, "go", "mod", "edit", f"-require={module}@v{version}")
    else:
        module = module.replace(*_SARAMA_MOVE)
        source = folder / "main.go"
        source.write_text(source.read_text(encoding="utf-8").replace(*_SARAMA_MOVE), encoding="utf-8")
        _call(folder, "go", "get", f"{module}@latest")
    _call(folder, "go", "build", "-mod=mod", "-buildvcs=false", "-o", "service", ".")
    installed = _call(folder, "go", "list", "-m", "-f", "{{.Version}}", module)
    return Service(installed.removeprefix("v"), [str(folder / "service")])


def _node(pair: Pair, version: str | None, folder: Path) -> Service:
    _call(folder, "npm", "install", "--prefix", ".", "--ignore-scripts", "--no-audit", "--no-fund",
          f"{pair.library}@{version or 'latest'}")
    manifest = json.loads((folder / "node_modules" / pair.library / "package.json").read_bytes())
    return Service(manifest["version"], ["node", str(folder / "service.mjs")])


def _java(pair: Pair, version: str | None, folder: Path) -> Service:
    maven = ("mvn", "--batch-mode", "--quiet")
    if not version:
        # Maven's own RELEASE would take milestones too.
        _call(folder, *maven, "org.codehaus.mojo:versions-maven-plugin:2.16.2:update-properties",
              "-Dmaven.version.ignore=.*-.*")
    _call(folder, *maven, "org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy-dependencies",
          "-DoutputDirectory=jars", *([f"-Dlibrary.version={version}"] if version else []))
    _call(folder, "javac", "-proc:none", "-cp", "jars/*", "Service.java")
    prefix = f"{pair.library.partition(':')[2]}-"
    [jar] = folder.glob(f"jars/{prefix}[0-9]*.jar")
    return Service(jar.stem.removeprefix(prefix), ["java", "-cp", f"{folder}:{folder}/jars/*", "Service"])


_INSTALLERS = {"service.py": _python, "main.go": _go, "service.mjs": _node, "Service.java": _java}


def install(pair: Pair, version: str | None, cache: Path, renew: bool) -> Service:
    """A version of None is the newest release. Unless `renew` is set, an installation of the same sources is kept."""
    folder = cache / f"{pair.name}-{version or 'current'}"
    sources = {path.name: path.read_bytes() for path in sorted(pair.sources.iterdir()) if path.is_file()}
    recipe = repr((str(folder), pair.library, pair.extras, pair.repaired, pair.requirements, sources))
    stamp = folder / f"installed-{hashlib.sha256(recipe.encode()).hexdigest()[:16]}.json"
    if stamp.exists() and not renew:
        return Service(**json.loads(stamp.read_bytes()))
    shutil.rmtree(folder, ignore_errors=True)
    shutil.copytree(pair.sources, folder)
    [installer] = (_INSTALLERS[name] for name in sources if name in _INSTALLERS)
    service = installer(pair, version, folder)
    if version and service.version != version:
        raise InstallError(f"The package manager has chosen {pair.library} {service.version} instead of {version}.")
    stamp.write_text(json.dumps(asdict(service)), encoding="utf-8")
    return service
