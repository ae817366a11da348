// The result of an exploration, as text for people, as JSON, and as a JUnit report.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/explore/sweep.h"

namespace wt::harness::explore {

struct Summary {
  std::string command;
  std::string language;  // of the rules to paste; see rule_text.h
  std::int64_t shard = 0;
  std::int64_t shards = 1;
  std::int64_t planned = 0;  // More than the outcomes means that the exploration was cut short.
  std::vector<std::string> roles;
  std::vector<std::string> warnings;
  std::vector<std::string> limits;
  std::vector<Outcome> outcomes;
  std::vector<Finding> findings;
  std::vector<std::string> doubts;  // Each of these sentences makes the result inconclusive.
  bool virtual_time = false;
};

// Whether the finding makes the exploration fail: it is confirmed, and no library is known to cause it.
bool counts(const Finding& finding);

// Whether the absence of findings means something: the service has survived a fault, there is no doubt, and
// no run has failed, timed out or been unable to restart it. A shard without faults is conclusive too.
bool is_conclusive(const Summary& summary);

// Takes over what the sweep has found.
void add_results(const Sweep& sweep, const Policy& policy, Summary& summary);
// Adds a doubt if a kill or a refusal among the trials has no outcome.
void note_untried(const std::vector<Trial>& trials, const Policy& policy, Summary& summary);
// Merges the finding into one with the same cause, if there is one.
void add_finding(std::vector<Finding>& all, const Finding& finding);

// "13 of 44 faults tried, lost; about 72 s left"
std::string progress_text(const Sweep& sweep, std::optional<std::int64_t> left_s);
// A failure at its first sight. The first line begins with "seen", and the others are indented.
std::string sighting_text(const Outcome& outcome, const std::string& language);
// What is known after the runs without faults. Of the limits it has the gravest, or all.
std::string introduction_text(const Summary& summary, bool all_limits = false);
std::string results_text(const Summary& summary);
std::string junit_text(const Summary& summary);

json::object summary_to_json(const Summary& summary);
StatusOr<Summary> summary_from_json(const json::value& value);
// InvalidArgument unless the parts are all the shards of one exploration.
StatusOr<Summary> merge_summaries(const std::vector<Summary>& parts);

}  // namespace wt::harness::explore
