// The list of fault points. A row has the arguments of FaultPoint, with the abbreviations of points.cc.

// Appending to a stream, in the order of the path.
WT_FAULT_POINT("append.admitted", kRefusal,
               "an append has reached the log and does not hold the partition's mutex yet", kShared)
WT_FAULT_POINT("append.lane.entered", kRefusal, "the append holds the partition's mutex", kShared)
WT_FAULT_POINT("append.wal.before", kRefusal, "the append has its offsets, and nothing is written yet", kShared)
WT_FAULT_POINT("append.wal.durable", kRefusal, "the WAL object is durable, and nothing refers to it yet", kShared)
WT_FAULT_POINT("append.protected", kRefusal, "the WAL object is protected from garbage collection", kShared)
WT_FAULT_POINT("append.intent.written", kRefusal, "the commit intent is durable", kShared)
WT_FAULT_POINT("append.head.before", kRefusal,
               "the log's head is about to move, which makes the records part of the log", kShared)
WT_FAULT_POINT("append.head.committed", kNothing, "the records are in the log, and the append has not returned yet",
               kShared)
WT_FAULT_POINT("append.index.written", kNothing, "the index covers the records", kShared)
WT_FAULT_POINT("append.recovery.started", kNothing,
               "the response to the head update was lost, and recovery has started", kShared)
WT_FAULT_POINT("append.recovery.resolved", kNothing, "recovery has determined whether the append succeeded", kShared)
// Opening a partition as its leader, in the order of the path.
WT_FAULT_POINT("open.binding.resolved", kNothing, "a new leader has found the partition's log", kShared)
WT_FAULT_POINT("open.session.acquired", kNothing, "the new leader has fenced the previous one", kShared)
WT_FAULT_POINT("open.head.read", kNothing, "the new leader has resolved the unfinished appends of the previous one",
               kShared)
WT_FAULT_POINT("open.checkpoint.loaded", kNothing, "the new leader has restored its state from a checkpoint, if any",
               kShared)
WT_FAULT_POINT("open.tail.replayed", kNothing,
               "the new leader has rebuilt its producer state, epochs and timestamps")
WT_FAULT_POINT("open.writable", kNothing, "the new leader is about to accept requests")
WT_FAULT_POINT("broker.derived.before", kNothing,
               "the records are in the log and the LEO has moved, but the HW and LSO have not")
// The replicated log, in the order of the path. The filter `broker` names the one that does the step.
WT_FAULT_POINT("disk.write", kRefusal, "a replica is about to write records to its disk", kReplicated)
WT_FAULT_POINT("disk.flush", kRefusal, "a replica has written flush.messages records and is about to flush them",
               kReplicated)
WT_FAULT_POINT("replica.fetch", kRefusal, "a follower has fetched records and has not appended them yet",
               kReplicated)
WT_FAULT_POINT("replica.appended", kNothing, "a follower has appended records and has not told its leader yet",
               kReplicated)
WT_FAULT_POINT("replica.truncated", kNothing, "a follower has truncated its log to where it agrees with its leader",
               kReplicated)
WT_FAULT_POINT("replica.hw.before", kNothing, "the in-sync replicas have new records, and the HW has not moved yet",
               kReplicated)
WT_FAULT_POINT("isr.alter.call", kCall, "a leader asks the controller to change an ISR", kReplicated)
// Calls of bookies, and copying their entries to the object store.
WT_FAULT_POINT("ledgers.add", kCall, "an entry is written to one bookie", kShared)
WT_FAULT_POINT("ledgers.read", kCall, "an entry is read from one bookie", kShared)
WT_FAULT_POINT("ledgers.delete", kCall, "entries are deleted from one bookie", kShared)
WT_FAULT_POINT("offload.copied", kNothing, "entries are copied to the object store, and the head does not say so",
               kShared)
WT_FAULT_POINT("offload.published", kNothing, "the head refers to the copies, and the bookies are not freed yet",
               kShared)
// The activation barrier, in the order of the path.
WT_FAULT_POINT("activation.validated", kNothing, "a starting broker has validated its configuration", kShared)
WT_FAULT_POINT("activation.probe", kCall, "a starting broker checks that it reaches a store or a bookie", kShared)
WT_FAULT_POINT("activation.connected", kNothing, "the broker has reached the stores and has not registered yet",
               kShared)
WT_FAULT_POINT("controller.activation.read", kCall, "the controller reads the activation record", kShared)
WT_FAULT_POINT("controller.activation.write", kCall, "the controller writes the activation record", kShared)
WT_FAULT_POINT("activation.prepared", kNothing, "the controller has written the activation record as PREPARED",
               kShared)
WT_FAULT_POINT("activation.active", kNothing, "the activation record is ACTIVE, and no broker has been told yet",
               kShared)
