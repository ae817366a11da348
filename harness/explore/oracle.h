// Judges a run with faults by the traffic that the brokers saw and by the test's own result.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/explore/plan.h"

namespace wt::harness::explore {

// From `lost` on, the kinds are failures, the gravest first. Those from `redelivered` to `own_kill` are
// notes, and those from `missed` to `not_restarted` say that the run has shown nothing.
enum class VerdictKind : std::uint8_t {
  passed,
  redelivered,  // duplicates that at-least-once delivery permits
  surfaced,     // The service told its caller about the injected error.
  diverted,     // The record itself went to another topic, such as a dead-letter topic.
  allowed,      // by --allow
  forced,       // It takes an unclean election, which the topic does not permit by itself.
  own_kill,     // The test fails only because its handle of the service's process has seen the kill.
  missed,       // The fault did not strike.
  not_judged,
  timed_out,
  not_restarted,
  lost,
  aborted_read,
  wrong_value,
  reordered,
  duplicate,
  foreign_commit,
  check_differs,
  stuck,
  test_fails,
  internal_error,  // of Wavetank
};
std::string verdict_name(VerdictKind kind);  // "aborted-read"
std::optional<VerdictKind> verdict_from_name(const std::string& name);
inline bool is_failure(VerdictKind kind) {
  return kind >= VerdictKind::lost;
}
inline bool is_survival(VerdictKind kind) {
  return kind < VerdictKind::missed;
}

struct Verdict {
  VerdictKind kind = VerdictKind::passed;
  std::string topic;
  std::string sentence;
  std::string known_defect;  // of the client library, when that explains the failure
  // It names the setting that a loss in a replicated log is due to, or the note that may explain a failed
  // test.
  std::string cause;
};

// Whether the traffic shows the failure, so that neither a busy machine nor the test can have feigned it.
bool is_proved(const Verdict& verdict);

struct TestResult {
  bool failed = false;  // This includes a test that was stopped.
  std::string output;
  bool stopped = false;       // Explore has ended the test, so its own result is unknown.
  TimeNs end_ns = kNever_ns;  // The test has seen nothing that happened later.
  bool waited = false;        // After the test, the service was alive and had time to finish its work.
  std::optional<CheckOutput> check;
  bool fails_at_any_kill = false;  // It fails in the same way when the service is killed before any work.
  bool settled = false;            // The run has gone on in virtual time until nothing more could come.
};

// These entries of Policy::allow concern a whole exploration.
inline constexpr const char* kUntried = "untried";
inline constexpr const char* kBlindCheck = "blind-check";

struct Policy {
  std::vector<std::string> allow;         // "duplicate", or "duplicate:TOPIC"
  std::vector<std::string> exactly_once;  // topics in which even a redelivery must leave no duplicate

  bool allows(const std::string& entry) const;
};

// The topics of the history must have been generalized.
Verdict judge(const Baseline& baseline, const Trial& trial, const History& history, const TestResult& test,
              const Policy& policy = {});

}  // namespace wt::harness::explore
