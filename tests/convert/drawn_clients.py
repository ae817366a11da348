"""Drawn Kafka and Pulsar clients with several requests in flight, among pauses, crashes and cut links.

Each client is a generator that yields whenever it waits. The clock is frozen, and the cluster has handled one
client's bytes before the next client acts. A seed can still give different runs, because the machine's speed decides
how many of a client's requests the cluster reads at once.
"""
import collections
import contextlib
import http.client
import json
import random
import runpy
import socket
import struct
from pathlib import Path
from urllib.parse import urlsplit

crc32c = runpy.run_path(str(Path(__file__).resolve().parents[1] / "interop/raw.py"))["crc32c"]

PARTITIONS = 2
DATE, NOW_MS = "2026-01-01T00:00:00Z", 1_767_225_600_000
PRODUCE, FETCH, COMMIT, OFFSETS, FIND, JOIN, HEARTBEAT, SYNC, INIT, ADD, END = 0, 1, 8, 9, 10, 11, 12, 14, 22, 24, 26
CONNECT, SUBSCRIBE, PRODUCER, SEND, RECEIPT, MESSAGE, ACK, FLOW, SUCCESS = 2, 4, 5, 6, 7, 9, 10, 11, 13
READY, PING, PONG, REDELIVER, ACTIVE_CHANGE = 17, 18, 19, 20, 31


class Broken(Exception):
    """The client starts again."""


def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def sized(data):
    return struct.pack(">I", len(data)) + data


def text(data):
    return struct.pack(">h", len(data)) + data


def listed(items):
    return struct.pack(">i", len(items)) + b"".join(items)


def encode(fields):
    return b"".join(varint(tag << 3) + varint(value) if isinstance(value, int)
                    else varint(tag << 3 | 2) + varint(len(value)) + value for tag, value in fields.items())


def decode(data):
    rest, fields = collections.deque(data), {}

    def number():
        byte = rest.popleft()
        return byte if byte < 128 else byte & 127 | number() << 7
    while rest:
        tag, value = number(), number()
        fields[tag >> 3] = bytes(rest.popleft() for _ in range(value)) if tag & 7 else value
    return fields


class Reader:
    def __init__(self, data):
        self.data = data

    def take(self, size):
        taken, self.data = self.data[:size], self.data[size:]
        return taken

    def number(self, kind):
        return struct.unpack(">" + kind, self.take(struct.calcsize(">" + kind)))[0]

    def text(self, kind="h"):
        return self.take(max(self.number(kind), 0))

    def check(self):
        if self.number("h"):
            raise Broken
        return self

    def skip(self, size):
        self.take(size)
        return self

    def partition(self):
        """Goes to the fields of the only partition of the topic orders."""
        return self.skip(4 + len(text(b"orders")) + 8)


class Connection:
    def __init__(self, address):
        host, port = address.rsplit(":", 1)
        try:
            self.socket = socket.create_connection((host, int(port)))
        except ConnectionError:
            raise Broken from None
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.socket.setblocking(False)
        self.buffer = b""

    def write(self, frames):
        with contextlib.suppress(ConnectionError):
            self.socket.sendall(b"".join(map(sized, frames)))

    def frame(self):
        """Returns None if there is none yet."""
        while len(self.buffer) < 4 or len(self.buffer) < (end := 4 + struct.unpack_from(">I", self.buffer)[0]):
            try:
                self.buffer += (more := self.socket.recv(1 << 16))
            except BlockingIOError:
                return None
            except ConnectionError:
                raise Broken from None
            if not more:
                raise Broken
        frame, self.buffer = self.buffer[4:end], self.buffer[end:]
        return frame