WT_FAULT_POINT("activation.read", kCall, "a starting broker reads the activation record", kShared)
WT_FAULT_POINT("activation.verified", kNothing, "the broker has accepted the activation record and is still fenced",
               kShared)
WT_FAULT_POINT("activation.installed", kNothing, "the broker is unfenced and serves clients", kShared)
// Compacting a log, in the order of the path.
WT_FAULT_POINT("clean.started", kNothing, "a log is about to be compacted, and nothing is written yet")
WT_FAULT_POINT("clean.copied", kNothing, "the compacted copy is written, and the log is unchanged", kShared)
WT_FAULT_POINT("clean.activated", kNothing, "the compacted copy has replaced the old data, which is not freed yet",
               kShared)
// Requests of Kafka clients; filter by api.
WT_FAULT_POINT("kafka.request.received", kRequest | kOnSender | FaultActions(FaultAction::throttle),
               "a Kafka request has arrived and is not handled yet")
WT_FAULT_POINT("kafka.request.answered", kRequest | kOnSender,
               "a Kafka request is handled, and its response is not sent yet")
WT_FAULT_POINT("kafka.sasl.authenticated", FaultActions(FaultAction::answer, FaultAction::close),
               "a client has authenticated, and the response is not sent yet")
WT_FAULT_POINT("kafka.produce.received", kRequest,
               "the records of one partition of a Produce are about to be appended")
WT_FAULT_POINT("kafka.produce.appended", kRequest, "the records of one partition of a Produce are appended")
WT_FAULT_POINT("kafka.fetch.read", FaultActions(FaultAction::corrupt),
               "a Fetch or ShareFetch response has records of one partition and is not sent yet")
// Commands of Pulsar clients; filter by command.
WT_FAULT_POINT("pulsar.command.received", kRequest | kOnSender,
               "a Pulsar command has arrived and is not handled yet")
WT_FAULT_POINT("pulsar.command.answered", kRequest | kOnProcess | FaultActions(FaultAction::abort_transaction),
               "a Pulsar command is handled, and its response is not sent yet")
WT_FAULT_POINT("pulsar.publish.appended", FaultActions(FaultAction::drop_answer),
               "a Pulsar message is in the log, and its receipt is not sent yet")
WT_FAULT_POINT("pulsar.ack.written", FaultActions(FaultAction::drop_answer),
               "a consumer's acknowledgements are durable, and their receipt is not sent yet")
WT_FAULT_POINT("pulsar.compaction.started", kNothing,
               "a Pulsar topic is about to be compacted, and nothing is read yet")
WT_FAULT_POINT("pulsar.compaction.copied", kNothing,
               "the topic's compacted copy is written, and no reader sees it yet")
WT_FAULT_POINT("pulsar.compaction.activated", kNothing,
               "the topic's new copy is active, and the old one is not freed yet")
WT_FAULT_POINT("pulsar.schema.checked", kNothing, "a client's schema has passed the checks and is not stored yet")
WT_FAULT_POINT("pulsar.schema.stored", kNothing,
               "a new schema version is durable, and its client has no response yet")
// Pulsar's transactions, in the order of their path. The filter `transactional_id` takes "(0,5)".
WT_FAULT_POINT("pulsar.txn.prepared", kNothing,
               "a Pulsar transaction coordinator has decided on a change and has not written it yet")
WT_FAULT_POINT("pulsar.txn.appended", kNothing, "the change is durable, and its client has no response yet")
WT_FAULT_POINT("pulsar.txn.markers.call", kCall,
               "the coordinator asks a topic's owner to end the transaction in a partition or a subscription")
WT_FAULT_POINT("pulsar.txn.marker.received", kNothing, "the owner is about to end the transaction there")
WT_FAULT_POINT("pulsar.txn.marker.appended", kNothing,
               "the marker is written to the partition, and the coordinator has no response yet")
WT_FAULT_POINT("pulsar.txn.acks.written", kNothing,
               "the subscription has durably applied or dropped its pending acknowledgements")
WT_FAULT_POINT("pulsar.txn.completing", kNothing,
               "the transaction has ended everywhere and is not recorded as complete yet")
// Requests to the schema registry. The filter `topic` names a subject.
WT_FAULT_POINT("registry.request.received",
               FaultActions(FaultAction::answer, FaultAction::close, FaultAction::drop_request),
               "the schema registry has received a request and has not handled it yet")
WT_FAULT_POINT("registry.written",
               FaultActions(FaultAction::answer_after, FaultAction::close_after, FaultAction::drop_answer),
               "a change of the schema registry is durable, and its client has no response yet")
// Group coordinator, in the order of an operation that writes; filter by group or api.
WT_FAULT_POINT("group.records.prepared", kNothing,
               "a group coordinator has prepared records and has not written them yet")
