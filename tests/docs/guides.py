"""The guides to searches. examples.py runs them."""
import re
import shlex
import tarfile

from making.pages import script_of, section_of
from making.place import ROOT, CheckFailed, fetch, no_proxy, run
from shown import require_printed

# In the order in which they need each other's files: a page, its section, and the fault behind its output.
GUIDES = (
    ("explore.md", "A first search", "kill after OffsetCommit orders by billing #1"),
    ("promises.md", "Run a search in CI", "kill after OffsetCommit orders by billing #1"),
    ("systems.md", "Add PostgreSQL", "kill before Produce placed by shop #1"),
    ("systems.md", "Add an HTTP API", "web.py: crash before response to POST /orders #1"),
    ("systems.md", "Add another peer", "kill before OffsetCommit orders by cashier #1"),
    ("systems.md", "C++", None),
    ("promises.md", "State what may differ", "kill before OffsetCommit signups by greeter #1"),
    ("explore.md", "From a finding to a green CI", "kill after OffsetCommit orders by billing #1"),
)


def only(*faults):
    """Returns the variable that cuts a search down to these faults."""
    return {"WAVETANK_EXPLORE_OPTIONS": shlex.join(word for fault in faults for word in ("--only", fault))}


def require_every_section():
    for name in {name for name, section, _ in GUIDES if section}:
        page = ROOT / "docs/search" / name
        listed = {section for other, section, _ in GUIDES if other == name}
        for heading in ["", *re.findall(r"^## (.+)$", page.read_text(), re.MULTILINE)]:
            if "```" in section_of(page, heading).partition("\n## ")[0] and heading not in listed:
                raise CheckFailed(f"nothing runs the samples below '{heading}' in {name}; add them to GUIDES")


def install(place, folder):
    """Installs what the guides ask their reader for, and returns the variables that find it."""
    run("python3", "-m", "venv", folder / ".venv")
    fetch(folder / ".venv/bin/pip", "install", "--no-compile", *place.dist.glob(f"wavetank-{place.version}-*.whl"),
          "confluent-kafka", "pulsar-client", "psycopg2-binary")
    [archive] = place.dist.glob(f"libwavetank-{place.version}-*.tar.gz")
    with tarfile.open(archive) as library:
        library.extractall(folder)
    return {"PKG_CONFIG_PATH": folder / archive.name.removesuffix(".tar.gz") / "lib/pkgconfig", "no_proxy": no_proxy()}


def follow(place, is_whole):
    """Raises CheckFailed unless each sample does and prints what its page says. Searches are cut down unless whole."""
    require_every_section()
    folder = place.empty("guides")
    variables = install(place, folder)
    for name, section, fault in GUIDES:
        page = ROOT / "docs/search" / name
        output = run("bash", "-c", f". .venv/bin/activate\n{script_of(page, section)}", folder=folder, limit=1500,
                     **variables, **({} if is_whole or not fault else only(fault)))
        require_printed(name, section_of(page, section), output)
    if "<failure" not in (folder / "explore.xml").read_text():
        raise CheckFailed("the JUnit report of the search in CI has no failure")
