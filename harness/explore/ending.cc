#include "harness/explore/ending.h"

#include <algorithm>

#include "harness/explore/progress.h"
#include "harness/explore/run_folder.h"
#include "sim/formats/text/utf8.h"

namespace wt::harness::explore {
namespace {

constexpr DurationNs kShortestPause_ns = 100 * kMillisecond_ns;
// A declared service that has failed is started again within two seconds, unless it has failed too often.
constexpr DurationNs kRestartPatience_ns = 5 * kSecond_ns;
constexpr DurationNs kBetweenChecks_ns = kSecond_ns;
constexpr int kMaxChecks = 10;

// What one replay of the recording shows.
struct Look {
  TimeNs end_ns = 0;
  DurationNs idle_ns = 0;
  std::size_t events = 0;  // It grows with every sign of progress.
  Progress progress;
  DurationNs patience_ns = 0;
  bool service_has_failed = false;
};

// Without faults, nothing tells how many records to expect, or whether the service ever commits.
Baseline provisional_baseline(const History& history, const RoleOverrides& overrides) {
  Baseline baseline = learn(history, history, overrides);
  baseline.committed_inputs.insert(baseline.group_inputs.begin(), baseline.group_inputs.end());
  return baseline;
}

// Until the service has connected, the provisional baseline takes one of the test's clients for it.
bool has_begun(const Baseline& baseline, const History& history) {
  if (!has_declared_client(history)) return false;
  if (baseline.inputs.empty()) return !baseline.outputs.empty();
  return std::any_of(baseline.inputs.begin(), baseline.inputs.end(),
                     [](const auto& input) { return input.second > 0; });
}

std::optional<Look> look_at(const EndingSetup& setup) {
  StatusOr<History> history = history_of_cluster(setup.run_folder, setup.cluster);
  if (!history.ok()) return std::nullopt;
  const Baseline baseline =
      setup.baseline != nullptr ? *setup.baseline : provisional_baseline(*history, setup.overrides);
  generalize_topics(baseline, *history);
  Look look{history->end_ns,
            idle_time(baseline, *history),
            history->records.size() + history->deliveries.size() + history->changes.size(),
            progress_of(baseline, setup.trial, *history),
            0,
            history->service_has_failed};
  // Some clients repeat their last commit for ever.
  std::set<RecordPosition> commits;
  for (const OffsetCommit& commit : history->commits) commits.insert(commit.at);
  look.events += commits.size() + history->service_starts;
  look.patience_ns = patience_for(baseline, look.progress);
  if (setup.baseline == nullptr) {
    look.idle_ns = 0;
    const bool starts = setup.has_service && !has_begun(baseline, *history);
    look.patience_ns = starts ? setup.start_patience_ns : std::max(look.patience_ns, kSecond_ns);
    if (look.service_has_failed) look.patience_ns = kRestartPatience_ns;
  }
  return look;
}

// Returns whether the service was still alive when it had finished or had stopped making progress.
bool wait_for_service(const EndingSetup& setup, const EndingHooks& hooks, Look& look) {
  // A restart would hide that the service was stuck when the test stopped it.
  const bool restartable = !setup.trial.faults.empty() && setup.trial.faults.back().restartable &&
                           look.idle_ns < stuck_after(*setup.baseline);
  const TimeNs start_ns = hooks.now_ns();
  TimeNs progress_ns = start_ns - look.idle_ns;
  for (DurationNs cost_ns = 0; hooks.now_ns() - start_ns < hooks.limit_ns;) {
    const bool is_alive = setup.has_service || look.progress.is_connected;
    if (hooks.now_ns() - progress_ns >= look.patience_ns) return is_alive;
    if (!is_alive) {
      if (!restartable || look.progress.awaited == AwaitedEffect::none) return false;
      write_file(cluster_folder(setup.run_folder, setup.cluster) + "/restart", "");
    }
    // A look replays the recording, so looking may take only a share of the time.
    if (!hooks.pause(std::clamp(4 * cost_ns, kShortestPause_ns, kSecond_ns / 2))) return false;
    const TimeNs before_ns = hooks.now_ns();
    std::optional<Look> next = look_at(setup);
    if (!next) return false;
    cost_ns = hooks.now_ns() - before_ns;
    if (next->events != look.events || next->progress.awaited != look.progress.awaited ||
        next->service_has_failed != look.service_has_failed)
      progress_ns = before_ns;
    look = *std::move(next);
  }
  return false;
}

// An effect may trail its commit, so an unexpected output counts only when it has stopped changing.
CheckOutput settled_check(const EndingSetup& setup, const EndingHooks& hooks) {
  const bool is_known = setup.baseline != nullptr && setup.baseline->check;
  CheckOutput output = hooks.check();
  for (int checks = 1; checks < kMaxChecks && !output.stopped; ++checks) {
    if (is_known && differing_lines(*setup.baseline->check, output).empty()) break;
    if (!hooks.pause(kBetweenChecks_ns)) break;
    const CheckOutput earlier = std::exchange(output, hooks.check());
    if (differing_lines(earlier, output).empty()) break;
  }
  return output;
}

json::object check_to_json(const CheckOutput& output) {
  return {
      {"exit_code", output.exit_code}, {"text", as_utf8(output.text)}, {"errors", as_utf8(output.errors)}};
}

void await_dump(const EndingSetup& setup, const EndingHooks& hooks) {
  const std::string folder = cluster_folder(setup.run_folder, setup.cluster);
  write_file(folder + "/dump", "");
  const TimeNs deadline_ns = hooks.now_ns() + hooks.limit_ns;
  while (!file_exists(folder + "/dumped") && hooks.now_ns() < deadline_ns && hooks.pause(kShortestPause_ns)) {
  }
}

}  // namespace

void conclude_with_check(const std::string& run_folder, std::size_t cluster, const CheckOutput& output) {
  json::object ending;
  ending["check"] = check_to_json(output);
  write_file(cluster_folder(run_folder, cluster) + "/ending.json", json::serialize(ending));
}

void conclude(const EndingSetup& setup, const EndingHooks& hooks) {
  write_file(cluster_folder(setup.run_folder, setup.cluster) + "/closing", "");
  json::object ending;
  if (std::optional<Look> look = look_at(setup)) {
    ending["test_end_ns"] = look->end_ns;
    // After the test, only the check and the topics can show what the service does.
    const bool shows_in_topics = setup.baseline != nullptr && !setup.baseline->outputs.empty() &&
                                 look->progress.awaited != AwaitedEffect::none;
    if (hooks.check || setup.has_service || shows_in_topics)
      ending["waited"] = wait_for_service(setup, hooks, *look);
    ending["service_has_failed"] = look->service_has_failed;
  }
  if (hooks.check) ending["check"] = check_to_json(settled_check(setup, hooks));
  if (flag_at(parse_or_null(read_file(setup.run_folder + "/plan.json")), "dumps")) await_dump(setup, hooks);
  write_file(cluster_folder(setup.run_folder, setup.cluster) + "/ending.json", json::serialize(ending));
}

Ending read_ending(const std::string& run_folder, std::size_t cluster) {
  const json::value written = parse_or_null(read_file(cluster_folder(run_folder, cluster) + "/ending.json"));
  Ending ending;
  if (member(written, "test_end_ns").is_int64()) ending.test_end_ns = number_at(written, "test_end_ns");
  ending.waited = flag_at(written, "waited");
  ending.service_has_failed = flag_at(written, "service_has_failed");
  if (const json::value& check = member(written, "check"); check.is_object())
    ending.check = {static_cast<int>(number_at(check, "exit_code")), text_at(check, "text"),
                    text_at(check, "errors")};
  return ending;
}

}  // namespace wt::harness::explore
