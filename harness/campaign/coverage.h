// Counts the outcomes of calls and the expectations that the runs of a campaign have reached.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "harness/campaign/call_watch.h"
#include "sim/cluster/json_fields.h"
#include "wavetank/campaign.h"

namespace wt::harness::calls {

// A function may make the names of its checks from its data, so only the first ones are counted.
inline constexpr std::size_t kMaxCountedChecks = 1000;

class CoverageCounter {
 public:
  // A run may be played in another process, so what it has covered travels in its details.
  static void put(const OutcomeBits& outcomes, const std::set<std::string>& checks,
                  cluster::json::object& details);
  void count(const cluster::json::object& details);
  void add(const CoverageCounter& other);

  wavetank::sim::Coverage coverage() const;

 private:
  void count_check(const std::string& check, std::uint64_t runs);

  std::array<std::map<Outcome, std::uint64_t>, kCalls.size()> calls_;
  std::map<std::string, std::uint64_t> checks_;
};

// Returns a table of the calls and a line of the expectations, or nothing if there are neither.
std::string coverage_text(const wavetank::sim::Coverage& coverage);

}  // namespace wt::harness::calls
