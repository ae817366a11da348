// Holds each move of a log start against the requests and settings that came before it. Every other check
// excuses what is below a log start.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/check/witness/append_log.h"

namespace wt::harness::check {

// A negative value is no limit.
inline void lower_limit(std::optional<std::int64_t>& limit, std::int64_t value) {
  if (value >= 0) limit = std::min(limit.value_or(value), value);
}

class RetentionWatch {
 public:
  using Place = clients::History::Place;

  // What a setting has permitted stays permitted, because a broker may not have heard of its change. A
  // negative value is no limit.
  void see_limits(const std::string& topic, std::int64_t time_ms, std::int64_t size_bytes);
  // These limits apply only to what see_release() has released.
  void see_pulsar_limits(const std::string& topic, std::int64_t time_ms, std::int64_t size_bytes);
  // No subscription holds an entry before this ordinal.
  void see_release(const broker::PartitionIdentity& partition, std::int64_t ordinal);
  // With the offset -1, a later see_resolved_end() says how far the deletion goes.
  void see_deletion(const Place& place, std::int64_t offset);
  void withdraw_deletion(const Place& place, std::int64_t offset);
  void see_resolved_end(const Place& place, std::int64_t high_watermark);
  void see_trim(const broker::Partition& leader, clients::History::Moment now);
  void forget(const std::string& topic) { permissions_.erase(topic); }

  void check(const clients::History& history, const clients::Audit& audit, const AppendLog& appends,
             clients::Findings& findings) const;

 private:
  struct Limits {
    std::optional<std::int64_t> time_ms;
    std::optional<std::int64_t> size_bytes;
  };
  struct Permission {
    Limits limits;
    Limits pulsar_limits;
    std::map<std::int32_t, std::int64_t> releases;                  // Their highest ordinals, by partition.
    std::map<std::int32_t, std::multiset<std::int64_t>> deletions;  // Their offsets, by partition.
  };
  struct Trim {
    clients::History::Moment at = 0;
    Uuid topic_id;
    std::int64_t time_ms = 0;
    std::int64_t start = 0;
    std::int64_t end = 0;
    std::int64_t deleted_before = 0;
    Limits limits;
    Limits pulsar_limits;
    std::int64_t released_ordinal = 0;

    bool may_take(const Append& append, std::int64_t offset, std::int64_t record_bytes) const;
  };

  std::map<std::string, Permission> permissions_;
  std::map<Place, std::vector<Trim>> trims_;
};

}  // namespace wt::harness::check
