#include "harness/search/loop.h"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "harness/core/text/text.h"
#include "harness/host/system/worker_pool.h"
#include "harness/search/finding_files.h"
#include "harness/search/known_findings.h"

namespace wt::harness::search {
namespace {

json::value job_to_json(const Job& job) {
  return json::object{{"faults", faults::to_json(job.trial.faults)},
                      {"seed", static_cast<std::int64_t>(job.trial.seed)},
                      {"flows", job.trial.has_flowing_input},
                      {"test", job.trial.test},
                      {"purpose", static_cast<int>(job.purpose)},
                      {"is_thorough", job.is_thorough},
                      {"run", job.run}};
}

Job job_from_json(const json::value& value) {
  const auto number = [&value](const char* name) { return static_cast<std::size_t>(number_at(value, name)); };
  return {.trial = {.faults = faults::faults_from_json(member(value, "faults")),
                    .seed = number("seed"),
                    .has_flowing_input = flag_at(value, "flows"),
                    .test = text_at(value, "test")},
          .purpose = static_cast<Job::Purpose>(number("purpose")),
          .is_thorough = flag_at(value, "is_thorough"),
          .run = number("run")};
}

json::value perform_request(Runner& runner, const json::value& request) {
  if (request.is_null()) {
    runner.release();
    return nullptr;
  }
  Outcome outcome = runner.perform(job_from_json(request));
  json::object result = outcome_to_json(outcome);
  result["details"] = std::move(outcome.details);
  result["ends_search"] = outcome.ends_search;
  return result;
}

Outcome outcome_of_result(const json::value& result) {
  if (!result.is_object())
    return {.verdict = {VerdictKind::internal_error, "", "The process of the run died."}};
  Outcome outcome = outcome_from_json(result);
  outcome.details = member(result, "details").as_object();
  outcome.ends_search = flag_at(result, "ends_search");
  return outcome;
}

// Returns the cost of a run in proportion to that of others. A run that waits for a fault to end costs more,
// and those are not spread evenly over a plan.
std::int64_t cost_of(const Trial& trial) {
  constexpr std::int64_t kUsualRun_s = 40;
  std::int64_t cost_s = kUsualRun_s;
  for (const Fault& fault : trial.faults) {
    const DurationNs outage_ns = std::min(fault.outage_ns(), 2 * faults::kOutage_ms * kMillisecond_ns);
    cost_s += (faults::row_of(fault.kind).delay_ms * kMillisecond_ns + outage_ns) / kSecond_ns;
  }
  return cost_s;
}

class SearchLoop {
 public:
  SearchLoop(const Plan& plan, Runner& runner, const Settings& settings, SearchState& state)
      : plan_(plan), runner_(runner), settings_(settings), state_(state), sweep_(plan, settings.repeats) {
    if (runner.isolation() == Runner::Isolation::none && settings.jobs == 1) return;
    if (runner.isolation() == Runner::Isolation::process_for_each_job) {
      // Only this process has the snapshots of the runs without faults, and one fault needs no other job.
      if (!settings.only.empty() && std::min(sweep_.required(), plan.first_sibling()) == 1) return;
      runner.release();
    }
    workers_.emplace([&runner](const json::value& request) { return perform_request(runner, request); },
                     WorkerPool::Lifetime::many_requests);
  }

  bool run() {
    while (!is_ended_ && !settings_.is_interrupted()) {
      if (settings_.is_time_over()) sweep_.stop_trying();
      const bool has_room = !workers_ || workers_->busy() < std::min(settings_.jobs, state_.most_jobs);
      if (std::optional<Job> job = has_room ? sweep_.next() : std::nullopt) {
        start(*std::move(job));
      } else if (pending_.empty()) {
        if (settings_.is_time_over() || !sweep_.add_trials(runner_.draw_trials(sweep_.outcomes()))) break;
      } else if (const std::optional<WorkerPool::Done> done = workers_->wait()) {
        pending_.at(done->id).second = outcome_of_result(done->result);
      }
      take_outcomes(true);
      show_progress();
    }
    if (!workers_ && runner_.isolation() == Runner::Isolation::process_for_each_job) runner_.release();
    workers_.reset();
    take_outcomes(false);
    settings_.tell("", true);
    conclude();
    return !settings_.is_interrupted();
  }

 private:
  void start(Job job) {
    job.run = state_.last_run + 1;
    state_.last_run += 2;  // A run without some input may have to follow.
    auto& [kept, outcome] = pending_[job.run];
    kept = std::move(job);
    if (!workers_) {
      outcome = runner_.perform(kept);
    } else if (!workers_->start(kept.run, job_to_json(kept))) {
      outcome = outcome_of_result(nullptr);
    }
  }

  // In the order of their starts, the outcomes give the same findings whatever the number of jobs.
  void take_outcomes(bool in_order) {
    for (auto entry = pending_.begin(); entry != pending_.end() && (entry->second.second || !in_order);) {
      if (!entry->second.second) {
        ++entry;
        continue;
      }
      const Job& job = entry->second.first;
      Outcome outcome = *std::move(entry->second.second);
      name_after(job.trial, outcome);
      outcome.seed = job.trial.seed;
      outcome.verdict.test = job.trial.test;
      outcome.is_required = job.number < plan_.required();
      outcome.is_known = settings_.known && settings_.known->has(outcome);
      is_ended_ = is_ended_ || outcome.ends_search;
      if (sweep_.finish(job, outcome) && !is_ended_ && !outcome.is_known)
        settings_.tell(sighting_text(outcome, state_.summary), false);
      finished_cost_ += cost_of(job.trial);
      entry = pending_.erase(entry);
    }
  }

