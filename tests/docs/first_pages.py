"""Pastes the samples of the README, "Ways to test" and "A test under faults" into empty folders, for examples.py."""
import re

from making.deb import private_root
from making.place import ROOT, CheckFailed, fetch, run
from shown import require_printed

# The real sudo would drop the variables, and apt would install into the machine itself.
SUDO = 'sudo() { "$@"; }\n'


def python_with(place, *packages):
    """Returns the command that activates a new virtual environment."""
    folder = place.empty("venv")
    run("python3", "-m", "venv", folder)
    fetch(folder / "bin/pip", "install", "--no-compile", *packages)
    return f". {folder}/bin/activate\n"


def follow_readme(place, _is_whole):
    text = (ROOT / "README.md").read_text()
    folder = place.empty("readme")
    variables = private_root(place.empty("apt"))
    libraries = variables["CMAKE_PREFIX_PATH"] / "lib"
    variables |= {"PKG_CONFIG_PATH": libraries / "pkgconfig", "LD_LIBRARY_PATH": libraries}
    variables["TMPDIR"] = place.empty("tmp")
    output = place.follow("README.md", folder, SUDO, limit=1500, **variables)
    # The script leaves out `./dev run --once`, which builds the program and starts this demo.
    output += run("wavetank", "demo", "--once", folder=folder, **variables)
    require_printed("README.md", text, output)
    run("bash", "-c", re.search(r"`(wavetank test -- .*?)`", text)[1], folder=folder, **variables)

    test = folder / "zombie_test.cc"
    test.write_text(re.sub(r".*tank\.advance.*\n", "", test.read_text()))
    build = re.search(r"^catch2=.*\nc\+\+ .* zombie_test$", text, re.MULTILINE)[0]
    output = run("bash", "-c", f"{build} && ! ./zombie_test", folder=folder, **variables)
    if not all(part in output for part in ("0 == 2", "0 == 1", "To replay it")):
        raise CheckFailed(f"{output}\nwithout advance, the first sample must miss its LSO and fence, with a recording")


def follow_overview(place, _is_whole):
    prelude = python_with(place, *place.dist.glob(f"wavetank-{place.version}-*.whl"), "pytest", "confluent-kafka")
    for page in ("docs/start/overview.md", "docs/embed/flaky.md", "docs/campaigns/tests.md"):
        output = place.follow(page, place.empty("overview"), prelude, limit=900, TMPDIR=place.empty("tmp"))
        require_printed(page, (ROOT / page).read_text(), output)
