"""The KafkaContainer of Testcontainers, as a Wavetank cluster. It needs neither Docker nor Testcontainers.

from wavetank.testcontainers import KafkaContainer

with KafkaContainer() as kafka:
    kafka.tank.on("kafka.request.received").api("Produce").once().answer("NOT_LEADER_OR_FOLLOWER")
    ...  # Point any client at kafka.get_bootstrap_server().
"""

from __future__ import annotations

import contextlib
import re
import sys
import tempfile
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any, NoReturn, TypeVar

from .tank import Wavetank, WavetankError, on_unwinding

__all__ = ["KafkaContainer"]

_Self = TypeVar("_Self", bound="KafkaContainer")
_USE_OWN_PATH = "Name the file's path on this machine in the variable that refers to it."
_USE_TANK = "Use an admin client, or tank.create_topic(), tank.pause(), tank.stop() and tank.restart()."
_PATH_VARIABLE = re.compile(r"(LOCATION|PATH|STORE|FILE|FILENAME|DIRS?|OPTS)$", re.IGNORECASE)


def _refuse(what: str, remedy: str) -> NoReturn:
    raise WavetankError("invalid_argument", f"{what} needs a real container, and this is Wavetank. {remedy}")


def _warn(text: str) -> None:
    print(f"wavetank: warning: {text}", file=sys.stderr)


def _port_number(port: int | str) -> int:
    return int(str(port).partition("/")[0])


def _line_of(name: str, value: object) -> str:
    text = str(value).replace("\\\n", "")
    # An image resolves escapes in its variables, but a path is of this machine, which may run Windows.
    if _PATH_VARIABLE.search(name):
        text = text.replace("\\", "\\\\")
    return r"\n".join(f"{name}='{text}'".splitlines())


def _allow_failover(variables: dict[str, object], brokers: int) -> None:
    variables.setdefault("KAFKA_DEFAULT_REPLICATION_FACTOR", min(brokers, 3))
    # With Kafka's minimum of 2, the survivor of two brokers could not be a coordinator.
    variables.setdefault("KAFKA_TRANSACTION_STATE_LOG_MIN_ISR", 1)
    variables.setdefault("KAFKA_SHARE_COORDINATOR_STATE_TOPIC_MIN_ISR", 1)
    for name, value in variables.items():
        if name.endswith("_REPLICATION_FACTOR") and str(value) == "1":
            _warn(f"{name} is 1, so no other broker can take over those partitions.")


