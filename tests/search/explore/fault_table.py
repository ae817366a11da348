"""`fault_table.py CLIENT [FAULT...]` fires each kind of fault at a correct relay, where it must have its effect."""
import json
import shlex
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "process"))

from runtimes import RUNTIMES, clients  # noqa: E402 (It needs the path above.)

RELAYS = clients.Python(str(HERE / "relays"), "aiokafka==0.15.0", "pulsar-client==3.13.0")
CLIENTS = {"librdkafka": ("native", "relay"), "java": ("java", "relay"), "kafkajs": ("node", "relay"),
           "franz-go": ("go", "pool"), "aiokafka": ("relays", "aiokafka"), "pulsar-cpp": ("relays", "pulsar"),
           "pulsar-java": ("java", "pulsar"), "confluent-kafka": ("python", "pool")}
SURVIVED = {"passed", "redelivered"}
# A duplicate shows that the work was done again.
REPEATED = {"redelivered"}
COMMON = {"kill before WRITE": SURVIVED, "kill after WRITE": REPEATED, "kill before COMMIT": REPEATED,
          "kill while processing": SURVIVED, "refuse WRITE": SURVIVED, "evict before COMMIT": REPEATED,
          "stall before COMMIT": REPEATED, "slow WRITE": SURVIVED, "retriable error to WRITE": SURVIVED,
          "lose response to WRITE": SURVIVED, "crash broker at WRITE": SURVIVED}
KAFKA = {"rebalance at Fetch": REPEATED, "zombie at COMMIT": REPEATED}
# A broker that holds an ACK keeps its consumer, so only the stall hands that consumer's messages on.
PULSAR = {"disconnect before ACK": REPEATED, "zombie at ACK": {"not-judged"}}


def table_of(client):
    write, commit, own = ("SEND", "ACK", PULSAR) if "pulsar" in client else ("Produce", "OffsetCommit", KAFKA)
    return {fault.replace("WRITE", write).replace("COMMIT", commit): verdicts
            for fault, verdicts in {**COMMON, **own}.items()}


def main(client, folder, only):
    runtime, design = CLIENTS[client]
    try:
        command = (RUNTIMES[runtime][0] if runtime in RUNTIMES else RELAYS).prepare("process_" + runtime)
    except clients.CannotBeHad as reason:
        print("skipped:", reason)
        return 77
    Path(folder, "orders").write_text("tea\njam\noil\n")

    def explore(*words):
        return subprocess.run([Path(clients.BUILD, "bin/wavetank").resolve(), "explore", "--service",
                               'cd "$WAVETANK_RUN_DIR"; ' + shlex.join([*command, design, "correct"]), "--load",
                               "orders=orders", "--topic", "invoices", "--set", "offsets.topic.num.partitions=1",
                               "--repeats", "0", *words], cwd=folder, stdout=subprocess.PIPE, text=True).stdout

    listed = [line.split(None, 1)[1] for line in explore("--list").splitlines() if line.startswith("fault ")]
    expected = {next(name for name in listed if name.split(": ")[-1].startswith(fault)): verdicts
                for fault, verdicts in table_of(client).items() if not only or fault in only}
    runs = json.loads(explore("--json", *(f"--only={name}" for name in expected)))["runs"]
    wrong = [run for run in runs if run["verdict"] not in expected[run["fault"]]]
    for run in wrong:
        print(f"WRONG {run['fault']}: {run['verdict']} {run['message']}")
    return 1 if wrong or len(runs) != len(expected) else 0


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        sys.exit(main(sys.argv[1], scratch, sys.argv[2:]))
