"""The wheel: fixture module, pytest plug-in and program."""
import os
import shutil
import subprocess
import sys

from . import wasm
from .elf import C_LIBRARY, needed, needed_versions
from .pages import script_of
from .place import CheckFailed, examples, missing, run


def missing_to_make():
    return None


def missing_to_check():
    return missing("python3")


def make(place):
    # The pages name the wheel by a wildcard, which one of this version with other tags would match too.
    for stale in place.dist.glob(f"wavetank-{place.version}-*.whl"):
        stale.unlink()
    program = place.unpacked / "wavetank"
    linux = f"manylinux_2_{needed_versions(program)['GLIBC'][1]}" if needed(program) <= C_LIBRARY else "linux"
    wheel = subprocess.run([sys.executable, "-B", "-c", "import backend, sys; print(backend.build_wheel(sys.argv[1]))",
                            place.dist], cwd=place.sources / "python", check=True, text=True, stdout=subprocess.PIPE,
                           env={**os.environ, "WAVETANK_PROGRAM": str(program), "WT_LINUX_TAG": linux,
                                "WAVETANK_WASM": str(wasm.folder_of(place) or ""),
                                "WAVETANK_ARCHITECTURE": place.architecture.name}).stdout.strip()
    return [place.dist / wheel]


def check_failure(folder):
    """The first test fails in the way that its page shows once idempotence is off."""
    test = folder / "test_orders.py"
    test.write_text(test.read_text().replace("enable_idempotence=True", "enable_idempotence=False"))
    output = run("bash", "-c", "! .venv/bin/pytest test_orders.py", folder=folder)
    for expected in ("assert ['a', 'a'] == ['a']", "what the cluster saw", "kafka.produce.appended: crash_leader"):
        if expected not in output:
            raise CheckFailed(f"without idempotence, the first test does not print {expected!r}:\n{output}")


def check_exploration(place, path):
    """The first exploration finds the loss that its page shows. All of its faults would take minutes."""
    if place.architecture.name != "x86_64":
        return
    output = run("bash", "-c", script_of(place.root / "docs/search/explore.md", "A first search"),
                 folder=place.empty("exploration"), PATH=path,
                 WAVETANK_EXPLORE_OPTIONS="--repeats 0 --only 'kill before Produce invoices by billing #1'")
    if "LOST      invoices lacks 'invoice for tea'" not in output:
        raise CheckFailed(f"the first search does not report the lost invoice:\n{output}")


def check_other_systems(place, folder):
    """pip accepts the wheel on macOS and Windows, and on a Linux without a native program if it has the module."""
    wheel = next(place.dist.glob(f"wavetank-{place.version}-*.whl"))
    for platform in ("macosx_14_0_arm64", "win_amd64", "musllinux_1_2_x86_64", "manylinux2014_aarch64"):
        done = subprocess.run([folder / ".venv/bin/pip", "download", "--no-index", "--no-deps", "--platform", platform,
                               "--dest", place.empty("other-system"), wheel], capture_output=True, text=True)
        serves = bool(place.module) or "linux" not in platform
        if (done.returncode == 0) != serves:
            raise CheckFailed(f"pip {'refuses' if serves else 'accepts'} the wheel for {platform}\n{done.stderr}")


def check(place):
    folder = place.empty("python")
    place.follow("docs/start/python.md", folder)
    check_failure(folder)
    check_other_systems(place, folder)
    shutil.copytree(place.sources / "python/tests", folder / "tests")
    if not place.module:
        (folder / "tests/test_wasm.py").unlink()
    (folder / "tests/test_package_readme.py").write_text(examples(place.sources / "python/README.md", "python")[0])
    path = f"{folder / '.venv/bin'}:{os.environ['PATH']}"
    check_exploration(place, path)
    run(folder / ".venv/bin/pytest", "-q", "tests", folder=folder, PATH=path)
    if place.module:
        run(folder / ".venv/bin/pytest", "-q", "tests", "--ignore=tests/test_on_ray.py",
            folder=folder, PATH=path, WAVETANK_ENGINE="wasm")
        next(folder.glob(".venv/lib/*/site-packages/wavetank/bin/wavetank")).write_bytes(wasm.unstartable_program(place))
        run(folder / ".venv/bin/pytest", "-q", "tests/test_data.py", folder=folder, PATH=path)
