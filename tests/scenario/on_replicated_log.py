"""Runs the scenario files of the shared log on the replicated log: on_replicated_log.py PROGRAM FOLDER.

Files that use Pulsar, a store or a fault point of the shared storage are left out.
"""
import pathlib
import re
import subprocess
import sys
import tempfile

SPECIFIC = re.compile(r'"(append|objects|metadata|ledgers|offload)\.[a-z*.]+"|-store|bookies|_WAL|log_kind|pulsar',
                      re.IGNORECASE)
# These cut a follower off, so acks=all waits for the ISR to shrink. By default that outlasts the client's timeout.
NEEDS_SHORT_LAG = {"commit_goes_to_the_members_coordinator", "former_leader_reads_cleaned_log", "marker_is_a_day_late"}
# DeleteRecords waits for every live replica, as in Kafka, and here one of them never learns of the new leader.
DIFFERENT = {"former_leader_of_trimmed_log"}
# These need writes to go on while a broker is paused or cut off, and a replicated log waits for that broker.
DIFFERENT |= {"deposed_coordinator_confirms_a_partition", "deposed_coordinator_leaves_a_transaction_hanging"}


def on_replicated_log(path):
    options = 'cluster { log_kind: "replicated" '
    if path.stem in NEEDS_SHORT_LAG:
        options += 'broker_configs { key: "replica.lag.time.max.ms" value: "500" } '
    text = path.read_text(encoding="utf-8")
    changed, count = re.subn(r"(?m)^cluster \{", options, text)
    return changed if count else text + options + "}\n"


def main():
    program, folder = sys.argv[1:]
    files = [path for path in sorted(pathlib.Path(folder).glob("*.textproto"))
             if not path.name.startswith("storage_") and path.stem not in DIFFERENT
             and not SPECIFIC.search(path.read_text(encoding="utf-8"))]
    assert files, "There are no scenario files."
    with tempfile.TemporaryDirectory() as out:
        for path in files:
            pathlib.Path(out, path.name).write_text(on_replicated_log(path), encoding="utf-8")
        return subprocess.run([program, "run", out], check=False).returncode


if __name__ == "__main__":
    sys.exit(main())
