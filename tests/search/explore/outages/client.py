"""`client.py HABIT` turns orders into invoices, in one of the ways that test_outages.py searches."""
import concurrent.futures
import http.server
import os
import signal
import socket
import sys
import time
import urllib.request

HABIT = sys.argv[1]
BASE = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "client.id": "billing", "log_level": 0}


class Kafka:
    def __init__(self):
        import confluent_kafka
        self.library = confluent_kafka
        self.producer = confluent_kafka.Producer({**BASE, "message.timeout.ms": 3000, "enable.idempotence": True})
        self.is_evicted = False
        self.total = 0

    def consumer(self, group="billing", **settings):
        return self.library.Consumer({**BASE, "group.id": group, "auto.offset.reset": "earliest", **settings})

    def send(self, key, value):
        errors = []
        self.producer.produce("invoices", value, key, on_delivery=lambda error, _: errors.append(error))
        self.producer.flush()
        # To compare a KafkaError with None would leave a TypeError pending, which a later statement raises.
        return errors[0] is None

    def send_by_habit(self, key, value):
        if HABIT == "mute" and self.is_evicted:
            return
        for attempt in range(3 if HABIT == "gives-up" else 1000):
            if self.send(key, value):
                return
            if HABIT == "crashes":
                sys.exit(1)
            time.sleep(2 ** attempt if HABIT == "backs-off" else 1)

    def note_eviction(self, *_):
        self.is_evicted = True

    def restore_total(self, consumer, partitions):
        try:
            self.total = int(consumer.committed(partitions, timeout=0.15)[0].metadata or 0)
        except (self.library.KafkaException, IndexError):
            self.total = 0

    def read_rate(self):
        table = self.consumer("rates")
        table.assign([self.library.TopicPartition("rates", 0, 0)])
        record = table.poll(1)
        return b"no rate" if record is None else record.value()

    def value_for(self, order):
        self.total += 1
        if HABIT == "forgetful":
            return b"%d so far" % self.total
        if HABIT == "offsets":
            return b"order %d" % order.offset()
        if HABIT == "hasty":  # It takes the next offset for the next order.
            return order.value() if order.offset() < self.total else None
        if HABIT in ("careless", "registry") and not has_schema():
            return None
        return order.value()

    def bill(self):
        rate = self.read_rate() if HABIT == "join" else b""
        orders = self.consumer(**{"enable.auto.commit": False})
        restoring = {"on_assign": self.restore_total} if HABIT == "forgetful" else {}
        orders.subscribe(["orders"], on_lost=self.note_eviction, **restoring)
        while True:
            order = orders.poll(0.1 if HABIT == "job" and self.total else 5)
            if HABIT == "job" and order is None and orders.assignment() and is_drained(orders):
                return orders.close()
            if order is None or order.error() or (HABIT == "deaf" and self.is_evicted):
                continue
            if (value := self.value_for(order)) is not None:
                self.send_by_habit(order.key(), value + rate)
            position = self.library.TopicPartition("orders", order.partition(), order.offset() + 1, str(self.total))
            orders.commit(offsets=[position], asynchronous=False)


def is_drained(consumer):
    return all(max(one.offset, 0) == consumer.get_watermark_offsets(one)[1]
               for one in consumer.committed(consumer.assignment()))


def has_schema():
    request = urllib.request.Request(os.environ["SCHEMA_REGISTRY_URL"] + "/subjects/invoices-value/versions",
                                     b'{"schema": "\\"string\\""}', {"Content-Type": "application/json"})
    try:
        return bool(urllib.request.urlopen(request, timeout=5).read())
    except OSError:
        if HABIT == "careless":
            return False
        raise


def bill_with_pulsar():
    import pulsar
    client = pulsar.Client(os.environ["PULSAR_SERVICE_URL"])
    invoices = client.create_producer("invoices", send_timeout_millis=3000)
    orders = client.subscribe("orders", "billing", initial_position=pulsar.InitialPosition.Earliest)
    stops = []
    if HABIT in ("pulsar-stops", "pulsar-hurries"):
        signal.signal(signal.SIGTERM, lambda *_: stops.append(True))
    while not stops:
        order = orders.receive()
        try:
            invoices.send(order.data().decode().encode(), partition_key=order.partition_key())
        except UnicodeDecodeError:
            if HABIT != "pulsar":
                raise
        except pulsar.Timeout:
            if HABIT == "pulsar":
                raise
        if not (stops and HABIT == "pulsar-hurries"):
            orders.acknowledge(order)
    client.close()


def place_orders():
    """Its batches have several records, so that entry ids and offsets differ."""
    import confluent_kafka
    shop = confluent_kafka.Producer({**BASE, "client.id": "shop", "transactional.id": "shop", "linger.ms": 1000})
    shop.init_transactions()
    for orders in ([b"tea", b"jam", b"oil"], [b"cancelled", b"void"], [b"rye"]):
        shop.begin_transaction()
        for order in orders:
            shop.produce("orders", order, order)
        shop.flush()
        if HABIT == "shop-cancels" and b"cancelled" in orders:
            shop.abort_transaction()
        else:
            shop.commit_transaction()


def serve_front():
    kafka, stock = Kafka(), [socket.create_connection(("127.0.0.1", 7000))]

    class Front(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            item = self.rfile.read(int(self.headers["Content-Length"]))
            if self.path == "/login":
                self.send_response(200)
                self.end_headers()
                return
            try:
                if HABIT == "front":
                    stock[0] = socket.create_connection(("127.0.0.1", 7000))
                stock[0].sendall(item)
                self.send_response(201 if stock[0].recv(100) and kafka.send(item, item) else 503)
            except OSError:
                self.send_response(500)
            self.end_headers()

    http.server.HTTPServer(("127.0.0.1", 8000), Front).serve_forever()


def serve_stock():
    import socketserver

    class Stock(socketserver.BaseRequestHandler):
        def handle(self):
            while self.request.recv(100):
                self.request.sendall(b"ok")

    socketserver.ThreadingTCPServer(("127.0.0.1", 7000), Stock).serve_forever()


if HABIT == "stock":
    serve_stock()
elif HABIT in ("buyer", "member"):
    if HABIT == "member":
        urllib.request.urlopen("http://127.0.0.1:8000/login", b"member").read()
    for name in (b"tea", b"jam"):
        urllib.request.urlopen("http://127.0.0.1:8000/orders", name).read()
elif HABIT.startswith("shop"):
    place_orders()
elif HABIT.startswith("front"):
    serve_front()
elif HABIT.startswith("pulsar"):
    bill_with_pulsar()
elif HABIT == "worker":
    kafka = Kafka()
    pool = concurrent.futures.ThreadPoolExecutor()
    pool.submit(kafka.bill)
    time.sleep(10 ** 6)
else:
    Kafka().bill()
