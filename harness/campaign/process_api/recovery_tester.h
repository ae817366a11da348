// Gives the services of a settled run more input, and watches for signs of work. See search/recovery.h.
#pragma once

#include "harness/campaign/campaign_run.h"
#include "harness/process/supervisor/supervisor.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

class RecoveryTester {
 public:
  RecoveryTester(RunImpl& run, const search::RecoveryTest& test,
                 const std::optional<search::TestRun>& test_run);
  RecoveryTester(const RecoveryTester&) = delete;
  RecoveryTester& operator=(const RecoveryTester&) = delete;
  ~RecoveryTester();

  // Returns the signs that the services show before they are quiet again.
  std::set<search::Sign> learn();
  // Returns the first of the test's signs that stays away, if any does.
  std::optional<search::Sign> find_missing_sign();
  // What the services were given, for the timeline.
  const std::vector<search::ClusterEvent>& events() const { return events_; }

 private:
  // Each of these grows with the work. A partition's commit counts only once it has passed the copy.
  using Counts = std::map<search::Sign, std::int64_t>;

  bool attempt(wt::DurationNs patience_ns);
  bool load_copies();
  void call_front(const wt::harness::process::Call& call);
  bool gets_response(const wt::harness::process::Call& call);
  std::optional<search::Sign> retry_failed_calls();
  int status_of_call() const;
  Counts counts() const;
  void add_commits(const wt::harness::process::Instance& instance, Counts& counts) const;
  void note_signs(const Counts& before);
  bool has_all_signs() const;

  RunImpl& run_;
  const search::RecoveryTest& test_;
  wt::harness::process::Supervisor& supervisor_;
  wt::harness::process::Endpoint caller_{.service_name = "the test"};
  std::map<std::pair<std::string, int>, std::int64_t> copies_;  // their offsets
  std::set<search::Sign> signs_;
  // The calls of this run that change something and can be made again, by name.
  std::map<std::string, std::vector<const wt::harness::process::Call*>> calls_;
  std::vector<search::ClusterEvent> events_;
};

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
