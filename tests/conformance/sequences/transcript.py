"""The requests and responses of one sequence on one broker, without what a broker draws or reads from its clock."""

import re
import time
from dataclasses import dataclass

# The timestamps of records lie in the hour from here, so a later time is a broker's.
HOUR_MS = 3_600_000
FIRST_TIMESTAMP_MS = int(time.time() * 1000) - 3 * HOUR_MS
# A transcript counts times from the first timestamp, and has this one for every time of a broker.
BROKER_TIME = 3 * HOUR_MS

_MEMBER_ID = re.compile(r"\b(\w+)-[0-9a-f]{8}-[0-9a-f-]{27}")
_SHORT_UUID = re.compile(r"(?<![\w-])(?!A{22})[\w-]{21}[AQgw](?![\w-])")
_PRODUCER_ID = re.compile(r"(?<=producer )\d+|(?<=producerId )\d+")


@dataclass(frozen=True)
class Step:
    client: str
    api: str
    version: int
    request: dict
    response: object  # It is a dictionary, or a word such as "pending" or "closed".
    written: tuple = ()  # The partition to which the request writes, and its end offset before that.


class Transcript:
    def __init__(self, suffix):
        self.steps = []
        self._suffix = suffix
        self._ids = {}

    def add(self, client, api, version, request, response, written=()):
        self.steps.append(Step(client, api, version, self._normalise(request), self._normalise(response), written))

    def name_member(self, text):
        return _MEMBER_ID.sub(lambda match: self._name(match[1], match[0]), text)

    def _name(self, kind, value):
        """Numbers the ids of each kind as they appear, so that a wrong id still differs."""
        known = self._ids.setdefault(kind, {})
        return known.setdefault(value, f"{kind}#{len(known)}")

    def _normalise(self, value, field=""):
        if isinstance(value, dict):
            return {name: self._normalise(inner, name) for name, inner in value.items()}
        if isinstance(value, list):
            elements = [self._normalise(inner) for inner in value]
            return elements if field == "records" else sorted(elements, key=str)
        if isinstance(value, str) and not field.lower().endswith("errorcode"):
            text = self.name_member(value.replace(self._suffix, ""))
            text = _SHORT_UUID.sub(lambda match: self._name("uuid", match[0]), text)
            return _PRODUCER_ID.sub(lambda match: self._name("producer", int(match[0])), text)
        if field.lower().endswith("producerid") and value >= 0:
            return self._name("producer", value)
        if isinstance(value, int) and value >= FIRST_TIMESTAMP_MS:
            return value - FIRST_TIMESTAMP_MS if value < FIRST_TIMESTAMP_MS + HOUR_MS else BROKER_TIME
        return value
