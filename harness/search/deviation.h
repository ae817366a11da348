// Where the timeline of a run leaves that of the run without faults. It explains a verdict, and decides none.
#pragma once

#include "harness/search/run_timeline.h"

namespace wt::harness::search {

struct Deviation {
  static constexpr std::size_t kNowhere = SIZE_MAX;
  enum class Concern : std::uint8_t { unknown, affected_record, other_record };

  RunTimeline run;  // The first step that differs has a remark.
  RunTimeline usual;
  // These are indexes into `run`.
  std::size_t fault = kNowhere;
  std::size_t difference = kNowhere;
  std::vector<std::size_t> unusual_output{};
  std::vector<Concern> concerns{};
  std::vector<std::size_t> counterparts{};  // in `usual`, of each event of `run`
  std::vector<bool> is_routine{};           // a poll, or a step of every start
  // The names of the writes that took effect less often and more often than without faults.
  std::vector<std::string> lacking{};
  std::vector<std::string> repeated{};
  std::set<std::string> with_other_result{};
};

// Without a baseline, nothing differs.
Deviation deviation_of(const History& history, const Baseline* baseline, const Verdict& verdict);

}  // namespace wt::harness::search
