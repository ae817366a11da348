"""What a seed stands for, and how that is played on a broker."""

from dataclasses import dataclass
from random import Random

from admin import Admin
from members import ClassicMember, ConsumerMember
from producers import IdempotentProducer, TransactionalProducer
from session import Session

MOVES_PER_HALF = 20

# The weights of moves. A move is a method, and one of the clients that have it is drawn.
LOG = dict(send=10, retry_batch=3, init=1, bump_epoch=1, send_plain=1, delete_records=2, fetch=3, list_offsets=2,
           describe_producers=1)
TRANSACTIONS = dict(LOG, init=2, end_transaction=6, send_offsets=3, repeat_request=3, fetch_offsets=2)
GROUPS = dict(proceed=18, rejoin=2, lose_response=1, leave=2, replace_member=2, resubscribe=1, commit=3,
              fetch_offsets=1, fetch_own_offsets=1, describe_group=3, remove_instance=1, send_member_offsets=2,
              end_transaction=1, delete_offset=0.5, delete_group=0.5, add_partition=0.7)
INSPECTION = ("describe_producers", "describe_group", "fetch_offsets", "read_logs")

# Each config is drawn by itself. None is the default.
TOPIC_CONFIGS = {
    "internal.segment.bytes": [None, None, "170", "250", "500"],
    "segment.ms": [None, None, None, "900000"],
    "message.timestamp.type": [None, None, None, "LogAppendTime"],
    "max.message.bytes": [None, None, None, "130"],
}


@dataclass(frozen=True)
class Family:
    weights: dict
    transaction_versions: tuple = (1, 2)  # Without any, the producers are only idempotent.
    member_kinds: tuple = ()


FAMILIES = {
    "idempotence": Family(dict(LOG, retry_batch=7, init=0.3, bump_epoch=0.5), transaction_versions=()),
    "transactions-v1": Family(TRANSACTIONS, transaction_versions=(1,)),
    "transactions-v2": Family(TRANSACTIONS, transaction_versions=(2,)),
    "timeouts": Family(dict(TRANSACTIONS, time_out=1)),
    "administration": Family(dict(TRANSACTIONS, send_offsets=6, fetch_offsets=5, set_offset=2, delete_offset=1,
                                  delete_group=1, recreate_topic=1, abort_by_marker=1)),
    "classic-group": Family(GROUPS, member_kinds=(ClassicMember,)),
    "consumer-group": Family(GROUPS, member_kinds=(ConsumerMember,)),
    "mixed-group": Family(GROUPS, member_kinds=(ClassicMember, ConsumerMember)),
}


class Sequence:
    def __init__(self, seed):
        draw = Random(f"sequence {seed}")
        self.seed = seed
        self.family = draw.choice(list(FAMILIES))
        self.shutdown = {0: "crash", 3: "stop"}.get(seed % 6)  # The broker restarts between the two halves.
        self.topic_configs = {name: value for name, values in TOPIC_CONFIGS.items() if (value := draw.choice(values))}

    def __str__(self):
        configs = [f"{name}={value}" for name, value in self.topic_configs.items()]
        return f"seed {self.seed} ({', '.join([self.family, self.shutdown or 'no restart', *configs])})"


class Play:
    """One sequence on one broker."""

    def __init__(self, sequence, broker):
        self._sequence, self._family = sequence, FAMILIES[sequence.family]
        self._draw = draw = Random(f"moves {sequence.seed}")
        self._session = session = Session(broker, sequence.topic_configs)
        self._admin = Admin(session)
        if versions := self._family.transaction_versions:
            main, rival, other = (TransactionalProducer(session, name, transactional_id, draw.choice(versions))
                                  for name, transactional_id in (("p1", "x"), ("p2", "x"), ("p3", "y")))
        else:
            main, rival, other = (IdempotentProducer(session, name) for name in ("p1", "p2", "p3"))
        self._members, self._members_made = [], 0
        if self._family.member_kinds:
            self._producers = [main]
            self._members = [self._new_member(draw, one) for one in ("i1", draw.choice(["i1", "i2", "i2"]), None)]
        else:
            self._producers = 4 * [main] + [rival] + 2 * [other]

    def first_half(self):
        self._session.create_topic()
        self._play(self._draw_moves())

    def second_half(self):
        """Returns the steps of the whole sequence."""
        if self._sequence.shutdown:
            self._session.transcript.add("broker", "restart", 0, {}, self._sequence.shutdown)
            self._disconnect_members()
            self._session.reconnect()
            self._session.await_topic()
            self._play(INSPECTION)
        self._play([*self._draw_moves(), *INSPECTION])
        self._disconnect_members()
        self._session.delete_topic()
        self._session.close()
        return self._session.transcript.steps

    def replace_member(self, draw):
        """A member's process dies, and another starts with its instance id."""
        dead = self._members.pop(draw.randrange(len(self._members)))
        dead.disconnect()
        if len(self._family.member_kinds) > 1 and isinstance(dead, ClassicMember) and not dead.instance_id:
            dead.leave(draw)  # The order of two random member ids would decide the assignment.
            self._collect_responses()
        self._members.append(self._new_member(draw, dead.instance_id))
        self._members[-1].proceed(draw)

    def send_member_offsets(self, draw):
        self._producers[0].send_offsets(draw, **draw.choice(self._members).membership(draw))

    def _new_member(self, draw, instance_id):
        self._members_made += 1
        return draw.choice(self._family.member_kinds)(self._session, f"m{self._members_made}", instance_id)

    def _disconnect_members(self):
        for member in self._members:
            member.disconnect()

    def _draw_moves(self):
        weights = self._family.weights
        return self._draw.choices(list(weights), weights.values(), k=MOVES_PER_HALF)

    def _play(self, moves):
        for move in moves:
            # Each move has its own generator, so that a response does not change the later draws.
            draw = Random(self._draw.getrandbits(64))
            able = [one for one in (self, self._admin, *self._producers, *self._members) if hasattr(one, move)]
            if not able:
                continue
            try:
                getattr(draw.choice(able), move)(draw)
            except ConnectionError:
                self._session.reconnect()
            self._collect_responses()

    def _collect_responses(self):
        if waiting := [member for member in self._members if member.pending]:
            self._session.await_coordinator()
            for member in waiting:
                member.collect()
