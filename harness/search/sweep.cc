#include "harness/search/sweep.h"

#include <algorithm>
#include <cstdio>
#include <utility>

namespace wt::harness::search {
namespace {

// So many different faults of a finding are repeated before it counts as unconfirmed.
constexpr std::size_t kMostAttempts = 3;

// The other faults of such a list have changed only the circumstance.
bool fails_alike_alone(const Finding& finding, const Trial& trial, const Outcome& outcome) {
  return trial.faults.size() > 1 && oracle::have_same_cause(finding.example.verdict, outcome.verdict) &&
         std::ranges::any_of(trial.faults, [&](const Fault& fault) {
           if (trial.has_deploy()) return std::ranges::count(finding.faults, fault.stem, stem_of_name) > 0;
           return std::ranges::count(finding.faults, fault.name()) > 0;
         });
}

// A fault's sequel is a class of its own, and makes no pair.
bool is_pair_with_one_of(const Trial& trial, const std::set<std::string>& names) {
  return trial.faults.size() == 2 && trial.faults[0].target.is_service && trial.faults[1].target.is_service &&
         std::ranges::any_of(trial.faults, [&names](const Fault& one) { return names.contains(one.name()); });
}

// Returns nothing for a trial without a deploy.
std::string name_with_sigterm(Trial trial) {
  if (!trial.has_deploy()) return "";
  trial.faults.back() = faults::process_fault(Kind::sigterm, trial.faults.back().moment);
  return trial.name();
}

void remove_files(Outcome& outcome) {
  for (std::string* path : {&outcome.recording, &outcome.log}) {
    if (!path->empty()) (void)std::remove(std::exchange(*path, "").c_str());
  }
}

// The files go with the copy.
Outcome take_files(Outcome& outcome) {
  Outcome copy = outcome;
  outcome.recording = outcome.log = "";
  return copy;
}

void replace_example(Finding& finding, Outcome& outcome) {
  remove_files(finding.example);
  finding.example = take_files(outcome);
}

}  // namespace

Sweep::Sweep(const Plan& plan, std::int64_t repeats) : plan_(plan), repeats_(repeats) {
  for (std::size_t number = 0; number < plan.required(); ++number) {
    if (plan.has(number)) untried_.insert(untried_.end(), number);
  }
  required_ = untried_.size();
}

std::optional<Job> Sweep::next() {
  if (!queued_.empty()) {
    Job job = std::move(queued_.front());
    queued_.pop_front();
    return job;
  }
  for (; !stopped_ && next_ < plan_.size(); ++next_) {
    const std::size_t number = plan_.number_at(next_);
    if (!plan_.has(number)) continue;
    Job job{.trial = plan_.at(number), .number = number};
    // A service that exits at the first fault leaves nothing to deploy, which the pair with SIGTERM shows.
    const std::string stop = plan_.is_chosen() ? "" : name_with_sigterm(job.trial);
    if (running_.contains(stop)) return std::nullopt;
    const auto has_missed = [&stop](const Outcome& one) {
      return one.fault == stop && one.verdict.kind == VerdictKind::missed;
    };
    if (!stop.empty() && std::ranges::any_of(outcomes_, has_missed)) {
      required_ -= untried_.erase(number);
      continue;
    }
    const bool is_sibling = number >= plan_.first_sibling();
    if (is_sibling && !running_.empty()) return std::nullopt;
    // A pair says nothing new when one of its faults fails alone, so it waits for their outcomes.
    if (!plan_.is_chosen() && is_pair_with_one_of(job.trial, running_)) return std::nullopt;
    if (plan_.is_chosen() ? !is_sibling || failed_.empty() : !is_pair_with_one_of(job.trial, failed_)) {
      running_.insert(job.trial.name());
      ++next_;
      return job;
    }
    required_ -= untried_.erase(number);
  }
  if (stopped_ || added_.empty()) return std::nullopt;
  Job job{.trial = std::move(added_.front()), .number = next_++};
  added_.pop_front();
  return job;
}

bool Sweep::add_trials(const std::vector<Trial>& trials) {
  added_.insert(added_.end(), trials.begin(), trials.end());
  return !trials.empty();
}

bool Sweep::finish(const Job& job, Outcome outcome) {
  name_after(job.trial, outcome);
  outcome.seed = job.trial.seed;
  outcome.number = job.number;
  if (job.purpose == Job::Purpose::trial) running_.erase(outcome.fault);
  outcome.is_required = job.number < plan_.required();
  const VerdictKind kind = outcome.verdict.kind;
  const bool fails = oracle::is_failure(kind);
  if (outcome.test == TestEnd::given_up && (job.purpose != Job::Purpose::trial || !fails)) {
    // It has shown nothing, so its trial stays untried. Without the thorough repeat, the others show nothing.
    if (job.is_thorough) {
      confirmations_[job.finding].is_cut_short = true;
      findings_[job.finding].repeats = findings_[job.finding].recurrences = 0;
    }
  } else if (job.purpose == Job::Purpose::trial) {
    untried_.erase(job.number);
    const bool is_news =
        fails ? add_failure(job, outcome)
              : kind == VerdictKind::not_restarted && std::ranges::none_of(outcomes_, [](const Outcome& one) {
                  return one.verdict.kind == VerdictKind::not_restarted;
                });
    remove_files(outcome);
    if (fails) outcome.timeline = outcome.output = {};
    outcomes_.push_back(std::move(outcome));
    return is_news;
  } else {
    --confirmations_[job.finding].unfinished;
    job.purpose == Job::Purpose::shrink ? take_shrinking(job, outcome) : take_repeat(job, outcome);
  }
  remove_files(outcome);
  return false;
}

bool Sweep::add_failure(const Job& job, Outcome& outcome) {
  failed_.insert(outcome.fault);
  for (const Finding& finding : findings_) {
    if (fails_alike_alone(finding, job.trial, outcome)) outcome.circumstance = finding.example.circumstance;
  }
  const auto found = std::ranges::find_if(
      findings_, [&outcome](const Finding& finding) { return have_same_cause(finding.example, outcome); });
  const auto index = static_cast<std::size_t>(found - findings_.begin());
  const bool is_new = found == findings_.end();
  Finding& finding = is_new ? findings_.emplace_back() : *found;
  Confirmation& confirmation = is_new ? confirmations_.emplace_back() : confirmations_[index];
  finding.faults.push_back(outcome.fault);
  const std::vector<Fault>& faults = job.trial.faults;
  const bool is_class = outcome.is_required && (faults.size() == 1 || !faults.front().has_rule());
  if (is_class && confirmation.kinds.emplace(faults.front().kind, faults.back().kind).second)
    finding.others.push_back(outcome.fault);
  if (!finding.confirmed && confirmation.accepted++ < kMostAttempts)
    confirmation.candidates.emplace_back(job, take_files(outcome));
  confirm_next(index);
  return is_new;
}

void Sweep::confirm_next(std::size_t index) {
  Finding& finding = findings_[index];
  Confirmation& confirmation = confirmations_[index];
  if (finding.confirmed || confirmation.unfinished > 0 || confirmation.candidates.empty()) return;
  auto& [job, outcome] = confirmation.candidates.front();
  finding.trial = job.trial;
  finding.number = job.number;
  replace_example(finding, outcome);
  confirmation.candidates.pop_front();
  finding.repeats = finding.recurrences = 0;
  finding.confirmed = repeats_ == 0;
  std::ranges::move(simpler_trials(finding.trial), back_inserter(confirmation.simpler));
  queue_runs(index);
}

// The simpler trials run one after the other, and then all repeats.
void Sweep::queue_runs(std::size_t index) {
  Confirmation& confirmation = confirmations_[index];
  Job job{findings_[index].trial, findings_[index].number, Job::Purpose::repeat, index};
  confirmation.unfinished = confirmation.simpler.empty() ? repeats_ : 1;
  if (!confirmation.simpler.empty()) {
    job.purpose = Job::Purpose::shrink;
    job.trial = std::move(confirmation.simpler.front());
    confirmation.simpler.pop_front();
  }
  for (std::int64_t count = 0; count < confirmation.unfinished; ++count)
    queued_.emplace_back(job).is_thorough = job.purpose == Job::Purpose::repeat && count == 0;
}

void Sweep::take_shrinking(const Job& job, Outcome& outcome) {
  Finding& finding = findings_[job.finding];
  if (have_same_cause(outcome, finding.example)) {
    finding.trial = job.trial;
    replace_example(finding, outcome);
    const std::vector<Trial> simpler = simpler_trials(job.trial);
    confirmations_[job.finding].simpler.assign(simpler.begin(), simpler.end());
  }
  queue_runs(job.finding);
}

void Sweep::take_repeat(const Job& job, const Outcome& outcome) {
  Finding& finding = findings_[job.finding];
  if (confirmations_[job.finding].is_cut_short) return;
  // Where addresses are random, new snapshots give the threads other turns, and the same bug may damage
  // another record.
  const bool recurs = outcome.verdict.kind == finding.example.verdict.kind &&
                      outcome.verdict.cause == finding.example.verdict.cause;
  ++finding.repeats;
  if (recurs) ++finding.recurrences;
  finding.confirmed = finding.confirmed || (recurs && job.is_thorough);
  if (!recurs && job.is_thorough)
    finding.example.differences.push_back("From a new start, " + oracle::verdict_name(outcome.verdict.kind) +
                                          ": " + outcome.verdict.sentence);
  confirm_next(job.finding);
}

}  // namespace wt::harness::search