class KafkaContainer:
    """A cluster with the image's variables, and with the configs that Testcontainers gives it."""

    def __init__(
        self,
        image: str = "confluentinc/cp-kafka:7.6.0",
        port: int = 9093,
        wait_strategy_check_string: str = "",
        listener_name: str = "PLAINTEXT",
        security_protocol: str = "PLAINTEXT",
        *,
        env: Mapping[str, str] | None = None,
        ports: Iterable[int] | None = None,
        **docker_options: Any,
    ) -> None:
        self.image = image
        self.port = port
        self.listener_name = listener_name
        self.security_protocol = security_protocol
        self.cluster_id = "MkU3OEVBNTcwNTJENDM2Qk"
        self.listeners = f"{listener_name}://0.0.0.0:{port}"
        self.security_protocol_map = f"BROKER:PLAINTEXT,{listener_name}:{security_protocol}"
        self.env: dict[str, object] = {
            **(env or {}),
            "KAFKA_LISTENERS": self.listeners,
            "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": self.security_protocol_map,
            "KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS": "1",
            "KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS": "0",
        }
        self.ports: dict[int, int | str | None] = dict.fromkeys([port, *(ports or ())])
        self._tank: Wavetank | None = None
        self._addresses: dict[int, str] = {}
        self._starts = 0
        self._broker_count = 1
        self.with_kwargs(**docker_options)

    @property
    def tank(self) -> Wavetank:
        """The fixture behind the running container, for faults and time."""
        if self._tank is None:
            raise WavetankError("not_started", "The container is not started.")
        return self._tank

    # --- options ---

    def with_env(self: _Self, key: str, value: object) -> _Self:
        self.env[key] = value
        return self

    def with_envs(self: _Self, **variables: object) -> _Self:
        self.env.update(variables)
        return self

    def with_brokers(self: _Self, count: int) -> _Self:
        """Sets the number of brokers for the next start. With more than one, another takes over after a crash."""
        if count < 1:
            raise WavetankError("invalid_argument", f"A container needs at least one broker, not {count}.")
        self._broker_count = count
        return self

    def with_cluster_id(self: _Self, cluster_id: str) -> _Self:
        self.cluster_id = cluster_id
        return self

    def with_bind_ports(self: _Self, container: int | str, host: int | str | None = None) -> _Self:
        self.ports[_port_number(container)] = host
        return self

    def with_exposed_ports(self: _Self, *ports: int | str) -> _Self:
        for port in ports:
            self.ports.setdefault(_port_number(port))
        return self

    def with_kraft(self: _Self) -> _Self:
        """The cluster always uses KRaft."""
        return self

    def waiting_for(self: _Self, strategy: object) -> _Self:
        """The cluster is ready when start() returns."""
        return self

    def maybe_emulate_amd64(self: _Self) -> _Self:
        return self

    def with_kwargs(self: _Self, **docker_options: Any) -> _Self:
        for name in docker_options:
            if name in ("volumes", "transferables"):
                self.with_volume_mapping()
            consequence = ", so other containers cannot reach the broker" if name.startswith("network") else ""
            _warn(f"The container's option '{name}' has no effect{consequence}.")
        return self

    def with_name(self: _Self, name: str) -> _Self:
        return self.with_kwargs(name=name)

    def with_command(self: _Self, command: object) -> _Self:
        return self.with_kwargs(command=command)

    def with_network(self: _Self, network: object) -> _Self:
        return self.with_kwargs(network=network)

    def with_network_aliases(self: _Self, *aliases: str) -> _Self:
        return self.with_kwargs(network_aliases=aliases)

    def with_tmpfs_mount(self: _Self, container_path: str, size: str | None = None) -> _Self:
        return self.with_kwargs(tmpfs=container_path)

    # --- life ---

    def configure(self) -> None:
        """A subclass can set variables here, just before the start."""

    def start(self: _Self, timeout: float = 30) -> _Self:
        if self._tank is not None:
            return self
        self.configure()
        if hasattr(self, "tc_start"):
            _warn(f"{type(self).__name__}.tc_start() is not called, because there is no start script.")
        listeners = re.findall(r"([\w-]+)://[^,]*:(\d+)", str(self.env["KAFKA_LISTENERS"]))
        names = {int(port): name.upper() for name, port in listeners if int(port) in self.ports}
        if self.port not in names:
            raise WavetankError("not_started", f"KAFKA_LISTENERS has no listener on the container's port {self.port}.")
        advertised = ",".join(f"{name}://localhost:{self.ports[port] or 0}" for port, name in names.items())
        variables = {"CLUSTER_ID": self.cluster_id, **self.env, "KAFKA_ADVERTISED_LISTENERS": advertised}
        if self._broker_count > 1:
            _allow_failover(variables, self._broker_count)
        lines = (_line_of(name, value) for name, value in variables.items())
        with tempfile.TemporaryDirectory() as folder:
            file = Path(folder, "container.env")
            file.write_text("\n".join(lines), encoding="utf-8")
            # The same seed would repeat the topic ids, so a surviving client would keep its old leader epochs.
            self._tank = Wavetank(brokers=self._broker_count, config=file, seed=self._starts + 1)
        self._starts += 1
        # An attached cluster has listeners of its own.
        opened = self._tank.addresses.get("listeners", {})
        self._addresses = {
            self.port: self._tank.bootstrap,
            **{port: opened[name] for port, name in names.items() if name in opened},
        }
        return self

    def stop(self, force: bool = True, delete_volume: bool = True) -> None:
        tank, self._tank = self._tank, None
        if tank is not None:
            tank.close()

    def __enter__(self: _Self) -> _Self:
        return self.start()

    def __exit__(self, exc_type: type[BaseException] | None, exc_val: object, exc_tb: object) -> None:
        try:
            if exc_type is not None and exc_type is not GeneratorExit and self._tank is not None:
                if not on_unwinding:  # The pytest plugin puts the timeline into the test's report.
                    with contextlib.suppress(WavetankError):
                        print(f"what the cluster saw\n{self._tank.story()}", file=sys.stderr)
                self._tank.__exit__(exc_type)
        finally:
            self.stop()

    # --- the running container ---

    def _address_of(self, port: int) -> str:
        if self.tank and port not in self._addresses:
            raise WavetankError("not_found", f"Wavetank has no listener for the container's port {port}.")
        return self._addresses[port]

    def get_bootstrap_server(self) -> str:
        return self._address_of(self.port)

    def get_container_host_ip(self) -> str:
        return "localhost"

    def get_exposed_port(self, port: int | str) -> int:
        return int(self._address_of(_port_number(port)).split(",")[0].rpartition(":")[2])

    def get_logs(self) -> tuple[bytes, bytes]:
        """Returns the timeline as standard output."""
        return self.tank.story().encode(), b""

    @property
    def status(self) -> str:
        return "not_started" if self._tank is None else "running"

    def reload(self) -> None:
        """The status is always current."""

    # --- what needs Docker ---

    def exec(self, command: object) -> NoReturn:
        _refuse("exec()", _USE_TANK)

    def get_wrapped_container(self) -> NoReturn:
        _refuse("A call of Docker", f"{_USE_TANK} Remove any wait_for_logs(): the broker is ready after start().")

    def with_volume_mapping(self, *arguments: object, **options: object) -> NoReturn:
        _refuse("Mounting or copying a file", _USE_OWN_PATH)

    def with_env_file(self, env_file: object) -> NoReturn:
        _refuse("with_env_file()", "Pass the variables to with_envs().")

    get_docker_client = get_container_id = get_container_info = wait = get_wrapped_container
    create_file = with_copy_into_container = copy_into_container = copy_from_container = with_volume_mapping
