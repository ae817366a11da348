// The faults that are tried, in the order in which they are most likely to find something.
#pragma once

#include <string>
#include <vector>

#include "harness/explore/baseline.h"
#include "harness/explore/json_access.h"

namespace wt::harness::explore {

enum class FaultKind : std::uint8_t {
  kill_before,
  kill_after,
  stall_and_kill,  // The request waits for longer than the interval of automatic commits, and then the kill
                   // follows.
  deliver_twice,   // The consumer is made to read its input again from the start.
  refused,         // an error that the client does not retry; it stands for retries that are used up
  evict,
  fence,
  zombie,
  slow,
  retriable,
  lost_response,
  lost_request,
  crash,  // of the leader or coordinator that has the request
  // These need a replicated log, and replication_fault.h carries them out.
  lagging_followers,
  power_failure,
  unclean_election,
};
inline bool is_replication_fault(FaultKind kind) {
  return kind >= FaultKind::lagging_followers;
}

struct PlannedFault {
  FaultKind kind = FaultKind::retriable;
  Site site;
  std::uint64_t nth = 1;
  bool restartable = false;
  bool delays = true;  // A frozen clock would never end a delay.
  int main_pid = 0;    // These two are those of its SiteUse.
  int generations = 0;
};

// The faults of one run: one, or a pair.
struct Trial {
  std::size_t cluster = 0;  // among the clusters of the run that clients use
  std::vector<PlannedFault> faults;
  std::string name;  // "kill before Produce invoices by billing #1"

  bool has(FaultKind kind) const;
  bool kills() const;
  bool fails_broker() const;
};

bool has_faults(const std::string& api);
bool changes_state(const std::string& api);
std::string site_name(const Site& site);

// `baselines` has an entry for each cluster. Pairs come after all single faults.
std::vector<Trial> plan_trials(const std::vector<Baseline>& baselines, bool pairs);
// The trial of that name, in which the numbers after '#' are free.
StatusOr<Trial> find_trial(const std::vector<Baseline>& baselines, const std::string& name);
// Returns a trial that kills the same service before it has received or written anything, if there is one.
std::optional<Trial> harmless_kill(const Baseline& baseline, const Trial& trial);
// It does not depend on the rest of the plan, which may differ a little between machines.
std::uint64_t shard_of(const Trial& trial, std::uint64_t shards);

// The body for POST /v1/rules.
json::object rule_of(const PlannedFault& fault);
// The rule that a run starts with. It differs from rule_of() where the agent arms that one later.
json::object first_rule_of(const PlannedFault& fault);
// What a test must do besides arming the rule, as sentences. It is empty when the rule does everything.
std::string steps_after_rule(const PlannedFault& fault);

}  // namespace wt::harness::explore
