"""A cluster to look at, and real clients that use it: kcat, which Debian has."""
import os
import shutil
import subprocess
import sys

SOURCE = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..")
PROGRAM = os.path.join(os.environ.get("WT_BUILD_DIR", os.path.join(SOURCE, "build", "dev")), "bin", "wavetank")
os.environ["WAVETANK_PROGRAM"] = PROGRAM
sys.path.insert(0, os.path.join(SOURCE, "packages", "python"))
from wavetank import Wavetank, WavetankError  # noqa: E402, F401

import chromium  # noqa: E402


def check_tools():
    """Ends this program as skipped when there is nothing to look with."""
    missing = [name for name, there in (("chromium", chromium.find()), ("kcat", shutil.which("kcat"))) if not there]
    if missing:
        print(f"skipped: there is no {' and no '.join(missing)} here; apt install {' '.join(missing)}")
        sys.exit(77)


class Clients:
    """Named clients, which end with this object."""

    def __init__(self, tank):
        self._tank = tank
        self._processes = []

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for process in self._processes:
            process.kill()
            process.wait()
            process.stdin.close()

    def _start(self, name, *arguments):
        settings = ["reconnect.backoff.ms=10", "reconnect.backoff.max.ms=50", "retry.backoff.ms=20",
                    "session.timeout.ms=45000", "heartbeat.interval.ms=200", "auto.commit.interval.ms=200",
                    "auto.offset.reset=earliest", "client.id=" + name]
        # kcat ends when the first broker that it tries is down.
        running = [one.address for one in self._tank.call("GET", "/v1/brokers").brokers if one.status == "running"]
        command = ["kcat", "-q", "-u", "-b", ",".join(running)]
        for setting in settings:
            command += ["-X", setting]
        process = subprocess.Popen([*command, *arguments], stdin=subprocess.PIPE, stdout=subprocess.DEVNULL,
                                   stderr=subprocess.DEVNULL, text=True)
        self._processes.append(process)
        return process

    def produce(self, name, topic, *values, **settings):
        """Sends these, and returns when they are acknowledged."""
        more = [word for key, value in settings.items() for word in ("-X", f"{key.replace('_', '.')}={value}")]
        process = self._start(name, "-P", "-t", topic, *more)
        process.communicate("".join(value + "\n" for value in values), timeout=60)

    def begin_to_produce(self, name, topic, *values):
        """Sends these; the process ends when they are acknowledged."""
        process = self._start(name, "-P", "-t", topic)
        process.stdin.write("".join(value + "\n" for value in values))
        process.stdin.close()
        return process

    def open_transaction(self, name, topic, *values):
        """Sends these in a transaction that stays open. kcat waits for the end of its input first: a client of the
        cluster's own."""
        self._tank.call("POST", "/v1/clients", {"name": name, "kafka_producer": {"transactional_id": name}})
        self._tank.call("POST", f"/v1/clients/{name}/begin_transaction", {})
        self._tank.call("POST", f"/v1/clients/{name}/send", {"topic": topic, "value": list(values)})
        self._tank.wait(30, transaction=name, state="Ongoing")

    def use_pulsar(self, producer, consumer, topic, *values):
        """Passes these from a simulated Pulsar producer to a simulated consumer, which acknowledges them."""
        subscription = {"topic": topic, "subscription": consumer}
        self._tank.api.add_client(name=consumer, pulsar_consumer=subscription)
        self._tank.api.add_client(name=producer, pulsar_producer={"topic": topic})
        self._tank.api.send(client=producer, value=list(values))
        self._tank.api.poll(client=consumer)
        self._tank.api.acknowledge(client=consumer)

    def join(self, name, group, topic):
        """Another member of a group, which reads until it is killed."""
        return self._start(name, "-G", group, topic)
