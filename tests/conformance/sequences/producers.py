"""Producers that follow their responses. A public method that takes `draw` is a move."""

from brokers import LONG_MS
from session import TIMEOUT_MS, draw_partition
from transcript import FIRST_TIMESTAMP_MS, HOUR_MS
from wire import OK, wait_until

SHORT_TIMEOUT_MS = 1500


def draw_produce(session, draw, version, partition, count, transactional_id=None, **batch):
    records = [{"value": "v" * draw.choice([1, 1, 40]), "timestamp": FIRST_TIMESTAMP_MS + draw.randrange(HOUR_MS)}
               for _ in range(count)]
    data = {"index": partition, "records": {"batch": batch | {"records": records}}}
    return {"transactionalId": transactional_id, "acks": -1, "timeoutMs": TIMEOUT_MS,
            "topicData": session.topics(version >= 13, partitionData=[data])}


class IdempotentProducer:
    def __init__(self, session, name):
        self._session, self._name = session, name
        self._transactional_id = None
        self._id = self._epoch = -1
        self._sequences = {}
        self._sent = []

    def init(self, draw):
        self._adopt(self._ask("InitProducerId", 4, transactionalId=None))

    def bump_epoch(self, draw):
        self._start(draw)
        self._epoch, self._sequences = self._epoch + 1, {}

    def send(self, draw):
        self._start(draw)
        self._produce(draw, draw.choice([7, 9, 12, 13]), draw_partition(draw))

    def retry_batch(self, draw):
        self._repeat(draw, [sent for sent in self._sent if sent[0] == "Produce"])

    def _repeat(self, draw, requests):
        if requests:
            # It reaches further back than the five batches that a broker remembers.
            api, version, request = draw.choice(requests[-draw.choice([3, 8]):])
            self._exchange(api, version, request)

    def _start(self, draw):
        if self._id < 0:
            self.init(draw)

    def _adopt(self, response):
        if response["errorCode"] == OK and response.get("producerId", -1) >= 0:
            self._id, self._epoch, self._sequences = response["producerId"], response["producerEpoch"], {}

    def _produce(self, draw, version, partition):
        count, gap = draw.choice([1, 1, 2]), int(draw.random() < 0.06)
        sequence = self._sequences.get(partition, 0) + gap
        request = draw_produce(self._session, draw, version, partition, count, self._transactional_id,
                               producerId=self._id, producerEpoch=self._epoch, baseSequence=sequence,
                               transactional=self._transactional_id is not None)
        if self._ask("Produce", version, **request)["responses"][0]["partitionResponses"][0]["errorCode"] == OK:
            self._sequences[partition] = sequence + count

    def _ask(self, api, version, **request):
        self._sent.append((api, version, request))
        return self._exchange(api, version, request)

    def _exchange(self, api, version, request):
        return self._session.ask(self._name, api, version, **request)


class TransactionalProducer(IdempotentProducer):
    def __init__(self, session, name, transactional_id, transaction_version):
        super().__init__(session, name)
        self._transactional_id = transactional_id + session.suffix
        self._is_v2 = transaction_version == 2

    def init(self, draw):
        self._init(LONG_MS)

    def bump_epoch(self, draw):
        self._init(LONG_MS, producerId=self._id, producerEpoch=self._epoch)

    def send(self, draw):
        self._start(draw)
        partition = draw_partition(draw)
        if not self._is_v2 and draw.random() < 0.9:
            self._ask("AddPartitionsToTxn", draw.choice([0, 3]), v3AndBelowTransactionalId=self._transactional_id,
                      v3AndBelowProducerId=self._id, v3AndBelowProducerEpoch=self._epoch,
                      v3AndBelowTopics=self._session.topics(partitions=[partition]))
        self._produce(draw, draw.choice([12, 13] if self._is_v2 else [7, 10, 11]), partition)

    def send_offsets(self, draw, **membership):
        fields = self._identity(draw) | {"groupId": self._session.group}
        if not self._is_v2 and draw.random() < 0.9:
            self._ask("AddOffsetsToTxn", draw.choice([0, 3, 4]), **fields)
        version = draw.choice([5, 6] if self._is_v2 else [3, 4])
        self._ask("TxnOffsetCommit", version, topics=self._session.draw_offsets(draw, version >= 6),
                  **fields, **membership)

    def end_transaction(self, draw):
        version = 5 if self._is_v2 else draw.choice([1, 3, 4])
        response = self._ask("EndTxn", version, committed=draw.random() < 0.55, **self._identity(draw))
        if draw.random() < 0.9:  # Otherwise the response is lost.
            self._adopt(response)

    def repeat_request(self, draw):
        self._repeat(draw, [sent for sent in self._sent if sent[2].get("transactionTimeoutMs") != SHORT_TIMEOUT_MS])

    def time_out(self, draw):
        self._init(SHORT_TIMEOUT_MS)
        self.send(draw)
        self._await_end_of("Ongoing", "Prepare")
        for _ in range(2):
            draw.choice([self.end_transaction, self.end_transaction, self.bump_epoch])(draw)
        self.init(draw)

    def abort_by_marker(self, draw):
        self._start(draw)
        marker = {"producerId": self._id, "producerEpoch": self._epoch,
                  "topics": self._session.topics(partitionIndexes=[0])}
        self._session.ask("admin", "WriteTxnMarkers", 1, markers=[marker])

    def _init(self, timeout_ms, **current):
        for _ in range(2):  # The first attempt may only abort an open transaction.
            response = self._ask("InitProducerId", 5 if self._is_v2 else 4, transactionalId=self._transactional_id,
                                 transactionTimeoutMs=timeout_ms, **current)
            if response["errorCode"] != "CONCURRENT_TRANSACTIONS":
                break
        self._adopt(response)

    def _identity(self, draw):
        self._start(draw)
        return {"transactionalId": self._transactional_id, "producerId": self._id, "producerEpoch": self._epoch}

    def _exchange(self, api, version, request):
        response = super()._exchange(api, version, request)
        if api in ("EndTxn", "InitProducerId"):
            self._await_end_of("Prepare")
        return response

    def _await_end_of(self, *states):
        def has_ended():
            described = self._session.call("DescribeTransactions", 0, transactionalIds=[self._transactional_id])
            return not described["transactionStates"][0]["transactionState"].startswith(states)

        wait_until(has_ended, f"the markers of {self._transactional_id} on {self._session.broker.name}")
