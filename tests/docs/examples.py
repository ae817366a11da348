"""Follows the tutorials and the READMEs of examples/ outside the checkout, with the packages in dist/.

  examples.py [--all | NAME...]

Without arguments it follows those in C++ and Python. Each line that a tutorial shows as output must really be printed.
"""
import argparse
import concurrent.futures
import pathlib
import platform
import re
import shutil
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "packages"))
from making.place import CannotBeHad, CheckFailed, Place, examples  # noqa: E402

QUICK = ("tutorial", "tutorial-python", "cpp-catch2", "cpp-gtest", "python")
ALL = (*QUICK, "java-spring", "node", "go")
PRELUDES = {"python": "python3 -m venv .venv; . .venv/bin/activate\n"}


def pattern_of(line):
    """Numbers, spacing and whatever an ellipsis stands for depend on the machine and the clients' versions."""
    parts = re.split(r"(\s*…\s*|\d[\d.,]*|\s+)", line.strip())
    return "".join(re.escape(part) if index % 2 == 0 else ".*?" if "…" in part else r"\s*" if part.isspace()
                   else r"[\d.,]+" for index, part in enumerate(parts))


def follow(name):
    is_tutorial = name.startswith("tutorial")
    page = f"docs/{name}.md" if is_tutorial else f"examples/{name}/README.md"
    with tempfile.TemporaryDirectory() as scratch:
        place = Place(argparse.Namespace(arch=platform.machine(), program=None, module=None, library=None,
                                         reference=None, sysroot=pathlib.Path("/"), scratch=pathlib.Path(scratch)))
        folder = shutil.copytree(ROOT / "examples" / name, place.scratch / name)
        try:
            output = place.follow(page, folder, PRELUDES.get(name, ""), limit=1500, TMPDIR=place.empty("tmp"))
        except (CheckFailed, CannotBeHad) as failure:
            return f"FAILED: {failure}"
    shown = "".join(examples(ROOT / page, "text")).splitlines()
    if missing := [line for line in shown if not re.search(pattern_of(line), output, re.DOTALL)]:
        return f"FAILED: {output[-20000:]}\n{page} shows lines that were not printed: {missing}"
    return "passed"


def main(words):
    names = ALL if words == ["--all"] else words or QUICK
    if set(names) - set(ALL):
        sys.exit(f"{__doc__}\nThe names are {', '.join(ALL)}.")
    passed = 0
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        for name, outcome in zip(names, pool.map(follow, names), strict=True):
            print(f"example {name}: {outcome}", flush=True)
            passed += outcome == "passed"
    print(f"{passed} passed, {len(names) - passed} failed")
    return passed != len(names)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
