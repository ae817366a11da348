#include "harness/search/known_findings.h"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>

#include "harness/core/text/text.h"

namespace wt::harness::search {
namespace {

Kind last_kind(const Outcome& outcome) {
  return outcome.faults.empty() ? Kind::own : outcome.faults.back().kind;
}

// Such a fault does its harm wherever the service happens to be a little later, which any edit can move.
bool depends_on_timing(const Outcome& outcome) {
  constexpr faults::KindSet kLater = {Kind::kill_during, Kind::sigterm, Kind::second_instance,
                                      Kind::slow_thread};
  return outcome.faults.size() > 1 || kLater.has(last_kind(outcome));
}

// The results of 0.6.0 and before do not tell a handover from a restart or a redelivery.
bool have_same_circumstance(const Outcome& failure, const Outcome& earlier) {
  return failure.circumstance == earlier.circumstance ||
         (failure.circumstance == Circumstance::handover && earlier.signature.extent == 0 &&
          faults::kHandovers.has(last_kind(earlier)));
}

// The results of 0.5.0 and before do not list the harms of a run.
bool has_no_other_harm(const Outcome& failure, const Outcome& earlier) {
  // Until 0.6.0, only copies tested the recovery, and every failure of that had one verdict.
  if (earlier.signature.extent == 0 && earlier.verdict.symptom == oracle::Symptom::not_recovered &&
      !failure.signature.recovers)
    return true;
  return oracle::have_same_cause(failure.verdict, earlier.verdict) &&
         (earlier.signature.harms.empty() ||
          std::ranges::includes(earlier.signature.harms, failure.signature.harms));
}

std::string brief_finding(const Finding& finding) {
  const Verdict& verdict = finding.example.verdict;
  const std::string& place = verdict.test.empty() ? verdict.topic : verdict.test;
  return absl::StrCat(oracle::verdict_name(verdict.kind), place.empty() ? "" : " in ", place, ", by ",
                      counted(std::ssize(finding.faults), "fault"), " such as ",
                      shell_quoted(finding.example.fault), ".");
}

}  // namespace

KnownFindings::KnownFindings(Summary earlier) : earlier_(std::move(earlier)) {
  for (const Outcome& outcome : earlier_.outcomes) {
    const VerdictKind kind = outcome.verdict.kind;
    if (oracle::is_failure(kind) && kind != VerdictKind::internal_error) failures_.push_back(outcome);
    if (!oracle::is_failure(kind)) survived_.insert({outcome.fault, stem_of(outcome)});
  }
  // A shrunk example is no run of the plan.
  for (const Finding& finding : earlier_.findings) {
    if (finding.example.verdict.kind != VerdictKind::internal_error) failures_.push_back(finding.example);
  }
}

bool KnownFindings::is_earlier_step(const std::string& name) const {
  return std::ranges::any_of(earlier_.outcomes, [&name](const Outcome& one) {
    const Signature& signature = one.signature;
    const auto hits_it = [&name](const NamedFault& fault) {
      return std::ranges::count(fault.steps, name) > 0;
    };
    return std::ranges::any_of(one.faults, hits_it) || std::ranges::count(signature.lacking, name) > 0 ||
           std::ranges::count(signature.repeated, name) > 0 ||
           std::ranges::count(signature.with_other_result, name) > 0;
  });
}

// A step that is added beside a bug brings new faults, which change the old steps just as the old faults did.
bool KnownFindings::fails_at_new_place_as(const Outcome& failure, const Outcome& earlier) const {
  if (!have_same_circumstance(failure, earlier)) return false;
  const Signature& old = earlier.signature;
  const auto agree = [this](std::vector<std::string> now, const std::vector<std::string>& then) {
    std::erase_if(now, [this](const std::string& name) { return !is_earlier_step(name); });
    return std::ranges::is_permutation(now, then);
  };
  if ((old.lacking.empty() && old.repeated.empty()) || !agree(failure.signature.lacking, old.lacking) ||
      !agree(failure.signature.repeated, old.repeated) ||
      !agree(failure.signature.with_other_result, old.with_other_result))
    return false;
  // The same step has misled the service.
  if (!old.with_other_result.empty() || depends_on_timing(failure)) return true;
  if (survived_.contains(stem_of(failure))) return false;
  return failure.circumstance != Circumstance::undisturbed || last_kind(failure) == last_kind(earlier);
}

// An edit can move the harm between the faults of a finding, so the worst of those is the measure. Each fault
// of a further list can add its own.
bool KnownFindings::is_no_worse(const Outcome& failure) const {
  std::int64_t extent = 0;
  bool recovers = true;
  for (const Outcome& earlier : failures_) {
    if (!has_no_other_harm(failure, earlier)) continue;
    if (earlier.signature.extent == 0) return true;
    if (earlier.circumstance != failure.circumstance && earlier.fault != failure.fault && failure.is_required)
      continue;
    extent = std::max(extent, earlier.signature.extent);
    recovers = recovers && earlier.signature.recovers;
  }
  const std::int64_t faults = failure.is_required ? 1 : std::max<std::int64_t>(std::ssize(failure.faults), 1);
  return failure.signature.extent <= faults * extent && (failure.signature.recovers || !recovers);
}

bool KnownFindings::has(const Outcome& failure) const {
  if (!is_no_worse(failure)) return false;
  std::vector<NamedFault> names = failure.faults;
  names.push_back({.name = failure.fault, .stem = stem_of(failure)});
  return std::ranges::any_of(failures_, [&](const Outcome& earlier) {
    const auto is_same_fault = [&](const NamedFault& one) {
      return one.name == earlier.fault || (one.stem == stem_of(earlier) && !survived_.contains(one.stem));
    };
    return has_no_other_harm(failure, earlier) &&
           (std::ranges::any_of(names, is_same_fault) || fails_at_new_place_as(failure, earlier));
  });
}

void KnownFindings::apply_to(Summary& summary, bool is_whole) const {
  std::set<std::string> unknown;
  std::set<std::string> survived;
  std::set<std::string> unjudged;
  for (Outcome& outcome : summary.outcomes) {
    outcome.is_known = outcome.is_known || has(outcome);
    if (oracle::is_failure(outcome.verdict.kind) && !outcome.is_known) unknown.insert(outcome.fault);
    if (oracle::is_survival(outcome.verdict.kind)) survived.insert(outcome.fault);
    if (outcome.verdict.kind == VerdictKind::not_judged) unjudged.insert(outcome.fault);
  }
  for (Finding& finding : std::exchange(summary.findings, {})) {
    const bool is_known =
        finding.example.is_known || std::ranges::none_of(finding.faults, [&unknown](const std::string& one) {
          return unknown.contains(one);
        });
    if (is_known) summary.known.push_back(brief_finding(finding));
    if (!is_known) summary.findings.push_back(std::move(finding));
  }
  // A result that had known findings itself has them only as runs.
  std::vector<Finding> earlier;
  for (Outcome failure : failures_) {
    failure.is_known = true;
    auto same = std::ranges::find_if(
        earlier, [&failure](const Finding& one) { return have_same_cause(one.example, failure); });
    if (same == earlier.end()) same = earlier.insert(same, {failure});
    if (std::ranges::count(same->faults, failure.fault) == 0) same->faults.push_back(failure.fault);
  }
  summary.gone.clear();
  for (const Finding& finding : earlier) {
    const auto was_survived = [&survived](const std::string& one) { return survived.contains(one); };
    // A repair can leave a fault nothing to test, so such a run counts only if no other shows the repair.
    const bool shows_repair = std::ranges::any_of(finding.faults, was_survived);
    const bool stays = std::ranges::any_of(summary.outcomes, [&](const Outcome& one) {
      const VerdictKind kind = one.verdict.kind;
      const bool may_hide_harm = oracle::is_doubt(kind) || !one.verdict.known_defect.empty();
      // A finding that has grown is reported as a new one, but has not gone.
      const bool has_grown = oracle::have_same_cause(one.verdict, finding.example.verdict) &&
                             std::ranges::count(finding.faults, one.fault) > 0;
      return have_same_cause(one, finding.example) || has_grown ||
             (std::ranges::count(finding.faults, one.fault) > 0 && !was_survived(one.fault) &&
              (one.is_known || may_hide_harm || (!oracle::is_failure(kind) && !shows_repair)));
    });
    const bool was_tried =
        (is_whole && summary.planned == std::ssize(summary.outcomes) && finding.example.is_required) ||
        std::ranges::all_of(finding.faults, was_survived);
    if (stays || !was_tried) continue;
    const auto unjudged_count = std::ranges::count_if(
        finding.faults, [&](const std::string& one) { return unjudged.contains(one) && !was_survived(one); });
    summary.gone.push_back(brief_finding(finding));
    if (unjudged_count > 0)
      absl::StrAppend(&summary.gone.back(), " This search could not judge ", unjudged_count, " of them.");
  }
}

}  // namespace wt::harness::search
