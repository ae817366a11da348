"""Follows the README, the tutorials, the guides and the READMEs of examples/, with the packages in dist/.

  examples.py [--all | [--whole] NAME...]

Without names it follows the pages and those in C++ and Python. The searches of the guides and of the projects with a
database try a few faults, or all with --all or --whole. Each line that a page shows as output must really be printed.
"""
import argparse
import concurrent.futures
import pathlib
import platform
import shutil
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "packages"))
import first_pages  # noqa: E402
import guides  # noqa: E402
from making.place import CannotBeHad, CheckFailed, Place  # noqa: E402
from shown import require_printed  # noqa: E402

PAGES = {"readme": first_pages.follow_readme, "overview": first_pages.follow_overview, "guides": guides.follow}
QUICK = ("tutorial", "tutorial-python", "cpp-catch2", "cpp-gtest", "cpp-simulator", "python", *PAGES)
ALL = (*QUICK, "java-spring", "node", "go")
PRELUDES = {"python": "python3 -m venv .venv; . .venv/bin/activate\n"}
FEW_FAULTS = {
    "tutorial": ["kill after OffsetCommit orders by bridge #1"],
    "python": ["kill before OffsetCommit payments by ledger #1",
               "ledger.py: lost connection after COMMIT of INSERT ledger #1"],
    "java-spring": ["kill before OffsetCommit payments by ledger-0 #1"],
}


def follow_example(name, place, is_whole):
    page = f"docs/start/{name}.md" if name.startswith("tutorial") else f"examples/{name}/README.md"
    folder = shutil.copytree(ROOT / "examples" / name, place.scratch / name)
    options = {} if is_whole or name not in FEW_FAULTS else guides.only(*FEW_FAULTS[name])
    output = place.follow(page, folder, PRELUDES.get(name, ""), limit=3000, TMPDIR=place.empty("tmp"), **options)
    require_printed(page, (ROOT / page).read_text(), output)


def follow(name, is_whole):
    with tempfile.TemporaryDirectory() as scratch:
        place = Place(argparse.Namespace(arch=platform.machine(), program=None, module=None, library=None,
                                         reference=None, sysroot=pathlib.Path("/"), scratch=pathlib.Path(scratch)))
        try:
            if name in PAGES:
                PAGES[name](place, is_whole)
            else:
                follow_example(name, place, is_whole)
        except (CheckFailed, CannotBeHad) as failure:
            return f"FAILED: {failure}"
    return "passed"


def main(words):
    is_whole = "--all" in words or "--whole" in words
    names = ALL if words == ["--all"] else [word for word in words if word != "--whole"] or QUICK
    if set(names) - set(ALL):
        sys.exit(f"{__doc__}\nThe names are {', '.join(ALL)}.")
    passed = 0
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        for name, outcome in zip(names, pool.map(lambda name: follow(name, is_whole), names), strict=True):
            print(f"example {name}: {outcome}", flush=True)
            passed += outcome == "passed"
    print(f"{passed} passed, {len(names) - passed} failed")
    return passed != len(names)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
