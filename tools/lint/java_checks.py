"""javac -Xlint:all, with every warning in a new file treated as an error."""
from __future__ import annotations

import re
from collections import defaultdict
from pathlib import Path

import diagnostics
from source_tree import nearest
from workspace import Workspace

_FIXTURE = "packages/java"
_MODULES = (".", "adapters/core", "adapters/spring-kafka", "adapters/testcontainers")
_DEPENDENCY_PLUGIN = "org.apache.maven.plugins:maven-dependency-plugin:3.6.1"
_FIXTURE_DEPENDENCY = re.compile(r"(?s)<dependency>\s*<groupId>wavetank</groupId>.*?</dependency>")
_REPOSITORIES = re.compile(r"(?s)<repositories>.*?</repositories>")
_DIAGNOSTIC = re.compile(
    r"(?m)^(?:(?P<file>[^\s:]+):(?:\d+:)? )?(?:warning|(?P<fatal>error)): |^\d+ (?:warning|error)s?$")


def _class_path(workspace: Workspace, pom: Path) -> str:
    """Resolves a project's dependencies, except the fixture, whose sources are compiled instead."""
    folder = workspace.new_folder()
    text = pom.read_text(encoding="utf-8")
    if _FIXTURE_DEPENDENCY.search(text):
        text = _REPOSITORIES.sub("", _FIXTURE_DEPENDENCY.sub("", text))
    if "${client.version}" in text:
        # The client tests choose this version. They list the newest one first.
        clients = (workspace.root / "tests/interop/clients.py").read_text(encoding="utf-8")
        version = re.search(rf'Java\("{pom.parent.name}", "([^"]+)"', clients)
        text = text.replace("${client.version}", version[1]) if version else text
    (folder / "pom.xml").write_text(text, encoding="utf-8")
    if "<dependency>" not in text:
        return str(folder)
    workspace.require("mvn", "--batch-mode", "--quiet", f"{_DEPENDENCY_PLUGIN}:build-classpath",
                      "-Dmdep.outputFile=class_path.txt", cwd=folder)
    return (folder / "class_path.txt").read_text(encoding="utf-8")


def _source_root(root: Path, name: str) -> Path:
    package = re.search(r"(?m)^package ([\w.]+);", (root / name).read_text(encoding="utf-8"))
    parents = Path(name).parents
    return parents[min(len(package[1].split(".")) if package else 0, len(parents) - 1)]


def javac(workspace: Workspace, names: list[str]) -> list[str]:
    """-Werror itself would also fail on the warnings of old files and of libraries, which javac reads too."""
    projects: dict[tuple[Path, Path], list[str]] = defaultdict(list)
    for name in names:
        pom = nearest(workspace.root, name, "pom.xml") or workspace.root / _FIXTURE / "pom.xml"
        projects[pom, _source_root(workspace.root, name)].append(name)
    findings = []
    shared = ":".join(f"{_FIXTURE}/{module}/src/main/java" for module in _MODULES)
    for (pom, source_root), members in projects.items():
        output = workspace.run("javac", "-Xlint:all", "-Xmaxwarns", "10000", "-proc:none", "-encoding", "UTF-8",
                               "-J-Duser.language=en", "-Xprefer:source", "-d", workspace.new_folder(),
                               "-classpath", _class_path(workspace, pom),
                               "-sourcepath", f"{source_root}:{pom.parent}/src/main/java:{shared}",
                               *members)
        findings += diagnostics.in_files(output, _DIAGNOSTIC, members)
    return findings
