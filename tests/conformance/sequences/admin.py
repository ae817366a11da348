"""The client that needs no state: it reads, describes and deletes. A public method that takes `draw` is a move."""

from producers import draw_produce
from session import EARLIEST, LATEST, TIMEOUT_MS, draw_partition
from transcript import FIRST_TIMESTAMP_MS, HOUR_MS

WHOLE_LOG_BYTES = 1 << 20


class Admin:
    def __init__(self, session):
        self._session = session

    def send_plain(self, draw):
        self._ask("Produce", 9, **draw_produce(self._session, draw, 9, draw_partition(draw), count=1))

    def fetch(self, draw):
        partition = draw_partition(draw)
        self._fetch(draw.choice([11, 12, 16, 18]), partition, draw.randint(*self._bounds(partition)),
                    isolation=draw.choice([0, 1, 1]), max_bytes=draw.choice([1, WHOLE_LOG_BYTES, WHOLE_LOG_BYTES]))

    def read_logs(self, draw):
        for partition in (0, 1):
            offset, _ = self._bounds(partition)
            for isolation in (1, 0):
                while batches := self._fetch(12, partition, offset, isolation, WHOLE_LOG_BYTES):
                    offset = batches[-1]["lastOffset"] + 1

    def list_offsets(self, draw):
        timestamp = draw.choice([LATEST, LATEST, EARLIEST, FIRST_TIMESTAMP_MS + draw.randrange(HOUR_MS)])
        self._ask("ListOffsets", draw.choice([5, 7, 11]), replicaId=-1, isolationLevel=1,
                  topics=self._session.topics(partitions=[{"timestamp": timestamp}]))

    def delete_records(self, draw):
        self._ask("DeleteRecords", 2, timeoutMs=TIMEOUT_MS,
                  topics=self._session.topics(partitions=[{"offset": draw.randint(*self._bounds(0))}]))

    def describe_producers(self, draw):
        self._ask("DescribeTransactions", 0, transactionalIds=[name + self._session.suffix for name in "xy"])
        self._ask("DescribeProducers", 0, topics=self._session.topics(partitionIndexes=[0, 1]))

    def describe_group(self, draw):
        self._ask("DescribeGroups", 6, groups=[self._session.group])
        self._ask("ConsumerGroupDescribe", 1, groupIds=[self._session.group])

    def fetch_offsets(self, draw):
        version = draw.choice([8, 9, 10])
        topics = draw.choice([None, self._session.topics(version >= 10, partitionIndexes=[0, 1])])
        self._ask("OffsetFetch", version, requireStable=draw.random() < 0.6,
                  groups=[{"groupId": self._session.group, "topics": topics}])

    def set_offset(self, draw):
        self._ask("OffsetCommit", 9, groupId=self._session.group, topics=self._session.draw_offsets(draw, by_id=False))

    def delete_offset(self, draw):
        self._ask("OffsetDelete", 0, groupId=self._session.group, topics=self._session.topics(partitions=[{}]))

    def delete_group(self, draw):
        self._ask("DeleteGroups", draw.choice([2, 3]), groupsNames=[self._session.group])

    def remove_instance(self, draw):
        self._ask("LeaveGroup", 5, groupId=self._session.group,
                  members=[{"groupInstanceId": draw.choice(["i1", "i2"])}])

    def recreate_topic(self, draw):
        self._ask("DeleteTopics", 5, topicNames=[self._session.topic], timeoutMs=TIMEOUT_MS)
        self._session.create_topic()

    def add_partition(self, draw):
        self._session.partitions += 1
        self._ask("CreatePartitions", 3, timeoutMs=TIMEOUT_MS,
                  topics=self._session.topics(count=self._session.partitions, assignments=None))
        self._session.await_topic()

    def _bounds(self, partition):
        return self._session.offset_at(partition, EARLIEST), self._session.offset_at(partition, LATEST)

    def _fetch(self, version, partition, offset, isolation, max_bytes):
        topic = {"topicId": self._session.topic_id} if version >= 13 else {"topic": self._session.topic}
        topic["partitions"] = [{"partition": partition, "fetchOffset": offset, "partitionMaxBytes": max_bytes}]
        response = self._ask("Fetch", version, isolationLevel=isolation, topics=[topic])
        return response["responses"][0]["partitions"][0]["records"]

    def _ask(self, api, version, **request):
        return self._session.ask("admin", api, version, **request)
