// The typed events from which a checker learns what has happened inside a cluster. Kernel::observer() is null
// unless a run is judged. An observer changes nothing, so a run takes the same course without one.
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
struct RequestContext;
}
namespace pulsar {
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

class Observer {
 public:
  Observer() = default;
  Observer(const Observer&) = delete;
  Observer& operator=(const Observer&) = delete;
  virtual ~Observer() = default;

  // A simulated producer sends the batch that begins with this Write::send of its history.
  virtual void on_kafka_send(std::uint32_t send, std::uint64_t connection, std::int32_t correlation_id) = 0;
  virtual void on_pulsar_send(std::uint32_t send, const Slice& entry) = 0;

  // A request is about to be handled. A Produce on the fast path is not reported.
  virtual void on_kafka_request(const kafka::RequestContext& request) = 0;
  // Only the commands of real clients are reported.
  virtual void on_pulsar_command(const pulsar::CommandSubject& subject, const pulsar::Frame& frame) = 0;
  // These return a number for on_response(), which is not called if the server dies first.
  virtual std::size_t on_registry_request(const http::Request& request, std::string_view subject) = 0;
  virtual std::size_t on_schema_deletion(std::string_view topic) = 0;
  virtual void on_response(std::size_t request, const http::Response& response) = 0;

  // A leader hands an entry with its position to its log, which may or may not commit it.
  virtual void on_append(const broker::Partition& leader, const formats::Entry& entry,
                         const broker::AdmissionOptions& sender) = 0;
  // The leader tells a writer that so many entries from this offset on are stored.
  virtual void on_stored(const broker::Partition& leader, std::int64_t offset, std::size_t entries) = 0;
  // The start of a leader's log has moved, or a leader has opened a log that does not start at 0.
  virtual void on_trim(const broker::Partition& leader) = 0;

  virtual void on_topic_deletion(const controller::DeleteTopics& request) = 0;
  // The metadata log commits a change, of which no broker has heard yet.
  virtual void on_metadata(const controller::MetadataImage& before, const controller::MetadataImage& now) = 0;
  virtual void on_fault(const FaultSite& site, const FaultDecision& fault) = 0;
  virtual void on_intervention(const Intervention& intervention) = 0;
};

inline void observe(const Kernel& kernel, const Intervention& intervention) {
  if (Observer* const observer = kernel.observer()) observer->on_intervention(intervention);
}

inline void observe_deletion(const Kernel& kernel, const controller::DeleteTopics& request) {
  if (Observer* const observer = kernel.observer()) observer->on_topic_deletion(request);
}

}  // namespace wt
