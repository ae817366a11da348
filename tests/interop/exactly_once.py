"""Exactly once: a member of a group writes what it reads and the group's offsets in transactions, while those whom it
needs die at each step of a transaction. A reader of committed records sees every input once, in order."""

import os
import signal
import time

from clients import CLIENTS
from processes import Program
from raw import TRANSACTION

# The steps of a transaction in their order; docs/simulated/transactions.md says where they are.
POINTS = ["txn.verify.call", "txn.verified", "txn.prepared", "txn.appended", "txn.answer.before", "txn.markers.call",
          "txn.marker.received", "txn.marker.appended", "txn.completing"]
ROLES = ["leader", "transaction coordinator", "group coordinator"]
PARTITIONS = 3

# Clients that can wait for ever for a coordinator that has died, or stop for good; README.md says how. An application
# that uses them has to be started anew when nothing moves. All others must go on by themselves.
CAN_STALL = {"aiokafka", "confluent_kafka", "kafka_python", "kafkajs"}
STILL_S = 5
# Seen with kafkajs each time, and not explained: a zombie that neither goes on nor hears that it is fenced.
ZOMBIE_CAN_STALL = {"kafkajs"}
ZOMBIE_S = 30


class Story:
    def __init__(self, run, protocol):
        self.run, self.backend, self.protocol, self.group = run, run.backend, protocol, "once"
        self.source, self.target = run.topic("once-in", PARTITIONS), run.topic("once-out", PARTITIONS)
        self.fed, self.seen, self.stalls = 0, 0, []
        self.reader = Program(run.watch, [
            "kcat", "-b", self.backend.bootstrap, "-C", "-E", "-q", "-u", "-J", "-t", self.target, "-o", "beginning",
            "-X", "isolation.level=read_committed", "-X", "fetch.error.backoff.ms=20",
            "-X", "reconnect.backoff.max.ms=200", "-X", "topic.metadata.refresh.interval.ms=1000"], os.path.join(run.folder, "once-reader.log"))
        run.programs.append(self.reader)
        self.member = self.start("one")

    def start(self, name):
        member = self.run.start("transform", topic=self.source, to=self.target, group=self.group,
                                transactional_id="once", protocol=self.protocol, max=0, idle_ms=0, commit_every=20,
                                session_ms=6000, client_id=f"{self.group}-{name}")
        self.run.wait(lambda: member.of("ready"), f"transactional id for {name}")
        return member

    def feed(self, count=12):
        self.backend.write(self.source, [(f"k{n % 8}", f"record-{n}") for n in range(self.fed, self.fed + count)])
        self.fed += count

    def wait(self, what):
        self.moved = time.monotonic()
        self.run.wait(lambda: self.is_done() or self.stands_still(), f"committed copies of all: {what}", 60)
        if not self.is_done():
            self.start_anew(what)
            self.run.wait(self.is_done, f"committed copies of all, started anew: {what}", 60)

    def is_done(self):
        return len(self.reader.of("payload")) >= self.fed

    def stands_still(self):
        seen = len(self.reader.of("payload"))
        if seen > self.seen:
            self.seen, self.moved = seen, time.monotonic()
        return self.run.client in CAN_STALL and time.monotonic() - self.moved > STILL_S

    def start_anew(self, what):
        self.member.kill()
        self.stalls.append(what)
        self.member = self.start(f"anew-{len(self.stalls)}")

    def feed_until(self, fault, what):
        """The fault comes while these records are copied, unless the member still waits for whom the last one hit."""
        self.feed()
        if self.run.client in CAN_STALL and not fault.comes(STILL_S):
            self.start_anew(f"before {what}")
        fault.wait()

    def broker_of(self, role):
        if role == "leader":
            return self.backend.leader(self.target, 0)
        if role == "group coordinator":
            return self.backend.coordinator(self.group)
        return self.backend.coordinator(self.member.of("ready")[-1], TRANSACTION)

    def crash(self, role, point):
        what = f"{role} crashed at {point}"
        self.feed_until(self.backend.fault(point=point, action="crash_broker", to=self.broker_of(role)), what)
        self.wait(what)
        self.backend.restart_all()

    def lost_answer(self):
        what = "the answer to a commit was lost"
        self.feed_until(self.backend.fault(point="kafka.request.received", api="EndTxn", action="close_after"), what)
        self.wait(what)

    def zombie(self):
        """A member stops in the middle of a commit, and another one takes its place before it wakes up."""
        late = self.backend.fault(point="kafka.request.received", api="EndTxn", action="hold")
        self.feed_until(late, "a commit is held")
        zombie = self.member
        zombie.process.send_signal(signal.SIGSTOP)
        self.member = self.start("two")
        late.release()
        zombie.process.send_signal(signal.SIGCONT)
        begin = time.monotonic()
        gives_up = lambda: self.run.client in ZOMBIE_CAN_STALL and time.monotonic() - begin > ZOMBIE_S
        self.run.wait(lambda: zombie.of("fenced") or gives_up(), "zombie that is fenced")
        if zombie.of("fenced"):
            zombie.finish(60)
        else:
            zombie.kill()
            self.stalls.append("a zombie was never told that it is fenced")
        self.feed()
        self.wait("another one has taken over")

    def check(self):
        wanted = copies(self.backend.log(self.source), str.upper)
        committed = [line for program, line in self.run.watch.lines if program is self.reader and "payload" in line]
        seen = copies([{"partition": r["partition"], "value": r["payload"]} for r in committed])
        assert seen == wanted, f"committed: {seen}, wanted: {wanted}"
        everything = copies(self.backend.log(self.target, "read_uncommitted"))
        for partition, values in wanted.items():
            left = iter(everything[partition])
            assert all(value in left for value in values), f"partition {partition}: {everything[partition]}"
        return sum(map(len, everything.values())) - self.fed


def crashes(client, every):
    """Pairs of point and role. A client takes a ninth of them, each role once; every ninth has a taker."""
    place = list(CLIENTS).index(client)
    return [(point, role) for p, point in enumerate(POINTS) for r, role in enumerate(ROLES)
            if every or (p + r * len(ROLES) - place) % len(POINTS) == 0]


def exactly_once(run, protocol, kind=Story):
    story = kind(run, protocol)
    # A real broker can only be killed, at no certain step: once in each role.
    is_real = run.backend.name != "wavetank"
    if run.client == "aiokafka":
        # Its producer fails for good if the broker that it asks for the group coordinator dies meanwhile.
        story.feed()
        story.wait("the first transaction")
    for point, role in crashes(run.client, run.every_crash or is_real):
        if not is_real or point == POINTS[0]:
            story.crash(role, point)
    story.lost_answer()
    story.zombie()
    story.member.stop()
    print(f"  {story.fed} records once; {story.check()} more were given up", flush=True)
    if story.stalls:
        print(f"  nothing moved and it was started anew: {len(story.stalls)}, {'; '.join(story.stalls)}", flush=True)


def copies(log, change=str):
    values = {partition: [] for partition in range(PARTITIONS)}
    for record in log:
        values[record["partition"]].append(change(record["value"]))
    return values
