#include "harness/test_command/search/test_verdict.h"

#include "harness/check/oracle/known_defects.h"
#include "harness/search/assessment.h"
#include "harness/test_command/search/endings.h"

namespace wt::harness::launch {

oracle::Verdict judge_test(const SuiteTest& test, const TestPart& part, const search::Trial& fired,
                           const AloneRun& run, ClusterRun& cluster) {
  using enum oracle::VerdictKind;
  const How how = run.ending.how;
  // The cause of a note completes "In 3 runs, …".
  const auto verdict = [&](oracle::VerdictKind kind, const std::string& cause,
                           const std::string& defect = "") {
    return oracle::Verdict{
        .kind = kind, .sentence = ending_sentence(test, run.ending), .known_defect = defect, .cause = cause};
  };
  if (!run.problem.empty())
    return {.kind = unexplained, .sentence = run.problem, .cause = "the simulation could not go on"};
  if (run.has_failed_companion && !run.ending.has_failed() && run.exit_codes != part.exit_codes &&
      !fired.faults.empty())
    return verdict(surfaced, "another test failed, which the runner cannot leave out");
  if (how == How::passed) return {fired.faults.empty() ? missed : passed};
  if (fired.faults.empty()) return verdict(unexplained, "the test did not pass although no fault had fired");
  if (how == How::absent) return verdict(surfaced, "the command ended before its test");
  if (how == How::skipped) return verdict(surfaced, "the test skipped");

  cluster.replay();
  if (!cluster.history.violation.empty())
    return {.kind = internal_error, .sentence = cluster.history.violation};
  if (const std::string defect =
          oracle::known_defect_in_test(cluster.history, search::facts_of(fired), how == How::hang);
      !defect.empty())
    return verdict(not_judged, "the test met a documented defect: " + defect, defect);
  if (const std::string loss = oracle::describe_committed_loss(cluster.history); !loss.empty()) {
    oracle::Verdict lost = verdict(test_fails, ending_cause(test, run.ending));
    lost.sentence += " " + loss;
    return lost;
  }
  const bool is_mild =
      std::ranges::all_of(fired.faults, [](const faults::Fault& one) { return kMildFaults.has(one.kind); });
  const bool has_read = cluster.has_read_result(run.ending);
  if (how == How::exception && !(has_read && (part.is_marked || is_mild)))
    return verdict(surfaced, "an exception ended the test before any assertion had failed");
  if ((how == How::assertion || how == How::exception) && !part.is_marked) {
    if (!is_mild)
      return verdict(allowed,
                     "an assertion failed after a refusal, an eviction, fencing or a long delay. After "
                     "any_faults() that would be a finding");
    if (cluster.legal_copies() > part.legal_copies)
      return verdict(redelivered,
                     "an assertion failed after a duplicate that at-least-once delivery permits. After "
                     "any_faults() that would be a finding");
    if (cluster.has_lost_bootstrap)
      return verdict(allowed, "an assertion failed after the only bootstrap broker had crashed");
    // Go has no exceptions. A test that reads its result or waits in vain has not been told of the error.
    if (test.program != nullptr && !test.program->framework->traits.has_exceptions && !has_read &&
        cluster.has_given_up() && run.duration_ns < part.duration_ns + kSecond_ns)
      return verdict(surfaced,
                     "a Go test failed without delay after an error that its client does not retry. After "
                     "any_faults() that would be a finding");
  }
  return verdict(how == How::hang ? stuck : test_fails, ending_cause(test, run.ending));
}

}  // namespace wt::harness::launch
