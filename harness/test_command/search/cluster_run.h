// What one cluster has left of a test's run.
#pragma once

#include <filesystem>
#include <map>

#include "harness/search/names.h"
#include "harness/search/test_folder.h"

namespace wt::harness::launch {

struct ClusterRun {
  std::string recording;
  std::string obstacle;  // Why it cannot have faults.
  std::map<std::size_t, std::uint64_t>
      fired;  // The id of each fault's rule, by the fault's place in its trial.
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
};

}  // namespace wt::harness::launch
