# After an abort, a producer reuses the sequence of a stored batch, and its next committed record is lost.
# Report: none
# Client: confluent-kafka
# Affected: 2.16.2
# Repaired: none
# Symptom: the committed record is missing
# Diagnosis: none, because every request of the second transaction succeeds
import time

import wavetank
from confluent_kafka import Producer

with wavetank.start(topics=["orders"]) as tank:
    producer = Producer(tank.client_config(transactional_id="shop", retry_backoff_ms=1000, retry_backoff_max_ms=1000))
    producer.init_transactions(30)
    tank.on("kafka.produce.appended").once().close_after()
    retry = tank.on("kafka.produce.received").skip(1).once().answer("NOT_ENOUGH_REPLICAS")
    producer.begin_transaction()
    producer.produce("orders", "aborted")
    while retry.hits == 0:
        time.sleep(0.01)
    time.sleep(0.1)  # The batch now waits for its second retry.
    producer.abort_transaction(30)

    producer.begin_transaction()
    producer.produce("orders", "committed")
    producer.commit_transaction(30)
    assert [record.value for record in tank.records("orders")] == ["committed"], "the committed record is missing"
