"""Runs the package tests, samples, examples and scenarios of every release, unchanged, on the packages in dist/.

  released_programs.py [--release VERSION]... [--quick] [--except PART] [PART...]

They come from git, so the checkout needs its history. Warnings are errors. Make the packages first, for example with
`./dev package --quick`.
"""
import argparse
import dataclasses
import os
import pathlib
import platform
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable

from released_addresses import broken_addresses

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "packages"))
from making.java import maven  # noqa: E402
from making.library import archive_of, pkg_config  # noqa: E402
from making.pages import BLOCK, FILE_NAME  # noqa: E402
from making.place import CannotBeHad, CheckFailed, Place, fetch, run  # noqa: E402

WARNINGS = ["-Wall", "-Wextra", "-Werror"]
# The module has tests of its own, and is in the packages only when it is asked for.
NEEDS_MODULE = shutil.ignore_patterns("test_wasm.py", "wasm.test.js")
THROW_WARNINGS = """process.on('warning', warning => {
  if (warning.stack.includes('node_modules/wavetank/')) throw warning;
});
"""
# This test of 0.2.0 expects an error on macOS, where a package with the module starts a cluster.
WITHOUT_MODULE = "a machine without the program can only attach"
EXPLORING = re.compile("explor", re.IGNORECASE)


@dataclasses.dataclass
class Release:
    version: str
    tree: pathlib.Path
    place: Place
    is_quick: bool

    def folder(self, part: str) -> pathlib.Path:
        return pathlib.Path(self.place.empty(f"{part}/{self.version}"))

    def predates_module_in(self, installation: pathlib.Path) -> bool:
        return self.version == "0.2.0" and any(installation.rglob("wavetank.wasm"))

    def copy_tests(self, source: str, target: pathlib.Path) -> None:
        shutil.copytree(self.tree / source, target, ignore=NEEDS_MODULE, dirs_exist_ok=True)
        for path in sorted(target.rglob("*.*")):
            if self.is_quick and EXPLORING.search(path.name):
                path.unlink()

    def page(self, name: str) -> pathlib.Path:
        """Returns a page for getting started, which earlier releases kept directly in docs/."""
        page = self.tree / "docs/start" / name
        return page if page.exists() else self.tree / "docs" / name

    def samples(self, page: str, suffixes: tuple[str, ...], target: pathlib.Path) -> list[pathlib.Path]:
        """Saves the blocks of a page that name their file. The page's commands would install Debian packages."""
        saved = []
        for _, _, text in BLOCK.findall(self.page(page).read_text(encoding="utf-8")):
            if (named := FILE_NAME.match(text)) and named[1].endswith(suffixes):
                saved.append(target / named[1])
                saved[-1].parent.mkdir(parents=True, exist_ok=True)
                saved[-1].write_text(text, encoding="utf-8")
        return saved


def releases() -> dict[str, str]:
    page = (ROOT / "docs/reference/releases.md").read_text(encoding="utf-8")
    return dict(re.findall(r"^\| (\d+\.\d+\.\d+) \| `([0-9a-f]+)`", page, re.MULTILINE))


def once(place: Place, name: str, prepare: Callable[[pathlib.Path], object]) -> pathlib.Path:
    """Returns a folder that all releases share."""
    folder = pathlib.Path(place.scratch / name)
    if not (folder / ".prepared").exists():
        folder.mkdir(exist_ok=True)
        prepare(folder)
        (folder / ".prepared").touch()
    return folder


def only(place: Place, pattern: str) -> pathlib.Path:
    for path in place.dist.glob(pattern):
        return pathlib.Path(path)
    raise CheckFailed(f"dist/ has no {pattern}. Run ./dev package --quick.")


def scenarios(release: Release) -> None:
    run(only(release.place, f"{release.place.unpacked.name}/wavetank"), "run", release.tree / "scenarios", limit=1800)


def addresses(release: Release) -> None:
    compat = {"0.1.0": 3, "0.2.0": 3, "0.3.0": 3, "0.4.0": 4}.get(release.version, 0)
    count, broken = broken_addresses(release.tree / "include", ROOT / "include", compat)
    if broken or count < 50:
        raise CheckFailed(f"Of {count} functions, these have no single address any more: {', '.join(sorted(broken))}")


