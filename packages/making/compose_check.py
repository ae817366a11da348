"""Tries the files of the image `wavetank:compose`: its starts, and the health checks that its page quotes."""

import re
import shlex
from pathlib import Path
from typing import Any

from .place import ROOT, CheckFailed, examples, run

_KAFKA = {
    "KAFKA_LISTENERS": "PLAINTEXT://:9092,CONTROLLER://:9093",
    "CLUSTER_ID": "shop",
    "KAFKA_ADVERTISED_LISTENERS": "PLAINTEXT://kafka:9092",
}
_MUST_FAIL = {
    "kafka": [
        "nc -z localhost 9094",
        "kafka-topics --describe --topic absent",
        "kafka-topics --list --topic absent | grep .",
        "kafka-topics --create --topic up",
        "kafka-topics --create --topic wide --replication-factor 2",
        "kafka-topics --delete --topic up",
    ],
    "pulsar": [
        "curl -f localhost:8080/admin/v2/tenants/absent",
        "pulsar-admin namespaces list absent",
        "curl -X DELETE localhost:8080/admin/v2/tenants/public",
    ],
}
_OTHER_STARTS = (
    ("/entrypoint.sh /run.sh --brokers 3 --topic orders", "/opt/kafka/bin/kafka-topics.sh --list", "orders"),
    ("/run.sh --topic orders", "kafka-topics --describe --topic orders", "Replicas: 1\tIsr"),
    ("/run.sh --topic orders", "kafka-topics --list --topic=ord.*", "orders"),
    ("/etc/confluent/docker/run", "kafka-cluster cluster-id", "Cluster ID: shop"),
    (
        "env PULSAR_PREFIX_clusterName=west bin/pulsar standalone -a broker",
        "curl -sf 127.0.0.1:8080/admin/v2/clusters/west",
        "pulsar://broker:6650",
    ),
)


def _health_checks() -> dict[str, list[str]]:
    blocks = examples(ROOT / "docs/start/any-language.md", "bash")
    return {
        found[1].lower(): found[2].splitlines()
        for block in blocks
        if (found := re.fullmatch(r"(?s)# (Kafka|Pulsar)\n(.*)", block))
    }


def _failing(commands: list[str]) -> str:
    return "".join(f"if {command}\nthen echo {shlex.quote(command)} passes; exit 1; fi\n" for command in commands)


def _printing(command: str, text: str) -> str:
    return (
        f'said=$({command} 2>&1) && [[ "$said" == *{shlex.quote(text)}* ]] || '
        f'{{ echo {shlex.quote(command)} fails: "$said"; exit 1; }}\n'
    )


def check_compose(root: Path, config: dict[str, Any]) -> None:
    def serve(start: str, script: str, before: str = "") -> str:
        """The image's ports are fixed, so it gets a network of its own."""
        whole = (
            f"export {config['Env'][0]}; cd {config['WorkingDir']}\n{before}"
            f"{start} >/tmp/output & trap 'kill $!; wait' EXIT\n"
            f"for i in {{1..600}}; do sleep 0.1; [ ! -s /tmp/output ] || break; done; rm /tmp/output\n{script}"
        )
        return str(
            run(
                "unshare",
                "-n",
                "sh",
                "-c",
                'busybox ip link set lo up && exec "$@"',
                "sh",
                "chroot",
                f"--userspec={config['User']}",
                root,
                "/bin/bash",
                "-c",
                whole,
                LC_ALL="C",
                no_proxy="localhost",
                **({} if "pulsar" in start else _KAFKA),
            )
        )

    # A container engine provides these two.
    (root / "dev").mkdir()
    (root / "dev/null").touch()
    (root / "dev/null").chmod(0o666)
    (root / "etc/hosts").write_text("::1 localhost\n127.0.0.1 localhost\n")
    default = shlex.join(config["Cmd"])
    for image, start in (("kafka", default), ("pulsar", "bin/pulsar standalone -nss")):
        checks = _health_checks()[image]
        script = "".join(_printing(*check.partition("  # ")[::2]) for check in checks)
        serve(start, script * 2 + _failing(_MUST_FAIL[image]), before=_failing(checks))
    for start, command, text in _OTHER_STARTS:
        serve(start, _printing(command, text))

    (root / "docker-entrypoint-initdb.d").mkdir()
    (root / "docker-entrypoint-initdb.d/topics.sh").touch()
    told = "".join(serve(default, "kafka-topics --create --topic up; kafka-topics --describe") for _ in range(2))
    if len(set(re.findall(r"Topic: up\tTopicId: (\S+)", told))) != 2:
        raise CheckFailed(f"a restart does not give a topic a new id:\n{told}")
    if "initdb.d" not in told:
        raise CheckFailed(f"nothing says that the init scripts do not run:\n{told}")
