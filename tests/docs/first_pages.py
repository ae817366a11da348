"""Pastes the samples of the README, "Ways to test" and "A test under faults" into empty folders, for examples.py."""
import re
import shutil

import guides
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


def follow_readme(place, is_whole):
    text = (ROOT / "README.md").read_text()
    folder = place.empty("readme")
    # A sample may use a file that the page links to by its name.
    for _, path in re.findall(r"\[([\w.]+)\]\((examples/\S+/\1)\)", text):
        shutil.copy(ROOT / path, folder)
    variables = private_root(place.empty("apt"))
    libraries = variables["CMAKE_PREFIX_PATH"] / "lib"
    variables |= {"PKG_CONFIG_PATH": libraries / "pkgconfig", "LD_LIBRARY_PATH": libraries}
    variables["TMPDIR"] = place.empty("tmp")
    if not is_whole:
        variables |= guides.only(*re.findall("--only '(.*)'", text))
    prelude = SUDO + python_with(place, "-r", ROOT / "examples/tutorial-python/requirements.txt")
    require_printed("README.md", text, place.follow("README.md", folder, prelude, limit=1500, **variables))

    test = folder / "orders_test.cc"
    test.write_text(test.read_text().replace('"enable.idempotence", "true"', '"enable.idempotence", "false"'))
    build = re.search(r"^catch2=.*\nc\+\+ .* orders_test$", text, re.MULTILINE)[0]
    output = run("bash", "-c", f"{build} && ! ./orders_test", folder=folder, **variables)
    if "2 == 1" not in output or "To replay it" not in output:
        raise CheckFailed(f"{output}\nwithout idempotence, the first sample shows no duplicate with its recording")


def follow_overview(place, _is_whole):
    prelude = python_with(place, *place.dist.glob(f"wavetank-{place.version}-*.whl"), "pytest", "confluent-kafka")
    for page in ("docs/start/overview.md", "docs/embed/flaky.md", "docs/campaigns/tests.md"):
        output = place.follow(page, place.empty("overview"), prelude, limit=900, TMPDIR=place.empty("tmp"))
        require_printed(page, (ROOT / page).read_text(), output)