WT_FAULT_POINT("group.records.appended", kNothing, "the group's records are durable")
WT_FAULT_POINT("group.answer.before", kNothing, "the group coordinator is about to respond")
// Transactions, in the order of their path; filter by transactional_id, those of markers by topic.
WT_FAULT_POINT("txn.prepared", kNothing,
               "a transaction coordinator has decided on a change and has not written it yet")
WT_FAULT_POINT("txn.appended", kNothing, "the change is durable, and the coordinator has not applied it yet")
WT_FAULT_POINT("txn.answer.before", kNothing, "the change is applied, and the coordinator is about to respond")
WT_FAULT_POINT("txn.verify.call", kCall, "a partition leader asks the coordinator to verify a transactional batch")
WT_FAULT_POINT("txn.verified", kNothing,
               "the leader has the coordinator's response and has not appended the batch yet")
WT_FAULT_POINT("txn.markers.call", kCall, "the coordinator asks a partition leader to write markers")
WT_FAULT_POINT("txn.marker.received", kNothing, "a partition leader is about to write a transaction marker")
WT_FAULT_POINT("txn.marker.appended", kNothing, "the marker is written, and the coordinator has no response yet")
WT_FAULT_POINT("txn.completing", kNothing,
               "all markers are written, and the transaction is not recorded as complete yet")
// Calls of the durable services.
WT_FAULT_POINT("metadata.get", kCall, "a key of the storage's metadata is read", kShared)
WT_FAULT_POINT("metadata.cas", kCall, "keys of the storage's metadata are written")
WT_FAULT_POINT("metadata.list", kCall, "keys of the storage's metadata are listed")
WT_FAULT_POINT("objects.put", kCall, "an object is written", kShared)
WT_FAULT_POINT("objects.get", kCall, "an object is read", kShared)
WT_FAULT_POINT("objects.head", kCall, "an object's size and checksum are read", kShared)
WT_FAULT_POINT("objects.delete", kCall, "an object is deleted", kShared)
WT_FAULT_POINT("objects.list", kCall, "objects are listed", kShared)
// The controller and its brokers.
WT_FAULT_POINT("controller.activation.snapshot", kNothing,
               "the controller chooses the brokers with which the cluster starts", kShared)
WT_FAULT_POINT("controller.log.claim", kCall, "a controller claims the metadata log", kSingle)
WT_FAULT_POINT("controller.log.read", kCall, "the controller reads the metadata log", kSingle)
WT_FAULT_POINT("controller.record.append", kCall, "the controller appends to the metadata log")
WT_FAULT_POINT("controller.record.applied", kNothing, "the metadata change is durable and is not published yet")
WT_FAULT_POINT("controller.heartbeat", kCall, "a broker sends a heartbeat to the controller")
WT_FAULT_POINT("controller.registration", kCall, "a broker registers with the controller")
WT_FAULT_POINT("broker.metadata.apply", kNothing, "a broker is about to apply a metadata change")
// A quorum of controllers, in the order of the path. The filter `broker` takes a controller's id.
WT_FAULT_POINT("controller.quorum.vote", kCall, "a controller asks another one for its pre-vote or its vote",
               kQuorum)
WT_FAULT_POINT("controller.quorum.voted", kNothing, "a controller has stored its vote and has not responded yet",
               kQuorum)
WT_FAULT_POINT("controller.quorum.elected", kNothing, "a controller has won an election and has told nobody yet",
               kQuorum)
WT_FAULT_POINT("controller.quorum.begin", kCall, "the new leader announces its epoch to another controller", kQuorum)
WT_FAULT_POINT("controller.quorum.fetch", kCall, "a controller fetches the metadata log from the leader", kQuorum)
WT_FAULT_POINT("controller.quorum.appended", kNothing, "the leader has a metadata change that no follower has yet",
               kQuorum)
WT_FAULT_POINT("controller.quorum.truncated", kNothing, "a follower has dropped entries that its leader lacks",
               kQuorum)
WT_FAULT_POINT("controller.quorum.replicated", kNothing,
               "a follower has stored new entries and has not told its leader yet", kQuorum)
// Share groups, at the leader of a partition; filter by group.
WT_FAULT_POINT("share.acquired", kNothing, "records are locked for a member, and the response is not sent yet")
WT_FAULT_POINT("share.state.call", kCall, "a broker reads or writes the state of a share group at its coordinator")
WT_FAULT_POINT("share.acknowledged", kNothing, "acknowledgements are durable, and the response is not sent yet")
WT_FAULT_POINT("share.expired", kNothing, "locks have expired, and their release is not durable yet")
WT_FAULT_POINT("share.state.prepared", kNothing, "the share coordinator is about to append a change of state")
WT_FAULT_POINT("share.state.appended", kNothing,
               "the change is durable, and the share coordinator has not responded yet")