class Client:
    def __init__(self, run, name):
        self.run, self.name, self.random = run, name.encode(), run.random
        self.patience = self.random.choice([4, 100, 100])
        self.connections, self.count = {}, 0

    def live(self):
        while True:
            self.leaders = self.run.leaders
            with contextlib.suppress(Broken):
                yield from self.work()
            self.close()
            yield

    def close(self):
        while self.connections:
            self.connections.popitem()[1].socket.close()

    def connection(self, protocol, broker):
        if broker < 0:
            raise Broken
        if broker not in self.connections:
            self.connections[broker] = Connection(self.run.addresses[protocol][broker])
        return self.connections[broker]

    def wait(self, connection):
        for _ in range(self.patience):
            if (frame := connection.frame()) is not None:
                return frame
            yield
        raise Broken

    def records(self):
        records = []
        for _ in range(self.random.randint(1, 3)):
            self.count += 1
            records.append((self.random.choice([b"a", b"b", b"c"]), b"%s %d" % (self.name, self.count)))
        return records


class KafkaClient(Client):
    def ask_all(self, broker, requests):
        connection = self.connection("kafka", broker)
        connection.write(struct.pack(">hhi", key, version, number) + text(self.name) + body
                         for number, (key, version, body) in enumerate(requests))
        yield
        responses = []
        for _ in requests:
            responses.append(Reader((yield from self.wait(connection))[4:]))
        return responses

    def ask(self, broker, key, version, body):
        return (yield from self.ask_all(broker, [(key, version, body)]))[0]

    def coordinator(self, key, kind):
        found = yield from self.ask(self.random.randint(1, 3), FIND, 1, text(key) + bytes([kind]))
        found.skip(4).check().text()
        return found.number("i")

    def produce(self, partition, records, producer, transaction=None):
        entries = b""
        for number, (key, value) in enumerate(records):
            entry = bytes([0, 0, 2 * number, 2 * len(key)]) + key + bytes([2 * len(value)]) + value + b"\0"
            entries += bytes([2 * len(entry)]) + entry
        checked = struct.pack(">hiqqqhii", 16 if transaction else 0, len(records) - 1, NOW_MS, NOW_MS,
                              *producer, len(records)) + entries
        batch = struct.pack(">qiibI", 0, len(checked) + 9, -1, 2, crc32c(checked)) + checked
        return PRODUCE, 3, ((text(transaction) if transaction else b"\xff\xff") + struct.pack(">hi", -1, 30_000)
                            + of_orders(partition, sized(batch)))

    def initialize(self, broker, transaction):
        found = (yield from self.ask(broker, INIT, 1, transaction + struct.pack(">i", 60_000))).skip(4).check()
        return found.number("q"), found.number("h")


def of_orders(partition, fields=b""):
    return listed([text(b"orders") + listed([struct.pack(">i", partition) + fields])])


class Producer(KafkaClient):
    def __init__(self, run, name):
        super().__init__(run, name)
        self.partition, self.is_idempotent = self.random.randrange(PARTITIONS), self.random.random() < 0.6
        self.id, self.sequence, self.unconfirmed = (-1, -1), 0, []

    def work(self):
        leader = self.leaders[self.partition]
        if self.is_idempotent and self.id[0] < 0:
            self.id = yield from self.initialize(leader, b"\xff\xff")
        while True:
            for _ in range(0 if self.unconfirmed else self.random.randint(1, 3)):
                records = self.records()
                sequence = self.sequence if self.is_idempotent else -1
                self.unconfirmed.append(self.produce(self.partition, records, (*self.id, sequence)))
                self.sequence += len(records)
            for response in (yield from self.ask_all(leader, self.unconfirmed)):
                response.partition().check()
                self.unconfirmed.pop(0)


class Transactor(KafkaClient):
    def work(self):
        coordinator = yield from self.coordinator(b"books", 1)
        producer = yield from self.initialize(coordinator, text(b"books"))
        head, sequences = text(b"books") + struct.pack(">qh", *producer), [0] * PARTITIONS
        while True:
            partition, records = self.random.randrange(PARTITIONS), self.records()
            (yield from self.ask(coordinator, ADD, 1, head + of_orders(partition))).skip(4).partition().check()
            request = self.produce(partition, records, (*producer, sequences[partition]), b"books")
            (yield from self.ask(self.leaders[partition], *request)).partition().check()
            sequences[partition] += len(records)
            (yield from self.ask(coordinator, END, 1, head + bytes([self.random.random() < 0.7]))).skip(4).check()


