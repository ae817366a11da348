"""Kafka's and Pulsar's clients share a topic while its leader crashes: client.py READY_LINE [CA_FILE]."""
import json
import sys
import urllib.request

import pulsar
from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition

ADDRESSES = json.loads(sys.argv[1])
CA = sys.argv[2] if len(sys.argv) > 2 else None
KAFKA = {"bootstrap.servers": ADDRESSES["kafka"], "log_level": 0,
         **({"security.protocol": "SSL", "ssl.ca.location": CA} if CA else {})}


def begin_transaction():
    producer = Producer({**KAFKA, "transactional.id": "shop"})
    producer.init_transactions(60)
    producer.begin_transaction()
    return producer


def tell_broker(broker, action):
    urllib.request.urlopen(f"{ADDRESSES['control']}/v1/brokers/{broker}/{action}", data=b"{}").close()


def main():
    client = pulsar.Client(ADDRESSES["pulsar"], tls_trust_certs_file_path=CA,
                           logger=pulsar.ConsoleLogger(pulsar.LoggerLevel.Error))
    subscription = client.subscribe("orders", "audit", initial_position=pulsar.InitialPosition.Earliest)
    publisher = client.create_producer("orders")
    zombie = begin_transaction()
    zombie.produce("orders", b"aborted")
    assert zombie.flush(60) == 0
    leader = zombie.list_topics("orders", 60).topics["orders"].partitions[0].leader
    tell_broker(leader, "crash")

    successor = begin_transaction()
    values = [bytes([number]) * 800_000 for number in range(10)]
    for value in values:
        successor.produce("orders", value)
    successor.commit_transaction(60)
    refusal = None
    try:
        zombie.commit_transaction(60)
    except KafkaException as error:
        refusal = error.args[0].code()
    assert refusal == KafkaError._FENCED
    values.append(b"from Pulsar")
    publisher.send(values[-1])
    # As on KoP, Pulsar's readers get the aborted record. If it arrived before the crash, it comes again.
    seen = list(iter(lambda: subscription.receive(60_000).data(), values[-1]))
    assert seen in ([b"aborted", *values[:-1]], [b"aborted", b"aborted", *values[:-1]])

    tell_broker(leader, "restart")
    consumer = Consumer({**KAFKA, "group.id": "billing"})
    consumer.assign([TopicPartition("orders", 0, 0)])
    assert [record.value() for record in consumer.consume(len(values), 60)] == values
    consumer.close()
    client.close()


if __name__ == "__main__":
    main()