def cpp(release: Release) -> None:
    def unpack(prefix: pathlib.Path) -> None:
        archive = only(release.place, archive_of(release.place).name)
        run("tar", "-xzf", archive, "--strip-components", "1", folder=prefix)
        (prefix / "main.cc").write_text("#define CATCH_CONFIG_MAIN\n#include <catch2/catch.hpp>\n", encoding="utf-8")
        run("g++", "-c", "main.cc", folder=prefix)

    prefix = once(release.place, "library", unpack)
    libraries = next(prefix.rglob("libwavetank.so")).parent
    folder = release.folder("cpp")
    programs = [release.tree / "tests/consumer/project" / name for name in ("main.c", "main.cc", "campaign.cc")]
    programs += release.samples("cpp.md", (".c", ".cc"), folder)
    programs += sorted(release.tree.glob("tests/readme/*_test.cc"))
    for source in programs:
        text = source.read_text(encoding="utf-8")
        compiler = ["gcc"] if source.suffix == ".c" else ["g++", "-std=c++20"]
        words = [*compiler, *WARNINGS, source, *pkg_config(libraries, "wavetank"), "-iquote", release.tree]
        # It needs the services of the release's own test suite.
        if source.name == "explore_test.cc":
            run(*words, "-fsyntax-only", "-I", prefix / "include")
            continue
        if "TEST_CASE" in text:
            words += [prefix / "main.o", "-lrapidcheck"]
        elif re.search(r"^TEST\w*\(", text, re.MULTILINE):
            words += ["-lgtest_main", "-lgtest"]
        run(*words, "-lrdkafka", "-pthread", f"-Wl,-rpath,{libraries}", "-o", folder / "program")
        run(folder / "program", folder=folder, limit=900, WAVETANK_RECORDINGS=folder)


def path_with(folder: pathlib.Path) -> str:
    return f"{folder}:{os.environ['PATH']}"


def python(release: Release) -> None:
    def install(venv: pathlib.Path) -> None:
        wheel = only(release.place, f"wavetank-{release.place.version}-*.whl")
        run(sys.executable, "-m", "venv", venv)
        fetch(venv / "bin/pip", "install", "--quiet", wheel, "pytest", "confluent-kafka", "pulsar-client")

    tools = once(release.place, "venv", install) / "bin"
    folder = release.folder("python")
    release.copy_tests("packages/python/tests", folder / "tests")
    chosen = ["-k", f"not {WITHOUT_MODULE.replace(' ', '_')}"] if release.predates_module_in(tools.parent) else []
    for path in [folder / "tests", *release.samples("python.md", (".py",), folder / "page")]:
        run(tools / "pytest", "-q", "-W", "error", *chosen, path, folder=folder, limit=1800, PATH=path_with(tools))


def node(release: Release) -> None:
    def install(home: pathlib.Path) -> None:
        (home / "package.json").write_text('{"type": "module", "private": true}\n', encoding="utf-8")
        package = only(release.place, f"wavetank-{release.place.version}.tgz")
        fetch("npm", "install", "--no-audit", "--no-fund", package, "kafkajs@2", "typescript@5", "@types/node@20",
              folder=home)
        (home / "strict.cjs").write_text(THROW_WARNINGS, encoding="utf-8")

    home = once(release.place, "node", install)
    folder = release.folder("node")
    for name in ("node_modules", "package.json"):
        (folder / name).symlink_to(home / name)
    release.copy_tests("packages/node/test", folder / "test")
    run("node_modules/.bin/tsc", "--noEmit", "--strict", "--target", "es2022", "--module", "nodenext", "--lib",
        "es2022,esnext.disposable", "test/types.ts", folder=folder)
    tests = [*sorted(folder.glob("test/*.test.js")), *release.samples("node.md", (".test.mjs", ".test.js"), folder)]
    # A test also runs if the name of its parent matches.
    chosen = [f"--test-name-pattern=^(?!(<root>|{WITHOUT_MODULE})$)"] if release.predates_module_in(home) else []
    run("node", "--test", *chosen, *tests, folder=folder, limit=1800, PATH=path_with(home / "node_modules/.bin"),
        NODE_OPTIONS=f"--require {shlex.quote(str(home / 'strict.cjs'))}")


def go(release: Release) -> None:
    folder = release.folder("go")
    release.copy_tests("packages/go/tests", folder / "tests")
    release.samples("go.md", (".go",), folder)
    run("go", "mod", "init", "orders", folder=folder)
    module = only(release.place, "go/wavetank")
    run("go", "mod", "edit", "-require", "wavetank@v0.0.0", "-replace", f"wavetank={module}", folder=folder)
    fetch("go", "get", "github.com/twmb/franz-go/pkg/kgo@v1.22.3", folder=folder)
    fetch("go", "mod", "tidy", folder=folder)
    run("go", "vet", "./...", folder=folder, limit=900)
    run("go", "test", "-count=1", "./...", folder=folder, limit=1800)


