#include "harness/search/evidence.h"

#include <absl/strings/str_join.h>

#include <algorithm>

#include "harness/check/oracle/stages.h"
#include "harness/core/text/text.h"
#include "harness/search/command_output.h"
#include "harness/search/timeline_views.h"

namespace wt::harness::search {
namespace {

std::int64_t extent_of(const oracle::Judgement& judgement, const Baseline& baseline,
                       const oracle::Observation& run) {
  std::size_t count = judgement.differences.size() + judgement.more_differences;
  if (baseline.check && run.check)
    count += oracle::lines_only_in(*baseline.check, *run.check).size() +
             oracle::lines_only_in(*run.check, *baseline.check).size();
  return std::max<std::int64_t>(1, static_cast<std::int64_t>(count));
}

// The differences of a pipeline's later stages follow from those of its first, so one line names them.
void add_differences(const oracle::Judgement& judgement, const Baseline& baseline, Outcome& outcome) {
  const oracle::Stages stages(baseline.first());
  std::string first = outcome.verdict.topic;
  for (const Verdict& other : judgement.differences) {
    if (stages.leads_to(other.topic, first) && !stages.leads_to(first, other.topic)) first = other.topic;
  }
  std::vector<std::string> later;
  for (const Verdict& other : judgement.differences) {
    outcome.signature.harms.insert(oracle::verdict_name(other.kind) + ":" + other.topic);
    if (other.topic != first && stages.leads_to(first, other.topic)) {
      if (std::ranges::count(later, other.topic) == 0) later.push_back(other.topic);
    } else if (other.sentence != outcome.verdict.sentence) {
      outcome.differences.push_back(oracle::verdict_name(other.kind) + ": " + other.sentence);
    }
  }
  if (!later.empty())
    outcome.differences.insert(outcome.differences.begin(),
                               "The first affected stage is " + stages.writer_of(first) + ", which writes " +
                                   first + ". Later stages differ in " + absl::StrJoin(later, ", ") + ".");
  if (judgement.more_differences > 0)
    outcome.differences.push_back(
        "… and " + counted(static_cast<std::int64_t>(judgement.more_differences), "more difference"));
}

}  // namespace

void add_timeline(const History& history, const Baseline* baseline, Outcome& outcome) {
  constexpr std::size_t kMostLines = 15;
  const Deviation deviation = deviation_of(history, baseline, outcome.verdict);
  outcome.timeline = excerpt_of(deviation, kMostLines);
  outcome.output.clear();
  for (const std::size_t index : deviation.unusual_output)
    outcome.output.push_back(plain_line(deviation.run[index].text));
  outcome.signature.lacking = deviation.lacking;
  outcome.signature.repeated = deviation.repeated;
  outcome.signature.with_other_result.assign(deviation.with_other_result.begin(),
                                             deviation.with_other_result.end());
}

void add_evidence(const oracle::Judgement& judgement, const Baseline& baseline,
                  const oracle::Observation& run, Outcome& outcome) {
  if (outcome.verdict.record.empty() && !judgement.check_lines.empty())
    outcome.verdict.record = judgement.check_lines[0];
  add_timeline(run.history, &baseline, outcome);
  add_differences(judgement, baseline, outcome);
  outcome.signature.extent = extent_of(judgement, baseline, run);
  outcome.signature.recovers = run.unhandled.empty();
  std::ranges::copy(judgement.check_lines, back_inserter(outcome.differences));
  if (!judgement.check_lines.empty() && run.check && run.check->exit_code != 0) {
    for (const std::string& line : failure_excerpt(run.check->errors))
      outcome.differences.push_back("| " + line);
  }
}

}  // namespace wt::harness::search