class Member(KafkaClient):
    id = b""

    def join(self, coordinator):
        subscription = b"\0\0" + listed([text(b"orders")]) + b"\xff" * 4
        joined = yield from self.ask(coordinator, JOIN, 2, text(b"billing") + struct.pack(">ii", 10_000, 10_000)
                                     + text(self.id) + text(b"consumer")
                                     + listed([text(b"range") + sized(subscription)]))
        self.id = b""
        generation, _, _, self.id = joined.skip(4).check().number("i"), joined.text(), joined.text(), joined.text()
        members = [(joined.text(), joined.text("i"))[0] for _ in range(joined.number("i"))]
        shares = [text(member) + sized(b"\0\0" + listed([text(b"orders") + listed(
            [struct.pack(">i", one) for one in range(number, PARTITIONS, len(members))])]) + b"\xff" * 4)
                  for number, member in enumerate(members)]
        head = text(b"billing") + struct.pack(">i", generation) + text(self.id)
        share = (yield from self.ask(coordinator, SYNC, 1, head + listed(shares))).skip(4).check()
        share.skip(10 + len(text(b"orders")))
        return head, [share.number("i") for _ in range(share.number("i") if share.data else 0)]

    def work(self):
        coordinator = yield from self.coordinator(b"billing", 0)
        head, partitions = yield from self.join(coordinator)
        positions = {}
        for partition in partitions:
            found = yield from self.ask(coordinator, OFFSETS, 1, text(b"billing") + of_orders(partition))
            positions[partition] = max(found.partition().number("q"), 0)
        while True:
            requests = [(HEARTBEAT, 1, head)]
            for partition, position in positions.items():
                fetched = yield from self.ask(self.leaders[partition], FETCH, 4, struct.pack(
                    ">iiiib", -1, 0, 1, 1 << 20, 0) + of_orders(partition, struct.pack(">qi", position, 1 << 20)))
                positions[partition] = max(position, fetched.skip(4).partition().check().number("q"))
                requests.append((COMMIT, 2, head + struct.pack(">q", -1)
                                 + of_orders(partition, struct.pack(">qh", positions[partition], 0))))
            heard, *committed = yield from self.ask_all(coordinator, requests)
            heard.skip(4).check()
            for response in committed:
                response.partition().check()


def command(kind, fields, message=b""):
    return sized(encode({1: kind, kind: encode(fields)})) + message


class PulsarApplication(Client):
    """A producer and some consumers that share a connection, as those of one client library do."""

    def __init__(self, run, name):
        super().__init__(run, name)
        self.partition, self.unconfirmed = self.random.randrange(PARTITIONS), []
        self.types = self.random.choices([1, 2, 3], k=self.random.randint(0, 3))  # Shared, Failover, Key_Shared

    def batch(self):
        first, records = self.count, self.records()
        last = first + len(records) - 1
        metadata = encode({1: self.name, 2: first, 3: NOW_MS, 6: records[0][0], 11: len(records), 24: last})
        entries = b"".join(sized(encode({2: key, 3: len(value)})) + value for key, value in records)
        return command(SEND, {1: 0, 2: first, 3: len(records), 6: last}, sized(metadata) + entries)

    def react(self, frame):
        fields = decode(Reader(frame).text("i"))
        kind, body = fields[1], decode(fields.get(fields[1], b""))
        if kind == RECEIPT:
            self.unconfirmed.pop(0)
        elif kind == MESSAGE:
            entry = encode({tag: decode(body[2])[tag] for tag in (1, 2)})
            is_done = body.get(3, 0) > 0 or self.types[body[1]] == 2 or self.random.random() < 0.8
            return [command(ACK, {1: body[1], 2: 0, 3: entry}) if is_done
                    else command(REDELIVER, {1: body[1], 2: entry})]
        elif kind == PING:
            return [command(PONG, {})]
        elif kind not in (SUCCESS, ACTIVE_CHANGE):
            raise Broken
        return []

    def work(self):
        connection = self.connection("pulsar", self.leaders[self.partition])
        topic = b"persistent://public/default/orders-partition-%d" % self.partition
        openings = [(command(CONNECT, {1: b"drawn", 4: 19}), CONNECT + 1),
                    (command(PRODUCER, {1: topic, 2: 0, 3: 0, 4: self.name}), READY)]
        openings += [(command(SUBSCRIBE, {1: topic, 2: b"type%d" % kind, 3: kind, 4: number, 5: number + 1,
                                          6: b"%s-%d" % (self.name, number), 13: 1}), SUCCESS)
                     for number, kind in enumerate(self.types)]
        for opening, expected in openings:
            connection.write([opening])
            yield
            while (kind := (yield from self.wait(connection))[5]) != expected:
                if kind != ACTIVE_CHANGE:
                    raise Broken
        connection.write([command(FLOW, {1: number, 2: 1000}) for number in range(len(self.types))] + self.unconfirmed)
        silence = 0
        while silence < self.patience:
            yield
            frames, silence = [], silence + 1
            while (frame := connection.frame()) is not None:
                frames += self.react(frame)
                silence = 0
            batches = [self.batch() for _ in range(self.random.randint(0, 3) if len(self.unconfirmed) < 6 else 0)]
            self.unconfirmed += batches
            connection.write(frames + batches)


