// Gives a run of a campaign the judge of scenarios.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/check/judge/exactly_once.h"
#include "harness/check/judge/judge.h"
#include "harness/search/player.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

class RunJudge {
 public:
  // The arguments must outlive it.
  RunJudge(wt::harness::Session& session, wt::clients::History& history,
           wt::harness::check::Witness& witness);
  ~RunJudge();
  RunJudge(const RunJudge&) = delete;
  RunJudge& operator=(const RunJudge&) = delete;

  void expect_exactly_once() noexcept { wants_exactly_once_ = true; }
  // Gives a run that has passed so far its failure, or notes on what was not judged. The judge outwaits the
  // longest timeout that a simulated client has been given.
  void judge(wt::harness::search::Played& played, wt::DurationNs longest_timeout_ns);

 private:
  void look();
  wt::harness::scenario::Judgement read_and_judge(wt::DurationNs longest_timeout_ns);
  void finish_exactly_once(wt::harness::scenario::Judgement& judgement);

  wt::harness::Session& session_;
  wt::cluster::Cluster& cluster_;
  wt::clients::History& history_;
  wt::harness::check::Witness& witness_;
  wt::harness::scenario::DeletionWatch deletions_;
  bool wants_exactly_once_ = false;
  std::size_t client_count_ = 0;
  bool has_raw_connection_ = false;
};

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
