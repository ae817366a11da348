"""The report's row of a partition changes at the moment of its event, in drawn scenarios on both kinds of log.

WT_ROW_SEEDS=FIRST:END draws other scenarios.
"""
import base64
import collections
import contextlib
import gzip
import json
import os
import random
import re

import cases
import clients

Point = collections.namedtuple("Point", "us leader epoch start leo hw lso")
SEEDS = range(*map(int, os.environ.get("WT_ROW_SEEDS", "0:16").split(":")))
STEPS = 40
PARTITIONS = [("orders", 0), ("orders", 1), ("mails", 0)]  # An event names no more than three.


def draw_step(tank, draw):
    """Each step is quick, because the clock is frozen and nothing may wait for it."""
    topic, partition = draw.choice(PARTITIONS)
    broker = draw.randint(1, 3)

    def write():
        tank.write(topic, *["value"] * draw.randint(1, 3), partition=partition)

    def crash_in_write():
        rule = tank.on("broker.derived.before").topic(topic).once().may_stay_unused().crash_leader()
        try:
            write()
        finally:
            rule.remove()

    def recreate():
        tank.delete_topic("mails")
        tank.advance(1)
        tank.api.create_topic(name="mails", partitions=1)

    def end_session():
        tank.pause(broker)
        tank.advance(12)
        tank.resume(broker)

    def cut_controller():
        tank.api.block(from_=f"broker-{broker}", to="controller")
        tank.advance(draw.choice([3, 12]))
        tank.api.heal()

    draw.choice([write, write, write, write, crash_in_write, recreate, end_session, cut_controller,
                 lambda: tank.crash(broker), lambda: tank.stop(broker), lambda: tank.restart(broker),
                 lambda: tank.restart(broker), lambda: tank.move_leader(topic, partition, broker),
                 lambda: tank.api.elect_leader(topic=topic, partition=partition, unclean=True),
                 lambda: tank.api.clear_topic(topic=topic), lambda: tank.advance(draw.choice([0.5, 35]))])()


def record_scenario(seed, recording):
    """Returns what the cluster itself has said of its partitions after each step, as points by name."""
    draw, seen = random.Random(seed), collections.defaultdict(list)
    with clients.Wavetank(log_kind=("shared", "replicated")[seed % 2], clock="frozen", seed=seed, record=recording,
                          topics=["orders:2", "mails:1"]) as tank:
        for _ in range(STEPS):
            tank.advance(draw.choice([0.5, 1, 2.5]))
            with contextlib.suppress(clients.WavetankError):
                draw_step(tank, draw)
            view = tank.api.get_overview()
            for topic in view.topics:
                for number, (leader, epoch, *offsets, writable) in enumerate(row[:7] for row in topic.partitions):
                    us = (view.time_ns - view.start_ns) // 1000
                    seen[f"{topic.name}-{number}"].append(Point(us, leader, epoch, *offsets if writable else [-1] * 4))
    return seen


def report_data(recording):
    packed = re.search(r'id="run">([^<]*)<', cases.make_report(recording).read_text(encoding="utf-8"))[1]
    return json.loads(gzip.decompress(base64.b64decode(packed)))


def point_at(points, us):
    return next((point for point in reversed(points) if point.us <= us), None)


class Rows(cases.PageCase):
    def compare(self, run, checked):
        """Compares the rows with the events, and returns the rows."""
        rows = {one["name"]: [Point(*point) for point in one["points"]] for one in run["partitions"]}
        leaders = collections.defaultdict(dict)  # by name and time; the last change of an instant stays
        made_or_deleted = set()
        starts = {(event[0], run["texts"][event[4]]) for event in run["events"] if run["texts"][event[5]] == "starts"}
        for us, _, kind, _, *rest in run["events"]:
            who, what, result = (run["texts"][text] for text in rest[:3])
            if run["kinds"][kind] == "topic" and re.search("is (created|deleted)", what):
                made_or_deleted.add(us)
            for name, leader, epoch in re.findall(r"(\w+-\d): leader \w+ → (\w+), epoch (\d+)", what):
                leaders[name][us] = (-1 if leader == "none" else int(leader), int(epoch))
            written = re.fullmatch(r"partition (\d), offsets? (?:\d+ to )?(\d+)", result)
            if who == "test" and written:
                point = point_at(rows[f"{re.search('orders|mails', what)[0]}-{written[1]}"], us)
                self.assertEqual((point.us, point.leo), (us, int(written[2]) + 1), what)
                checked["writes"] += 1
            if what == "is down" and who.startswith("broker") and (us, who) not in starts:
                served = [name for name, points in rows.items()
                          if (point := point_at(points, us)) and f"broker {point.leader}" == who and point.leo >= 0]
                self.assertEqual(served, [], f"{who} is down at {us}")
                checked["crashes"] += 1
        for name, points in rows.items():
            changes = {now.us: (now.leader, now.epoch) for before, now in zip(points, points[1:], strict=False)
                       if before.epoch != now.epoch and now.us not in made_or_deleted}
            self.assertEqual(changes, {us: to for us, to in leaders[name].items() if us not in made_or_deleted}, name)
            checked["leaders"] += len(changes)
        return rows

    def test_drawn_scenarios(self):
        checked = collections.Counter()
        for seed in SEEDS:
            with self.subTest(seed=seed):
                recording = self.new_recording()
                seen = record_scenario(seed, recording)
                rows = self.compare(report_data(recording), checked)
                for name, points in seen.items():
                    for point in points:
                        self.assertEqual(point_at(rows[name], point.us)[1:], point[1:], f"{name} at {point.us}")
        print(f"{len(SEEDS)} scenarios: {dict(checked)}")
        self.assertGreater(min(checked[what] for what in ("writes", "crashes", "leaders")), len(SEEDS))

    def test_a_dead_leader_is_drawn_as_dead_until_its_session_ends(self):
        recording = self.new_recording()
        tank = self.start(record=recording)
        for step in (lambda: tank.write("orders", "a"), lambda: tank.advance(3), lambda: tank.crash(1),
                     lambda: tank.advance(20)):
            step()
        tank.close()
        self.open_report(recording)
        run = self.page.run("run")
        self.compare(run, collections.Counter())
        drawn = self.page.run("timeline.lanes.find(lane => lane.name === 'orders-0').points")
        self.assertEqual([(point.leader, point.leo) for point in map(Point._make, drawn)],
                         [(1, 0), (1, 1), (1, -1), (2, 1)])


if __name__ == "__main__":
    cases.main()
