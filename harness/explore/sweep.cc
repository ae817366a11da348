#include "harness/explore/sweep.h"

#include <absl/strings/str_split.h>

#include <algorithm>
#include <utility>

namespace wt::harness::explore {
namespace {

// So many different faults of a finding are repeated before it counts as unconfirmed.
constexpr int kMostAttempts = 3;

// An anomaly on the wire is evidence by itself. A timeout may be the fault of a busy machine.
bool is_confirmed(const Finding& finding, std::int64_t repeats) {
  if (is_proved(finding.example.verdict)) return true;
  if (finding.example.test == kGivenUp && finding.recurrences == 0) return false;
  if (finding.example.verdict.kind < VerdictKind::stuck) return repeats == 0 || finding.recurrences > 0;
  return repeats == 0 || 2 * finding.recurrences > repeats;
}

}  // namespace

bool have_same_cause(const Verdict& one, const Verdict& other) {
  return one.kind == other.kind && one.topic == other.topic && one.known_defect == other.known_defect &&
         one.cause == other.cause;
}

std::optional<Job> Sweep::next() {
  if (!queued_.empty()) {
    Job job = queued_.front();
    queued_.pop_front();
    job.patient = job.patient || !job.may_stop_early || deadline_ == Deadline::present;
    return job;
  }
  while (!stopped_ && next_ < trials_.size()) {
    // A pair says nothing new when one of its faults fails alone.
    const std::vector<std::string> parts = absl::StrSplit(trials_[next_++].name, " + ");
    if (std::none_of(parts.begin(), parts.end(),
                     [this](const std::string& part) { return failed_.contains(part); }))
      return Job{next_ - 1, std::nullopt, true, deadline_ == Deadline::present};
    ++skipped_;
  }
  return std::nullopt;
}

bool Sweep::finish(const Job& job, const Outcome& outcome) {
  if (outcome.test == kGivenUp && (job.finding || !is_failure(outcome.verdict.kind))) return false;
  if (!job.finding) {
    const VerdictKind kind = outcome.verdict.kind;
    std::erase_if(outcomes_, [&outcome](const Outcome& earlier) {
      return earlier.fault == outcome.fault && earlier.verdict.kind == VerdictKind::timed_out;
    });
    const bool is_new = std::none_of(outcomes_.begin(), outcomes_.end(),
                                     [kind](const Outcome& earlier) { return earlier.verdict.kind == kind; });
    outcomes_.push_back(outcome);
    follow_timeouts(job, outcome);
    if (is_failure(kind)) return add_failure(job, outcome) && outcome.verdict.known_defect.empty();
    return is_new && kind == VerdictKind::not_restarted;
  }
  Finding& finding = findings_[*job.finding];
  ++finding.repeats;
  if (have_same_cause(outcome.verdict, finding.example.verdict)) {
    ++finding.recurrences;
    if (!job.may_stop_early) finding.example = outcome;
  }
  finding.confirmed = is_confirmed(finding, repeats_);
  --confirmations_[*job.finding].unfinished;
  confirm_next(*job.finding);
  const bool is_known = std::ranges::any_of(findings_, [&outcome](const Finding& one) {
    return have_same_cause(one.example.verdict, outcome.verdict);
  });
  return !is_known && is_failure(outcome.verdict.kind) && add_failure(job, outcome) &&
         outcome.verdict.known_defect.empty();
}

void Sweep::abandon() {
  for (std::size_t index = 0; index < findings_.size(); ++index) {
    if (confirmations_[index].unfinished > 0)
      findings_[index].confirmed = is_confirmed(findings_[index], findings_[index].repeats);
  }
}

void Sweep::follow_timeouts(const Job& job, const Outcome& outcome) {
  const bool timed_out = outcome.verdict.kind == VerdictKind::timed_out;
  if (job.patient && deadline_ == Deadline::probing) {
    deadline_ = timed_out ? Deadline::absent : Deadline::present;
  } else if (timed_out && !job.patient && deadline_ == Deadline::unknown && repeats_ > 0) {
    deadline_ = Deadline::probing;
    queued_.push_back({job.trial, std::nullopt, true, true});
  } else if (timed_out && !job.patient) {
    timed_out_.push_back(job.trial);
  }
  if (deadline_ != Deadline::present) return;
  for (const std::size_t index : std::exchange(timed_out_, {}))
    queued_.push_back({index, std::nullopt, true, true});
}

bool Sweep::add_failure(const Job& job, const Outcome& outcome) {
  failed_.insert(outcome.fault);
  const auto found = std::find_if(findings_.begin(), findings_.end(), [&](const Finding& finding) {
    return have_same_cause(finding.example.verdict, outcome.verdict);
  });
  const auto index = static_cast<std::size_t>(found - findings_.begin());
  const bool is_new = found == findings_.end();
  if (is_new) {
    findings_.emplace_back();
    confirmations_.emplace_back();
  }
  findings_[index].faults.push_back(outcome.fault);
  confirmations_[index].candidates.emplace_back(job.trial, outcome);
  confirm_next(index);
  return is_new;
}

void Sweep::confirm_next(std::size_t index) {
  Finding& finding = findings_[index];
  Confirmation& confirmation = confirmations_[index];
  if (finding.confirmed || confirmation.unfinished > 0) return;
  if (confirmation.candidates.empty() || confirmation.attempts == kMostAttempts) return;
  ++confirmation.attempts;
  const std::size_t trial_index = confirmation.candidates.front().first;
  finding.example = std::move(confirmation.candidates.front().second);
  confirmation.candidates.pop_front();
  finding.repeats = finding.recurrences = 0;
  // A known defect does not count, and each repeat of it would wait for a timeout.
  const std::int64_t repeats = finding.example.verdict.known_defect.empty() ? repeats_ : 0;
  finding.confirmed = is_confirmed(finding, repeats);
  confirmation.unfinished = repeats;
  for (std::int64_t i = 0; i < repeats; ++i) queued_.push_back({trial_index, index, i > 0});
}

}  // namespace wt::harness::explore
