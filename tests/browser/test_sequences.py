"""Seeded sequences of the page's actions: test_sequences.py [FIRST_SEED [COUNT]].

The copied code then runs on new clusters in each language, and must give the page's incidents and records.
"""
import random
import sys

import clients
import pasting
import scenes
from chromium import Page
from scenes import act, act_on_node

EPISODES = 5  # that are drawn, besides one rule that crashes and one that holds
SETUP = [{"do": "create_topic", "name": "orders", "partitions": 2, "replicas": [1, 2, 3]}]
KINDS = [(log_kind, clock) for clock in ("frozen", "flow") for log_kind in ("shared", "replicated")]
POINTS = {"shared": ["append.admitted", "append.wal.durable", "append.head.committed", "broker.derived.before"],
          "replicated": ["disk.write", "broker.derived.before"]}


class Visitor:
    """Each episode ends with all timers run out, because two clusters on flowing clocks do not share their phases."""

    def __init__(self, page, tank, cluster, seed):
        self.page, self.tank, self.cluster, self.random = page, tank, cluster, random.Random(seed)
        self.values = (f"value {number}" for number in range(1000))
        self.partition = None

    def visit(self):
        drawn = self.random.choices([self.write, self.crash_by_rule, self.hold, self.refuse, self.crash_leader,
                                     self.pause, self.move_leader, self.cut_link, self.reload, self.unused_rule],
                                    k=EPISODES)
        for episode in self.random.sample([self.crash_by_rule, self.hold, *drawn], EPISODES + 2):
            self.choose(self.random.randrange(2))
            episode()

    def choose(self, partition):
        if partition != self.partition:
            self.page.click("#depth .row", f"orders-{partition}")
        self.partition = partition

    def leader(self):
        return self.tank.partition("orders", self.partition).leader

    def begin_write(self):
        count = len(scenes.lines(self.page))
        self.page.fill("#new-value", next(self.values))
        self.page.click("#chosen button", "Write a record")
        self.page.eventually(f"document.querySelectorAll('#lines .of-call').length > {count}")

    def await_calls(self):
        self.page.eventually("!document.querySelector('#lines [aria-busy]')")

    def write(self):
        self.begin_write()
        self.await_calls()

    def skip(self):
        self.page.fill("#skip-time", self.random.choice(["45", "50.5 s", "1 min 2 s"]))
        act(self.page, "#skip button", "Skip")

    def recover(self):
        self.skip()
        if self.random.random() < 0.5:
            self.write()
        for broker in self.tank.api.get_brokers().brokers:
            if broker.status != "running":
                act_on_node(self.page, f"broker-{broker.id}", "Restart" if broker.status == "down" else "Resume")
                self.skip()
        self.await_calls()

    def add_rule(self, action, point=None, **fields):
        point = point or self.random.choice(POINTS[self.cluster.log_kind])
        scenes.add_rule(self.page, point, action, topic="orders", **fields)

    def crash_by_rule(self):
        self.add_rule(self.random.choice(["crash", "crash_leader"]), once=True)
        self.write()
        self.recover()

    def hold(self):
        self.add_rule("hold", once=True)
        self.begin_write()
        scenes.shows(self.page, "#rules", "Release")
        ending = self.random.choice(["release", "second write", "remove", "crash", "reload"])
        if ending == "second write":
            self.begin_write()
        if ending == "reload":
            self.reload()
        if ending == "crash":
            self.page.click("#chosen button", "Crash its leader")
            scenes.shows(self.page, "#state", "not running")
        else:
            self.page.click("#rules li:last-child button", "Remove" if ending == "remove" else "Release")
            self.page.eventually("!rules.innerText.includes('Release')")
        self.await_calls()
        self.recover()

    def refuse(self):
        self.add_rule("refuse", POINTS[self.cluster.log_kind][0], once=True)
        self.write()
        self.recover()

    def crash_leader(self):
        act(self.page, "#chosen button", "Crash its leader")
        self.recover()

    def pause(self):
        act_on_node(self.page, f"broker-{self.leader()}", "Pause")
        self.recover()

    def move_leader(self):
        act(self.page, "#chosen button", "Move to")
        act(self.page, "#read")

    def cut_link(self):
        scenes.cut_link(self.page, f"broker-{self.leader()}", "controller", "block")
        self.skip()
        self.write()
        act(self.page, "#heal")
        self.skip()

    def reload(self):
        self.page.open(self.tank.control)
        partition, self.partition = self.partition, None
        self.choose(partition)

    def unused_rule(self):
        self.add_rule("close", "kafka.produce.received", once=True)
        act(self.page, "#rules li:last-child button", "Remove")


def comparable(outcome):
    incidents = [{name: value for name, value in one.items() if not name.endswith("time_ns")}
                 for one in outcome.incidents]
    return incidents, [(one["partition"], one["offset"], one["value"]) for one in outcome.records]


def main(first_seed=0, count=4):
    clients.check_tools()
    clusters, expected, copies = {}, {}, {}
    with Page("about:blank", height=1600) as page:
        for seed in range(first_seed, first_seed + count):
            name, (log_kind, clock) = f"seed{seed}", KINDS[seed % len(KINDS)]
            clusters[name] = pasting.Cluster(SETUP, log_kind=log_kind, clock=clock)
            with clusters[name].start() as tank:
                page.open(tank.control)
                Visitor(page, tank, clusters[name], seed).visit()
                copies[name], expected[name] = pasting.copy_all(page), comparable(pasting.outcome_of(tank))
                page.open("about:blank")
            assert {"fault", "leader_change"} <= {incident["kind"] for incident in expected[name][0]}, name
        assert all("Failed to load resource" in text for text in page.complaints), page.complaints
    for label, outcomes in pasting.run_all(clusters, copies):
        for name, outcome in outcomes.items():
            assert comparable(outcome) == expected[name], "\n".join(
                map(str, [label, name, copies[name][label], outcome.story, comparable(outcome), expected[name]]))
        incidents, records = (sum(len(one[part]) for one in expected.values()) for part in (0, 1))
        print(f"{label}: {incidents} incidents and {records} records of {count} sequences are equal", flush=True)


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
