"""Where packages are made and tried, and what the making of all of them shares."""
import os
import pathlib
import re
import shutil
import subprocess

from .architecture import ARCHITECTURES
from .pages import script_of

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
# What pip, npm, Go and Maven print when they cannot reach their registry.
NO_REGISTRY = re.compile("NewConnectionError|ConnectTimeoutError|npm (error|ERR!) network|dial tcp|Could not transfer")


class CheckFailed(Exception):
    pass


class CannotBeHad(Exception):
    """What a trial needs from a registry, and no registry answers."""


class Place:
    def __init__(self, arguments):
        self.root = ROOT
        self.sources = ROOT / "packages"
        self.architecture = ARCHITECTURES[arguments.arch]
        # The npm package, the Go module and the Maven artifact have the same names for every architecture.
        self.dist = ROOT / "dist" / (self.architecture.name if self.architecture.is_foreign else "")
        self.program = arguments.program and arguments.program.resolve()
        self.module = arguments.module and arguments.module.resolve()
        self.library = arguments.library and arguments.library.resolve()
        self.reference = arguments.reference and arguments.reference.resolve()
        self.sysroot = arguments.sysroot.resolve()
        self.scratch = arguments.scratch.resolve()
        self.version = re.search(r"project\(wavetank VERSION ([0-9.]+)", (ROOT / "CMakeLists.txt").read_text()).group(1)
        # The stripped program and its licences: what every package takes along.
        self.unpacked = self.dist / f"wavetank-{self.version}-linux-{self.architecture.name}"
        self.dist.mkdir(parents=True, exist_ok=True)

    def empty(self, name):
        """A folder in which nothing is left of the last time."""
        folder = self.scratch / name
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        return folder

    def follow(self, page, folder, prelude="", sections=("",), **variables):
        """Runs the samples of a page or of its sections in `folder`, with this version's packages in $WAVETANK_DIST."""
        # The pages name packages by wildcards, which would also match those of an earlier version.
        dist = self.empty("dist")
        for path in self.dist.iterdir():
            if self.version in path.name or path.name in ("go", "maven"):
                (dist / path.name).symlink_to(path)
        (folder / "dist").symlink_to(dist)
        try:
            scripts = [script_of(self.root / page, section) for section in sections]
            (folder / "page.sh").write_text(prelude + "".join(scripts))
            return run("bash", "page.sh", folder=folder, WAVETANK_DIST=dist, no_proxy=no_proxy(), **variables)
        except ValueError as mistake:
            raise CheckFailed(str(mistake)) from mistake
        except CheckFailed as failure:
            if NO_REGISTRY.search(str(failure)):
                raise CannotBeHad(str(failure)) from failure
            raise


def no_proxy():
    """The hosts that are reached without a proxy, the cluster among them."""
    return ",".join(filter(None, [os.environ.get("no_proxy"), "127.0.0.1"]))


def examples(page, language):
    """The blocks of code on a page."""
    return re.findall(rf"```{language}\n(.*?)```", page.read_text(), re.DOTALL)


def missing(*tools) -> str | None:
    """The first of these programs that is not here."""
    return next((tool for tool in tools if shutil.which(tool) is None), None)


def run(*command, folder=None, limit=300, **variables):
    """Runs a command and returns its output; CheckFailed with the end of it when it fails."""
    environment = {key: value for key, value in os.environ.items() if not key.startswith("WAVETANK_")}
    environment.update({key: str(value) for key, value in variables.items()})
    try:
        done = subprocess.run([str(part) for part in command], cwd=folder, env=environment, timeout=limit, text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    except subprocess.TimeoutExpired as late:
        raise CheckFailed(f"{command[0]} took more than {limit} s\n{(late.output or b'').decode()[-4000:]}") from late
    if done.returncode != 0:
        raise CheckFailed(f"{' '.join(map(str, command))} ended with {done.returncode}\n{done.stdout[-6000:]}")
    return done.stdout


def fetch(*command, **options):
    """The same for what comes from a registry."""
    try:
        return run(*command, **options)
    except CheckFailed as failure:
        raise CannotBeHad(str(failure)) from failure


def copy_files(source, target, *names):
    for name in names:
        shutil.copy2(source / name, target / name)
