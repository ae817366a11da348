// The typed events from which a checker and the diagnosis learn what has happened inside a cluster. An
// observer changes nothing, so a run takes the same course without one. sim/faults/observation.h attaches it.
#pragma once

#include <cstdint>
#include <string_view>

#include "sim/kernel/kernel.h"

namespace wt {

class Slice;
struct FaultDecision;
struct FaultSite;
namespace broker {
class Partition;
class ProducerStates;
struct AdmissionOptions;
}  // namespace broker
namespace controller {
class MetadataImage;
struct DeleteTopics;
}  // namespace controller
namespace formats {
struct Entry;
}
namespace http {
struct Request;
struct Response;
}  // namespace http
namespace kafka {
struct Reply;
struct RequestContext;
}  // namespace kafka
namespace pulsar {
class Subscription;
struct CommandSubject;
struct Frame;
}  // namespace pulsar

// What a command, a loaded file, Pulsar's admin API or a policy is about to do. It is reported where it is
// asked for, so that a checker can hold the effect against it.
struct Intervention {
  enum class Kind : std::uint8_t {
    delete_records,  // `number` is the first offset that stays, or -1 for the high watermark.
    resolve_end,     // `number` is the high watermark at which such a deletion runs.
    elect_uncleanly,
    damage,
    stall,              // A link or a broker holds messages back.
    set_offset,         // `name` is the group.
    move_subscription,  // `name` is the subscription, or empty for all of them.
    replace_copy,       // Pulsar's compaction activates a copy.
    copy_replaced,
    change_schemas,  // The versions of a Pulsar topic change without a client.
    load_registry,   // `name` is the subject, or empty for a setting.
    reset,           // `number` is the same in both events of one reset.
    reset_done,
  };
  Kind kind = Kind::stall;
  std::string_view topic{};
  std::int32_t partition = -1;
  std::int64_t number = 0;
  std::string_view name{};
};

// Something other than an acknowledgement is about to change where a Pulsar subscription goes on.
struct CursorMove {
  enum class Cause : std::uint8_t {
    seek,  // of one of its consumers
    admin_reset,
    admin_skip,
    admin_expiry,
    time_to_live,
    trim,        // The start of the log has passed it.
    inactivity,  // The subscription itself expires, so `to` means nothing.
  };
  Cause cause = Cause::seek;
  std::int64_t to = 0;  // an ordinal
};

// An observer overrides the events that it needs.
class Observer {
 public:
  Observer() = default;
  Observer(const Observer&) = delete;
  Observer& operator=(const Observer&) = delete;
  virtual ~Observer() = default;

  // A simulated producer sends the batch that begins with this Write::send of its history.
  virtual void on_kafka_send(std::uint32_t /*send*/, std::uint64_t /*connection*/,
                             std::int32_t /*correlation_id*/) {}
  virtual void on_pulsar_send(std::uint32_t /*send*/, const Slice& /*entry*/) {}

  // A Produce on the fast path has none of the next four events. No rule has seen the request yet.
  virtual void on_kafka_arrival(const kafka::RequestContext& /*request*/) {}
  // A request is about to be handled.
  virtual void on_kafka_request(const kafka::RequestContext& /*request*/) {}
  // The handler has made this response, which a rule may still lose or change.
  virtual void on_kafka_result(const kafka::RequestContext& /*request*/, const kafka::Reply& /*reply*/) {}
  // The response leaves over an open connection, as the rules have left it.
  virtual void on_kafka_response(const kafka::RequestContext& /*request*/, const kafka::Reply& /*reply*/) {}
  // Only the commands of real clients are reported, apart from the frequent SEND, ACK and FLOW.
  virtual void on_pulsar_command(const pulsar::CommandSubject& /*subject*/, const pulsar::Frame& /*frame*/) {}
  // A command of any client is about to be handled.
  virtual void on_pulsar_request(std::uint64_t /*connection*/, const pulsar::Frame& /*frame*/) {}
  // The broker has made a frame, which a rule may still lose or change. `head` has its sizes and its command.
  virtual void on_pulsar_result(std::uint64_t /*connection*/, const Slice& /*head*/) {}
  // These return a number for on_response(), which is not called if the server dies first.
  virtual std::size_t on_registry_request(const http::Request& /*request*/, std::string_view /*subject*/) {
    return 0;
  }
  virtual std::size_t on_schema_deletion(std::string_view /*topic*/) { return 0; }
  virtual void on_response(std::size_t /*request*/, const http::Response& /*response*/) {}

  // A leader hands an entry with its position to its log, which may or may not commit it.
  virtual void on_append(const broker::Partition& /*leader*/, const formats::Entry& /*entry*/,
                         const broker::AdmissionOptions& /*sender*/) {}
  // The leader tells a writer that so many entries from this offset on are stored.
  virtual void on_stored(const broker::Partition& /*leader*/, std::int64_t /*offset*/,
                         std::size_t /*entries*/) {}
  // The start of a leader's log has moved, or a leader has opened a log that does not start at 0.
  virtual void on_trim(const broker::Partition& /*leader*/) {}
  // A leader refuses a batch for its sequence number.
  virtual void on_out_of_order(const broker::Partition& /*leader*/, const formats::Entry& /*batch*/,
                               const broker::AdmissionOptions& /*sender*/) {}
  // A restarted broker has loaded a replicated log, without what it knew of these producers' deleted records.
  virtual void on_restart(const broker::Partition& /*replica*/, const broker::ProducerStates& /*forgotten*/) {
  }

  // A coordinator is about to delete a committed offset, because its retention is over.
  virtual void on_offset_expiry(std::string_view /*group*/, std::string_view /*topic*/,
                                std::int32_t /*partition*/, std::int64_t /*offset*/) {}
  virtual void on_cursor_move(const broker::Partition& /*leader*/,
                              const pulsar::Subscription& /*subscription*/, const CursorMove& /*move*/) {}
  // An entry leaves for a consumer with this redelivery count.
  virtual void on_delivery(const broker::Partition& /*leader*/, const pulsar::Subscription& /*subscription*/,
                           std::int64_t /*ordinal*/, std::uint32_t /*redeliveries*/) {}

  virtual void on_topic_deletion(const controller::DeleteTopics& /*request*/) {}
  // The metadata log commits a change, of which no broker has heard yet.
  virtual void on_metadata(const controller::MetadataImage& /*before*/,
                           const controller::MetadataImage& /*now*/) {}
  virtual void on_fault(const FaultSite& /*site*/, const FaultDecision& /*fault*/) {}
  virtual void on_intervention(const Intervention& /*intervention*/) {}
};

inline void observe(const Kernel& kernel, const Intervention& intervention) {
  if (Observer* const observer = kernel.observer()) observer->on_intervention(intervention);
}

inline void observe_deletion(const Kernel& kernel, const controller::DeleteTopics& request) {
  if (Observer* const observer = kernel.observer()) observer->on_topic_deletion(request);
}

}  // namespace wt
