// Gives a run of a campaign the judge of scenarios. It sees the function's commands as that sees steps.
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
  // The session must outlive it.
  RunJudge(wt::harness::Session& session, wt::clients::History& history);
  ~RunJudge() { stop_watching(); }
  RunJudge(const RunJudge&) = delete;
  RunJudge& operator=(const RunJudge&) = delete;

  void expect_exactly_once() noexcept { wants_exactly_once_ = true; }
  // Records or changes come from somebody whom the history does not know.
  void note_strangers() noexcept { has_strangers_ = true; }
  // Gives a run that has passed so far its failure, or notes on what was not judged.
  void judge(wt::harness::search::Played& played);

 private:
  struct Call {
    wt::cluster::json::object request;
    wt::clients::History::Moment begun = 0;
    std::uint64_t operation = 0;
  };

  void stop_watching();
  void see(std::string_view request);
  void see_response(std::string_view response);
  void take_responses();
  void note_permission(const wt::cluster::json::object& call);
  std::vector<wt::harness::scenario::Waiver> waivers() const;
  bool has_records() const;
  wt::harness::scenario::Judgement read_and_judge();
  void judge_deleted_topics(wt::harness::scenario::Judgement& judgement);

  wt::harness::Session& session_;
  wt::cluster::Cluster& cluster_;
  wt::clients::History& history_;
  wt::harness::scenario::Witness witness_;
  wt::harness::scenario::DeletionWatch deletions_;
  std::set<std::string> raw_topics_;  // A raw request has written to these or deleted them.
  std::optional<Call> current_;
  std::vector<Call> pending_;
  bool wants_exactly_once_ = false;
  bool has_strangers_ = false;
  std::set<std::string> damaged_topics_;
  bool is_administered_ = false;
  bool has_admin_deletions_ = false;
  bool has_late_requests_ = false;
  bool has_unsafe_configs_ = false;
};

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
