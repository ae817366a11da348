// The runs with faults in real time.
#include "harness/search/real_time_runner.h"

#include <algorithm>
#include <chrono>
#include <filesystem>

#include "harness/check/oracle/decision.h"
#include "harness/check/oracle/progress.h"
#include "harness/search/assessment.h"
#include "harness/search/command_output.h"

namespace wt::harness::search {
namespace {

// A run stops before the test's own deadline when its verdict is certain and nothing has moved for this long.
// A commit of librdkafka can take nearly 3 s to recover from an error, so less would take that for a stall.
constexpr DurationNs kCertainAfter_ns = 4 * kSecond_ns;
// A test whose service has done all its work, as far as the topics or the check can tell, should end soon.
constexpr DurationNs kHangsAfter_ns = 10 * kSecond_ns;
// Most tests reach a deadline of their own within this time.
constexpr DurationNs kLongestDeadline_ns = 45 * kSecond_ns;

// A recording stands still while no client sends anything.
DurationNs age_of(const std::string& recording) {
  std::error_code error;
  const std::filesystem::file_time_type written = std::filesystem::last_write_time(recording, error);
  return error ? 0
               : std::chrono::nanoseconds(std::filesystem::file_time_type::clock::now() - written).count();
}

TestEnd test_end_of(const RunEnd& end) {
  if (end.is_given_up) return TestEnd::given_up;
  if (end.how == RunEnd::How::timed_out) return TestEnd::timed_out;
  if (end.how == RunEnd::How::decided) return TestEnd::stopped_early;
  return end.how == RunEnd::How::exited && end.exit_code == 0 ? TestEnd::passed : TestEnd::failed;
}

// Returns the new path of the file, or nothing.
std::string moved_out(const std::string& path, const std::string& kept) {
  std::error_code error;
  if (std::filesystem::file_size(path, error) == 0 || error) return "";
  std::filesystem::rename(path, kept, error);
  return error ? "" : kept;
}

}  // namespace

StatusOr<History> RealTimeRunner::history_of(const Trial& trial, const std::string& folder) const {
  StatusOr<History> history = history_of_cluster(folder, clusters_[trial.cluster]);
  if (history.ok()) oracle::generalize_topics(baselines_[trial.cluster], *history);
  return history;
}

// Whether waiting for the end of the test would change nothing.
bool RealTimeRunner::is_decided(const Job& job, const std::string& folder) const {
  const Baseline& baseline = baselines_[job.trial.cluster];
  StatusOr<History> history = history_of(job.trial, folder);
  if (!history.ok()) return false;
  history->end_ns += age_of(cluster_folder(folder, clusters_[job.trial.cluster]) + "/run.wtj");
  const oracle::FaultFacts facts = facts_of(job.trial);
  const oracle::Progress progress = oracle::progress_of(baseline, facts, *history);
  if (progress.idle_ns < std::max(kCertainAfter_ns, oracle::stuck_after(baseline))) return false;
  // The test may pause as long as it does without faults.
  if (progress.idle_ns >= usual_ns_ + kLongestDeadline_ns) return true;
  if (job.is_thorough) return false;
  const Verdict verdict = oracle::judge(baseline, {*std::move(history), {true, true}}, facts).verdict;
  if (verdict.kind == VerdictKind::lost || verdict.kind == VerdictKind::not_restarted ||
      !verdict.known_defect.empty())
    return true;
  return progress.is_complete() && (baseline.compares_records() || baseline.check) && !job.patient &&
         progress.idle_ns >= usual_ns_ + kHangsAfter_ns;
}

RunEnd RealTimeRunner::run_trial(const Job& job) {
  const Trial& trial = job.trial;
  RealRun run = new_run(job.run);
  run.plan["cluster"] = clusters_[trial.cluster];
  run.plan["service_cluster"] = clusters_.back();
  run.plan["faults"] = faults::to_json(trial.faults);
  run.plan["supervise"] =
      std::ranges::all_of(trial.faults, [](const Fault& one) { return one.target.restartable; });
  run.is_out_of_time = [this] { return settings_.is_grace_over(); };
  run.first_look_ns = usual_ns_ + kCertainAfter_ns;
  run.is_decided = [&] { return is_decided(job, run.folder); };
  run.conclude = [&](std::size_t cluster, const EndingHooks& hooks) {
    if (cluster != clusters_[trial.cluster]) return;
    const bool has_service = !services_.empty() && cluster == clusters_.back();
    conclude({run.folder, cluster, &baselines_[trial.cluster], facts_of(trial), {}, has_service}, hooks);
  };
  return host_.perform(run);
}

Outcome RealTimeRunner::assess(const Job& job, const RunEnd& end, bool fails_at_any_kill) const {
  constexpr std::size_t kLastWords = 3;
  const Baseline& baseline = baselines_[job.trial.cluster];
  const std::string folder = scratch_.folder_of(job.run);
  const std::string output = read_file(folder + "/output");
  Ending ending = read_ending(folder, clusters_[job.trial.cluster]);
  const bool has_failed = end.how == RunEnd::How::exited && end.exit_code != 0;
  const bool is_stopped = !has_failed && (end.how != RunEnd::How::exited || end.is_given_up);
  oracle::Observation run{
      {},
      {has_failed || is_stopped, is_stopped, names_refusal(output), fails_at_any_kill, ending.test_end_ns},
      end.is_given_up ? std::nullopt : std::move(ending.check),
      ending.waited ? oracle::Ending::waited : oracle::Ending::with_test};
  StatusOr<History> history = history_of(job.trial, folder);
  if (!history.ok()) run.history.problem = "the run left no recording of the cluster";
  if (history.ok()) run.history = *std::move(history);
  const oracle::FaultFacts facts = facts_of(job.trial);
  if (end.is_given_up) run.abort = {.kind = oracle::Abort::Kind::given_up};
  if (end.how >= RunEnd::How::interrupted)
    run.abort = {.kind = oracle::Abort::Kind::never_ran,
                 .text = "The run did not take place. " + end.message};
  Outcome outcome =
      outcome_of(oracle::decide(&baseline, run, facts), baseline, run, job.trial, facts, settings_);
  outcome.test = test_end_of(end);
  const VerdictKind kind = outcome.verdict.kind;
  const std::string of_service = read_file(folder + "/service-output");
  if (kind == VerdictKind::not_restarted) {
    outcome.output = last_lines(of_service, kLastWords);
  } else if (has_failed && kind != VerdictKind::allowed) {
    outcome.output = failure_excerpt(output);
  } else if (oracle::is_failure(kind) && !services_.empty()) {
    outcome.output = unusual_lines(of_service, read_file(first_folder() + "/service-output"));
  }
  return outcome;
}

// Returns a trial that kills the same service before it has received or written anything, if there is one.
std::optional<Trial> RealTimeRunner::harmless_kill(const Trial& trial) const {
  const auto first = std::ranges::find_if(first_steps_, [&trial](const Step& step) {
    return step.cluster == trial.cluster && step.fault.target.restartable &&
           step.fault.target.main_pid == trial.faults.back().target.main_pid;
  });
  if (first == first_steps_.end() || faults::changes_state(first->fault.site.api)) return std::nullopt;
  Fault kill = faults::request_fault(Kind::kill_before, first->fault.site);
  kill.target = first->fault.target;
  return Trial{{kill}, trial.cluster};
}

// A test may fail only because it has noticed the kill. What one harmless kill shows is noted for all runs.
Outcome RealTimeRunner::perform(const Job& job) {
  const std::string folder = scratch_.folder_of(job.run);
  const RunEnd end = run_trial(job);
  Outcome outcome = assess(job, end, false);
  const std::string output = read_file(folder + "/output");
  const std::optional<Trial> control =
      job.trial.has(faults::kKills) ? harmless_kill(job.trial) : std::nullopt;
  if (control && !end.is_given_up && outcome.verdict.kind == VerdictKind::test_fails &&
      may_concern_process(output)) {
    const std::string note =
        scratch_.path() + "/harmless-kill-" + std::to_string(control->faults[0].target.main_pid);
    if (!file_exists(note)) {
      const Job harmless{
          .trial = *control, .is_thorough = job.is_thorough, .patient = job.patient, .run = job.run + 1};
      const RunEnd other = run_trial(harmless);
      const Verdict verdict = assess(harmless, other, false).verdict;
      const bool fails = verdict.kind == VerdictKind::test_fails &&
                         verdict.cause != oracle::verdict_name(VerdictKind::missed);
      if (other.how >= RunEnd::How::interrupted || other.is_given_up) {
        outcome.test = TestEnd::given_up;
      } else {
        write_file(note, fails ? "fails: " +
                                     failure_signature(read_file(scratch_.folder_of(job.run + 1) + "/output"))
                               : "passes");
      }
    }
    if (read_file(note) == "fails: " + failure_signature(output)) outcome = assess(job, end, true);
  }
  if (oracle::is_failure(outcome.verdict.kind)) {
    outcome.recording =
        moved_out(cluster_folder(folder, clusters_[job.trial.cluster]) + "/run.wtj", folder + ".wtj");
    if (const std::string all = output + read_file(folder + "/service-output"); !all.empty())
      outcome.log = write_file(folder + ".log", all) ? folder + ".log" : "";
  }
  std::error_code ignored;
  std::filesystem::remove_all(folder, ignored);
  return outcome;
}

}  // namespace wt::harness::search
