"""Checks that some seed loses an update between two locked sections, in a language that needs its own compiler."""
import argparse
import os
import shutil
import subprocess
import sys
import tempfile

LOCKS = os.path.join(os.path.dirname(os.path.abspath(__file__)), "locks")
JAVAC = ["javac", "-d", ".", f"{LOCKS}/LostUpdate.java"]
# Each language has the command that builds its program in the current folder, and the one that runs it.
LANGUAGES = {
    "rust": (["rustc", "-O", f"{LOCKS}/lost_update.rs"], ["{}/lost_update"]),
    "debug_rust": (["rustc", f"{LOCKS}/lost_update.rs"], ["{}/lost_update"]),
    "go": (["go", "build", f"{LOCKS}/lost_update.go"], ["{}/lost_update"]),
    "java": (JAVAC, ["java", "-cp", "{}", "LostUpdate", "synchronized"]),
    "java_lock": (JAVAC, ["java", "-cp", "{}", "LostUpdate", "lock"]),
    "java_write_lock": (JAVAC, ["java", "-cp", "{}", "LostUpdate", "write_lock"]),
    "python3.14": (["python3.14", "--version"], ["python3.14", "-I", f"{LOCKS}/lost_update.py"]),
}


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("language", choices=LANGUAGES)
    parser.add_argument("--seeds", type=int, default=40)
    options = parser.parse_args()
    build, command = LANGUAGES[options.language]
    if shutil.which(build[0]) is None:
        print(f"skipped: It needs {build[0]}.")
        return 77
    inside = [os.path.join(os.environ["WT_BUILD_DIR"], "bin", "run_inside"), "1", str(options.seeds)]
    with tempfile.TemporaryDirectory() as folder:
        subprocess.check_call(build, cwd=folder)
        lines = subprocess.check_output([*inside, *(word.format(folder) for word in command)], text=True).splitlines()
    totals = [int(line) for line in lines if line.isdigit()]
    losses = sum(total < 150 for total in totals)
    print(f"{losses} of {len(totals)} seeds lose an update")
    return 0 if losses > 0 and lines.count("=== exit 0") == options.seeds else 1


if __name__ == "__main__":
    sys.exit(main())
