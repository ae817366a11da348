"""Adds unrelated and later events to a scenario that fails with its defect. None of them may make it pass."""

import json
import os
import pathlib
import random
import re
import subprocess

VARIANTS = 6
JUDGE = re.compile(r"^step \{(?:(?!^step ).)*\bjudge \{", re.MULTILINE | re.DOTALL)
TOPIC = re.compile(r'(?:topics?|create_topic \{\s*name): "([a-z][\w-]*)"')
# An event among the clients' steps would change their timing, and so might keep the defect from acting.
SETTLE = "step { remove_rules {} }\nstep { heal {} }\nstep { advance { ms: 60000 } }\n"
SETUP = [
    'create_topic { name: "elsewhere" partitions: 1 }',
    'add_client { name: "onlooker" kafka_admin {} }',
    'add_client { name: "bystander" kafka_producer { delivery_timeout_ms: 2000 } }',
]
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


def before_judge(text: str, steps: str) -> str:
    """Returns the scenario with more steps."""
    judge = JUDGE.search(text)
    return text[: judge.start()] + steps + text[judge.start() :] if judge else text + steps


def distracted(text: str, seed: int) -> str:
    """Returns the scenario with some events before its judge."""
    draw = random.Random(seed)
    steps = [step for event in draw.sample(events(draw.choice(TOPIC.findall(text) or ["orders"])), 6) for step in event]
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
    if not failed_check(program, name, settled):
        print(f"{scenario} gets no events, because a wait before the judge already makes it pass", flush=True)
        return []
    hidden = []
    for seed in range(VARIANTS):
        variant = scenario.with_suffix(f".distracted-{seed}")
        variant.write_text(distracted(settled.read_text(), seed))
        if failed_check(program, name, variant) and not failed_check(program, "none", variant):
            variant.unlink()
        else:
            hidden.append(variant)
    return hidden
