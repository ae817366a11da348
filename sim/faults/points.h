// The list of fault points.
//
// Code names its point with a literal that the compiler looks up here: `at("append.wal.durable"_point)`.
// A name that is not in the list does not compile, and a test finds points that no code passes.
#pragma once

#include <array>
#include <string_view>

#include "sim/faults/point.h"

namespace wt {

namespace fault_point_detail {
// What a point allows besides: nothing; at a step that can fail; at a call of a service; at a client's
// request.
inline constexpr FaultActions kNothing;
inline constexpr FaultActions kRefusal(FaultAction::refuse);
inline constexpr FaultActions kCall(FaultAction::refuse, FaultAction::lose_answer, FaultAction::lose_request);
inline constexpr FaultActions kRequest(FaultAction::answer, FaultAction::answer_after,
                                       FaultAction::drop_request, FaultAction::drop_answer,
                                       FaultAction::close, FaultAction::close_after);
// The actions on the sender of a request: on its process, and on its session or transaction.
inline constexpr FaultActions kOnProcess(FaultAction::kill_client, FaultAction::kill_client_after,
                                         FaultAction::pause_client);
inline constexpr FaultActions kOnSender =
    kOnProcess | FaultActions(FaultAction::expire_member, FaultAction::abort_transaction);
// A point that only one log kind has names that kind.
inline constexpr NeededLog kShared = NeededLog::shared;
inline constexpr NeededLog kReplicated = NeededLog::replicated;
// So does a point that only a single controller or only a quorum has.
inline constexpr NeededControllers kSingle = NeededControllers::single;
inline constexpr NeededControllers kQuorum = NeededControllers::quorum;
}  // namespace fault_point_detail

inline constexpr auto kFaultPoints = [] {
  using namespace fault_point_detail;
  return std::to_array<FaultPoint>({
      // Appending to a stream, in the order of the path.
      {"append.admitted", kRefusal,
       "an append has reached the log and does not hold the partition's mutex yet", kShared},
      {"append.lane.entered", kRefusal, "the append holds the partition's mutex", kShared},
      {"append.wal.before", kRefusal, "the append has its offsets, and nothing is written yet", kShared},
      {"append.wal.durable", kRefusal, "the WAL object is durable, and nothing refers to it yet", kShared},
      {"append.protected", kRefusal, "the WAL object is protected from garbage collection", kShared},
      {"append.intent.written", kRefusal, "the commit intent is durable", kShared},
      {"append.head.before", kRefusal,
       "the log's head is about to move, which makes the records part of the log", kShared},
      {"append.head.committed", kNothing, "the records are in the log, and the append has not returned yet",
       kShared},
      {"append.index.written", kNothing, "the index covers the records", kShared},
      {"append.recovery.started", kNothing,
       "the response to the head update was lost, and recovery has started", kShared},
      {"append.recovery.resolved", kNothing, "recovery has determined whether the append succeeded", kShared},
      // Opening a partition as its leader, in the order of the path.
      {"open.binding.resolved", kNothing, "a new leader has found the partition's log", kShared},
      {"open.session.acquired", kNothing, "the new leader has fenced the previous one", kShared},
      {"open.head.read", kNothing, "the new leader has resolved the unfinished appends of the previous one",
       kShared},
      {"open.checkpoint.loaded", kNothing, "the new leader has restored its state from a checkpoint, if any",
       kShared},
      {"open.tail.replayed", kNothing,
       "the new leader has rebuilt its producer state, epochs and timestamps"},
      {"open.writable", kNothing, "the new leader is about to accept requests"},
      {"broker.derived.before", kNothing,
       "the records are in the log and the LEO has moved, but the HW and LSO have not"},
      // The replicated log, in the order of the path. The filter `broker` names the one that does the step.
      {"disk.write", kRefusal, "a replica is about to write records to its disk", kReplicated},
      {"disk.flush", kRefusal, "a replica has written flush.messages records and is about to flush them",
       kReplicated},
      {"replica.fetch", kRefusal, "a follower has fetched records and has not appended them yet",
       kReplicated},
      {"replica.appended", kNothing, "a follower has appended records and has not told its leader yet",
       kReplicated},
      {"replica.truncated", kNothing, "a follower has truncated its log to where it agrees with its leader",
       kReplicated},
      {"replica.hw.before", kNothing, "the in-sync replicas have new records, and the HW has not moved yet",
       kReplicated},
      {"isr.alter.call", kCall, "a leader asks the controller to change an ISR", kReplicated},
      // Calls of bookies, and copying their entries to the object store.
      {"ledgers.add", kCall, "an entry is written to one bookie", kShared},
      {"ledgers.read", kCall, "an entry is read from one bookie", kShared},
      {"ledgers.delete", kCall, "entries are deleted from one bookie", kShared},
      {"offload.copied", kNothing, "entries are copied to the object store, and the head does not say so",
       kShared},
      {"offload.published", kNothing, "the head refers to the copies, and the bookies are not freed yet",
       kShared},
      // The activation barrier, in the order of the path.
      {"activation.validated", kNothing, "a starting broker has validated its configuration", kShared},
      {"activation.probe", kCall, "a starting broker checks that it reaches a store or a bookie", kShared},
      {"activation.connected", kNothing, "the broker has reached the stores and has not registered yet",
       kShared},
      {"controller.activation.read", kCall, "the controller reads the activation record", kShared},
      {"controller.activation.write", kCall, "the controller writes the activation record", kShared},
      {"activation.prepared", kNothing, "the controller has written the activation record as PREPARED",
       kShared},
      {"activation.active", kNothing, "the activation record is ACTIVE, and no broker has been told yet",
       kShared},
      {"activation.read", kCall, "a starting broker reads the activation record", kShared},
      {"activation.verified", kNothing, "the broker has accepted the activation record and is still fenced",
       kShared},
      {"activation.installed", kNothing, "the broker is unfenced and serves clients", kShared},
      // Compacting a log, in the order of the path.
      {"clean.started", kNothing, "a log is about to be compacted, and nothing is written yet"},
      {"clean.copied", kNothing, "the compacted copy is written, and the log is unchanged", kShared},
      {"clean.activated", kNothing, "the compacted copy has replaced the old data, which is not freed yet",
       kShared},
      // Requests of Kafka clients; filter by api.
      {"kafka.request.received", kRequest | kOnSender | FaultActions(FaultAction::throttle),
       "a Kafka request has arrived and is not handled yet"},
      {"kafka.request.answered", kRequest | kOnSender,
       "a Kafka request is handled, and its response is not sent yet"},
      {"kafka.sasl.authenticated", FaultActions(FaultAction::answer, FaultAction::close),
       "a client has authenticated, and the response is not sent yet"},
      {"kafka.produce.received", kRequest,
       "the records of one partition of a Produce are about to be appended"},
      {"kafka.produce.appended", kRequest, "the records of one partition of a Produce are appended"},
      {"kafka.fetch.read", FaultActions(FaultAction::corrupt),
       "a Fetch or ShareFetch response has records of one partition and is not sent yet"},
      // Commands of Pulsar clients; filter by command.
      {"pulsar.command.received", kRequest | kOnSender,
       "a Pulsar command has arrived and is not handled yet"},
      {"pulsar.command.answered", kRequest | kOnProcess | FaultActions(FaultAction::abort_transaction),
       "a Pulsar command is handled, and its response is not sent yet"},
      {"pulsar.publish.appended", FaultActions(FaultAction::drop_answer),
       "a Pulsar message is in the log, and its receipt is not sent yet"},
      {"pulsar.ack.written", FaultActions(FaultAction::drop_answer),
       "a consumer's acknowledgements are durable, and their receipt is not sent yet"},
      {"pulsar.compaction.started", kNothing,
       "a Pulsar topic is about to be compacted, and nothing is read yet"},
      {"pulsar.compaction.copied", kNothing,
       "the topic's compacted copy is written, and no reader sees it yet"},
      {"pulsar.compaction.activated", kNothing,
       "the topic's new copy is active, and the old one is not freed yet"},
      {"pulsar.schema.checked", kNothing, "a client's schema has passed the checks and is not stored yet"},
      {"pulsar.schema.stored", kNothing,
       "a new schema version is durable, and its client has no response yet"},
      // Pulsar's transactions, in the order of their path. The filter `transactional_id` takes "(0,5)".
      {"pulsar.txn.prepared", kNothing,
       "a Pulsar transaction coordinator has decided on a change and has not written it yet"},
      {"pulsar.txn.appended", kNothing, "the change is durable, and its client has no response yet"},
      {"pulsar.txn.markers.call", kCall,
       "the coordinator asks a topic's owner to end the transaction in a partition or a subscription"},
      {"pulsar.txn.marker.received", kNothing, "the owner is about to end the transaction there"},
      {"pulsar.txn.marker.appended", kNothing,
       "the marker is written to the partition, and the coordinator has no response yet"},
      {"pulsar.txn.acks.written", kNothing,
       "the subscription has durably applied or dropped its pending acknowledgements"},
      {"pulsar.txn.completing", kNothing,
       "the transaction has ended everywhere and is not recorded as complete yet"},
      // Requests to the schema registry. The filter `topic` names a subject.
      {"registry.request.received",
       FaultActions(FaultAction::answer, FaultAction::close, FaultAction::drop_request),
       "the schema registry has received a request and has not handled it yet"},
      {"registry.written",
       FaultActions(FaultAction::answer_after, FaultAction::close_after, FaultAction::drop_answer),
       "a change of the schema registry is durable, and its client has no response yet"},
      // Group coordinator, in the order of an operation that writes; filter by group or api.
      {"group.records.prepared", kNothing,
       "a group coordinator has prepared records and has not written them yet"},
      {"group.records.appended", kNothing, "the group's records are durable"},
      {"group.answer.before", kNothing, "the group coordinator is about to respond"},
      // Transactions, in the order of their path; filter by transactional_id, those of markers by topic.
      {"txn.prepared", kNothing,
       "a transaction coordinator has decided on a change and has not written it yet"},
      {"txn.appended", kNothing, "the change is durable, and the coordinator has not applied it yet"},
      {"txn.answer.before", kNothing, "the change is applied, and the coordinator is about to respond"},
      {"txn.verify.call", kCall, "a partition leader asks the coordinator to verify a transactional batch"},
      {"txn.verified", kNothing,
       "the leader has the coordinator's response and has not appended the batch yet"},
      {"txn.markers.call", kCall, "the coordinator asks a partition leader to write markers"},
      {"txn.marker.received", kNothing, "a partition leader is about to write a transaction marker"},
      {"txn.marker.appended", kNothing, "the marker is written, and the coordinator has no response yet"},
      {"txn.completing", kNothing,
       "all markers are written, and the transaction is not recorded as complete yet"},
      // Calls of the durable services.
      {"metadata.get", kCall, "a key of the storage's metadata is read", kShared},
      {"metadata.cas", kCall, "keys of the storage's metadata are written"},
      {"metadata.list", kCall, "keys of the storage's metadata are listed"},
      {"objects.put", kCall, "an object is written", kShared},
      {"objects.get", kCall, "an object is read", kShared},
      {"objects.head", kCall, "an object's size and checksum are read", kShared},
      {"objects.delete", kCall, "an object is deleted", kShared},
      {"objects.list", kCall, "objects are listed", kShared},
      // The controller and its brokers.
      {"controller.activation.snapshot", kNothing,
       "the controller chooses the brokers with which the cluster starts", kShared},
      {"controller.log.claim", kCall, "a controller claims the metadata log", kSingle},
      {"controller.log.read", kCall, "the controller reads the metadata log", kSingle},
      {"controller.record.append", kCall, "the controller appends to the metadata log"},
      {"controller.record.applied", kNothing, "the metadata change is durable and is not published yet"},
      {"controller.heartbeat", kCall, "a broker sends a heartbeat to the controller"},
      {"controller.registration", kCall, "a broker registers with the controller"},
      {"broker.metadata.apply", kNothing, "a broker is about to apply a metadata change"},
      // A quorum of controllers, in the order of the path. The filter `broker` takes a controller's id.
      {"controller.quorum.vote", kCall, "a controller asks another one for its pre-vote or its vote",
       kQuorum},
      {"controller.quorum.voted", kNothing, "a controller has stored its vote and has not responded yet",
       kQuorum},
      {"controller.quorum.elected", kNothing, "a controller has won an election and has told nobody yet",
       kQuorum},
      {"controller.quorum.begin", kCall, "the new leader announces its epoch to another controller", kQuorum},
      {"controller.quorum.fetch", kCall, "a controller fetches the metadata log from the leader", kQuorum},
      {"controller.quorum.appended", kNothing, "the leader has a metadata change that no follower has yet",
       kQuorum},
      {"controller.quorum.truncated", kNothing, "a follower has dropped entries that its leader lacks",
       kQuorum},
      {"controller.quorum.replicated", kNothing,
       "a follower has stored new entries and has not told its leader yet", kQuorum},
      // Share groups, at the leader of a partition; filter by group.
      {"share.acquired", kNothing, "records are locked for a member, and the response is not sent yet"},
      {"share.state.call", kCall, "a broker reads or writes the state of a share group at its coordinator"},
      {"share.acknowledged", kNothing, "acknowledgements are durable, and the response is not sent yet"},
      {"share.expired", kNothing, "locks have expired, and their release is not durable yet"},
      {"share.state.prepared", kNothing, "the share coordinator is about to append a change of state"},
      {"share.state.appended", kNothing,
       "the change is durable, and the share coordinator has not responded yet"},
  });
}();

// The point of that name, or null.
constexpr const FaultPoint* find_fault_point(std::string_view name) noexcept {
  for (const FaultPoint& point : kFaultPoints) {
    if (point.name == name) return &point;
  }
  return nullptr;
}

namespace fault_point_detail {
template <std::size_t kSize>
struct Name {
  char text[kSize];
  consteval Name(const char (&literal)[kSize]) {
    for (std::size_t i = 0; i < kSize; ++i) text[i] = literal[i];
  }
  constexpr std::string_view view() const { return {text, kSize - 1}; }
};
}  // namespace fault_point_detail

template <fault_point_detail::Name kName>
consteval const FaultPoint& operator""_point() {
  constexpr const FaultPoint* point = find_fault_point(kName.view());
  static_assert(point != nullptr, "kFaultPoints has no point of this name");
  return *point;
}

}  // namespace wt