class Run:
    def __init__(self, seed, ready, has_pulsar):
        self.random = random.Random(seed)
        self.control = http.client.HTTPConnection(urlsplit(ready["control"]).netloc)
        self.call("commands/create_topic", name="orders", partitions=PARTITIONS, replication_factor=3)
        self.addresses = {protocol: dict(enumerate(ready[protocol].removeprefix("pulsar://").split(","), 1))
                          for protocol in ["kafka"] + ["pulsar"] * has_pulsar}
        self.settle()
        kinds = [Producer, Transactor, Member] + [PulsarApplication] * 2 * has_pulsar
        drawn = [self.random.choice([kinds[0], kinds[-1]]), *self.random.choices(kinds, k=self.random.randint(1, 3))]
        self.clients = [kind(self, f"app{number}") for number, kind in enumerate(drawn)]

    def call(self, path, **body):
        self.control.request("POST" if body else "GET", "/v1/" + path, json.dumps(body).encode() if body else None)
        return json.load(self.control.getresponse())

    def settle(self):
        """The cluster reads and writes its sockets between two calls, but a slow one reads in portions."""
        steps = []
        while len(steps) < 2 or steps[-1] != steps[-2]:
            self.leaders = [one["leader"] for one in self.call("topics/orders")["partitions"]]
            steps.append(self.call("status")["step"])

    def outage(self):
        """Returns the commands that begin it and those that end it."""
        broker = self.random.choice([max(self.random.choice(self.leaders), 1), self.random.randint(1, 3)])
        named = {"broker": broker}

        def cut(other):
            links = [{"from": f"broker-{broker}", "to": other}, {"from": other, "to": f"broker-{broker}"}]
            return [("block", link) for link in links], [("unblock", link) for link in links]
        pause = [("pause_broker", named)], [("resume_broker", named)]
        return self.random.choice([
            pause, pause, pause, cut("controller"), cut("outside"),
            ([("crash_broker", named)], [("restart_broker", named)]),
            ([("pause_broker", named)], [("crash_broker", named), ("restart_broker", named)]),
            ([("move_leader", {"topic": "orders", "partition": self.random.randrange(PARTITIONS)})], [])])

    def play(self):
        lives = [client.live() for client in self.clients]

        def work(least, most):
            for _ in range(self.random.randint(least, most)):
                for life in self.random.sample(lives, len(lives)):
                    next(life)
                    self.settle()
                self.call("advance", ms=self.random.choice([1, 20, 300]))

        def order(commands):
            for word, fields in commands:
                self.call("commands/" + word, **fields)
            self.settle()
        work(5, 9)
        for _ in range(self.random.randint(1, 2)):
            beginning, end = self.outage()
            order(beginning)
            work(1, 2)
            self.call("advance", ms=self.random.choice([50, 15_000, 15_000]), silence_counts=self.random.random() < 0.5)
            work(0, 5)
            order(end)
            work(2, 5)

    def close(self):
        self.control.close()
        for client in self.clients:
            client.close()
