// A Fetch names no group, so it is matched with the OffsetFetch that the same client id has sent just before.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/kafka/events.h"
#include "sim/kernel/time.h"

namespace wt::cluster::deliveries {

class OffsetLookups {
 public:
  struct Lookup {
    std::string group;
    std::int64_t commit = -1;
    TimeNs time_ns = 0;
    std::vector<std::string> rivals{};  // the groups that fit, if there are several
  };

  void add(const events::OffsetLookup& lookup, TimeNs now_ns);
  // Returns the OffsetFetch from which the Fetch follows. Its group is empty if several fit.
  std::optional<Lookup> take(const events::FetchedRange& fetch, TimeNs now_ns);
  // The group's consumer has asked again after a rebalance, and goes on where it was.
  void drop(const events::FetchedRange& fetch, std::string_view group);
  void clear() { lookups_.clear(); }

 private:
  // By subject_key() and the hash of the client id.
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::vector<Lookup>> lookups_;
};

}  // namespace wt::cluster::deliveries
