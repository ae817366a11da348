"""Follows examples/real-bugs/programs/README.md, and fails unless its commands print its findings.

examples:
  found_bugs.py                   run every entry
  found_bugs.py bytewax rsyslog   run only these
"""
import argparse
import os
import pathlib
import re
import shutil
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "packages"), str(ROOT / "examples/real-bugs")]
from entries import GalleryError  # noqa: E402
from installer import Installer  # noqa: E402
from making.pages import script_of, section_of  # noqa: E402
from making.place import CheckFailed, no_proxy, run  # noqa: E402
from shown import require_printed  # noqa: E402

PAGE = ROOT / "examples/real-bugs/programs/README.md"
# Each program has a section of the page, whose heading is its name and version.
PROGRAMS = {
    # Pathway does not start with a later SDK of OpenTelemetry.
    "Pathway": lambda installer, version: installer.python_program(f"pathway=={version}", "opentelemetry-sdk<1.39"),
    "Bytewax": lambda installer, version: installer.python_program(f"bytewax[kafka]=={version}"),
    "ClickHouse": lambda installer, version: installer.debian_program(f"clickhouse-server={version}*"),
    "rsyslog": lambda installer, version: installer.debian_program(f"rsyslog={version}*", f"rsyslog-kafka={version}*"),
}
VERSIONS = dict(re.findall(r"^## (\w+) (\d[\d.]*)$", PAGE.read_text(), re.MULTILINE))


def follow(name, build):
    """Returns the output of an entry. Raises GalleryError or CheckFailed unless it has what the page shows."""
    heading = f"{name} {VERSIONS[name]}"
    variables = PROGRAMS[name](Installer(build), VERSIONS[name])
    variables["PATH"] += f":{build / 'bin'}:{os.environ['PATH']}"
    with tempfile.TemporaryDirectory() as scratch:
        folder = shutil.copytree(ROOT / "examples/real-bugs/programs", pathlib.Path(scratch, "programs"))
        output = run("bash", "-c", script_of(PAGE, heading), folder=folder, limit=1500, no_proxy=no_proxy(),
                     **variables)
    require_printed(PAGE.name, section_of(PAGE, heading), output)
    return output


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="PROGRAM", type=str.lower, help=", ".join(VERSIONS))
    parser.add_argument("--verbose", action="store_true", help="print each report")
    parser.add_argument("--build", type=pathlib.Path, default=ROOT / "build/dev", metavar="FOLDER",
                        help="Wavetank's build, in which the programs are kept too (default: build/dev)")
    options = parser.parse_args()
    if unknown := set(options.names) - {name.lower() for name in VERSIONS}:
        parser.error(f"there is no entry '{min(unknown)}'; the programs are {', '.join(VERSIONS)}")
    if not (options.build / "bin/wavetank").is_file():
        parser.error(f"{options.build} has no bin/wavetank; run ./dev build, or name a build with --build")
    names = [name for name in VERSIONS if name.lower() in options.names or not options.names]
    failed = 0
    for name in names:
        print(f"{name} {VERSIONS[name]}: ", end="", flush=True)
        try:
            output = follow(name, options.build.resolve())
            print("the findings show" + (f"\n{output}" if options.verbose else ""))
        except (GalleryError, CheckFailed) as failure:
            print(f"FAILED\n{failure}")
            failed += 1
    print(f"{len(names) - failed} passed, {failed} failed")
    return failed != 0


if __name__ == "__main__":
    sys.exit(main())
