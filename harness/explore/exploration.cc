#include "harness/explore/exploration.h"

#include <absl/strings/str_join.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <map>
#include <set>
#include <utility>

#include "harness/explore/fault_steps.h"
#include "harness/explore/progress.h"

namespace wt::harness::explore {
namespace {

namespace fs = std::filesystem;

// A test whose service has done all its work, as far as the topics or the check can tell, should end soon.
constexpr DurationNs kHangsAfter_ns = 10 * kSecond_ns;
// Most tests reach a deadline of their own within this time.
constexpr DurationNs kLongestDeadline_ns = 45 * kSecond_ns;

// Before a fixture starts its cluster, a declared service has a moment with the one that explore has started.
bool is_unused(const History& history, const std::string& folder, std::size_t number,
               const Choices& choices) {
  const bool is_last = !file_exists(cluster_folder(folder, number + 1));
  if (!choices.services.empty() && is_last) return false;
  return std::all_of(history.requests.begin(), history.requests.end(), [&](const ClientRequest& request) {
    const auto process = history.processes.find(request.pid);
    return process == history.processes.end() ? !choices.services.empty()
                                              : process->second.declared_main != 0;
  });
}

// A recording stands still while no client sends anything.
DurationNs age_of(const std::string& recording) {
  std::error_code error;
  const fs::file_time_type written = fs::last_write_time(recording, error);
  return error ? 0 : std::chrono::nanoseconds(fs::file_time_type::clock::now() - written).count();
}

Status service_problem(StatusCode code, std::string sentence, const std::string& folder) {
  constexpr std::size_t kLines = 8;
  const std::vector<std::string> lines = last_lines(read_file(folder + "/service-output"), kLines);
  if (!lines.empty()) sentence += " The last output of the service:\n  | " + absl::StrJoin(lines, "\n  | ");
  return make_status(code, sentence);
}

// Otherwise a crash would count as the right result, or a client of the test as the service.
Status check_declared_service(const History& history, const std::string& folder, std::size_t cluster,
                              const Choices& choices) {
  if (!has_declared_client(history) && choices.overrides.target.empty()) {
    return service_problem(StatusCode::kNotFound,
                           "The service has neither read nor written a topic within " +
                               std::to_string(choices.start_patience_ns / kSecond_ns) +
                               " s of the test's end; --timeout gives it longer. Its command must stay in "
                               "the foreground, and its "
                               "clients must use KAFKA_BOOTSTRAP_SERVERS or PULSAR_SERVICE_URL.",
                           folder);
  }
  if (!has_declared_client(history) || !read_ending(folder, cluster).service_has_failed) return ok_status();
  return service_problem(StatusCode::kFailedPrecondition,
                         "The service fails without faults, or its command does not stay in the foreground.",
                         folder);
}

}  // namespace

Status check_fitness(const CheckOutput& first, const CheckOutput& second) {
  std::string problem =
      "The output of the check differs between the two runs without faults. It must print only "
      "what is the same in every run, and each run must start from the same state.";
  std::vector<std::string> lines = differing_lines(first, second);
  if (const CheckOutput& failed = first.exit_code != 0 ? first : second; failed.exit_code != 0) {
    problem = "The check fails without faults, with exit code " + std::to_string(failed.exit_code) + ".";
    lines = failure_excerpt(failed.text + failed.errors);
  } else if (lines.empty()) {
    return ok_status();
  }
  lines.insert(lines.begin(), problem);
  return make_status(StatusCode::kFailedPrecondition, absl::StrJoin(lines, "\n  "));
}

// Such a service would survive every fault.
Status check_work(const std::vector<Baseline>& baselines, const std::string& folder) {
  std::vector<std::string> roles;
  bool has_service = false;
  for (const Baseline& baseline : baselines) {
    for (const Activity& activity : baseline.roles.activities) {
      if (!activity.service) continue;
      if (activity.writes || baseline.inputs.at(activity.topic) > 0) return ok_status();
      has_service = true;
    }
    for (std::string& role : describe_roles(baseline.roles)) roles.push_back(std::move(role));
  }
  if (!has_service) return ok_status();
  return service_problem(StatusCode::kNotFound,
                         "The service has neither received nor written a record, so no fault can show "
                         "anything. These are the roles:\n  " +
                             absl::StrJoin(roles, "\n  ") + "\nThe test must give the service work.",
                         folder);
}

bool is_blind(const Baseline& baseline, const std::optional<CheckOutput>& without_work) {
  return baseline.check && without_work && differing_lines(*baseline.check, *without_work).empty();
}

Outcome assess(const Baseline& baseline, const Trial& trial, const History& history, const TestResult& test,
               const Policy& policy) {
  Outcome outcome;
  outcome.fault = trial.name;
  for (const PlannedFault& fault : trial.faults) {
    if (trial.has(FaultKind::of_process)) break;
    outcome.rules.emplace_back(rule_of(fault));
    outcome.steps += steps_after_rule(fault);
  }
  outcome.verdict = judge(baseline, trial, history, test, policy);
  if (!is_failure(outcome.verdict.kind)) return outcome;
  if (baseline.check && test.check) outcome.differences = differing_lines(*baseline.check, *test.check);
  outcome.timeline = timeline_around_fault(baseline, history);
  return outcome;
}

Status check_allowed(const std::string& entry) {
  if (entry == kUntried || entry == kBlindCheck) return ok_status();
  const std::size_t colon = entry.find(':');
  const VerdictKind kind = verdict_from_name(entry.substr(0, colon)).value_or(VerdictKind::passed);
  const std::set<VerdictKind> harmless = {VerdictKind::passed, VerdictKind::allowed, VerdictKind::own_kill,
                                          VerdictKind::missed, VerdictKind::internal_error};
  if (harmless.contains(kind)) {
    return make_status(
        StatusCode::kInvalidArgument,
        "'" + entry +
            "' is none of lost, wrong-value, duplicate, reordered, aborted-read, foreign-commit, "
            "check-differs, "
            "stuck, test-fails, redelivered, surfaced, diverted, forced, not-judged, timed-out, "
            "not-restarted, untried and blind-check");
  }
  const bool has_topic = kind == VerdictKind::redelivered || kind == VerdictKind::diverted ||
                         (is_failure(kind) && kind < VerdictKind::check_differs);
  if (!has_topic && colon != std::string::npos)
    return make_status(StatusCode::kInvalidArgument, verdict_name(kind) + " takes no topic");
  return ok_status();
}

json::object plan_without_faults(const Choices& choices) {
  std::error_code ignored;
  return {{"services", to_array(choices.services)}, {"folder", fs::current_path(ignored).string()}};
}

void conclude_without_faults(const Choices& choices, const std::string& folder, std::size_t cluster,
                             const EndingHooks& hooks) {
  if (!hooks.check && choices.services.empty()) return;
  const StatusOr<History> history = history_of_cluster(folder, cluster);
  if (history.ok() && !is_unused(*history, folder, cluster, choices))
    conclude({folder,
              cluster,
              nullptr,
              {},
              choices.overrides,
              !choices.services.empty(),
              choices.start_patience_ns},
             hooks);
}

StatusOr<Exploration> Exploration::learn_from(const std::string& first_folder,
                                              const std::string& second_folder, Choices choices) {
  Exploration learned;
  learned.choices_ = std::move(choices);
  Status check_is_fit = ok_status();
  for (std::size_t number = 0; fs::exists(cluster_folder(first_folder, number)); ++number) {
    StatusOr<History> first = history_of_cluster(first_folder, number);
    if (first.ok() && is_unused(*first, first_folder, number, learned.choices_)) continue;
    StatusOr<History> second = history_of_cluster(second_folder, number);
    for (const StatusOr<History>* history : {&first, &second}) {
      const std::string problem = history->ok() ? (*history)->violation + (*history)->problem
                                                : std::string(message_of(history->status()));
      if (!problem.empty())
        return make_status(StatusCode::kInternal,
                           "A run without faults cannot be analysed: " + problem + ".");
    }
    if (!learned.choices_.services.empty() && !fs::exists(cluster_folder(first_folder, number + 1))) {
      Status works = check_declared_service(*first, first_folder, number, learned.choices_);
      if (works.ok()) works = check_declared_service(*second, second_folder, number, learned.choices_);
      if (!works.ok()) return works;
    }
    std::set<int> seen;
    for (const ClientRequest& request : first->requests) {
      const auto process = first->processes.find(request.pid);
      if (process != first->processes.end() && seen.insert(request.pid).second)
        learned.command_lines_.push_back(process->second.arguments);
    }
    const std::optional<CheckOutput> check = read_ending(first_folder, number).check;
    if (check && check_is_fit.ok())
      check_is_fit = check_fitness(*check, read_ending(second_folder, number).check.value_or(CheckOutput{}));
    learned.baselines_.push_back(
        learn(*std::move(first), *std::move(second), learned.choices_.overrides, check));
    learned.cluster_numbers_.push_back(number);
  }
  if (Status busy = check_work(learned.baselines_, first_folder); !busy.ok()) return busy;
  if (!check_is_fit.ok()) return check_is_fit;
  return learned;
}

void Exploration::probe_check(const CheckRun& run) {
  if (baselines_.empty() || !baselines_.back().check || choices_.policy.allows(kBlindCheck)) return;
  json::object plan = plan_without_faults({});
  if (!is_blind(baselines_.back(), run(plan, false, 0))) return;
  // The test may empty the database itself, so it runs once while the service can neither read nor write.
  json::array faults;
  for (const SiteUse& use : baselines_.back().sites) {
    if (!changes_state(use.site.api) && use.deliveries == 0) continue;
    json::object rule = rule_of(PlannedFault{FaultKind::lost_request, use.site});
    rule.erase("nth");
    rule["action"] = "hold";
    faults.emplace_back(json::object()).as_object()["rule"] = std::move(rule);
  }
  plan["cluster"] = last_cluster();
  plan["faults"] = std::move(faults);
  const std::optional<CheckOutput> output = run(std::move(plan), true, last_cluster());
  has_blind_check_ = !output || is_blind(baselines_.back(), output);
}

Summary Exploration::introduction() const {
  Summary summary;
  if (has_blind_check_) summary.doubts.emplace_back(kBlindCheckDoubt);
  for (std::size_t i = 0; i < baselines_.size(); ++i) {
    const std::string where = baselines_.size() == 1 ? "" : " (cluster " + std::to_string(i + 1) + ")";
    for (const std::string& role : describe_roles(baselines_[i].roles)) summary.roles.push_back(role + where);
    for (const std::string& warning : baselines_[i].warnings) summary.warnings.push_back(warning + where);
    for (const std::string& limit : baselines_[i].limits) summary.limits.push_back(limit + where);
  }
  return summary;
}

// A choice that names nothing would silently have no effect.
Status check_names(const std::vector<Baseline>& baselines, const Choices& choices) {
  std::set<std::string> patterns;
  std::set<std::string> outputs;
  std::set<std::string> inputs;
  for (const Baseline& baseline : baselines) {
    patterns.insert(baseline.roles.matched_overrides.begin(), baseline.roles.matched_overrides.end());
    for (const auto& [topic, expected] : baseline.outputs) outputs.insert(topic);
    for (const auto& [topic, count] : baseline.inputs) inputs.insert(topic);
  }
  for (const auto* given : {&choices.overrides.spare, &choices.overrides.target}) {
    for (const std::string& pattern : *given) {
      if (!patterns.contains(pattern))
        return make_status(StatusCode::kNotFound, "'" + pattern + "' matches none of the clients above.");
    }
  }
  for (const std::string& topic : choices.policy.exactly_once) {
    if (!outputs.contains(topic))
      return make_status(StatusCode::kNotFound,
                         "--exactly-once: '" + topic + "' is not an output that can be judged.");
  }
  for (const std::string& entry : choices.policy.allow) {
    const std::size_t colon = entry.find(':');
    // A wrong value may be in a topic that is written only after a fault.
    if (colon == std::string::npos || entry.starts_with(verdict_name(VerdictKind::wrong_value))) continue;
    const std::string topic = entry.substr(colon + 1);
    if (!outputs.contains(topic) && !inputs.contains(topic))
      return make_status(StatusCode::kNotFound,
                         "--allow: '" + topic + "' is neither an input nor an output that can be judged.");
  }
  return ok_status();
}

StatusOr<std::vector<Trial>> Exploration::trials() const {
  if (Status named = check_names(baselines_, choices_); !named.ok()) return named;
  std::vector<Trial> chosen;
  if (choices_.only.empty()) chosen = plan_trials(baselines_, choices_.pairs);
  for (const std::string& name : choices_.only) {
    StatusOr<Trial> trial = find_trial(baselines_, name);
    if (!trial.ok()) return trial.status();
    chosen.push_back(*std::move(trial));
  }
  if (Status left = leave_out(choices_.without, chosen); !left.ok()) return left;
  return chosen;
}

json::object Exploration::plan_of(const Trial& trial) const {
  json::object plan = plan_without_faults(choices_);
  plan["cluster"] = cluster_numbers_[trial.cluster];
  plan["service_cluster"] = cluster_numbers_.back();
  plan["faults"] = faults_to_json(trial);
  plan["supervise"] = std::ranges::all_of(trial.faults, &PlannedFault::restartable);
  return plan;
}

StatusOr<History> Exploration::history_of(const Trial& trial, const std::string& folder) const {
  StatusOr<History> history = history_of_cluster(folder, cluster_numbers_[trial.cluster]);
  if (history.ok()) generalize_topics(baselines_[trial.cluster], *history);
  return history;
}

bool Exploration::is_decided(const Trial& trial, const Job& job, const std::string& folder,
                             DurationNs usual_ns) const {
  const Baseline& baseline = baselines_[trial.cluster];
  StatusOr<History> history = history_of(trial, folder);
  if (!history.ok()) return false;
  history->end_ns += age_of(cluster_folder(folder, cluster_numbers_[trial.cluster]) + "/run.wtj");
  const DurationNs idle_ns = idle_time(baseline, *history);
  if (idle_ns < std::max(kCertainAfter_ns, stuck_after(baseline))) return false;
  // The test may pause as long as it does without faults.
  if (idle_ns >= usual_ns + kLongestDeadline_ns) return true;
  if (!job.may_stop_early) return false;
  const Verdict verdict = judge(baseline, trial, *history, {true, "", true}, choices_.policy);
  if (verdict.kind == VerdictKind::lost || verdict.kind == VerdictKind::not_restarted ||
      !verdict.known_defect.empty())
    return true;
  const Progress progress = progress_of(baseline, trial, *history);
  const bool is_complete = progress.awaited == AwaitedEffect::none && progress.unread.empty() &&
                           !progress.output_is_missing && (!baseline.outputs.empty() || baseline.check);
  return is_complete && !job.patient && idle_ns >= usual_ns + kHangsAfter_ns;
}

void Exploration::conclude(const Trial& trial, const std::string& folder, std::size_t cluster,
                           const EndingHooks& hooks) const {
  if (cluster != cluster_numbers_[trial.cluster]) return;
  const bool has_service = !choices_.services.empty() && cluster == cluster_numbers_.back();
  explore::conclude({folder, cluster, &baselines_[trial.cluster], trial, {}, has_service}, hooks);
}

Outcome Exploration::try_trial(const Trial& trial, const std::function<FinishedRun(const Trial&)>& run,
                               const std::string& notes) const {
  FinishedRun finished = run(trial);
  Outcome outcome = judge_run(trial, finished);
  const std::optional<Trial> control =
      trial.kills() ? harmless_kill(baselines_[trial.cluster], trial) : std::nullopt;
  if (!control || finished.is_given_up || outcome.verdict.kind != VerdictKind::test_fails ||
      !may_concern_process(finished.test.output))
    return outcome;
  const std::string note = notes + "/harmless-kill-" + std::to_string(control->faults[0].main_pid);
  if (!file_exists(note)) {
    const FinishedRun harmless = run(*control);
    const Verdict verdict = judge_run(*control, harmless).verdict;
    if (!harmless.problem.empty() || harmless.is_given_up) {
      outcome.test = kGivenUp;
      return outcome;
    }
    const bool fails =
        verdict.kind == VerdictKind::test_fails && verdict.cause != verdict_name(VerdictKind::missed);
    write_file(note, fails ? "fails: " + failure_signature(harmless.test.output) : "passes");
  }
  if (read_file(note) != "fails: " + failure_signature(finished.test.output)) return outcome;
  finished.test.fails_at_any_kill = true;
  return judge_run(trial, std::move(finished));
}

Outcome Exploration::judge_run(const Trial& trial, FinishedRun run) const {
  constexpr std::size_t kServiceLines = 3;
  const Baseline& baseline = baselines_[trial.cluster];
  const std::size_t cluster = cluster_numbers_[trial.cluster];
  StatusOr<History> history = history_of(trial, run.folder);
  if (!history.ok()) {
    history = History();
    history->problem = "the run left no recording of the cluster";
  }
  const bool has_failed = run.test.failed && !run.test.stopped;
  if (run.is_given_up && !has_failed) run.test.failed = run.test.stopped = true;
  Ending ending = read_ending(run.folder, cluster);
  run.test.end_ns = ending.test_end_ns;
  run.test.waited = ending.waited;
  if (!run.is_given_up) run.test.check = std::move(ending.check);
  Outcome outcome = assess(baseline, trial, *history, run.test, choices_.policy);
  outcome.test = !run.test_words.empty() ? run.test_words : run.test.failed ? "fails" : "passes";
  if (!run.problem.empty()) outcome.verdict = {VerdictKind::not_judged, "", run.problem, "", ""};
  if (run.is_given_up) {
    outcome.test = kGivenUp;
    // What is missing may have been on its way, unless the service had stalled or the test had failed.
    if (outcome.verdict.kind == VerdictKind::lost && !has_failed &&
        idle_time(baseline, *history) < stuck_after(baseline))
      outcome.verdict.kind = VerdictKind::not_judged;
  }
  const VerdictKind kind = outcome.verdict.kind;
  if (kind == VerdictKind::not_restarted) {
    outcome.output = last_lines(read_file(run.folder + "/service-output"), kServiceLines);
  } else if (run.test.failed && !run.test.stopped && kind != VerdictKind::allowed) {
    outcome.output = failure_excerpt(run.test.output);
  }
  if (!is_failure(kind)) return outcome;
  if (!history->requests.empty()) outcome.recording = cluster_folder(run.folder, cluster) + "/run.wtj";
  return outcome;
}

std::vector<std::string> keep_recordings(Summary& summary, const std::string& out) {
  std::vector<std::string> unwritten;
  std::map<VerdictKind, int> numbers;
  for (Finding& finding : summary.findings) {
    const std::string recording = std::exchange(finding.example.recording, "");
    if (recording.empty()) continue;
    std::string path = out + "/" + verdict_name(finding.example.verdict.kind);
    if (summary.shards > 1) path += "-shard" + std::to_string(summary.shard);
    if (const int number = ++numbers[finding.example.verdict.kind]; number > 1)
      path += "-" + std::to_string(number);
    path += ".wtj";
    std::error_code error;
    fs::create_directories(out, error);
    if (fs::copy_file(recording, path, fs::copy_options::overwrite_existing, error)) {
      finding.example.recording = path;
    } else {
      unwritten.push_back(path);
    }
  }
  return unwritten;
}

}  // namespace wt::harness::explore
