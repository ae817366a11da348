"""A partition's log as a transcript shows it. With it, a listed difference can ask for exact offsets."""

import math
from dataclasses import dataclass

from transcript import BROKER_TIME
from wire import OK

BATCH_HEADER_BYTES, MARKER_BYTES = 61, 78
RECORD_BYTES = 6  # Without its timestamp delta and its value.


def only_partition(message):
    return (message.get("responses") or message["topics"])[0]["partitions"][0]


@dataclass(frozen=True)
class Segments:
    bases: tuple = (0,)
    active_bytes: int = 0
    active_since: int = 0  # The largest timestamp of the active segment's first batch.

    def end_of(self, offset):
        return next((base for base in self.bases if base > offset), math.inf)


class Log:
    def __init__(self, steps, partition):
        created = max(index for index, step in enumerate(steps) if step.api == "CreateTopics")
        self._configs = {one["name"]: one["value"] for one in steps[created].request["topics"][0]["configs"]}
        self.start = 0
        self.timestamps = []  # By offset.
        self.batches = []  # Their ranges of offsets.
        self.segments = Segments()  # Only stored batches have closed them.
        self.kafka_segments = {self.segments}  # Each other batch may have closed one too, if it did not fit.
        for step in steps[created:]:
            if step.api == "DeleteRecords" and partition == 0:
                self.start = only_partition(step.response)["lowWatermark"]
            elif step.written and step.written[0] == partition and step.response != "closed":
                self.add_markers_before(step.written[1])
                self._write(step)

    def add_markers_before(self, offset):
        while len(self.timestamps) < offset:
            self._append(MARKER_BYTES, [BROKER_TIME])

    def _write(self, step):
        if step.api == "Produce":
            records = step.request["topicData"][0]["partitionData"][0]["records"]["batch"]["records"]
            uses_append_time = self._configs.get("message.timestamp.type") == "LogAppendTime"
            timestamps = [BROKER_TIME if uses_append_time else record["timestamp"] for record in records]
            size = _batch_bytes(records)
            is_stored = step.response["responses"][0]["partitionResponses"][0]["baseOffset"] == len(self.timestamps)
        else:
            size, timestamps = MARKER_BYTES, [BROKER_TIME]
            is_stored = only_partition(step.response["markers"][0])["errorCode"] == OK
        if is_stored:
            self._append(size, timestamps)
        else:
            self.kafka_segments |= {self._with_room(one, size, max(timestamps)) for one in self.kafka_segments}

    def _append(self, size, timestamps):
        def grown(segments):
            roomy = self._with_room(segments, size, max(timestamps))
            since = roomy.active_since if roomy.active_bytes else max(timestamps)
            return Segments(roomy.bases, roomy.active_bytes + size, since)

        self.segments, self.kafka_segments = grown(self.segments), set(map(grown, self.kafka_segments))
        self.batches.append(range(len(self.timestamps), len(self.timestamps) + len(timestamps)))
        self.timestamps += timestamps

    def _with_room(self, segments, size, timestamp):
        is_full = (segments.active_bytes + size > float(self._configs.get("internal.segment.bytes", math.inf))
                   or timestamp - segments.active_since > float(self._configs.get("segment.ms", math.inf)))
        return Segments((*segments.bases, len(self.timestamps))) if segments.active_bytes and is_full else segments


def _batch_bytes(records):
    deltas = (record["timestamp"] - records[0]["timestamp"] for record in records)
    varint_bytes = sum(max(delta, ~delta).bit_length() // 7 + 1 for delta in deltas)
    return BATCH_HEADER_BYTES + varint_bytes + sum(RECORD_BYTES + len(record["value"]) for record in records)
