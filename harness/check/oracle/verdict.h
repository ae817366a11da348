// What the oracle says about a run.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace wt::harness::oracle {

// Failures are sorted by their kind, so the gravest comes first.
enum class VerdictKind : std::uint8_t {
  passed,
  redelivered,      // duplicates that at-least-once delivery permits
  surfaced,         // The service told its caller about the injected error.
  diverted,         // The record itself went to a dead-letter topic.
  harmless_commit,  // of a partition that was not assigned
  allowed,          // by a promise
  forced,           // It takes an unclean election, which the topic does not permit by itself.
  own_kill,         // Only stored results have it.
  missed,           // The fault did not strike.
  not_judged,       // The fault had nothing to strike, or nothing looks at its effect.
  unexplained,      // The result differs, and the evidence neither accuses nor excuses the service.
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
// What a verdict means for its search.
enum class Weight : std::uint8_t {
  survival,
  neutral,  // The run has shown nothing, and hides nothing.
  doubt,    // The run may hide harm.
  failure,
};
Weight weight_of(VerdictKind kind);
inline bool is_failure(VerdictKind kind) {
  return weight_of(kind) == Weight::failure;
}
inline bool is_survival(VerdictKind kind) {
  return weight_of(kind) == Weight::survival;
}
inline bool is_doubt(VerdictKind kind) {
  return weight_of(kind) == Weight::doubt;
}

// The way in which a run has earned its verdict. Failures with different symptoms are different findings.
enum class Symptom : std::uint8_t {
  none,
  lost_by_broker,
  lost_by_service,
  changed_record,
  new_record,
  shared_id,
  copy_with_new_id,
  transactional_copy,
  redelivered_copy,
  repeated_send,
  check_lacks_lines,
  check_has_more_lines,
  check_has_other_lines,
  check_fails,
  silent_after_restart,
  work_left,
  skipped_input,
  split_id,
  stale_value,
  endless_copies,
  replayed_input,
  ended_for_good,
  not_recovered,
  handover_copy,
  diverts_for_good,
  recovery_unseen,
};
std::string symptom_name(Symptom symptom);  // "changed-record"
std::optional<Symptom> symptom_from_name(const std::string& name);

struct Verdict {
  VerdictKind kind = VerdictKind::passed;
  std::string topic{};
  std::string sentence{};
  std::string known_defect{};  // The stall of a client library that makes the run `not_judged`.
  // It names the setting that a loss in a replicated log is due to, or the note that may explain a failed
  // test.
  std::string cause{};
  Symptom symptom = Symptom::none;
  std::string parts{};   // The parts of a record that differ: "headers.tenant, value.balance".
  std::string record{};  // The key and the value that a report follows. A stored result lacks them.
  std::string test{};    // Under `wavetank test`, the unique name of the test that has run.

  // The clause goes before the full stop.
  void add_clause(const std::string& clause) { sentence.insert(sentence.size() - 1, ", " + clause); }
};

// Whether the traffic shows the failure, so that neither a busy machine nor the test can have feigned it.
inline bool is_proved(const Verdict& verdict) {
  return is_failure(verdict.kind) && verdict.kind < VerdictKind::check_differs;
}
// Whether two failures agree in everything but their sentences.
bool have_same_cause(const Verdict& one, const Verdict& other);

}  // namespace wt::harness::oracle
