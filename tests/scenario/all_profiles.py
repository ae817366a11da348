"""Runs the scenario files under the four other storage profiles: all_profiles.py PROGRAM FOLDER [--all].

Without --all, each file runs under one of them. Files that name a store or its fault points are left out.
"""
import pathlib
import re
import subprocess
import sys
import tempfile

PROFILES = ("OBJECT_WAL_ASYNC_OBJECT", "BOOKKEEPER_WAL_ONLY", "BOOKKEEPER_WAL_ASYNC_OBJECT",
            "BOOKKEEPER_WAL_SYNC_OBJECT")
SPECIFIC = re.compile(r'"(objects|metadata|ledgers|offload)\.[a-z*]+"|object-store|bookies|_WAL|log_kind|store \{')
# A replaced leader cannot finish the synchronous copy, so it reports an unknown outcome.
DIFFERENT = {("storage_stale_leader.textproto", "BOOKKEEPER_WAL_SYNC_OBJECT")}


def with_profile(text, profile):
    options = f'cluster {{ bookies: 3 storage_profile: "{profile}" '
    changed, count = re.subn(r"(?m)^cluster \{", options, text)
    return changed if count else text + options + "}\n"


def main():
    program, folder, *flags = sys.argv[1:]
    files = [path for path in sorted(pathlib.Path(folder).glob("*.textproto"))
             if not SPECIFIC.search(path.read_text(encoding="utf-8"))]
    assert files, "There are no scenario files."
    with tempfile.TemporaryDirectory() as out:
        for number, path in enumerate(files):
            for profile in PROFILES if flags == ["--all"] else [PROFILES[number % len(PROFILES)]]:
                if (path.name, profile) in DIFFERENT:
                    continue
                text = with_profile(path.read_text(encoding="utf-8"), profile)
                pathlib.Path(out, f"{profile}-{path.name}").write_text(text, encoding="utf-8")
        return subprocess.run([program, "run", out], check=False).returncode


if __name__ == "__main__":
    sys.exit(main())
