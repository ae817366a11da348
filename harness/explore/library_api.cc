// wavetank::explore, whose runs take place in the calling process.
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <exception>
#include <filesystem>
#include <optional>
#include <thread>
#include <utility>

#include "harness/explore/agent.h"
#include "harness/explore/exploration.h"
#include "harness/timeline/text.h"
#include "wavetank/explore.h"

namespace wt::harness::explore {
namespace {

using Test = std::function<bool(wavetank::Cluster&)>;

thread_local std::string current_run_dir;

// Sets what wavetank::explore_run_dir() returns.
class RunDirScope {
 public:
  explicit RunDirScope(std::string path) : outer_(std::exchange(current_run_dir, std::move(path))) {}
  RunDirScope(const RunDirScope&) = delete;
  RunDirScope& operator=(const RunDirScope&) = delete;
  RunDirScope(RunDirScope&&) = delete;
  RunDirScope& operator=(RunDirScope&&) = delete;
  ~RunDirScope() { current_run_dir = std::move(outer_); }

 private:
  std::string outer_;
};

[[noreturn]] void give_up(const std::string& sentence,
                          wavetank::ErrorCode code = wavetank::ErrorCode::invalid_argument) {
  throw wavetank::Error(code, sentence);
}

void check_options(const wavetank::ExploreOptions& options) {
  if (options.cluster.clock == wavetank::Clock::virtual_time ||
      options.cluster.drive != wavetank::Drive::thread)
    give_up("Exploring needs a cluster with sockets and Drive::thread.");
  if (options.repeats < 0) give_up("repeats must not be negative.");
  if (options.pairs && !options.only.empty()) give_up("pairs and only exclude each other.");
  for (const std::string& entry : options.allow) {
    if (const Status valid = check_allowed(entry); !valid.ok())
      give_up("allow: " + std::string(message_of(valid)) + ".");
  }
}

TestResult guarded(const std::function<bool()>& passes) {
  try {
    return {!passes(), ""};
  } catch (const std::exception& thrown) {
    return {true, thrown.what()};
  } catch (...) {
    return {true, "It threw something that is not a std::exception."};
  }
}

class FunctionRuns {
 public:
  FunctionRuns(const Test& test, const wavetank::ExploreOptions& options) : test_(test), options_(options) {
    if (!scratch_.exists()) give_up("Cannot create a temporary folder.", wavetank::ErrorCode::stopped);
  }

  Exploration learn_test() {
    const Choices choices{
        {options_.spare, options_.target},
        {options_.allow, options_.exactly_once},
        options_.only,
        options_.pairs,
        options_.service.empty() ? std::vector<std::string>() : std::vector{options_.service},
        {}};
    while (runs_ < 2) {
      const TestResult result = run(plan_without_faults(choices), [&](const EndingHooks& hooks) {
        conclude_without_faults(choices, folder(), 0, hooks);
      });
      if (result.failed) give_up("The test fails without faults. " + result.output);
      if (!has_clients(folder())) {
        give_up("The test passed, but no client connected to its cluster. " +
                read_file(folder() + "/service-output"));
      }
    }
    StatusOr<Exploration> learned =
        Exploration::learn_from(scratch_.folder_of(1), scratch_.folder_of(2), choices);
    if (learned.status().code() == StatusCode::kFailedPrecondition)
      give_up(std::string(message_of(learned.status())));
    if (learned.status().code() == StatusCode::kNotFound)
      give_up(std::string(message_of(learned.status())), wavetank::ErrorCode::not_found);
    if (!learned.ok()) give_up(std::string(message_of(learned.status())), wavetank::ErrorCode::incomplete);
    learned->probe_check([this](json::object plan, bool runs_test, std::size_t) {
      std::optional<CheckOutput> output;
      run(
          std::move(plan), [&output](const EndingHooks& hooks) { output = hooks.check(); }, runs_test);
      std::error_code ignored;
      std::filesystem::remove_all(scratch_.folder_of(runs_--), ignored);
      return output;
    });
    return *std::move(learned);
  }

