"""Real clients produce and consume while `serve --data` restarts: `test_restarts.py RESTARTS [java]`.

Each client writes the values TOPIC:0, TOPIC:1 and so on to a topic of its own, and reads them back. It prints
"acknowledged VALUE PLACE" and "received VALUE PLACE", and stops writing when its standard input ends.
"""
import collections
import itertools
import json
import os
import socket
import subprocess
import sys
import tempfile
import threading
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from clients import BUILD, CannotBeHad, Java, Python  # noqa: E402
from double import patient, skip  # noqa: E402

PROGRAM = os.path.join(BUILD, "bin", "wavetank")


def free_ports(count):
    """Returns the first of some ports below the ephemeral range, which no connection takes during a restart."""
    def is_free(port):
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", port)) != 0

    firsts = itertools.count(14_000 + os.getpid() % 1000 * count, count)
    return next(first for first in firsts if all(map(is_free, range(first, first + count))))


class Client:
    def __init__(self, words, topic, addresses):
        self.topic = topic
        self.said = collections.defaultdict(list)
        self.process = subprocess.Popen([*words, topic, addresses["pulsar" if topic == "pulsar" else "kafka"]],
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        threading.Thread(target=self.listen, daemon=True).start()

    def listen(self):
        for line in self.process.stdout:
            kind, *rest = line.split()
            self.said[kind].append(tuple(rest))

    def wait_for(self, kind, count):
        deadline = time.monotonic() + patient(90)
        while len(self.said[kind]) < count:
            assert self.process.poll() is None and time.monotonic() < deadline, f"{self.topic} has not {kind} {count}"
            time.sleep(0.02)

    def check(self, control):
        self.process.stdin.close()
        self.wait_for("finished", 1)
        acknowledged = sorted(self.said["acknowledged"])
        assert not self.said["failed"], (self.topic, self.said["failed"])
        self.wait_for("received", len(acknowledged))
        received = sorted(self.said["received"])
        # Pulsar's receipt for a duplicate has no message id.
        places = dict(received)
        acknowledged = [(value, places.get(value) if place == "-1:-1" else place) for value, place in acknowledged]
        assert received == acknowledged, (self.topic, len(received), len(acknowledged), {*received} ^ {*acknowledged})
        dump = subprocess.check_output([PROGRAM, "dump", control, "--topic", self.topic], text=True)
        stored = sum(json.loads(line)["type"] in ("record", "pulsar_entry") for line in dump.splitlines())
        assert stored == len(acknowledged), (self.topic, stored, len(acknowledged))
        print(f"{self.topic}: {stored} records")


def main(restarts, *more):
    try:
        python = Python("restarts", "confluent-kafka==2.16.2", "pulsar-client==3.13.0").prepare("restarts_python")
        programs = dict.fromkeys(["pulsar", "classic", "consumer", "transactions"], python)
        if "java" in more:
            programs["java"] = Java("restarts", "4.4.0", "Restarts").prepare("restarts_java")
    except CannotBeHad as reason:
        skip(str(reason))
    port = free_ports(6)
    clients = []
    with tempfile.TemporaryDirectory() as folder:
        serve = [PROGRAM, "serve", "--exit-with-parent", "--data", os.path.join(folder, "data.jsonl"),
                 "--port", str(port), "--pulsar-port", str(port + 3), "--set", "brokerDeduplicationEnabled=true",
                 *(f"--topic={topic}:2" for topic in programs if topic != "pulsar")]
        try:
            for left in range(int(restarts), -1, -1):
                server = subprocess.Popen(serve, stdout=subprocess.PIPE)
                addresses = json.loads(server.stdout.readline())
                clients = clients or [Client(words, topic, addresses) for topic, words in programs.items()]
                for client, count in [(client, len(client.said["acknowledged"])) for client in clients]:
                    client.wait_for("received", count + 10)
                for client in clients if left == 0 else []:
                    client.check(addresses["control"])
                server.terminate()
                assert server.wait() == 0
        finally:
            for client in clients:
                client.process.kill()


if __name__ == "__main__":
    main(*sys.argv[1:])
