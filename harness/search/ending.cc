#include "harness/search/ending.h"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <thread>

#include "harness/check/oracle/progress.h"
#include "harness/search/run_folder.h"
#include "sim/formats/text/utf8.h"

namespace wt::harness::search {
namespace {

constexpr DurationNs kShortestPause_ns = 100 * kMillisecond_ns;
// A declared service that has failed is started again within two seconds, unless it has failed too often.
constexpr DurationNs kRestartPatience_ns = 5 * kSecond_ns;
constexpr DurationNs kBetweenChecks_ns = kSecond_ns;
constexpr int kMaxChecks = 10;

// What one replay of the recording shows.
struct Look {
  TimeNs end_ns = 0;
  oracle::Progress progress;
  bool service_has_failed = false;
};

std::optional<Look> look_at(const EndingSetup& setup) {
  StatusOr<History> history = history_of_cluster(setup.run_folder, setup.cluster);
  if (!history.ok()) return std::nullopt;
  Look look{history->end_ns, {}, history->service_has_failed};
  oracle::Progress& progress = look.progress;
  if (setup.baseline != nullptr) {
    oracle::generalize_topics(*setup.baseline, *history);
    progress = oracle::progress_of(*setup.baseline, setup.faults, *history);
    return look;
  }
  const bool is_declared = oracle::has_declared_client(*history);
  progress = oracle::progress_without_baseline(*std::move(history), setup.overrides);
  progress.idle_ns = 0;
  const bool starts = setup.has_service && !(is_declared && progress.has_begun);
  progress.patience_ns = starts ? setup.start_patience_ns : std::max(progress.patience_ns, kSecond_ns);
  if (look.service_has_failed) progress.patience_ns = kRestartPatience_ns;
  return look;
}

// Returns whether the service was still alive when it had finished or had stopped making progress.
bool wait_for_service(const EndingSetup& setup, const EndingHooks& hooks, Look& look) {
  // A restart would hide that the service was stuck when the test stopped it.
  const bool restartable =
      setup.faults.is_restartable && look.progress.idle_ns < oracle::stuck_after(*setup.baseline);
  const TimeNs start_ns = hooks.now_ns();
  TimeNs progress_ns = start_ns - look.progress.idle_ns;
  for (DurationNs cost_ns = 0; hooks.now_ns() - start_ns < hooks.limit_ns;) {
    const bool is_alive = setup.has_service || look.progress.is_connected;
    if (hooks.now_ns() - progress_ns >= look.progress.patience_ns) return is_alive;
    if (!is_alive) {
      if (!restartable || look.progress.awaited == oracle::AwaitedEffect::none) return false;
      write_file(cluster_folder(setup.run_folder, setup.cluster) + "/restart", "");
    }
    // A look replays the recording, so looking may take only a share of the time.
    if (!hooks.pause(std::clamp(4 * cost_ns, kShortestPause_ns, kSecond_ns / 2))) return false;
    const TimeNs before_ns = hooks.now_ns();
    std::optional<Look> next = look_at(setup);
    if (!next) return false;
    cost_ns = hooks.now_ns() - before_ns;
    if (next->progress.events != look.progress.events || next->progress.awaited != look.progress.awaited ||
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
    if (is_known && oracle::differing_lines(*setup.baseline->check, output).empty()) break;
    if (!hooks.pause(kBetweenChecks_ns)) break;
    const CheckOutput earlier = std::exchange(output, hooks.check());
    if (oracle::differing_lines(earlier, output).empty()) break;
  }
  return output;
}

json::object check_to_json(const CheckOutput& output) {
  return {
      {"exit_code", output.exit_code}, {"text", as_utf8(output.text)}, {"errors", as_utf8(output.errors)}};
}

}  // namespace

std::string dump_cluster(const std::string& run_folder, std::size_t cluster) {
  constexpr std::chrono::minutes kLongestDump(1);
  const std::string folder = cluster_folder(run_folder, cluster);
  (void)std::remove((folder + "/dumped").c_str());
  write_file(folder + "/dump", "");
  for (const auto began = std::chrono::steady_clock::now(); !file_exists(folder + "/dumped");) {
    if (std::chrono::steady_clock::now() - began > kLongestDump) return "";
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
  return read_file(folder + "/dumped").empty() ? folder + "/dump.jsonl" : "";
}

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
                                 look->progress.awaited != oracle::AwaitedEffect::none;
    if (hooks.check || setup.has_service || shows_in_topics)
      ending["waited"] = wait_for_service(setup, hooks, *look);
    if (setup.idle_ns > 0 && hooks.limit_ns > 0 && (setup.has_service || look->progress.is_connected))
      hooks.pause(setup.idle_ns);
    ending["service_has_failed"] = look->service_has_failed;
  }
  if (hooks.check) ending["check"] = check_to_json(settled_check(setup, hooks));
  if (flag_at(parse_or_null(read_file(setup.run_folder + "/plan.json")), "dumps") && hooks.limit_ns > 0)
    dump_cluster(setup.run_folder, setup.cluster);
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

}  // namespace wt::harness::search
