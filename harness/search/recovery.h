// How a run proves that its services still work where held_input.h cannot. After everything that is compared,
// each partition of the input gets a copy of its last record, and a front gets one of the test's calls again.
// The services must then show every sign of work that they show for these in all runs without faults.
// A front must also take the retry of the calls that have failed to the end.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/process/services/call.h"

namespace wt::harness::search {

struct Sign {
  // In the order of the work, so that the first missing sign is the nearest to the cause.
  enum class Kind : std::uint8_t { response, delivery, peer_write, topic_write, commit, response_to_retry };

  Kind kind = Kind::response;
  std::string service{};
  std::string subject{};  // "POST /orders", "invoices" or "orders-0"
  int status_class = 0;   // of a response: 2 for 2xx
  friend auto operator<=>(const Sign&, const Sign&) = default;

  // "billing does not commit orders-0"
  std::string absence() const {
    if (kind == Kind::response || kind == Kind::response_to_retry)
      return subject + " gets a server error or no response";
    if (kind == Kind::delivery) return service + " receives no record";
    if (kind == Kind::peer_write) return service + " writes nothing to its peers";
    return kind == Kind::topic_write ? "nothing is written to " + subject
                                     : service + " does not commit " + subject;
  }
};

struct RecoveryTest {
  std::vector<std::string> inputs{};
  std::set<std::string> outputs{};
  std::optional<process::Call> call{};
  std::optional<std::set<Sign>> signs{};  // The runs without faults have yet to show them.
  std::set<std::string> retriable{};      // Without faults, a call of these names can be made twice.

  bool has_work() const { return !inputs.empty() || call; }
};

}  // namespace wt::harness::search
