// What the runs of one Campaign have really done. A property calls run_with() once for each case and reads
// only the results that fail, so the tally is printed when the campaign ends.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/campaign/coverage.h"
#include "harness/check/history/findings.h"
#include "sim/cluster/json_fields.h"
#include "wavetank/campaign.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

inline constexpr std::string_view kNoRecordNote =
    "No record was written by a client, so nothing was shown about writes.";
inline constexpr std::string_view kLeftThreadsNote =
    "These threads have outlived the run that started them: ";

class RunTally {
 public:
  RunTally() = default;
  RunTally(const RunTally&) = delete;
  RunTally& operator=(const RunTally&) = delete;
  ~RunTally();

  // A run may be played in another process, so what its judge has left out travels in its details.
  static void put_omissions(const std::vector<wt::clients::Omission>& omissions,
                            wt::cluster::json::object& details);
  void count_omissions(const wt::cluster::json::object& details);
  // Returns a line for each reason, with the number of runs that had it, and some of their sentences below
  // it.
  std::string omissions_text() const;
  // These take the results of run() and of run_with().
  void add_search(const Result& result, bool prints_progress);
  void add_run(const Result& result, const wt::harness::calls::CoverageCounter& covered, std::uint64_t faults,
               bool prints_progress);
  void print_once(const std::string& note);

 private:
  struct Omitted {
    std::uint64_t runs = 0;
    std::set<std::string> sentences;
  };

  std::map<wt::clients::Gap, Omitted> omitted_;
  std::set<std::string> printed_;
  std::uint64_t judged_runs_ = 0;
  std::uint64_t runs_ = 0;
  std::uint64_t empty_runs_ = 0;
  std::uint64_t faults_ = 0;
  std::uint64_t fired_ = 0;
  wt::harness::calls::CoverageCounter covered_;
  bool has_failed_run_ = false;
  bool prints_progress_ = false;
};

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
