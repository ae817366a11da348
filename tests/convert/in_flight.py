"""Gets real clients into the situation that its argument names, in which their requests overlap or wait."""
import contextlib
import os
import sys
import threading
import time

import pulsar
from confluent_kafka import KafkaException, Producer, TopicPartition

from untranslated import call, member, pulsar_client, settings, transactional, write


def leader_of(topic):
    return call(f"topics/{topic}")["partitions"][0]["leader"]


def wait_at(broker, work, pause_ms=15_000):
    """The work begins while the broker is paused."""
    def quietly():
        with contextlib.suppress(KafkaException):
            work()
    call("commands/pause_broker", broker=broker)
    worker = threading.Thread(target=quietly)
    worker.start()
    time.sleep(1.5)
    call("advance", ms=pause_ms)
    call("commands/resume_broker", broker=broker)
    worker.join()


def produce(pause_ms=15_000):
    shop = Producer(settings(client_id="shop", enable_idempotence=True))

    def send(value):
        shop.produce("orders", value)
        assert shop.flush(60) == 0
    send("tea")
    wait_at(leader_of("orders"), lambda: send("jam"), pause_ms)


def produce_in_a_short_pause():
    produce(pause_ms=500)


def produce_at_a_cut_off_leader():
    shop = Producer(settings(client_id="shop", request_timeout_ms=1000))
    leader = leader_of("orders")
    call("commands/clog", **{"from": f"broker-{leader}", "to": "object-store"})
    shop.produce("orders", "jam")
    shop.poll(3.5)
    call("commands/crash_broker", broker=leader)
    assert shop.flush(60) == 0


def commit():
    write("a")
    mail = member("mail", session_timeout_ms=10_000)
    assert mail.poll(60).value() == b"a"
    wait_at(leader_of("__consumer_offsets"),
            lambda: mail.commit(offsets=[TopicPartition("orders", 0, 1)], asynchronous=False))
    return mail


def join():
    write("a")
    mail = member("mail")
    mail.subscribe(["orders", "claims"])
    assert mail.poll(60).value() == b"a"
    mail.commit(asynchronous=False)
    # A new topic would need its metadata first, for which the client may wait at the paused broker.
    wait_at(leader_of("__consumer_offsets"), lambda: (mail.subscribe(["orders"]), mail.poll(3)))
    return mail


def end_of_transaction():
    copier = transactional()
    copier.produce("orders", "tea")
    assert copier.flush(60) == 0
    wait_at(leader_of("__transaction_state"), lambda: copier.commit_transaction(60))
    return copier


def pulsar_send():
    client = pulsar_client()
    shop = client.create_producer("orders", producer_name="shop")
    shop.send(b"tea")
    wait_at(leader_of("orders"), lambda: shop.send(b"jam"))
    return client, shop


def send_batches(client, count):
    shop = client.create_producer("orders", producer_name="shop", batching_enabled=True, batching_max_messages=3,
                                  batching_max_publish_delay_ms=5000)
    for number in range(count):
        shop.send_async(b"%d" % number, None, partition_key=f"k{number % 10}")
    shop.flush()
    return shop


def subscribe(client, *types):
    return [client.subscribe("orders", kind, getattr(pulsar.ConsumerType, kind), consumer_name=f"{kind}-{name}",
                             negative_ack_redelivery_delay_ms=100) for kind in types for name in "ba"]


def consume(consumers, count, refuses=lambda message: False):
    while count > 0:
        for consumer in consumers:
            with contextlib.suppress(pulsar.Timeout):
                while message := consumer.receive(20):
                    if refuses(message):
                        consumer.negative_acknowledge(message)
                    else:
                        consumer.acknowledge(message)
                        count -= 1
    time.sleep(0.5)  # The client groups its acknowledgements.


def mixed_keys():
    client = pulsar_client()
    consumers = subscribe(client, "Failover", "Shared")
    shop = send_batches(client, 12)
    consume(consumers, 24)
    return client, shop, consumers


def negative_acknowledgements():
    client = pulsar_client()
    consumers = subscribe(client, "Shared", "Failover", "KeyShared")
    shop, refused = send_batches(client, 60), set()

    def refuses(message):
        is_new = int(message.data()) % 17 == 0 and message.data() not in refused
        refused.add(message.data())
        return is_new
    consume(consumers[:2], 60, refuses)
    refused.clear()
    consume(consumers[2:], 120, refuses)
    return client, shop, consumers


def separate_connections():
    """With small queues, the order in which a broker reads the permits decides who gets a message."""
    clients = [pulsar_client() for _ in range(5)]
    consumers = [client.subscribe("orders", "mail", pulsar.ConsumerType.Shared, receiver_queue_size=5)
                 for client in clients[1:]]

    def drain(consumer):
        with contextlib.suppress(pulsar.Timeout):
            while True:
                consumer.acknowledge(consumer.receive(2000))
    workers = [threading.Thread(target=drain, args=(consumer,)) for consumer in consumers]
    for worker in workers:
        worker.start()
    shop = send_batches(clients[0], 150)
    for worker in workers:
        worker.join()
    return clients, shop, consumers


if __name__ == "__main__":
    kept = globals()[sys.argv[1]]()
    # A normal exit would wait for the threads of the clients.
    os._exit(0)
