// The result of a search, as text for people, as JSON, and as a JUnit report.
#pragma once

#include <string>
#include <vector>

#include "harness/search/sweep.h"

namespace wt::harness::search {

struct Summary {
  std::string command;   // It is empty for a campaign, whose report says in its own way how to repeat a run.
  std::string language;  // of the rules to paste; see rule_text.h
  std::int64_t shard = 0;
  std::int64_t shards = 1;
  std::int64_t planned = 0;  // More than the outcomes means that the search was cut short.
  bool virtual_time = true;  // Only a stored result can be of runs in real time.
  // These are known after the runs without faults.
  std::vector<std::string> roles;
  std::vector<std::string> aimed;  // the services of --aim, sorted
  std::vector<std::string> masks;
  std::vector<std::string> promises;
  std::vector<std::string> uncompared;
  std::vector<std::string> warnings;
  std::vector<std::string> limits;
  std::vector<std::string> absent;   // The kinds of fault that do not apply, each group with its reason.
  std::vector<std::string> unseen;   // What no fault can show.
  std::vector<std::string> classes;  // What they stand for.
  std::vector<std::string> known;    // the findings that an earlier search has had too
  std::vector<std::string> gone;     // and those that only it has had
  std::vector<std::string> logs;     // the paths for the runs of --only that are no finding's example
  std::vector<Outcome> outcomes;
  std::vector<Finding> findings;
  std::vector<std::string> doubts;     // Each of these sentences makes the result inconclusive.
  std::vector<std::string> unwritten;  // The files of findings that could not be written.
  // Under `wavetank test`, the option --only goes between these parts of a command line.
  std::string repeat_head;
  std::string repeat_tail;

  bool is_of_tests() const { return !repeat_head.empty(); }
};

// Whether the finding makes the search fail: it is confirmed, and no library is known to cause it. Only the
// results of 0.4.0 and before list a known defect among their findings.
bool counts(const Finding& finding);

enum class Conclusion : std::uint8_t {
  // The service has survived a fault, and nothing may hide harm. A shard without faults passes too.
  passed,
  inconclusive,
  out_of_time,  // before the first fault
  // These name the gravest finding.
  unsafe,
  stuck,
  test_fails,
  internal_error,
};

// The one result of the command and of a campaign.
Conclusion conclusion_of(const Summary& summary);
inline bool is_open(Conclusion conclusion) {
  return conclusion == Conclusion::inconclusive || conclusion == Conclusion::out_of_time;
}

// A failure at its first sight. The first line begins with "seen", and the others are indented.
std::string sighting_text(const Outcome& outcome, const Summary& summary);
// What is known after the runs without faults. Of the limits it has the gravest, or all.
std::string introduction_text(const Summary& summary, bool all_limits = false);
// The lines that name the writes which took effect less often or more often than without faults.
std::vector<std::string> changed_writes(const Outcome& outcome);
// The indented lines between the sentence of a finding and those that say how to repeat it.
std::string finding_evidence(const Finding& finding, const Summary& summary);
std::string finding_text(const Finding& finding, const Summary& summary);
// The notes, and what was not judged, does not apply or cannot be seen.
std::string remarks_text(const Summary& summary);
std::string doubts_text(const Summary& summary);
std::string classes_text(const Summary& summary);
// "44 faults: 40 passed, …"
std::string last_line(const Summary& summary);
std::string results_text(const Summary& summary);
std::string junit_text(const Summary& summary);

json::object summary_to_json(const Summary& summary);
StatusOr<Summary> summary_from_json(const json::value& value);
// InvalidArgument unless the parts are all the shards of one search.
StatusOr<Summary> merge_summaries(const std::vector<Summary>& parts);

}  // namespace wt::harness::search
