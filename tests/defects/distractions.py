"""Adds waits and later events to a scenario that fails with its defect. None of them may make it pass."""

import json
import os
import pathlib
import random
import re
import subprocess

VARIANTS = 6
JUDGE = re.compile(r"^step \{(?:(?!^step ).)*\bjudge \{", re.MULTILINE | re.DOTALL)
TOPIC = re.compile(r'(?:topics?|create_topic \{\s*name): "([a-z][\w-]*)"')
CLIENT = re.compile(r'\badd_client \{\s*name: "([^"]+)"((?:(?!^step ).)*)', re.MULTILINE | re.DOTALL)
# An event among the clients' steps would change their timing, and so might keep the defect from acting.
SETTLE = "step { remove_rules {} }\nstep { heal {} }\nstep { advance { ms: 60000 } }\n"
SETUP = [
    'create_topic { name: "elsewhere" partitions: 1 }',
    'add_client { name: "onlooker" kafka_admin {} }',
    'add_client { name: "bystander" kafka_producer { delivery_timeout_ms: 2000 } }',
]
WAITS_MS = (1_000, 90_000, 400_000)
SEND = 'send { client: "bystander" topic: "elsewhere" value: "tea" }'


def request(api: str, version: int, body: object) -> str:
    """Returns the step of a raw request."""
    return f'request {{ client: "onlooker" api: "{api}" version: {version} body: {json.dumps(json.dumps(body))} }}'


def set_config(topic: str, key: str, value: str) -> str:
    """Returns the step that changes a topic's config."""
    return f'set_configs {{ type: "topic" name: "{topic}" configs {{ key: "{key}" value: "{value}" }} }}'


def events(topic: str) -> list[list[str]]:
    """Returns the steps of each event. Those on the scenario's own topic destroy nothing that it has written."""
    commit = {"groupId": "onlookers", "topics": [{"name": topic, "partitions": [{"committedOffset": 1}]}]}
    return [
        ['add_rule { point: "kafka.request.received" client_id: "nobody" action: "delay" delay_ms: 5 }'],
        ['add_rule { point: "kafka.request.received" client_id: "nobody" action: "answer" error: "NONE" }'],
        ['add_rule { point: "kafka.request.received" client_id: "onlooker" action: "answer_after" '
         'error: "INVALID_REQUEST" once: true }', request("ListGroups", 0, {})],
        [request("InitProducerId", 4, {"transactionalId": None})],
        [request("EndTxn", 3, {"transactionalId": "nobody"})],
        [request("OffsetCommit", 8, commit)],
        [request("DeleteGroups", 2, {"groupsNames": ["onlookers"]})],
        [request("DeleteShareGroupOffsets", 0, {"groupId": "onlookers", "topics": [{"topicName": topic}]})],
        [request("ElectLeaders", 2, {"electionType": 1, "topicPartitions": [{"topic": "elsewhere"}]})],
        [SEND, 'clear_topic { topic: "elsewhere" }'],
        [SEND, 'delete_topic { name: "elsewhere" }'],
        [set_config(topic, "unclean.leader.election.enable", "false")],
        [set_config(topic, "message.timestamp.type", "LogAppendTime")],
    ]


def own_events(client: str, options: str, topic: str) -> list[list[str]]:
    """Returns the steps of each event that ends or moves one of the scenario's clients."""
    who = f'client: "{client}"'
    ends = [f"remove_client {{ {who} }}"]
    choices = [ends]
    if "pulsar_consumer" in options:
        choices += [[f'pulsar_command {{ {who} command: "{word}" }}'] for word in ("SEEK", "UNSUBSCRIBE", "CLOSE")]
    if "kafka_consumer" in options:
        choices.append([f'seek {{ {who} topic: "{topic}" offset: 0 }}'])
    if "group:" in options:
        choices.append([f"leave {{ {who} }}", *ends])
    return choices


def client_steps(text: str, topic: str, draw: random.Random) -> list[str]:
    """Returns steps that end or move each client. A consumer first takes what the judge would have let it take."""
    clients = dict(CLIENT.findall(text))
    polls = [f'poll {{ client: "{name}" wait_ms: 900 }}' for name, options in clients.items() if "_consumer" in options]
    return polls + [step for name, options in clients.items() for step in draw.choice(own_events(name, options, topic))]


def before_judge(text: str, steps: str) -> str:
    """Returns the scenario with more steps."""
    judge = JUDGE.search(text)
    return text[: judge.start()] + steps + text[judge.start() :] if judge else text + steps


def distracted(text: str, seed: int, moves_clients: bool) -> str:
    """Returns the scenario with a wait and some events before its judge."""
    draw = random.Random(seed)
    topic = draw.choice(TOPIC.findall(text) or ["orders"])
    steps = [step for event in draw.sample(events(topic), 6) for step in event]
    if moves_clients:
        steps += client_steps(text, topic, draw)
    steps.append(f"advance {{ ms: {WAITS_MS[seed % len(WAITS_MS)]} }}")
    added = "".join(f"step {{ may_fail: true within_ms: 1000 {step} }}\n" for step in SETUP + steps)
    return before_judge(text, added)


def failed_check(program: pathlib.Path, defect: str, scenario: pathlib.Path) -> str:
    """Returns the check that fails with the defect, or an empty text."""
    run = subprocess.run([program, "run", "--json", scenario], env={**os.environ, "WAVETANK_DEFECT": defect},
                         capture_output=True, text=True, check=False)
    return json.loads(run.stdout.partition("\n")[0] or "{}").get("check", "")


def hidden_by(program: pathlib.Path, name: str, scenario: pathlib.Path) -> list[pathlib.Path]:
    """Returns the variants that pass with the defect or fail without it, and keeps only their files."""
    settled = scenario.with_suffix(".settled")
    settled.write_text(before_judge(scenario.read_text(), SETTLE))
    check = failed_check(program, name, scenario)
    is_stall = check.startswith("liveness.")
    if not failed_check(program, name, settled):
        if not is_stall:
            return [settled]
        print(f"{scenario} gets no events, because its stall ends before a later judge", flush=True)
        return []
    hidden = []
    for seed in range(VARIANTS):
        variant = scenario.with_suffix(f".distracted-{seed}")
        # The end of a stalled client is the end of its stall.
        variant.write_text(distracted(settled.read_text(), seed, moves_clients=seed % 2 == 1 and not is_stall))
        if failed_check(program, name, variant) and not failed_check(program, "none", variant):
            variant.unlink()
        else:
            hidden.append(variant)
    return hidden