  void perform(const Exploration& exploration, Sweep& sweep) {
    constexpr std::chrono::seconds kProgressEvery(15);
    auto told = began_;
    for (;;) {
      const auto now = std::chrono::steady_clock::now();
      if (options_.time.count() > 0 && now - began_ >= options_.time) sweep.stop_trying();
      if (options_.time.count() > 0 && now - began_ >= options_.time + options_.time / 10)
        return sweep.abandon();
      const std::optional<Job> job = sweep.next();
      if (!job) return;
      if (options_.print_progress && now - told >= kProgressEvery) {
        told = now;
        const auto each = (now - began_) / static_cast<std::int64_t>(runs_);
        const auto left = each * static_cast<std::int64_t>(sweep.runs_left() + 1);
        std::fprintf(stderr, "wavetank: %s\n", progress_text(sweep, left / std::chrono::seconds(1)).c_str());
      }
      const auto run_trial = [&](const Trial& trial) {
        const TestResult result = run(exploration.plan_of(trial), [&](const EndingHooks& hooks) {
          exploration.conclude(trial, folder(), 0, hooks);
        });
        return FinishedRun{folder(), result, "", ""};
      };
      const Outcome outcome = exploration.try_trial(sweep.trial(*job), run_trial, scratch_.path());
      std::error_code ignored;
      if (outcome.recording.empty()) std::filesystem::remove_all(folder(), ignored);
      if (sweep.finish(*job, outcome) && options_.print_progress)
        std::fputs(printable_lines(sighting_text(outcome, "cpp")).c_str(), stderr);
    }
  }

 private:
  std::string folder() const { return scratch_.folder_of(runs_); }

  TestResult run(json::object plan, const std::function<void(const EndingHooks&)>& end,
                 bool runs_test = true) {
    constexpr DurationNs kLongestEnding_ns = 2 * kMinute_ns;
    ++runs_;
    const RunDirScope run_dir{user_folder(folder())};
    plan["variables"] = to_array(prepare_run_folder(folder(), runs_));
    plan["root"] = ::getpid();
    if (!write_file(folder() + "/plan.json", json::serialize(plan)))
      give_up("Cannot write to '" + folder() + "'.", wavetank::ErrorCode::stopped);
    Agent::assign_next_cluster(folder());
    wavetank::Cluster tested(options_.cluster);
    TestResult result = guarded([&] { return !runs_test || test_(tested); });
    EndingHooks hooks{kLongestEnding_ns,
                      [](DurationNs duration_ns) {
                        std::this_thread::sleep_for(std::chrono::nanoseconds(duration_ns));
                        return true;
                      },
                      nullptr};
    if (options_.check) hooks.check = [&] { return check(tested); };
    end(hooks);
    return result;
  }

  CheckOutput check(wavetank::Cluster& tested) const {
    std::string text;
    const TestResult result = guarded([&] {
      text = options_.check(tested);
      return true;
    });
    return {result.failed ? 1 : 0, text, result.output};
  }

  const Test& test_;
  const wavetank::ExploreOptions& options_;
  const Scratch scratch_;
  const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  std::size_t runs_ = 0;
};

wavetank::ExploreResult explore_function(const Test& test, const wavetank::ExploreOptions& options) {
  check_options(options);
  FunctionRuns runs(test, options);
  const Exploration exploration = runs.learn_test();
  Summary summary = exploration.introduction();
  summary.language = "cpp";
  const std::string introduction = introduction_text(summary, true);
  StatusOr<std::vector<Trial>> trials = exploration.trials();
  if (!trials.ok())
    give_up(introduction + std::string(message_of(trials.status())), wavetank::ErrorCode::not_found);
  if (trials->empty())
    give_up(introduction + "No request could be attributed to a service. Name its clients in 'target'.");
  Sweep sweep(*std::move(trials), options.repeats);
  runs.perform(exploration, sweep);
  add_results(sweep, {options.allow, {}}, summary);
  const std::vector<std::string> unwritten = keep_recordings(summary, options.out);
  wavetank::ExploreResult result;
  result.faults_planned = sweep.planned();
  result.faults_tried = sweep.outcomes().size();
  result.conclusive =
      is_conclusive(summary) || std::any_of(summary.findings.begin(), summary.findings.end(), counts);
  result.report = printable_lines(introduction + results_text(summary));
  for (const std::string& path : unwritten) result.report += "Cannot write '" + printable(path) + "'.\n";
  for (const Finding& finding : summary.findings) {
    if (!counts(finding)) continue;
    const Outcome& example = finding.example;
    result.findings.push_back({verdict_name(example.verdict.kind), example.verdict.topic,
                               example.verdict.sentence, example.fault, example.recording});
  }
  return result;
}

}  // namespace
}  // namespace wt::harness::explore

namespace wavetank {
inline namespace v1 {

ExploreResult explore(const std::function<bool(Cluster&)>& test, const ExploreOptions& options) {
  return wt::harness::explore::explore_function(test, options);
}

std::string explore_run_dir() {
  return wt::harness::explore::current_run_dir;
}

}  // namespace v1
}  // namespace wavetank
