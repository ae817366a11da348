#include "harness/check/oracle/verdict.h"

#include <algorithm>
#include <array>
#include <tuple>
#include "sim/kernel/finding.h"

namespace wt::harness::oracle {
namespace {

struct VerdictRow {
  VerdictKind value;
  std::string_view name;
  Weight weight;
};
constexpr auto kVerdicts = std::to_array<VerdictRow>({
    {VerdictKind::passed, "passed", Weight::survival},
    {VerdictKind::redelivered, "redelivered", Weight::survival},
    {VerdictKind::surfaced, "surfaced", Weight::survival},
    {VerdictKind::diverted, "diverted", Weight::survival},
    {VerdictKind::harmless_commit, "harmless-commit", Weight::survival},
    {VerdictKind::allowed, "allowed", Weight::survival},
    {VerdictKind::forced, "forced", Weight::survival},
    {VerdictKind::own_kill, "own-kill", Weight::survival},
    {VerdictKind::missed, "missed", Weight::neutral},
    {VerdictKind::not_judged, "not-judged", Weight::neutral},
    {VerdictKind::unexplained, "unexplained", Weight::doubt},
    {VerdictKind::timed_out, "timed-out", Weight::doubt},
    {VerdictKind::not_restarted, "not-restarted", Weight::doubt},
    {VerdictKind::lost, "lost", Weight::failure},
    {VerdictKind::aborted_read, "aborted-read", Weight::failure},
    {VerdictKind::wrong_value, "wrong-value", Weight::failure},
    {VerdictKind::reordered, "reordered", Weight::failure},
    {VerdictKind::duplicate, "duplicate", Weight::failure},
    {VerdictKind::foreign_commit, "foreign-commit", Weight::failure},
    {VerdictKind::check_differs, "check-differs", Weight::failure},
    {VerdictKind::stuck, "stuck", Weight::failure},
    {VerdictKind::test_fails, "test-fails", Weight::failure},
    {VerdictKind::internal_error, "internal-error", Weight::failure},
});

struct SymptomRow {
  Symptom value;
  std::string_view name;
};
constexpr auto kSymptoms = std::to_array<SymptomRow>({
    {Symptom::none, ""},
    {Symptom::lost_by_broker, "lost-by-broker"},
    {Symptom::lost_by_service, "lost-by-service"},
    {Symptom::changed_record, "changed-record"},
    {Symptom::new_record, "new-record"},
    {Symptom::shared_id, "shared-id"},
    {Symptom::copy_with_new_id, "copy-with-new-id"},
    {Symptom::transactional_copy, "transactional-copy"},
    {Symptom::redelivered_copy, "redelivered-copy"},
    {Symptom::repeated_send, "repeated-send"},
    {Symptom::check_lacks_lines, "check-lacks-lines"},
    {Symptom::check_has_more_lines, "check-has-more-lines"},
    {Symptom::check_has_other_lines, "check-has-other-lines"},
    {Symptom::check_fails, "check-fails"},
    {Symptom::silent_after_restart, "silent-after-restart"},
    {Symptom::work_left, "work-left"},
    {Symptom::skipped_input, "skipped-input"},
    {Symptom::split_id, "split-id"},
    {Symptom::stale_value, "stale-value"},
    {Symptom::endless_copies, "endless-copies"},
    {Symptom::replayed_input, "replayed-input"},
    {Symptom::ended_for_good, "ended-for-good"},
    {Symptom::not_recovered, "not-recovered"},
    {Symptom::handover_copy, "handover-copy"},
    {Symptom::diverts_for_good, "diverts-for-good"},
    {Symptom::recovery_unseen, "recovery-unseen"},
});

template <class Row, std::size_t Size>
const Row& row_with(const std::array<Row, Size>& rows, decltype(Row::value) value) {
  const auto* const row = std::ranges::find(rows, value, &Row::value);
  WT_INVARIANT(row != rows.end(), "oracle.table", "A verdict or a symptom has no row.");
  return *row;
}

template <class Row, std::size_t Size>
std::optional<decltype(Row::value)> enumerator_named(const std::array<Row, Size>& rows,
                                                     const std::string& name) {
  const auto* const row = std::ranges::find(rows, name, &Row::name);
  return row == rows.end() ? std::nullopt : std::optional(row->value);
}

}  // namespace

std::string verdict_name(VerdictKind kind) {
  return std::string(row_with(kVerdicts, kind).name);
}

std::optional<VerdictKind> verdict_from_name(const std::string& name) {
  return enumerator_named(kVerdicts, name);
}

Weight weight_of(VerdictKind kind) {
  return row_with(kVerdicts, kind).weight;
}

std::string symptom_name(Symptom symptom) {
  return std::string(row_with(kSymptoms, symptom).name);
}

std::optional<Symptom> symptom_from_name(const std::string& name) {
  return enumerator_named(kSymptoms, name);
}

bool have_same_cause(const Verdict& one, const Verdict& other) {
  const auto cause = [](const Verdict& of) {
    return std::tie(of.kind, of.topic, of.known_defect, of.cause, of.symptom, of.parts, of.test);
  };
  return cause(one) == cause(other);
}

}  // namespace wt::harness::oracle
