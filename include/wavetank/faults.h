// The faults that a campaign tries and that a Cluster can inject. Programs include wavetank/cluster.h, not
// this header.
#pragma once

#include <cstdint>
#include <ostream>
#include <string>

#include "wavetank/types.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

// One fault at one occurrence. Its name is all that it needs, as reports print it and `--only` takes it:
//
//   campaign.run_with(pay, {{"lose response to EndTxn #1"}, {"cluster: crash at txn.markers.call #2"}});
//
// Campaign::faults also fills in the parts of each fault that is a single rule, so that a list can be
// filtered. Faults with the same name are equal.
struct WAVETANK_API Fault {
  std::string point{};  // Without an action this is the name, with or without its number.
  std::string action{};
  std::uint64_t nth = 1;      // The occurrences count from 1.
  std::string api{};          // Only requests of this Kafka API or Pulsar command count as occurrences.
  std::string error{};        // An action that responds gives this error, or else a retriable one.
  std::int64_t delay_ms = 0;  // The action waits so long. With 0, the action `delay` takes 3 s.
  // It comes from Campaign::faults or draw_faults(), so a run with another input need not reach it.
  bool is_drawn = false;

  std::string name() const;  // "lose response to EndTxn #1"
};

// Returns the C++ code that Campaign::run_with and Cluster::inject accept.
WAVETANK_API std::string to_string(const Fault& fault);
inline std::ostream& operator<<(std::ostream& out, const Fault& fault) {
  return out << to_string(fault);
}
inline bool operator==(const Fault& one, const Fault& other) {
  return one.name() == other.name();
}
inline bool operator!=(const Fault& one, const Fault& other) {
  return !(one == other);
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
