// What one cluster has left of a test's run.
#pragma once

#include <filesystem>
#include <map>

#include "harness/search/names.h"
#include "harness/search/test_folder.h"
#include "harness/test_command/frameworks/test_report.h"

namespace wt::harness::launch {

class ClusterRun {
 public:
  std::string recording;
  std::string obstacle;  // Why it cannot have faults.
  std::map<std::size_t, std::uint64_t>
      fired;                          // The id of each fault's rule, by the fault's place in its trial.
  TimeNs first_count_ns = kNever_ns;  // The Unix time at which one of those rules began to count.
  bool has_lost_bootstrap = false;

  // replay() fills in these. Each window comes with the index of its first request.
  traffic::History history;
  std::vector<std::pair<search::FaultWindow, std::size_t>> windows;

  ClusterRun(const std::filesystem::path& files, std::size_t number);
  void replay();
  // Counts what at-least-once delivery permits: the records that a client without idempotence has stored
  // again, and the messages that Pulsar has delivered again on a new connection.
  std::int64_t legal_copies() const;
  // Returns the indexes of the lookups with which a client prepares an administrative request.
  std::set<std::size_t> administrative_lookups() const;
  // Whether a client has never sent a struck request's API again.
  bool has_given_up() const;
  // Whether the test had begun to read its result when its failure arose, with no fault since.
  bool has_read_result(const TestEnding& ending) const;
  // Whether a write was refused, and the test has gone on to read. `has_waited` says that the test has taken
  // longer than without faults.
  bool reads_after_refusal(const TestEnding& ending, bool has_waited) const;

 private:
  std::string_view moments_since_last_fault(const TestEnding& ending) const;
  bool has_consumer_from(std::size_t request) const;

  std::string moments_;  // See search::kMomentsFile.
};

}  // namespace wt::harness::launch
