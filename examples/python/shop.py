"""The service under test. It uses confluent-kafka, and not Wavetank."""
from typing import Any

from confluent_kafka import Producer

TIMEOUT = 30


class Shop:
    """Writes an order and its payment in one Kafka transaction."""

    def __init__(self, settings: dict[str, Any]) -> None:
        # All instances have one transactional id, so a new one fences the earlier ones.
        self._producer = Producer({**settings, "client.id": "shop", "transactional.id": "shop"})
        self._producer.init_transactions(TIMEOUT)

    def order(self, item: str) -> None:
        self._producer.begin_transaction()
        self._producer.produce("orders", item.encode())
        if self._producer.flush(TIMEOUT):
            raise TimeoutError(f"the order of {item} was not acknowledged")

    def pay(self, item: str) -> None:
        self._producer.produce("payments", item.encode())
        self._producer.commit_transaction(TIMEOUT)
