"""Group members that follow their responses. A public method that takes `draw` is a move, except `membership`."""

from brokers import LONG_MS
from wire import OK

# No request shows whether a response is still on its way, or whether a timer is about to complete a first rebalance.
LATE_RESPONSE_SECONDS = 0.1


class Member:
    commit_versions = ()

    def __init__(self, session, name, instance_id):
        self._session, self._name, self.instance_id = session, name, instance_id
        self._topics = [session.topic]
        self._id, self._epoch = "", -1
        self.pending = None  # The connection of a request without a response.

    def membership(self, draw):
        is_stale = draw.random() < 0.3 and self._epoch > 1
        return {"memberId": self._id, "groupInstanceId": self.instance_id,
                "generationIdOrMemberEpoch": self._epoch - is_stale}

    def commit(self, draw):
        version = draw.choice(self.commit_versions)
        self._ask("OffsetCommit", version, topics=self._session.draw_offsets(draw, version >= 10),
                  **self.membership(draw))

    def resubscribe(self, draw):
        self._topics = draw.choice([[self._session.topic], [self._session.topic, "absent"], ["absent"]])

    def disconnect(self):
        if self.pending:
            self.pending.close()
            self.pending = None

    def _ask(self, api, version, **request):
        return self._session.ask(self._name, api, version, groupId=self._session.group, **request)


class ConsumerMember(Member):
    """A member that uses the protocol of KIP-848."""

    commit_versions = (9, 10)

    def __init__(self, session, name, instance_id):
        super().__init__(session, name, instance_id)
        # The assignor sorts the members, and this id follows every random one that a classic member can get.
        self._id, self._epoch, self._owned = "~" + name, 0, []

    def proceed(self, draw):
        response = self._heartbeat(draw)
        if response["errorCode"] != OK:
            self._epoch, self._owned = 0, []
            return
        self._epoch = response["memberEpoch"]
        if assignment := response["assignment"]:
            self._owned = sorted(index for topic in assignment["topicPartitions"] for index in topic["partitions"])

    def lose_response(self, draw):
        self._heartbeat(draw)

    def rejoin(self, draw):
        self._epoch, self._owned = 0, []
        self.proceed(draw)

    def resubscribe(self, draw):
        super().resubscribe(draw)
        self.proceed(draw)

    def leave(self, draw):
        self._ask("ConsumerGroupHeartbeat", 1, memberId=self._id, instanceId=self.instance_id,
                  memberEpoch=draw.choice([-2, -2, -1]) if self.instance_id else -1)
        self._epoch, self._owned = 0, []

    def fetch_own_offsets(self, draw):
        group = {"groupId": self._session.group, "memberId": self._id, "memberEpoch": self._epoch, "topics": None}
        self._session.ask(self._name, "OffsetFetch", draw.choice([9, 10]), groups=[group])

    def _heartbeat(self, draw):
        owned = self._session.topics(by_id=True, partitions=self._owned) if self._owned else []
        return self._ask("ConsumerGroupHeartbeat", 1, memberId=self._id, memberEpoch=self._epoch,
                         instanceId=self.instance_id, subscribedTopicNames=self._topics, topicPartitions=owned,
                         rebalanceTimeoutMs=LONG_MS if draw.random() < 0.2 or self._epoch == 0 else -1)


class ClassicMember(Member):
    commit_versions = (7, 8, 9)

    def __init__(self, session, name, instance_id):
        super().__init__(session, name, instance_id)
        self._next_request = self._join
        self._peers = []
        self._has_waited = False

    def proceed(self, draw):
        if not self.pending:
            self._next_request(draw)

    def rejoin(self, draw):
        self._next_request = self._join
        self.proceed(draw)

    def resubscribe(self, draw):
        super().resubscribe(draw)
        self.rejoin(draw)

    def leave(self, draw):
        if not self._id:
            return
        if draw.random() < 0.5:
            self._ask("LeaveGroup", 1, memberId=self._id)
        else:
            self._ask("LeaveGroup", 5, members=[self._identity()])

    def collect(self):
        """Takes the response to the pending request, if it has come."""
        api, version, request = self.pending.in_flight
        if not self.pending.has_response(LATE_RESPONSE_SECONDS):
            if not self._has_waited:
                self._session.transcript.add(self._name, api, version, request, "pending")
            self._has_waited = True
            return
        response = self.pending.receive()
        self._session.transcript.add(self._name, api, version, request, response)
        if api == "SyncGroup" and self._has_waited and response["errorCode"] == "UNKNOWN_MEMBER_ID":
            return  # It waits on, as it would on Kafka, so that the rest can be compared (`sync-of-removed-member`).
        self.disconnect()
        self._follow(api, response)
        if api == "JoinGroup" and response["errorCode"] == "UNKNOWN_MEMBER_ID":
            # This shows `group-after-refused-join` at once, instead of through its consequences.
            self._session.ask(self._name, "ConsumerGroupDescribe", 1, groupIds=[self._session.group])

    def _identity(self):
        return {"memberId": self._id, "groupInstanceId": self.instance_id}

    def _join(self, draw):
        protocol = {"name": "range", "metadata": {"subscription": {"version": 3, "topics": self._topics}}}
        self._send("JoinGroup", draw.choice([5, 9]), protocolType="consumer", protocols=[protocol],
                   sessionTimeoutMs=LONG_MS, rebalanceTimeoutMs=LONG_MS)

    def _sync(self, draw):
        assignments = []
        for place, peer in enumerate(self._peers):
            share = {"topic": self._session.topic,
                     "partitions": [*range(place, self._session.partitions, len(self._peers))]}
            assignments.append({"memberId": peer,
                                "assignment": {"assignment": {"version": 3, "assignedPartitions": [share]}}})
        self._send("SyncGroup", draw.choice([3, 5]), generationId=self._epoch, assignments=assignments,
                   protocolType="consumer", protocolName="range")

    def _heartbeat(self, draw):
        self._follow("Heartbeat", self._ask("Heartbeat", 4, generationId=self._epoch, **self._identity()))

    def _send(self, api, version, **request):
        self.pending, self._has_waited = self._session.broker.connect(self._name), False
        self.pending.call("Metadata", 4, topics=[])  # The broker now reads this connection.
        self.pending.send(api, version, {"groupId": self._session.group} | self._identity() | request)

    def _follow(self, api, response):
        error = response["errorCode"]
        self._next_request = self._heartbeat if error == OK else self._join
        if error in ("UNKNOWN_MEMBER_ID", "FENCED_INSTANCE_ID"):
            self._id, self._epoch = "", -1
        elif error == "MEMBER_ID_REQUIRED":
            self._id = response["memberId"]
        elif error == OK and api == "JoinGroup":
            self._id, self._epoch, self._next_request = response["memberId"], response["generationId"], self._sync
            self._peers = sorted((peer["memberId"] for peer in response["members"]),
                                 key=self._session.transcript.name_member)
