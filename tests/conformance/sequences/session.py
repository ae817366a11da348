"""What the clients of one sequence share on one broker: a topic, a group, a connection and the transcript."""

import uuid
from contextlib import nullcontext

from transcript import Transcript
from wire import OK, wait_until

TIMEOUT_MS = 60_000
EARLIEST, LATEST = -2, -1


class Session:
    def __init__(self, broker, topic_configs):
        self.broker = broker
        self.suffix = "-" + uuid.uuid4().hex[:10]
        self.topic, self.group = "t" + self.suffix, "g" + self.suffix
        self.topic_id = None
        self.partitions = 2
        self.transcript = Transcript(self.suffix)
        self._topic_configs = topic_configs
        self._metadata_changes = 0
        self._connection = broker.connect()

    def call(self, api, version, **request):
        """Sends a request whose response is not compared."""
        return self._connection.call(api, version, **request)

    def ask(self, client, api, version, **request):
        """Sends a request and adds it to the transcript."""
        response, written = "closed", ()
        if api in ("Produce", "WriteTxnMarkers"):
            partition = request["topicData"][0]["partitionData"][0]["index"] if api == "Produce" else 0
            written = partition, self.offset_at(partition, LATEST)
        try:
            with self.broker.verification if api in ("Produce", "TxnOffsetCommit") else nullcontext():
                response = self.call(api, version, **request)
            return response
        finally:
            self.transcript.add(client, api, version, request, response, written)

    def offset_at(self, partition, timestamp):
        topics = self.topics(partitions=[{"partitionIndex": partition, "timestamp": timestamp}])
        return self.call("ListOffsets", 7, replicaId=-1, topics=topics)["topics"][0]["partitions"][0]["offset"]

    def topics(self, by_id=False, **fields):
        """Returns a request's list of topics."""
        return [({"topicId": self.topic_id} if by_id else {"name": self.topic}) | fields]

    def draw_offsets(self, draw, by_id):
        offset = {"partitionIndex": draw_partition(draw), "committedOffset": draw.randrange(99)}
        return self.topics(by_id, partitions=[offset])

    def create_topic(self):
        configs = [{"name": name, "value": value} for name, value in self._topic_configs.items()]
        topics = self.topics(numPartitions=self.partitions, replicationFactor=1, configs=configs)
        created = self.ask("admin", "CreateTopics", 7, topics=topics, timeoutMs=TIMEOUT_MS)
        self.topic_id = created["topics"][0]["topicId"]
        self.await_topic()

    def delete_topic(self):
        self.call("DeleteTopics", 5, topicNames=[self.topic], timeoutMs=TIMEOUT_MS)

    def await_topic(self):
        """Waits until all parts of the broker know the topic as it is now.

        A broker hands one change of metadata to all its parts before it shows the next, so this makes another."""
        self._metadata_changes += 1
        resource = {"resourceType": 2, "resourceName": self.topic}
        config = {"name": "delete.retention.ms", "value": str(self._metadata_changes)}
        self.call("IncrementalAlterConfigs", 1, resources=[resource | {"configs": [config]}])

        def shows_change():
            described = self.call("DescribeConfigs", 4, resources=[resource | {"configurationKeys": [config["name"]]}])
            return [one["value"] for one in described["results"][0]["configs"]] == [config["value"]]

        def leads():
            topics = self.topics(partitionIndexes=[*range(self.partitions)])
            described = self.call("DescribeProducers", 0, topics=topics)
            return all(one["errorCode"] == OK for one in described["topics"][0]["partitions"])

        wait_until(lambda: shows_change() and leads(), f"{self.topic} on {self.broker.name}")
        self.await_coordinator()

    def await_coordinator(self):
        """Waits until the group coordinator has sent all responses that the requests so far allow.

        Another group's commits pass through the same queue and log. The first may overtake a request on another
        connection, the second is written after that request's records, and the third follows their responses."""
        for _ in range(3):
            self.call("OffsetCommit", 8, groupId="other" + self.suffix, topics=self.topics(partitions=[{}]))

    def reconnect(self):
        self.close()
        self._connection = self.broker.connect()

    def close(self):
        self._connection.close()


def draw_partition(draw):
    return draw.choice([0, 0, 0, 1])