  void show_progress() {
    const DurationNs now_ns = settings_.elapsed_ns();
    if (now_ns - std::max(shown_ns_, began_ns_) < kSecond_ns) return;
    shown_ns_ = now_ns;
    const std::size_t left = sweep_.untried().size();
    const std::size_t done = sweep_.required() - left;
    std::string line = absl::StrCat(done, " of ", sweep_.required(), " faults tried");
    if (sweep_.outcomes().size() > done)
      absl::StrAppend(&line, ", and ", sweep_.outcomes().size() - done, " more");
    std::set<std::string> named;
    for (const Finding& finding : sweep_.findings()) {
      const std::string name =
          oracle::verdict_name(finding.example.verdict.kind) + (finding.confirmed ? "" : "?");
      if (named.insert(name).second) line += ", " + name;
    }
    std::int64_t left_cost = 0;
    for (const std::size_t number : sweep_.untried()) left_cost += cost_of(plan_.at(number));
    DurationNs left_ns = finished_cost_ == 0 ? 0 : (now_ns - began_ns_) / finished_cost_ * left_cost;
    if (settings_.time_ns > 0 && (left == 0 || left_ns > settings_.time_ns - now_ns))
      left_ns = settings_.time_ns - now_ns;
    if (left_ns >= kSecond_ns) absl::StrAppend(&line, "; about ", left_ns / kSecond_ns, " s left");
    settings_.tell(line, true);
  }

  // The outages of calls have the last numbers but an earlier turn, so `first` does not stand for them.
  std::string describe_untried(const Trial& first) const {
    const auto is_of_call = [this](std::size_t number) { return plan_.at(number).is_outage_of_function(); };
    const std::set<std::size_t>& untried = sweep_.untried();
    std::string sentence = absl::StrCat(counted(std::ssize(untried), "fault"), " of ", sweep_.required(),
                                        " had no run, such as '", first.name(), "'.");
    const auto outage = std::ranges::find_if(untried, is_of_call);
    if (outage == untried.end() || outage == untried.begin()) return sentence;
    return absl::StrCat(sentence, " They include ", std::ranges::count_if(untried, is_of_call),
                        " of the outages of calls, such as '", plan_.at(*outage).name(), "'.");
  }

  // Each outage of a function's clients makes another of its calls fail, so it counts as a kind.
  bool has_untried_kind() const {
    faults::KindSet tried;
    for (std::size_t number = 0; number < plan_.required(); ++number) {
      if (!sweep_.untried().contains(number)) tried.add(plan_.at(number).faults.front().kind);
    }
    return std::ranges::any_of(sweep_.untried(), [&](std::size_t number) {
      const Trial trial = plan_.at(number);
      return trial.is_outage_of_function() || !tried.has(trial.faults.front().kind);
    });
  }

  void conclude() {
    Summary& summary = state_.summary;
    if (settings_.only.empty() && !settings_.every_occurrence && !summary.is_of_tests()) {
      const bool can_ask = settings_.front_end == FrontEnd::command;
      summary.classes = {plan_.describe_classes() + (can_ask ? " --every-occurrence tries them all." : ""),
                         describe_untried_paths(state_.catalogue)};
      std::erase(summary.classes, "");
    }
    if (sweep_.required() < required_at_start_ && !plan_.is_chosen())
      summary.classes.emplace_back(kLeftOutPairs);
    summary.outcomes = sweep_.outcomes();
    summary.findings = sweep_.findings();
    summary.planned = std::ssize(summary.outcomes) + std::ssize(sweep_.untried());
    if (sweep_.untried().empty() || is_ended_ || settings_.promises.allows_untried) return;
    const Trial first = plan_.at(*sweep_.untried().begin());
    const std::string sentence = describe_untried(first);
    if (settings_.is_interrupted()) return summary.doubts.push_back(sentence);
    const std::string advice =
        absl::StrCat(" Raise ", settings_.option("time"), " or ", settings_.option("jobs"));
    const std::string doubt =
        sentence + advice + (settings_.front_end == FrontEnd::campaign ? "." : ", or see --allow untried.");
    if (has_untried_kind()) return summary.doubts.push_back(doubt);
    if (first.is_in_outage_stage) return summary.unseen.push_back(sentence + advice + ".");
    // A campaign's last runs are for the cluster's own points and for random pairs.
    if (first.has(faults::Subject::cluster) || plan_.is_random_list(*sweep_.untried().begin()))
      return summary.limits.push_back(sentence + advice + ".");
    summary.doubts.push_back(doubt);
  }

  const Plan& plan_;
  Runner& runner_;
  const Settings& settings_;
  SearchState& state_;
  Sweep sweep_;
  const std::size_t required_at_start_ = sweep_.required();
  std::optional<WorkerPool> workers_;
  std::map<std::size_t, std::pair<Job, std::optional<Outcome>>> pending_;  // by run
  const DurationNs began_ns_ = settings_.elapsed_ns();
  DurationNs shown_ns_ = 0;
  std::int64_t finished_cost_ = 0;
  bool is_ended_ = false;
};

}  // namespace

bool run_search(const Plan& plan, Runner& runner, const Settings& settings, SearchState& state) {
  if (state.compares_nothing) {
    state.summary.doubts.emplace_back("Nothing is left to compare, so no fault was tried.");
    return true;
  }
  const bool is_finished = SearchLoop(plan, runner, settings, state).run();
  if (settings.known)
    settings.known->apply_to(state.summary,
                             settings.only.empty() && settings.without.empty() && settings.shards == 1);
  if (!settings.out.empty()) keep_files(state.summary, settings, state.usual_recording);
  return is_finished;
}

}  // namespace wt::harness::search
