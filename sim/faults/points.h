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
}  // namespace fault_point_detail

inline constexpr auto kFaultPoints = [] {
  using namespace fault_point_detail;
  return std::to_array<FaultPoint>({
      // Appending to a stream, in the order of the path.
      {"append.admitted", kRefusal, "an append came to the log; nothing is checked in its turn yet"},
      {"append.lane.entered", kRefusal, "it is this append's turn"},
      {"append.wal.before", kRefusal, "its place is fixed; no byte is written"},
      {"append.wal.durable", kRefusal, "its bytes are durable; nothing refers to them"},
      {"append.protected", kRefusal, "its bytes are safe from being collected"},
      {"append.intent.written", kRefusal, "the intent to commit is durable"},
      {"append.head.before", kRefusal,
       "the log's head is about to move: the last moment at which nothing has "
       "happened for readers"},
      {"append.head.committed", kNothing, "the records are in the log; nobody was told"},
      {"append.index.written", kNothing, "the index covers them as well"},
      {"append.recovery.started", kNothing,
       "the answer about the head was lost; the outcome is being found out"},
      {"append.recovery.resolved", kNothing, "the outcome is known"},
      // Opening a partition as its leader, in the order of the path.
      {"open.binding.resolved", kNothing, "a new leader has found the partition's log"},
      {"open.session.acquired", kNothing, "it has fenced the former leader"},
      {"open.head.read", kNothing, "it has settled what the former leader left behind"},
      {"open.tail.replayed", kNothing, "it knows the log's producers, epochs and times"},
      {"open.writable", kNothing, "it is about to take requests"},
      {"broker.derived.before", kNothing, "records are in the log; LEO has moved, HW and LSO have not"},
      // Compacting a log, in the order of the path.
      {"clean.started", kNothing, "a log is about to be compacted; nothing is written"},
      {"clean.copied", kNothing, "what stays of it is written beside it; the log is as it was"},
      {"clean.activated", kNothing,
       "it has taken the place of what it was made from; nothing of that is freed"},
      // Requests of Kafka clients; filter by api.
      {"kafka.request.received", kRequest | kOnSender, "any request came in; nothing is done yet"},
      {"kafka.request.answered", kRequest | kOnSender, "any request's work is done; its answer is not sent"},
      {"kafka.sasl.authenticated", FaultActions(FaultAction::answer, FaultAction::close),
       "a client has proved who it is, and is not told yet"},
      {"kafka.produce.received", kRequest,
       "the records of one partition of a Produce are about to be appended"},
      {"kafka.produce.appended", kRequest, "the records of one partition of a Produce are appended"},
      // Commands of Pulsar clients; filter by connection.
      {"pulsar.command.received", FaultActions(FaultAction::drop_request, FaultAction::close) | kOnProcess,
       "any command came in; nothing is done yet"},
      {"pulsar.publish.appended", FaultActions(FaultAction::drop_answer),
       "a producer's message is in the log; the producer is not told yet"},
      {"pulsar.ack.written", FaultActions(FaultAction::drop_answer),
       "a consumer's acknowledgements are durable; the consumer is not told yet"},
      {"pulsar.schema.checked", kNothing, "a client's schema has passed the checks and is not stored yet"},
      {"pulsar.schema.stored", kNothing,
       "a new schema version is durable, and its client has no response yet"},
      // Requests to the schema registry. The filter `topic` names a subject.
      {"registry.request.received",
       FaultActions(FaultAction::answer, FaultAction::close, FaultAction::drop_request),
       "the schema registry has received a request and has not handled it yet"},
      {"registry.written",
       FaultActions(FaultAction::answer_after, FaultAction::close_after, FaultAction::drop_answer),
       "a change of the schema registry is durable, and its client has no response yet"},
      // Group coordinator, in the order of an operation that writes; filter by group or api.
      {"group.records.prepared", kNothing, "a group has decided; its records are not written"},
      {"group.records.appended", kNothing, "its records are durable"},
      {"group.answer.before", kNothing, "its members are about to be answered"},
      // Transactions, in the order of their path; filter by transactional_id, those of markers by topic.
      {"txn.prepared", kNothing, "a change of a transaction is decided; its record is not written"},
      {"txn.appended", kNothing, "the record is durable; the coordinator does not know it yet"},
      {"txn.answer.before", kNothing, "the change is made; its client is about to be answered"},
      {"txn.verify.call", kCall,
       "a broker with records of a transaction asks its coordinator whether they belong there"},
      {"txn.verified", kNothing, "it has the answer; the records are not appended"},
      {"txn.markers.call", kCall, "the coordinator tells a broker to end a transaction in its partitions"},
      {"txn.marker.received", kNothing, "a partition is about to get the marker that ends a transaction"},
      {"txn.marker.appended", kNothing, "the marker is in the partition; the coordinator was not told"},
      {"txn.completing", kNothing,
       "all partitions have their marker; that the transaction is over is not written"},
      // Calls of the durable services.
      {"metadata.get", kCall, "a key of the storage's metadata is read"},
      {"metadata.cas", kCall, "keys of the storage's metadata are written"},
      {"metadata.list", kCall, "keys of the storage's metadata are listed"},
      {"objects.put", kCall, "an object is written"},
      {"objects.get", kCall, "an object is read"},
      {"objects.head", kCall, "an object's size and checksum are asked"},
      {"objects.delete", kCall, "an object is deleted"},
      {"objects.list", kCall, "objects are listed"},
      // The controller and its brokers.
      {"controller.activation.snapshot", kNothing,
       "the controller decides with which brokers the cluster begins"},
      {"controller.log.claim", kCall, "a controller claims the metadata log"},
      {"controller.log.read", kCall, "it reads the log"},
      {"controller.record.append", kCall, "it writes a decision to the log"},
      {"controller.record.applied", kNothing, "the decision is durable; nobody was told"},
      {"controller.heartbeat", kCall, "a broker tells the controller that it lives"},
      {"controller.registration", kCall, "a broker registers with the controller"},
      {"broker.metadata.apply", kNothing, "a broker is about to apply a decision of the controller"},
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
