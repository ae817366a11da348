// wavetank::explore, whose runs take place in the calling process.
#include <algorithm>
#include <chrono>
#include <exception>
#include <optional>
#include <thread>
#include <utility>

#include "harness/core/runner/wall_clock.h"
#include "harness/embed/agent/process_agent.h"
#include "harness/embed/api/search_errors.h"
#include "harness/host/system/test_run.h"
#include "harness/search/console.h"
#include "harness/search/real_time_runner.h"
#include "wavetank/explore.h"

namespace wt::harness::search {
namespace {

using wavetank::detail::throw_search_error;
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

Settings settings_of(const wavetank::ExploreOptions& options) {
  const auto require = [](bool holds, const std::string& sentence) {
    if (!holds) throw_search_error({SearchError::Reason::usage, sentence});
  };
  require(options.cluster.clock != wavetank::Clock::virtual_time &&
              options.cluster.drive == wavetank::Drive::thread,
          "Exploring needs a cluster with sockets and Drive::thread.");
  require(options.repeats >= 0, "repeats must not be negative.");
  require(!options.pairs || options.only.empty(), "pairs and only exclude each other.");
  Settings settings;
  settings.front_end = FrontEnd::function;
  settings.only = options.only;
  settings.pairs = options.pairs;
  settings.overrides = {options.spare, options.target};
  settings.repeats = options.repeats;
  settings.time_ns = std::max<DurationNs>(0, options.time.count());
  settings.out = options.out.empty() ? "." : options.out;
  if (options.print_progress) settings.tell = Console(false);
  for (const std::string& entry : options.allow) {
    const Status valid = settings.promises.add_allowed(entry);
    require(valid.ok(), "allow: " + std::string(message_of(valid)) + ".");
  }
  for (const std::string& topic : options.exactly_once) settings.promises.add_exactly_once(topic);
  const Status valid =
      options.promises.empty() ? ok_status() : settings.promises.add_text(options.promises, "promises");
  require(valid.ok(), std::string(message_of(valid)));
  return settings;
}

// The function fails by returning false or by throwing.
CheckOutput guarded(const std::function<bool()>& passes) {
  try {
    return {passes() ? 0 : 1};
  } catch (const std::exception& thrown) {
    return {1, "", thrown.what()};
  } catch (...) {
    return {1, "", "It threw something that is not a std::exception."};
  }
}

class FunctionHost final : public TestHost {
 public:
  FunctionHost(const Test& test, const wavetank::ExploreOptions& options) : test_(test), options_(options) {}

  bool takes_over_process() const override { return false; }

  RunEnd perform(const RealRun& run) override {
    constexpr DurationNs kLongestEnding_ns = 2 * kMinute_ns;
    const RunDirScope run_dir{user_folder(run.folder)};
    if (!write_plan(run.folder, run.plan, prepare_run_folder(run.folder, run.number)))
      throw_search_error({SearchError::Reason::internal, "Cannot write to '" + run.folder + "'."});
    ProcessAgent::assign_next_cluster(run.folder);
    wavetank::Cluster tested(options_.cluster);
    const TimeNs began_ns = system_wall_clock().monotonic_ns();
    const CheckOutput result = guarded([&] { return !run.runs_test || test_(tested); });
    RunEnd end{RunEnd::How::exited, result.exit_code, system_wall_clock().monotonic_ns() - began_ns};
    write_file(run.folder + "/output", result.errors);
    EndingHooks hooks{kLongestEnding_ns,
                      [](DurationNs duration_ns) {
                        std::this_thread::sleep_for(std::chrono::nanoseconds(duration_ns));
                        return true;
                      },
                      nullptr};
    if (options_.check) hooks.check = [&] { return check(tested); };
    if (end.exit_code == 0 || run.concludes_failed_test) run.conclude(0, hooks);
    return end;
  }

  std::optional<SearchError> object_to(const RealRun& run, const RunEnd& end) const override {
    if (end.exit_code != 0)
      return SearchError{SearchError::Reason::fails_without_faults,
                         "The test fails without faults. " + read_file(run.folder + "/output")};
    if (has_clients(run.folder)) return std::nullopt;
    return SearchError{SearchError::Reason::never_connects,
                       "The test passed, but no client connected to its cluster. " +
                           read_file(run.folder + "/service-output")};
  }

 private:
  CheckOutput check(wavetank::Cluster& tested) const {
    std::string text;
    CheckOutput output = guarded([&] {
      text = options_.check(tested);
      return true;
    });
    output.text = std::move(text);
    return output;
  }

  const Test& test_;
  const wavetank::ExploreOptions& options_;
};

wavetank::ExploreResult explore_function(const Test& test, const wavetank::ExploreOptions& options) {
  const Settings settings = settings_of(options);
  FunctionHost host(test, options);
  RealTimeRunner runner(host, settings,
                        options.service.empty() ? std::vector<std::string>() : std::vector{options.service});
  SearchState state;
  Summary& summary = state.summary;
  summary.command = "wavetank::explore";
  summary.language = "cpp";
  if (const std::optional<SearchError> error = runner.measure_baseline(state)) throw_search_error(*error);
  const std::string introduction = introduction_text(summary, true);
  const StatusOr<Plan> plan = Plan::make(state.catalogue, settings);
  if (!plan.ok())
    throw wavetank::Error(wavetank::ErrorCode::not_found,
                          introduction + std::string(message_of(plan.status())));
  run_search(*plan, runner, settings, state);
  wavetank::ExploreResult result;
  result.faults_planned = static_cast<std::size_t>(summary.planned);
  result.faults_tried = summary.outcomes.size();
  result.conclusive = !is_open(conclusion_of(summary));
  result.report = printable_lines(introduction + results_text(summary));
  for (const Finding& finding : summary.findings) {
    if (!counts(finding)) continue;
    const Outcome& example = finding.example;
    result.findings.push_back({oracle::verdict_name(example.verdict.kind), example.verdict.topic,
                               example.verdict.sentence, example.fault, example.recording});
  }
  return result;
}

}  // namespace
}  // namespace wt::harness::search

namespace wavetank {
inline namespace v1 {

ExploreResult explore(const std::function<bool(Cluster&)>& test, const ExploreOptions& options) {
  if (wt::harness::is_in_test_run()) throw Error(ErrorCode::unavailable, wt::harness::kSearchInTestRun);
  return wt::harness::search::explore_function(test, options);
}

std::string explore_run_dir() {
  return wt::harness::search::current_run_dir;
}

}  // namespace v1
}  // namespace wavetank