def java(release: Release) -> None:
    # Maven never asks again for a version that it has.
    once(release.place, "maven", lambda _: shutil.rmtree(
        pathlib.Path.home() / ".m2/repository/wavetank/wavetank-junit", ignore_errors=True))
    folder = release.folder("java")
    release.copy_tests("packages/java/tests", folder)
    release.samples("java.md", (".java",), folder)
    maven(f"-Dwavetank.repository={only(release.place, 'maven')}", f"-Dwavetank.version={release.place.version}",
          "-Dmaven.compiler.failOnWarning=true", "-Dmaven.compiler.showWarnings=true",
          "-Dmaven.compiler.showDeprecation=true", "test", folder=folder, limit=1800)


def examples(release: Release) -> None:
    for readme in sorted(release.tree.glob("examples/*/README.md")):
        name = readme.parent.name
        # The gallery is about the defects of clients, and the tutorials are explorations.
        if name == "real-bugs" or (release.is_quick and name.startswith("tutorial")):
            continue
        folder = shutil.copytree(readme.parent, release.folder("examples") / name)
        for project in folder.glob("pom.xml"):  # Naming the new version is how a Maven project upgrades.
            project.write_text(project.read_text(encoding="utf-8").replace(
                f"wavetank-junit</artifactId><version>{release.version}<",
                f"wavetank-junit</artifactId><version>{release.place.version}<"), encoding="utf-8")
        page = release.page(f"{name}.md") if name.startswith("tutorial") else readme
        warnings = "-W error"
        if (release.version, name) == ("0.4.0", "tutorial-python"):  # It never waits for the service that it kills.
            warnings += " -W ignore:subprocess:ResourceWarning"
        release.place.follow(page, folder, "python3 -m venv .venv; . .venv/bin/activate\n" if name == "python" else "",
                             limit=1500, CXXFLAGS=" ".join(WARNINGS), PYTEST_ADDOPTS=warnings)


PARTS = {part.__name__: part for part in (scenarios, addresses, cpp, python, node, go, java, examples)}


def check_out(commit: str, tree: pathlib.Path) -> None:
    with tempfile.NamedTemporaryFile() as archive:
        if subprocess.run(["git", "archive", "--output", archive.name, commit], cwd=ROOT, check=False).returncode != 0:
            sys.exit(f"This checkout lacks the commit {commit}. Run git fetch --unshallow.")
        run("tar", "-xf", archive.name, folder=tree)


def passes(part: str, release: Release) -> bool:
    begun = time.monotonic()
    try:
        PARTS[part](release)
    except (CheckFailed, CannotBeHad) as failure:
        print(f"{release.version} {part}: FAILED: {failure}", flush=True)
        return False
    print(f"{release.version} {part}: passed ({time.monotonic() - begun:.0f} s)", flush=True)
    return True


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--release", action="append", choices=releases(), help="only this one")
    parser.add_argument("--quick", action="store_true", help="leave out the explorations")
    parser.add_argument("--except", dest="left_out", choices=PARTS, help="leave out this part")
    parser.add_argument("parts", nargs="*", metavar="PART", help=f"only these of {', '.join(PARTS)}")
    arguments = parser.parse_args()
    if unknown := set(arguments.parts) - set(PARTS):
        parser.error(f"there is no part {min(unknown)}")
    outcomes = []
    with tempfile.TemporaryDirectory() as scratch:
        place = Place(argparse.Namespace(arch=platform.machine(), program=None, module=None, library=None,
                                         reference=None, sysroot=pathlib.Path("/"), scratch=pathlib.Path(scratch)))
        for version in arguments.release or releases():
            release = Release(version, place.empty(f"tree-{version}"), place, arguments.quick)
            check_out(releases()[version], release.tree)
            parts = [part for part in arguments.parts or PARTS if part != "examples" or (release.tree / part).exists()]
            outcomes += [passes(part, release) for part in parts if part != arguments.left_out]
    print(f"{outcomes.count(True)} passed, {outcomes.count(False)} failed")
    return int(not all(outcomes))


if __name__ == "__main__":
    sys.exit(main())
