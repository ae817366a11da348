"""The two sides of a comparison. Each is a single broker that can be restarted."""

import subprocess
import sys
import tempfile
import threading
from contextlib import closing
from pathlib import Path

from wire import OK, Connection, Trouble, wait_until

SOURCE = Path(__file__).resolve().parents[3]
sys.path.insert(0, str(SOURCE / "packages/python"))
import wavetank  # noqa: E402 (It needs the path above.)

# A timeout of this length does not end during a sequence.
LONG_MS = 900_000

SETTINGS = {
    "group.initial.rebalance.delay.ms": 0,
    "group.consumer.assignment.interval.ms": 0,
    "group.consumer.assignors": "range",  # The result of `uniform` depends on the random topic ids.
    "group.consumer.session.timeout.ms": LONG_MS,
    "group.consumer.max.session.timeout.ms": LONG_MS,
    "transaction.abort.timed.out.transaction.cleanup.interval.ms": 200,
    "offsets.topic.num.partitions": 1,
    "transaction.state.log.num.partitions": 1,
    # Retention runs only at a broker's start. The first setting also makes real_kafka ask for frequent checkpoints.
    "log.initial.task.delay.ms": 0,
    "log.retention.check.interval.ms": 86_400_000,
}
KAFKA_SETTINGS = {
    # Requests are handled in the order of their arrival, on which Session.await_coordinator relies.
    "num.network.threads": 1,
    "num.io.threads": 1,
}


class Broker:
    def __init__(self, name, codec, port):
        self.name, self._codec, self._port = name, codec, port
        # Kafka mixes up the error codes of requests whose transactions it verifies together.
        self.verification = threading.Lock()

    def connect(self, client_id="sequence"):
        return Connection(self._codec, self._port, client_id)

    def await_coordinators(self):
        with closing(self.connect()) as connection:
            def succeeds(api, version, **request):
                return connection.call(api, version, **request)["errorCode"] == OK

            wait_until(lambda: all(succeeds("FindCoordinator", 3, key="ready", keyType=kind) for kind in (0, 1))
                       and succeeds("OffsetFetch", 7, groupId="ready")
                       and succeeds("InitProducerId", 4, transactionalId="ready", transactionTimeoutMs=LONG_MS)
                       and succeeds("InitProducerId", 4, transactionalId=None),
                       f"the coordinators of {self.name}")


class RealKafka(Broker):
    def __init__(self, codec, port):
        super().__init__("real-kafka", codec, port)
        self._folder = tempfile.TemporaryDirectory(prefix="wavetank-sequences-")
        settings = [f"{name}={value}" for name, value in (SETTINGS | KAFKA_SETTINGS).items()]
        try:
            self._run("start", "--brokers", "1", "--port", str(port), *settings)
        except BaseException:
            self.close()
            raise

    def restart(self, shutdown):
        # The first of two checkpoints may have begun before the last request.
        for name in 2 * ["log-start-offset-checkpoint", "recovery-point-offset-checkpoint"]:
            self._await_rewrite(Path(self._folder.name, "1/data", name))
        self._run(shutdown, "1")
        self._run("restart", "1")

    def close(self):
        self._run("end")
        self._folder.cleanup()

    @staticmethod
    def _await_rewrite(file):
        written = file.stat().st_mtime_ns
        wait_until(lambda: file.stat().st_mtime_ns != written, f"a new {file.name}")

    def _run(self, *words):
        script = SOURCE / "tests/conformance/real_kafka/real_kafka"
        if subprocess.run([script, "--dir", self._folder.name, *words], stdout=subprocess.DEVNULL).returncode != 0:
            raise Trouble(f"`real_kafka {words[0]}` has failed")


class Wavetank(Broker):
    def __init__(self, codec, log_kind):
        self._tank = wavetank.start(brokers=1, log_kind=log_kind, settings=SETTINGS)
        super().__init__(log_kind, codec, int(self._tank.bootstrap.rsplit(":", 1)[1]))

    def restart(self, shutdown):
        {"crash": self._tank.crash, "stop": self._tank.stop}[shutdown](1)
        wait_until(self._is_down, f"the end of {self.name}")
        self._tank.restart(1)
        self._tank.wait(60, broker=1, serving=True)

    def close(self):
        self._tank.close()

    def _is_down(self):
        try:
            with closing(self.connect()) as connection:
                connection.call("Metadata", 4, topics=[])
        except ConnectionError:
            return True
        return False
