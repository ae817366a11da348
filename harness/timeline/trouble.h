// One sentence of a diagnosis, and its forms for texts and pages.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/cluster/json_fields.h"
#include "sim/kernel/time.h"

namespace wt::harness {

struct Trouble {
  // A diagnosis has this order, in which causes stand before their effects.
  enum class Kind : std::uint8_t { lost, leader, lso, fenced, group, subscription };
  Kind kind = Kind::lost;
  std::string text;
  std::vector<std::string> partitions{};  // such as "orders-1"
};

// How long a condition that healthy clusters pass through must have lasted to count as a trouble.
struct Patience {
  DurationNs held_ns = 0;       // an open transaction, a log that is being opened, a blocked subscription
  DurationNs rebalance_ns = 0;  // one rebalance
  DurationNs progress_ns = 0;   // a record that is neither committed nor acknowledged
};
// Kafka Streams commits every 30 s, and a new group waits 3 s for further members.
inline constexpr Patience kWhileRunning{5 * kSecond_ns, 10 * kSecond_ns, 35 * kSecond_ns};
// Whatever is unfinished may explain a failure, except that consumers commit only every 5 s.
inline constexpr Patience kAtTheEnd{0, 0, 6 * kSecond_ns};

// "12.4 s", "70 s", "15 min"
std::string rough_duration(DurationNs duration_ns);
// Returns the paragraph that opens the text below a failure, or nothing if there is no trouble.
std::string diagnosis_text(const std::vector<Trouble>& troubles);
// Returns the troubles as the live view and the report have them.
cluster::json::array describe_troubles(const std::vector<Trouble>& troubles);

}  // namespace wt::harness
