"""`serve --data` is killed at drawn moments while real clients write and commit: `test_kills.py KILLS [SEED]`."""

import base64
import collections
import contextlib
import http.client
import itertools
import json
import os
import pathlib
import random
import subprocess
import sys
import tempfile
import threading
import time
import urllib.request

sys.path[:0] = [os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", name) for name in ("", "restarts")]
from clients import BUILD, CannotBeHad, Python  # noqa: E402
from double import patient, skip  # noqa: E402
from test_restarts import free_ports  # noqa: E402

PROGRAM = os.path.join(BUILD, "bin", "wavetank")
ROLES = {"produce": "kafka", "transact": "kafka", "commit": "kafka", "publish": "pulsar", "subscribe": "pulsar"}


class Client:
    def __init__(self, words, role, address):
        self.role = role
        self.said = collections.defaultdict(list)
        self.process = subprocess.Popen([*words, role, address], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                        text=True)
        threading.Thread(target=self.listen, daemon=True).start()

    def listen(self):
        for line in self.process.stdout:
            kind, _, rest = line.strip().partition(" ")
            self.said[kind].append(rest)

    def acknowledged(self):
        return [int(number) for number in self.said["acknowledged"][:]]

    def wait_for(self, kind, count):
        deadline = time.monotonic() + patient(60)
        while len(self.said[kind]) < count:
            assert time.monotonic() < deadline, f"{self.role} has not {kind} {count}"
            time.sleep(0.005)


def call(url, body=None):
    request = urllib.request.Request(url, body and json.dumps(body).encode(), {"Content-Type": "application/json"})
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=patient(60)) as reply:
        return json.load(reply)


def register_schemas(registry, ids, has_ended):
    for number in itertools.takewhile(lambda _: not has_ended.wait(0.2), itertools.count()):
        schema = json.dumps({"type": "fixed", "name": "f", "size": number})
        with contextlib.suppress(OSError, http.client.HTTPException, ValueError):
            ids[f"s{number}"] = call(f"{registry}/subjects/s{number}/versions", {"schema": schema})["id"]


def check(control, acknowledged, schema_ids, aborted):
    """Whatever was acknowledged before this call must be there, and nothing twice or by half."""
    dump = subprocess.check_output([PROGRAM, "dump", control], text=True, stderr=subprocess.DEVNULL)
    lines = collections.defaultdict(list)
    for line in map(json.loads, dump.splitlines()):
        lines[line["type"]].append(line)
    for entry in lines["pulsar_entry"]:
        entry["value"] = base64.b64decode(entry["entry_base64"]).rpartition(b"#")[2]
    records = lines["record"] + lines["pulsar_entry"]

    def values(topic, *partitions):
        return [int(line["value"]) for line in records if line["topic"] == topic and line["partition"] in partitions]

    for role, stored in (("produce", values("records", 0, 1)), ("publish", values("messages", 0)),
                         ("transact", values("transactions", 0))):
        assert len(stored) == len(set(stored)), f"{role}: a record is doubled"
        assert set(acknowledged[role]) <= set(stored), (role, "lost", set(acknowledged[role]) - set(stored))
    transactions = values("transactions", 0)
    assert transactions == values("transactions", 1), "a transaction is half there"
    assert not set(aborted) & set(transactions), "an aborted transaction is there"
    offsets = {line["group"]: line["offset"] for line in lines["committed_offset"]}
    assert offsets["transactions"] == transactions[-1], (offsets, transactions[-1])
    assert offsets["commits"] >= acknowledged["commit"][-1], (offsets, acknowledged["commit"][-1])
    assert set(acknowledged["subscribe"]) <= {int(line["subscription"]) for line in lines["subscription"]}
    assert schema_ids.items() <= {line["subject"]: line["id"] for line in lines["schema"]}.items()


def wait_for_save(server, file):
    """Returns whether a new save is being written."""
    while server.poll() is None:
        if file.with_name(file.name + ".wavetank-new").exists():
            return True
    return False


def main(kills, seed="1"):
    try:
        words = Python("kills", "confluent-kafka==2.16.2", "pulsar-client==3.13.0").prepare("kills_python")
    except CannotBeHad as reason:
        skip(str(reason))
    draw = random.Random(int(seed))
    port = free_ports(8)
    clients, schema_ids, has_ended = [], {}, threading.Event()
    moments = collections.Counter()
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as ending:
        ending.callback(has_ended.set)
        file = pathlib.Path(folder, "data.jsonl")
        serve = [PROGRAM, "serve", "--exit-with-parent", "--data", file, "--port", str(port), "--pulsar-port",
                 str(port + 3), "--registry-port", str(port + 6), "--set", "brokerDeduplicationEnabled=true",
                 "--topic=records:2", "--topic=transactions:2"]
        start_s = 0.0
        for left in range(int(kills), -1, -1):
            is_checked = left % 20 == 0 or not clients
            moment = "service" if is_checked else draw.choice(["recovery", "first save", "last save", *["service"] * 3])
            acknowledged = {client.role: client.acknowledged() for client in clients}
            known_ids = dict(schema_ids)
            file.with_name(file.name + ".wavetank-new").unlink(missing_ok=True)
            begun = time.monotonic()
            server = subprocess.Popen(serve, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
            ending.callback(server.kill)
            if moment == "recovery":
                time.sleep(draw.uniform(0, start_s))
            elif moment == "first save":
                wait_for_save(server, file)
                time.sleep(draw.uniform(0, start_s / 4))
            else:
                addresses = json.loads(server.stdout.readline() or sys.exit(server.stderr.read()))
                start_s = time.monotonic() - begun
                if not clients:
                    clients = [Client(words, role, addresses[protocol]) for role, protocol in ROLES.items()]
                    for client in clients:
                        ending.callback(client.process.kill)
                    threading.Thread(target=register_schemas, daemon=True,
                                     args=(addresses["registry"], schema_ids, has_ended)).start()
                elif is_checked:
                    check(addresses["control"], acknowledged, known_ids, clients[1].said["aborted"][:])
                for client in clients if is_checked else []:
                    client.wait_for("acknowledged", len(acknowledged.get(client.role, [])) + 2)
                time.sleep(draw.uniform(0, 0.3))
            if left == 0:
                for client in clients:
                    client.process.stdin.close()
                    client.wait_for("finished", 1)
                    assert not client.said["failed"], client.said["failed"]
                acknowledged = {client.role: client.acknowledged() for client in clients}
                check(addresses["control"], acknowledged, dict(schema_ids), clients[1].said["aborted"])
            if moment == "last save":
                server.terminate()
                wait_for_save(server, file)
                time.sleep(draw.uniform(0, start_s / 4))
            server.kill()
            said = server.communicate()[1]
            assert server.returncode in (-9, 0) and "was edited" not in said, (server.returncode, said)
            moments[moment] += left > 0
    print(dict(moments), {role: len(numbers) for role, numbers in acknowledged.items()}, len(schema_ids), "schemas")


if __name__ == "__main__":
    main(*sys.argv[1:])
