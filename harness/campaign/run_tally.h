// What the runs of one Campaign have really done. A property calls run_with() once for each case and reads
// only the results that fail, so the tally is printed when the campaign ends.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>

#include "wavetank/campaign.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

inline constexpr std::string_view kNoRecordNote =
    "No record was written by a client, so nothing was shown about writes.";
inline constexpr std::string_view kNoAddressNote =
    "The function has asked for an address, but a campaign's cluster has no sockets, so no real client has "
    "connected. Use simulated clients or a sim::Process.";
inline constexpr std::string_view kAdministeredNote =
    "A run was judged only in part, because a request to Pulsar's admin API may have removed messages or "
    "moved subscriptions. The models of records, offsets, positions, responses and schemas were off.";
inline constexpr std::string_view kUnjudgedNote =
    "The broker's guarantees were not checked in a run, because ";

class RunTally {
 public:
  RunTally() = default;
  RunTally(const RunTally&) = delete;
  RunTally& operator=(const RunTally&) = delete;
  ~RunTally();

  // These take the results of run() and of run_with().
  void add_search(const Result& result);
  void add_run(const Result& result, std::uint64_t faults, bool prints_progress);

 private:
  // Prints the first note that begins so.
  void print_once(const Result& result, std::string_view start);

  std::set<std::string_view> printed_;
  std::uint64_t runs_ = 0;
  std::uint64_t empty_runs_ = 0;
  std::uint64_t faults_ = 0;
  std::uint64_t fired_ = 0;
  bool prints_progress_ = false;
};

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
