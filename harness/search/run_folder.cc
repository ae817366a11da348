#include "harness/search/run_folder.h"

#include <algorithm>
#include <chrono>
#include <filesystem>

#include "harness/check/traffic/history_reader.h"
#include "harness/core/runner/wall_clock.h"
#include "harness/host/system/this_process.h"

namespace wt::harness::search {

namespace fs = std::filesystem;

std::string cluster_folder(const std::string& run_folder, std::size_t number) {
  return run_folder + "/cluster-" + std::to_string(number);
}

std::optional<std::size_t> claim_cluster_number(const std::string& run_folder) {
  std::error_code error;
  for (std::size_t number = 0; !error; ++number) {
    if (std::filesystem::create_directory(cluster_folder(run_folder, number), error)) return number;
  }
  return std::nullopt;
}

std::string user_folder(const std::string& run_folder) {
  return run_folder + "/files";
}

std::vector<std::string> prepare_run_folder(const std::string& run_folder, std::size_t run) {
  std::error_code ignored;  // Writing the plan fails too.
  fs::create_directories(user_folder(run_folder), ignored);
  return {"WAVETANK_RUN=" + std::to_string(run), "WAVETANK_RUN_DIR=" + user_folder(run_folder)};
}

bool write_plan(const std::string& run_folder, json::object plan, const std::vector<std::string>& variables) {
  plan["root"] = process_id();
  plan["variables"] = to_array(variables);
  plan["wall_start_ns"] = system_wall_clock().unix_ns();
  return write_file(run_folder + "/plan.json", json::serialize(plan));
}

bool file_exists(const std::string& path) {
  std::error_code ignored;
  return fs::exists(path, ignored);
}

StatusOr<History> history_of_cluster(const std::string& run_folder, std::size_t number) {
  const std::string folder = cluster_folder(run_folder, number);
  const StatusOr<JournalReader> journal = JournalReader::open_file(folder + "/run.wtj");
  if (!journal.ok()) return journal.status();
  const json::value plan = parse_or_null(read_file(run_folder + "/plan.json"));
  const bool is_target = number_at(plan, "cluster") == static_cast<std::int64_t>(number);
  StatusOr<History> history = read_history(*journal, is_target ? items(member(plan, "faults")).size() : 0);
  if (!history.ok()) return history;
  add_processes(read_file(run_folder + "/checks") + read_file(folder + "/processes"), *history);
  // The cluster's clock may be frozen, and a shared clock is ahead of the recording's file time.
  std::error_code ignored;  // The file has just been read.
  const auto written = std::chrono::file_clock::to_sys(
      std::chrono::floor<std::chrono::seconds>(fs::last_write_time(folder + "/run.wtj", ignored)));
  history->wall_start_ns = number_at(plan, "wall_start_ns");
  history->wall_end_ns = std::max<TimeNs>(written.time_since_epoch().count() * kSecond_ns,
                                          history->wall_start_ns + history->end_ns) +
                         kSecond_ns;
  return history;
}

bool has_clients(const std::string& run_folder) {
  for (std::size_t number = 0; file_exists(cluster_folder(run_folder, number)); ++number) {
    const StatusOr<History> history = history_of_cluster(run_folder, number);
    if (history.ok() && !history->requests.empty()) return true;
  }
  return false;
}

}  // namespace wt::harness::search
