#include "harness/cli/explore_runs.h"

#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <map>

#include "harness/cli/arguments.h"
#include "harness/timeline/text.h"

namespace wt::harness::cli {
namespace {

namespace json = cluster::json;
using explore::Outcome;
using explore::RunEnd;

constexpr std::size_t kLearningRuns = 2;
constexpr DurationNs kLearningTimeout_ns = 300 * kSecond_ns;
constexpr const char* kHowToConnect =
    "Its clients must use KAFKA_BOOTSTRAP_SERVERS or PULSAR_SERVICE_URL, or a fixture of this Wavetank "
    "release.";

// Runs that are still going after this many tenths of --time are given up, and judged as far as they got.
constexpr std::int64_t kLastTenth = 11;

std::string quoted(const std::string& heading, const std::string& output) {
  constexpr std::size_t kLines = 25;
  std::string text;
  for (const std::string& line : explore::last_lines(output, kLines)) text += "\n  | " + line;
  return text.empty() ? "" : heading + text;
}

std::string quoted_output(const std::string& folder) {
  return quoted(" Its last output:", explore::output_of_run(folder)) +
         quoted("\nThe last output of the service:", explore::read_file(folder + "/service-output"));
}

void clear_progress() {
  if (::isatty(STDERR_FILENO) != 0) std::fputs("\r\033[K", stderr);
}

}  // namespace

ExploreRuns::~ExploreRuns() {
  if (!arguments_.skip.is_on) return;
  pool_.end_runs();  // A run logs the time that it has skipped when it ends.
  print_clock_warnings();
  std::fflush(stdout);
  const DurationNs took_ns = std::chrono::nanoseconds(Clock::now() - began_).count();
  std::fprintf(stderr, "wavetank: %s\n",
               skip::skipped_text(clock_log_.skipped_ns(), took_ns, clock_log_.culprit()).c_str());
}

void ExploreRuns::print_clock_warnings() {
  if (!arguments_.skip.is_on) return;
  for (const std::string& warning : clock_log_.read_news()) {
    clear_progress();
    std::fprintf(stderr, "wavetank: warning: %s\n", warning.c_str());
  }
}

explore::RunSetup ExploreRuns::next_setup() {
  explore::RunSetup setup;
  setup.command = arguments_.command;
  setup.serve_options = arguments_.serve_options;
  setup.check = arguments_.check;
  setup.skip = arguments_.skip;
  setup.clock_log = clock_log_.path();
  if (arguments_.time_s > 0) setup.grace_ns = std::min(setup.grace_ns, arguments_.time_s * kSecond_ns / 25);
  setup.number = ++runs_;
  setup.folder = scratch_.folder_of(setup.number);
  setup.timeout_ns = runs_ <= kLearningRuns ? kLearningTimeout_ns : 120 * kSecond_ns + 5 * whole_run_ns_;
  if (arguments_.timeout_s > 0) setup.timeout_ns = arguments_.timeout_s * kSecond_ns;
  return setup;
}

bool ExploreRuns::is_past(std::int64_t tenths_of_time) const {
  return arguments_.time_s > 0 &&
         Clock::now() - began_ >= std::chrono::milliseconds(100 * tenths_of_time * arguments_.time_s);
}

std::string ExploreRuns::quoted_service_output() const {
  return quoted(" The last output of the service:",
                explore::read_file(scratch_.folder_of(1) + "/service-output"));
}

// --- without faults ---

std::optional<ExploreError> ExploreRuns::learn() {
  if (!scratch_.exists()) return ExploreError{kExitDied, "Cannot create a temporary folder."};
  const std::size_t count = arguments_.virtual_time ? 1 : kLearningRuns;
  while (runs_ < count || pool_.running() > 0) {
    if (runs_ < count && pool_.running() < arguments_.jobs) {
      explore::RunSetup setup = next_setup();
      setup.plan = explore::plan_without_faults(arguments_.choices);
      setup.concludes_failed_test = false;
      setup.conclude = [&](std::size_t cluster, const explore::EndingHooks& hooks) {
        explore::conclude_without_faults(arguments_.choices, setup.folder, cluster, hooks);
      };
      setup.plan["dumps"] = arguments_.virtual_time;
      const auto work = [&setup] {
        const Clock::time_point start = Clock::now();
        const RunEnd end = explore::perform_run(setup);
        explore::write_file(
            setup.folder + "/end.json",
            json::serialize(json::object{{"how", static_cast<int>(end.how)},
                                         {"exit_code", end.exit_code},
                                         {"took_ns", end.took_ns},
                                         {"whole_ns", std::chrono::nanoseconds(Clock::now() - start).count()},
                                         {"message", explore::to_array({end.message})[0]}}));
      };
      if (!pool_.start(setup.number, work)) return ExploreError{kExitDied, "Cannot start a process."};
      continue;
    }
    const std::optional<std::size_t> run = pool_.wait();
    print_clock_warnings();
    if (pool_.interrupted()) return ExploreError{kExitInterrupted, "Interrupted."};
    if (auto error = run ? check_learning_run(*run) : std::nullopt) return error;
    if (!arguments_.list && is_past(10)) return ExploreError{kExitNeverEnds, kNoTimeForFaults};
  }
  StatusOr<explore::Exploration> learned =
      explore::Exploration::learn_from(scratch_.folder_of(1), scratch_.folder_of(count), arguments_.choices);
  if (!learned.ok()) {
    int exit_code = kExitDied;
    if (learned.status().code() == StatusCode::kFailedPrecondition) exit_code = kExitFailsWithoutFaults;
    if (learned.status().code() == StatusCode::kNotFound) exit_code = kExitNoService;
    return ExploreError{exit_code, printable_lines(std::string(message_of(learned.status())))};
  }
  exploration_ = *std::move(learned);
  if (!arguments_.list && !arguments_.virtual_time)
    exploration_.probe_check(std::bind_front(&ExploreRuns::probe, this));
  return std::nullopt;
}

// The probe has the number of the next run, so it also sees what an earlier exploration has left for that.
std::optional<explore::CheckOutput> ExploreRuns::probe(json::object plan, bool runs_test,
                                                       std::size_t cluster) {
  explore::RunSetup setup = next_setup();
  if (!runs_test) {
    --runs_;
    setup.folder += "-probe";
    setup.command = {"/bin/sh", "-c", ":"};
  }
  setup.plan = std::move(plan);
  setup.timeout_ns = 2 * whole_run_ns_ + 5 * kSecond_ns;
  setup.conclude = [&](std::size_t number, const explore::EndingHooks& hooks) {
    if (number == cluster) explore::conclude_with_check(setup.folder, cluster, hooks.check());
  };
  pool_.start(setup.number, [&setup] { explore::perform_run(setup); });
  while (pool_.running() > 0 && !pool_.interrupted()) pool_.wait();
  return explore::read_ending(setup.folder, cluster).check;
}

std::optional<ExploreError> ExploreRuns::check_learning_run(std::size_t run) {
  const std::string folder = scratch_.folder_of(run);
  const json::value end = explore::parse_or_null(explore::read_file(folder + "/end.json"));
  const auto how = static_cast<RunEnd::How>(explore::number_at(end, "how"));
  const std::int64_t code = explore::number_at(end, "exit_code");
  const DurationNs took_ns = explore::number_at(end, "took_ns");
  usual_ns_ = std::max(usual_ns_, took_ns);
  whole_run_ns_ = std::max({whole_run_ns_, took_ns, explore::number_at(end, "whole_ns")});
  if (!end.is_object() || how == RunEnd::How::interrupted)
    return ExploreError{kExitDied, "The process of a run was killed."};
  if (how == RunEnd::How::no_cluster) return ExploreError{kExitDied, explore::text_at(end, "message")};
  if (how == RunEnd::How::no_command) return ExploreError{kExitNoCommand, explore::text_at(end, "message")};
  const bool connected = explore::has_clients(folder);
  const std::string unconnected =
      connected ? "" : std::string(" It never connected to the cluster. ") + kHowToConnect;
  const std::string details = unconnected + quoted_output(folder);
  if (how == RunEnd::How::timed_out) {
    return ExploreError{kExitNeverEnds,
                        "The command did not end within " + std::to_string(took_ns / kSecond_ns) +
                            " s. It must be a test that ends by itself; --timeout gives it more time." +
                            details};
  }
  if (code != 0) {
    const std::string hint = arguments_.jobs > 1
                                 ? " If runs cannot share its ports or files, leave out --jobs."
                             : run > 1 ? " It passed the first time, so it is flaky or leaves state behind."
                                       : "";
    return ExploreError{kExitFailsWithoutFaults, "The command fails without faults, with exit code " +
                                                     std::to_string(code) + "." + hint + details};
  }
  if (!connected) {
    return ExploreError{kExitNeverConnects,
                        "The command passed." + unconnected +
                            " Check also that the test is not skipped or cached (go test needs -count=1)." +
                            quoted_output(folder)};
  }
  return std::nullopt;
}

// --- with faults ---

explore::FinishedRun ExploreRuns::run_trial(explore::RunSetup setup, const explore::Trial& trial,
                                            const explore::Job& job) const {
  setup.plan = exploration_.plan_of(trial);
  setup.is_out_of_time = [this] { return is_past(kLastTenth); };
  setup.first_look_ns = usual_ns_ + explore::kCertainAfter_ns;
  setup.is_decided = [&] { return exploration_.is_decided(trial, job, setup.folder, usual_ns_); };
  setup.conclude = [&](std::size_t cluster, const explore::EndingHooks& hooks) {
    exploration_.conclude(trial, setup.folder, cluster, hooks);
  };
  const RunEnd end = explore::perform_run(setup);
  const bool stopped = end.how != RunEnd::How::exited;
  explore::FinishedRun run{setup.folder,
                           {stopped || end.exit_code != 0, explore::output_of_run(setup.folder), stopped},
                           "",
                           "",
                           end.is_given_up};
  if (end.how == RunEnd::How::timed_out) run.test_words = "timed out";
  if (end.how == RunEnd::How::decided) run.test_words = "was stopped early";
  if (end.how >= RunEnd::How::interrupted) run.problem = "The run did not take place. " + end.message;
  return run;
}

// The process of a run also judges it, so runs are judged in parallel.
std::size_t ExploreRuns::start(const explore::Trial& trial, const explore::Job& job) {
  const explore::RunSetup setup = next_setup();
  // A harmless kill may have to follow, and like every run it needs a number of its own.
  const explore::RunSetup spare = trial.kills() ? next_setup() : setup;
  const auto work = [&] {
    const auto run = [&](const explore::Trial& one) {
      return run_trial(&one == &trial ? setup : spare, one, job);
    };
    const Outcome outcome = exploration_.try_trial(trial, run, scratch_.path());
    explore::write_file(setup.folder + "/outcome.json", json::serialize(explore::outcome_to_json(outcome)));
  };
  return pool_.start(setup.number, work) ? setup.number : 0;
}

Outcome ExploreRuns::collect(std::size_t run, const explore::Trial& trial) const {
  const json::value written =
      explore::parse_or_null(explore::read_file(scratch_.folder_of(run) + "/outcome.json"));
  Outcome outcome = explore::outcome_from_json(written);
  if (!written.is_object()) outcome.verdict.sentence = "The process of the run died.";
  outcome.fault = trial.name;
  std::error_code ignored;
  if (outcome.recording.empty()) std::filesystem::remove_all(scratch_.folder_of(run), ignored);
  return outcome;
}

bool ExploreRuns::perform(explore::Sweep& sweep, const std::string& language) {
  const Clock::time_point begun = Clock::now();
  std::map<std::size_t, explore::Job> jobs;  // by run
  std::size_t finished = 0;
  const auto finish = [&](std::size_t run, const explore::Job& job) {
    const Outcome outcome = collect(run, sweep.trial(job));
    ++finished;
    last_finish_ = Clock::now();
    if (!sweep.finish(job, outcome)) return;
    clear_progress();
    std::fputs(printable_lines(explore::sighting_text(outcome, language)).c_str(), stderr);
  };
  while (!pool_.interrupted()) {
    if (is_past(10)) sweep.stop_trying();
    if (const std::optional<explore::Job> job =
            pool_.running() < arguments_.jobs && !is_past(kLastTenth) ? sweep.next() : std::nullopt) {
      const std::size_t run = start(sweep.trial(*job), *job);
      jobs[run] = *job;
      if (run == 0) finish(run, *job);
      continue;
    }
    if (pool_.running() == 0) break;
    if (const std::optional<std::size_t> run = pool_.wait()) finish(*run, jobs.at(*run));
    print_clock_warnings();
    show_progress(sweep, finished, begun);
  }
  pool_.interrupt_runs();
  sweep.abandon();
  clear_progress();
  return !pool_.interrupted();
}

// A terminal gets one line that is rewritten, and a log gets a new line now and then.
void ExploreRuns::show_progress(const explore::Sweep& sweep, std::size_t finished, Clock::time_point start) {
  using std::chrono::seconds;
  const bool terminal = ::isatty(STDERR_FILENO) != 0;
  const Clock::time_point now = Clock::now();
  if (now - last_progress_ < seconds(terminal ? 1 : 15)) return;
  last_progress_ = now;
  std::optional<std::int64_t> left_s;
  if (finished > 0) {
    const auto runs_left = static_cast<std::int64_t>(sweep.runs_left() + pool_.running());
    Clock::time_point end =
        last_finish_ + (last_finish_ - start) * runs_left / static_cast<std::int64_t>(finished);
    if (arguments_.time_s > 0) end = std::min(end, began_ + seconds(arguments_.time_s));
    // A run that outlasts the estimate gives no new one.
    if (end > now) left_s = (end - now) / seconds(1);
  }
  std::fprintf(stderr, terminal ? "\r\033[K%s" : "%s\n", explore::progress_text(sweep, left_s).c_str());
}

}  // namespace wt::harness::cli
