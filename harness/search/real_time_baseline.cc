// The runs without faults in real time.
#include <absl/strings/str_join.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "harness/check/oracle/progress.h"
#include "harness/host/system/worker_pool.h"
#include "harness/search/assessment.h"
#include "harness/search/command_output.h"
#include "harness/search/real_time_runner.h"
#include "harness/search/sites.h"

namespace wt::harness::search {
namespace {

constexpr std::size_t kRealVariants = 3;
constexpr DurationNs kBaselineTimeout_ns = 300 * kSecond_ns;

std::string quoted_service(const std::string& folder) {
  constexpr std::size_t kLines = 8;
  return quoted_lines(" The last output of the service:", read_file(folder + "/service-output"), kLines);
}

// Before a fixture starts its cluster, a declared service has a moment with the one that the search started.
bool is_unused(const History& history, const std::string& folder, std::size_t number, bool has_service) {
  if (has_service && !file_exists(cluster_folder(folder, number + 1))) return false;
  return std::ranges::all_of(history.requests, [&](const ClientRequest& request) {
    const auto process = history.processes.find(request.pid);
    return process == history.processes.end() ? has_service : process->second.declared_main != 0;
  });
}

// Otherwise a crash would count as the right result, or a client of the test as the service.
std::optional<SearchError> check_declared_service(const History& history, const std::string& folder,
                                                  std::size_t cluster, const Settings& settings) {
  if (!oracle::has_declared_client(history) && settings.overrides.target.empty()) {
    const bool has_timeout = settings.front_end == FrontEnd::command;
    return SearchError{SearchError::Reason::no_service,
                       "The service has neither read nor written a topic within " +
                           std::to_string(settings.start_patience_ns() / kSecond_ns) +
                           " s of the test's end" + (has_timeout ? "; --timeout gives it longer" : "") +
                           ". Its command must stay in the foreground, and its clients must use "
                           "KAFKA_BOOTSTRAP_SERVERS or PULSAR_SERVICE_URL." +
                           quoted_service(folder)};
  }
  if (!oracle::has_declared_client(history) || !read_ending(folder, cluster).service_has_failed)
    return std::nullopt;
  return SearchError{SearchError::Reason::fails_without_faults,
                     "The service fails without faults, or its command does not stay in the foreground." +
                         quoted_service(folder)};
}

// Such a service would survive every fault.
std::optional<SearchError> check_work(const std::vector<Baseline>& baselines, const std::string& folder) {
  std::vector<std::string> roles;
  bool has_service = false;
  for (const Baseline& baseline : baselines) {
    if (baseline.has_work) return std::nullopt;
    has_service = has_service || std::ranges::any_of(baseline.roles.activities, &oracle::Activity::service);
    std::ranges::move(oracle::describe_roles(baseline.roles), back_inserter(roles));
  }
  if (!has_service) return std::nullopt;
  return SearchError{SearchError::Reason::no_service,
                     "The service has neither received nor written a record, so no fault can show anything. "
                     "These are the roles:\n  " +
                         absl::StrJoin(roles, "\n  ") + "\nThe test must give the service work." +
                         quoted_service(folder)};
}

StatusOr<oracle::Observation> observe_baseline_run(const std::string& folder, std::size_t cluster) {
  StatusOr<History> history = history_of_cluster(folder, cluster);
  if (!history.ok()) return history.status();
  if (const std::string problem = history->violation + history->problem; !problem.empty())
    return make_status(StatusCode::kInternal, problem);
  Ending ending = read_ending(folder, cluster);
  return oracle::Observation{*std::move(history),
                             {.end_ns = ending.test_end_ns},
                             std::move(ending.check),
                             ending.waited ? oracle::Ending::waited : oracle::Ending::with_test};
}

json::value end_to_json(const RunEnd& end, DurationNs whole_ns) {
  return json::object{{"how", static_cast<int>(end.how)},
                      {"exit_code", end.exit_code},
                      {"took_ns", end.took_ns},
                      {"whole_ns", whole_ns},
                      {"message", to_array({end.message})[0]}};
}

}  // namespace

RealRun RealTimeRunner::new_run(std::size_t number) const {
  std::error_code ignored;
  RealRun run{number, scratch_.folder_of(number)};
  run.plan["services"] = to_array(services_);
  run.plan["folder"] = std::filesystem::current_path(ignored).string();
  run.timeout_ns = settings_.timeout_ns > 0 ? settings_.timeout_ns : 120 * kSecond_ns + 5 * whole_run_ns_;
  return run;
}

RealRun RealTimeRunner::baseline_run(DurationNs idle_ns) {
  RealRun run = new_run(++runs_);
  // A test that does not bear another schedule must not hold up the search.
  if (settings_.timeout_ns == 0)
    run.timeout_ns = runs_ <= kRealVariants ? kBaselineTimeout_ns : 20 * kSecond_ns + 3 * whole_run_ns_;
  run.concludes_failed_test = false;
  run.conclude = [this, idle_ns, folder = run.folder](std::size_t cluster, const EndingHooks& hooks) {
    if (!hooks.check && services_.empty()) return;
    const StatusOr<History> history = history_of_cluster(folder, cluster);
    if (!history.ok() || is_unused(*history, folder, cluster, !services_.empty())) return;
    conclude({folder,
              cluster,
              nullptr,
              {},
              settings_.overrides,
              !services_.empty(),
              settings_.start_patience_ns(),
              idle_ns},
             hooks);
  };
  return run;
}

void RealTimeRunner::tell_of_failed_start(const RealRun& run) {
  if (has_told_of_failure_ || !file_exists(run.folder + "/service-failed")) return;
  const std::string quoted = quoted_service(run.folder);
  has_told_of_failure_ = !quoted.empty();
  if (has_told_of_failure_)
    settings_.tell("The service has ended, and is started again." + quoted + "\n", false);
}

std::optional<SearchError> RealTimeRunner::perform_all(const std::vector<RealRun>& runs, bool must_pass,
                                                       std::vector<RunEnd>& ends) {
  const auto work = [&](const json::value& index) {
    const DurationNs began_ns = settings_.elapsed_ns();
    const RunEnd end = host_.perform(runs.at(index.to_number<std::size_t>()));
    return end_to_json(end, settings_.elapsed_ns() - began_ns);
  };
  WorkerPool workers(work, WorkerPool::Lifetime::one_request);
  ends.resize(runs.size());
  for (std::size_t next = 0; next < runs.size() || workers.busy() > 0;) {
    std::optional<WorkerPool::Done> done;
    if (!host_.takes_over_process()) {
      done = WorkerPool::Done{next, work(next)};
      ++next;
    } else if (next < runs.size() && workers.busy() < settings_.jobs) {
      if (!workers.start(next, next))
        return SearchError{SearchError::Reason::internal, "Cannot start a process."};
      ++next;
    } else {
      done = workers.wait();
    }
    host_.poll();
    tell_of_failed_start(runs.front());
    if (settings_.is_interrupted()) return SearchError{SearchError::Reason::interrupted, "Interrupted."};
    if (done) {
      const json::value& result = done->result;
      if (!result.is_object())
        return SearchError{SearchError::Reason::internal, "The process of a run was killed."};
      RunEnd& end = ends[done->id];
      end = {static_cast<RunEnd::How>(number_at(result, "how")),
             static_cast<int>(number_at(result, "exit_code")), number_at(result, "took_ns"),
             text_at(result, "message")};
      if (must_pass) {
        usual_ns_ = std::max(usual_ns_, end.took_ns);
        whole_run_ns_ = std::max({whole_run_ns_, end.took_ns, number_at(result, "whole_ns")});
        if (std::optional<SearchError> error = host_.object_to(runs[done->id], end)) return error;
      }
    }
    if (!settings_.lists_only && host_.takes_over_process() && settings_.is_time_over())
      return SearchError{SearchError::Reason::never_ends, kNoTimeForFaults};
  }
  return std::nullopt;
}

// A service that cannot work is reported after the first run, which saves the user the wait for the others.
std::optional<SearchError> RealTimeRunner::measure_variants(std::size_t count, bool dumps) {
  if (!scratch_.exists())
    return SearchError{SearchError::Reason::internal, "Cannot create a temporary folder."};
  std::vector<oracle::BaselineRuns> all;
  while (runs_ < count) {
    const std::size_t first = runs_ + 1;
    std::vector<RealRun> runs;
    do runs.push_back(baseline_run());
    while (runs_ < count && (first > 1 || runs.size() < settings_.jobs));
    runs.front().plan["dumps"] = dumps;
    std::vector<RunEnd> ends;
    if (std::optional<SearchError> error = perform_all(runs, true, ends)) return error;
    for (std::size_t number = 0; first == 1 && file_exists(cluster_folder(first_folder(), number));
         ++number) {
      const StatusOr<History> history = history_of_cluster(first_folder(), number);
      if (!history.ok() || !is_unused(*history, first_folder(), number, !services_.empty()))
        clusters_.push_back(number);
    }
    all.resize(clusters_.size());
    baselines_.clear();
    for (std::size_t index = 0; index < clusters_.size(); ++index) {
      for (const RealRun& run : runs) {
        StatusOr<oracle::Observation> seen = observe_baseline_run(run.folder, clusters_[index]);
        if (!seen.ok())
          return SearchError{SearchError::Reason::internal, "A run without faults cannot be analysed: " +
                                                                std::string(message_of(seen.status())) + "."};
        if (!services_.empty() && index + 1 == clusters_.size()) {
          if (auto error = check_declared_service(seen->history, run.folder, clusters_[index], settings_))
            return error;
        }
        all[index].variants.push_back(*std::move(seen));
      }
      baselines_.push_back(oracle::measure(all[index], settings_.promises, settings_.overrides));
    }
    if (std::optional<SearchError> error = check_work(baselines_, first_folder())) return error;
    Summary ignored;
    std::optional<SearchError> error = introduce(baselines_, settings_, ignored);
    if (error && error->reason == SearchError::Reason::fails_without_faults) return error;
  }
  return dumps ? std::nullopt : add_schedules(all);
}

// The cluster makes the other schedules by delaying its responses to the service's fetches.
std::optional<SearchError> RealTimeRunner::add_schedules(std::vector<oracle::BaselineRuns>& all) {
  constexpr std::int64_t kStep_us = 150'000;
  constexpr std::size_t kMostPartitions = 8;
  constexpr DurationNs kLongerIdle_ns = 3 * kSecond_ns;
  // Without a record to compare, a check or the test would only be run more often.
  if (std::ranges::all_of(baselines_,
                          [](const Baseline& one) { return one.outputs.empty() && one.doubts.empty(); }))
    return std::nullopt;
  std::vector<std::pair<std::string, std::int32_t>> partitions;
  const Baseline& last = baselines_.back();
  for (const Delivery& delivery : last.first().deliveries) {
    const ClientRequest& request = last.first().requests[delivery.request];
    const std::pair partition(delivery.at.topic, delivery.at.partition);
    if (!request.pulsar && last.roles.is_service(request) && std::ranges::count(partitions, partition) == 0 &&
        partitions.size() < kMostPartitions)
      partitions.push_back(partition);
  }
  const auto delays = [&partitions](bool reverses) {
    json::array rules;
    for (std::int64_t left = std::ssize(partitions); const auto& [topic, partition] : partitions) {
      rules.emplace_back(json::object{{"do", "add_rule"},
                                      {"point", "kafka.fetch.read"},
                                      {"action", "delay"},
                                      {"topic", topic},
                                      {"partition", partition},
                                      {"delay_us", (reverses ? left-- : 1) * kStep_us}});
    }
    return rules;
  };
  std::vector<RealRun> runs = {baseline_run(kLongerIdle_ns)};
  if (!partitions.empty()) runs.emplace_back(baseline_run()).plan["delays"] = delays(false);
  if (partitions.size() > 1) runs.emplace_back(baseline_run()).plan["delays"] = delays(true);
  // Only a declared service or a check outlasts the test.
  if (services_.empty() && !last.check) runs.erase(runs.begin());
  std::vector<RunEnd> ends;
  if (std::optional<SearchError> error = runs.empty() ? std::nullopt : perform_all(runs, false, ends))
    return error;
  for (std::size_t index = 0; index < clusters_.size(); ++index) {
    for (std::size_t run = 0; run < runs.size(); ++run) {
      StatusOr<oracle::Observation> seen = observe_baseline_run(runs[run].folder, clusters_[index]);
      if (!seen.ok() || ends[run].how != RunEnd::How::exited || ends[run].exit_code != 0) continue;
      (runs[run].plan.contains("delays") ? all[index].schedules.emplace_back() : all[index].idle.emplace()) =
          *std::move(seen);
    }
    baselines_[index] = oracle::measure(std::move(all[index]), settings_.promises, settings_.overrides);
  }
  return std::nullopt;
}

// The first probe has the number of the next run, so it also sees what an earlier search has left for that.
bool RealTimeRunner::has_blind_check() {
  const auto probe = [this](RealRun run, std::size_t cluster) {
    run.plan["services"] = json::array();
    run.timeout_ns = 2 * whole_run_ns_ + 5 * kSecond_ns;
    run.conclude = [&run, cluster](std::size_t number, const EndingHooks& hooks) {
      if (number == cluster) conclude_with_check(run.folder, cluster, hooks.check());
    };
    std::vector<RunEnd> ends;
    (void)perform_all({run}, false, ends);  // The search itself notices an interrupt or the end of its time.
    return read_ending(run.folder, cluster).check;
  };
  RealRun idle = new_run(runs_ + 1);
  idle.folder += "-probe";
  idle.runs_test = false;
  if (!is_blind(baselines_.back(), probe(std::move(idle), 0))) return false;
  // The test may empty the database itself, so it runs once while the service can neither read nor write.
  std::vector<Fault> holds;
  for (const Step& step : first_steps_) {
    const std::string& api = step.fault.site.api;
    if (step.cluster + 1 != clusters_.size() ||
        (!faults::changes_state(api) && api != "Fetch" && api != "SUBSCRIBE"))
      continue;
    holds.push_back(faults::request_fault(Kind::lost_request, step.fault.site).at(0));
    holds.back().action = "hold";
  }
  RealRun held = new_run(++runs_);
  held.plan["cluster"] = clusters_.back();
  held.plan["faults"] = faults::to_json(holds);
  const std::optional<CheckOutput> output = probe(std::move(held), clusters_.back());
  return !output || is_blind(baselines_.back(), output);
}

std::optional<SearchError> RealTimeRunner::record_input() {
  return measure_variants(1, true);
}

// A test that reads a topic, fails, or goes on for long without writing is waiting for a service.
std::optional<SearchError> RealTimeRunner::record_input_alone() {
  constexpr DurationNs kLongestPause_ns = 15 * kSecond_ns;
  RealRun run = baseline_run();
  std::size_t writes = 0;
  DurationNs written_ns = settings_.elapsed_ns();
  const auto reads = [&] {
    std::size_t count = 0;
    for (std::size_t number = 0; file_exists(cluster_folder(run.folder, number)); ++number) {
      const StatusOr<History> history = history_of_cluster(run.folder, number);
      if (!history.ok() || history->requests.empty()) continue;
      clusters_ = {number};
      for (const ClientRequest& request : history->requests) {
        if (request.reads() || request.api == "JoinGroup" || request.api == "OffsetFetch") return true;
        count += request.writes() ? 1 : 0;
      }
    }
    if (std::exchange(writes, count) != count) written_ns = settings_.elapsed_ns();
    return false;
  };
  run.is_decided = [&] { return reads() || settings_.elapsed_ns() - written_ns > kLongestPause_ns; };
  run.conclude = [&run](std::size_t cluster, const EndingHooks& hooks) {
    if (hooks.limit_ns > 0) dump_cluster(run.folder, cluster);
  };
  std::vector<RunEnd> ends;
  if (std::optional<SearchError> error = perform_all({run}, false, ends)) return error;
  if (ends[0].how == RunEnd::How::no_command) return host_.object_to(run, ends[0]);
  clusters_ = {file_exists(cluster_folder(run.folder, 1)) ? 1U : 0U};
  has_own_cluster_ = clusters_.front() != 0;
  if (ends[0].how != RunEnd::How::exited || ends[0].exit_code != 0 || reads()) clusters_.clear();
  return std::nullopt;
}

std::optional<SearchError> RealTimeRunner::measure_baseline(SearchState& state) {
  if (std::optional<SearchError> error = measure_variants(kRealVariants, false)) return error;
  if (std::optional<SearchError> error = introduce(baselines_, settings_, state.summary)) return error;
  for (std::size_t index = 0; index < baselines_.size(); ++index) {
    const std::string where = baselines_.size() == 1 ? "" : " in cluster " + std::to_string(index + 1);
    add_request_steps(baselines_[index], settings_, where, state);
  }
  for (const Step& step : state.catalogue.steps) {
    if (first_steps_.empty() || first_steps_.back().fault.site != step.fault.site)
      first_steps_.push_back(step);
  }
  if (first_steps_.empty()) {
    return SearchError{
        SearchError::Reason::no_service,
        introduction_text(state.summary, true) +
            "No request could be attributed to a service, so there is no fault to try. Name the "
            "service's command with " +
            settings_.option("service") + ", or its clients with " + settings_.option("target") + "." +
            quoted_service(first_folder())};
  }
  describe_gaps(settings_, state);
  if (!settings_.lists_only && baselines_.back().check && !settings_.promises.allows_blind_check &&
      has_blind_check())
    state.summary.doubts.push_back(blind_check_doubt(baselines_.back(), settings_));
  state.last_run = runs_;
  return std::nullopt;
}

std::vector<std::vector<std::string>> RealTimeRunner::command_lines() const {
  std::vector<std::vector<std::string>> lines;
  for (const Baseline& baseline : baselines_) {
    std::set<int> seen;
    for (const ClientRequest& request : baseline.first().requests) {
      const auto process = baseline.first().processes.find(request.pid);
      if (process == baseline.first().processes.end() || !seen.insert(request.pid).second) continue;
      lines.insert(baseline.roles.is_service(request) ? lines.end() : lines.begin(),
                   process->second.arguments);
    }
  }
  return lines;
}

}  // namespace wt::harness::search
