// The commits and acknowledgements that their client has sent, and that a fault has kept from taking effect.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "harness/core/diagnosis/trouble_history.h"
#include "sim/faults/events.h"
#include "sim/kafka/events.h"
#include "sim/network/events.h"

namespace wt::harness::diagnosis {

// What a rule has done to a request that had yet to take effect.
struct Strike {
  std::string clause;     // "a fault rule dropped an acknowledgement at 1.2 s"
  bool is_final = false;  // Otherwise the request may still be handled.
};
// Returns nothing if the rule lets the request take effect at once.
std::optional<Strike> strike_on(const events::FaultHit& hit, std::string_view request, const Kernel& kernel);

// Follows the offset commits of Kafka's groups, and the acknowledgements of its share groups.
// SubscriptionFlows does that for Pulsar.
class CutOffCommits final : public Observer, Context {
 public:
  struct CutOff {
    std::int64_t offset = 0;  // The group would be there.
    std::string clause;
    TimeNs time_ns = 0;
    bool is_by_fault = false;  // Otherwise the response had an error, whose cause is not known here.
  };

  explicit CutOffCommits(const Context& context) : Context(context) {}

  // Returns null unless the group's latest commit was cut off, and would have taken it beyond `offset`.
  // `partition` is a subject_key().
  const CutOff* beyond(const std::string& group, std::uint64_t partition, std::int64_t offset) const;
  void forget() { cut_offs_.clear(); }

  void on_kafka_arrival(const events::KafkaArrival& event) override;
  void on_kafka_response(const events::KafkaResponse& event) override;
  void on_fault_hit(const events::FaultHit& hit) override;
  void on_process_change(const events::ProcessChange& change) override;
  void on_connection_end(const events::ConnectionEnd& end) override { open_.erase(end.connection); }

 private:
  // A commit that has no response yet.
  struct Open {
    std::uint64_t group = 0;  // the hash of its id
    ProcessId server = 0;
    bool is_of_share_group = false;
    std::map<std::uint64_t, std::int64_t> offsets{};  // by subject_key()

    std::string text(std::int64_t offset) const;
  };

  static Open commit_of(const kafka::RequestContext& request);

  // By connection, because a broker handles one request of each at a time.
  std::map<std::uint64_t, Open> open_;
  std::map<std::pair<std::uint64_t, std::uint64_t>, CutOff> cut_offs_;  // by subject_key() and group
};

}  // namespace wt::harness::diagnosis
