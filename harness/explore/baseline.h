// What two runs without faults teach about one cluster: the roles, the places for faults, and the output that
// every other run must also produce.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/explore/command_output.h"
#include "harness/explore/output_comparison.h"
#include "harness/explore/roles.h"

namespace wt::harness::explore {

// A kind of request that only the service sends. The names are the filters of a rule; a name that differs
// between runs is left empty.
struct Site {
  bool pulsar = false;
  std::string api;
  std::string client_id;
  std::string topic;
  std::string group;
  std::string transactional_id;
  friend bool operator==(const Site&, const Site&) = default;

  bool matches(const ClientRequest& request) const;
};

struct SiteUse {
  Site site;
  std::uint64_t count = 0;   // the lower count of the two runs
  bool restartable = false;  // Its process can be killed and started again.
  bool wants_receipt = false;
  int main_pid = 0;     // of its service in the first run
  int generations = 0;  // from its process up to that one
  // It is the Fetch of a consumer that starts at the earliest offset and commits outside transactions.
  bool can_rewind = false;
};

struct Baseline {
  Roles roles;
  std::vector<SiteUse> sites;
  std::map<std::string, ExpectedOutput> outputs;
  std::map<std::string, std::size_t> inputs;  // how many different records the service received, by topic
  std::set<std::string> committed_inputs;     // those of them that it commits or acknowledges
  std::set<std::string> group_inputs;         // those of them that it reads as a member of a consumer group
  bool commits_late = false;  // Such a member commits nothing while it works, as with automatic commits.
  std::optional<CheckOutput> check;
  std::map<std::string, std::size_t> record_counts;  // the higher count of the two runs, for every topic
  std::vector<std::string> topic_patterns;  // for topics that have another name in each run: "orders-*"
  std::set<std::string> fixed_topics;
  std::map<std::string, TopicReplication> replication;  // It is empty unless the log is replicated.
  bool frozen_clock = false;
  bool has_aborted_read = false;  // It happens without faults too, so no fault is to blame.
  bool has_foreign_commit = false;
  std::vector<std::string> warnings;
  std::vector<std::string> limits;  // what cannot be tried or judged, as sentences
};

Baseline learn(History first, History second, const RoleOverrides& overrides = {},
               std::optional<CheckOutput> check = std::nullopt);

// Replaces the names of topics that differ from run to run with their patterns.
void generalize_topics(const Baseline& baseline, History& history);

}  // namespace wt::harness::explore
