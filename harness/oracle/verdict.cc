#include "harness/oracle/verdict.h"

#include <algorithm>
#include <array>
#include <tuple>

namespace wt::harness::oracle {
namespace {

// Both lists are in the order of their enumerations.
constexpr std::array kVerdictNames = {
    "passed",       "redelivered", "surfaced",      "diverted",  "allowed",        "forced",
    "own-kill",     "missed",      "not-judged",    "timed-out", "not-restarted",  "lost",
    "aborted-read", "wrong-value", "reordered",     "duplicate", "foreign-commit", "check-differs",
    "stuck",        "test-fails",  "internal-error"};
constexpr std::array kSymptomNames = {"",
                                      "lost-by-broker",
                                      "lost-by-service",
                                      "changed-record",
                                      "new-record",
                                      "shared-id",
                                      "copy-with-new-id",
                                      "transactional-copy",
                                      "redelivered-copy",
                                      "repeated-send",
                                      "check-lacks-lines",
                                      "check-has-more-lines",
                                      "check-has-other-lines",
                                      "check-fails",
                                      "silent-after-restart",
                                      "work-left",
                                      "skipped-input"};

template <class Enum, class Names>
std::optional<Enum> enumerator_named(const Names& names, const std::string& name) {
  const auto* const found = std::find(names.begin(), names.end(), name);
  if (found == names.end()) return std::nullopt;
  return static_cast<Enum>(found - names.begin());
}

}  // namespace

std::string verdict_name(VerdictKind kind) {
  return kVerdictNames.at(static_cast<std::size_t>(kind));
}

std::optional<VerdictKind> verdict_from_name(const std::string& name) {
  return enumerator_named<VerdictKind>(kVerdictNames, name);
}

std::string symptom_name(Symptom symptom) {
  return kSymptomNames.at(static_cast<std::size_t>(symptom));
}

std::optional<Symptom> symptom_from_name(const std::string& name) {
  return enumerator_named<Symptom>(kSymptomNames, name);
}

bool have_same_cause(const Verdict& one, const Verdict& other) {
  const auto cause = [](const Verdict& of) {
    return std::tie(of.kind, of.topic, of.known_defect, of.cause, of.symptom, of.parts);
  };
  return cause(one) == cause(other);
}

}  // namespace wt::harness::oracle
