"""What the image `wavetank:compose` adds to the plain one: a shell, and the commands that compose files name."""

import shutil
from pathlib import Path

from .elf import needed
from .place import Place
from .root import add_system_libraries

CONFIG = {
    # As in the replaced images, there is no entry point, so that a compose file's `command` is the whole command.
    "Entrypoint": [],
    "Cmd": ["/run.sh"],
    "Env": ["PATH=/bin:/usr/bin:/pulsar/bin:/"],
    "WorkingDir": "/pulsar",
    "StopSignal": "SIGTERM",
    "User": "1000:1000",
    "ExposedPorts": {f"{port}/tcp": dict[str, str]() for port in (6650, 8079, 8080, 9092)},
}
_APPLETS = """awk cat chmod cp cut echo false grep head hostname ls mkdir netstat rm sed sleep tail test timeout
    touch tr true wc"""
_KAFKA_TOOLS = ("kafka-topics", "kafka-broker-api-versions", "kafka-cluster", "kafka-configs", "kafka-metadata-quorum")
_SCRIPTS = {
    "start.sh": [
        "etc/kafka/docker/run",
        "etc/confluent/docker/run",
        "pulsar/bin/pulsar",
        "pulsar/bin/apply-config-from-env.py",
        "entrypoint.sh",
        "run.sh",
        "opt/bitnami/scripts/kafka/entrypoint.sh",
        "opt/bitnami/scripts/kafka/run.sh",
    ],
    "health.sh": [
        "pulsar/bin/pulsar-admin",
        *(f"{folder}/{tool}" for folder in ("bin", "usr/bin") for tool in ("cub", *_KAFKA_TOOLS)),
        *(f"{folder}/bin/{tool}.sh" for folder in ("usr", "opt/kafka", "opt/bitnami/kafka") for tool in _KAFKA_TOOLS),
    ],
    "network.sh": [f"{folder}/{tool}" for folder in ("bin", "usr/bin") for tool in ("curl", "nc", "wget")],
}
_WRITABLE = (
    "etc/kafka",
    "etc/kafka/secrets",
    "etc/confluent/docker",
    "opt/bitnami/kafka/config",
    "pulsar/conf",
    "pulsar/data",
)


def _link(path: Path, target: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.symlink_to(target)


def add_commands(place: Place, root: Path) -> None:
    (root / "bin").mkdir()
    for program in ("bash", "busybox"):
        folder = "bin" if (place.sysroot / "bin" / program).exists() else "usr/bin"
        shutil.copy2(place.sysroot / folder / program, root / "bin")
        add_system_libraries(place, root, needed(root / "bin" / program))
    # Debian's two packages of BusyBox exclude each other.
    busybox = "busybox" if needed(root / "bin/busybox") else "busybox-static"
    for package in ("bash", busybox, "libtinfo6"):
        shutil.copy2(
            place.sysroot / f"usr/share/doc/{package}/copyright", root / f"usr/share/doc/wavetank/{package}.txt"
        )
    _link(root / "bin/sh", "bash")
    _link(root / "usr/bin/env", "../../bin/busybox")
    _link(root / "pulsar/opt", "../opt")  # Kafka's images work in /, so their checks say ./opt/kafka/bin.
    for applet in _APPLETS.split():
        _link(root / "bin" / applet, "busybox")
    for script, names in _SCRIPTS.items():
        shutil.copy(place.sources / "compose" / script, root / "lib")
        (root / "lib" / script).chmod(0o755)
        for name in names:
            _link(root / name, "../" * name.count("/") + f"lib/{script}")
    for name in _WRITABLE:
        (root / name).mkdir(parents=True, exist_ok=True)
        (root / name).chmod(0o777)
    # The cluster listens on IPv4, and BusyBox tries only the first address of a name.
    (root / "etc/gai.conf").write_text("precedence ::ffff:0:0/96 100\n")
    (root / "etc/host.conf").write_text("multi on\n")
