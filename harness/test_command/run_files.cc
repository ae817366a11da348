#include "harness/test_command/run_files.h"

#include <absl/strings/str_cat.h>
#include <re2/re2.h>
#include <unistd.h>

#include <algorithm>
#include <vector>

#include "harness/core/text/text.h"
#include "harness/host/system/files.h"
#include "harness/host/system/kept_recordings.h"
#include "harness/process/supervisor/overlay.h"
#include "harness/test_command/runner_reports.h"
#include "harness/test_command/test_terminal.h"
#include "sim/kernel/hash.h"

namespace wt::harness::launch {
namespace {

namespace fs = std::filesystem;

std::vector<fs::path> entries_of(const fs::path& folder) {
  std::error_code ignored;
  return {fs::directory_iterator(folder, ignored), {}};
}

// The test programs of one run may write to the same folders, so trees are merged.
void move_tree(const fs::path& from, const fs::path& to) {
  std::error_code error;
  if (!fs::is_directory(fs::symlink_status(from, error))) {
    fs::rename(from, to, error);
    if (error) fs::copy(from, to, fs::copy_options::copy_symlinks | fs::copy_options::skip_existing, error);
    return;
  }
  fs::permissions(from, fs::perms::owner_all, fs::perm_options::add, error);
  const bool is_merged = fs::remove(from.string() + process::kUsersEntries, error);
  // A link of an earlier program could lead to real files.
  if (fs::is_symlink(to, error)) fs::remove(to, error);
  if (!is_merged && ::rename(from.c_str(), to.c_str()) == 0) return;
  fs::create_directory(to, error);
  for (const fs::path& entry : entries_of(from)) move_tree(entry, to / entry.filename());
  if (is_merged) ::rmdir(to.c_str());
}

void prune_kept_folders(const fs::path& parent) {
  constexpr std::size_t kMaxKeptRuns = 10;
  std::error_code ignored;
  std::multimap<fs::file_time_type, fs::path> folders;
  for (const fs::path& folder : entries_of(parent))
    folders.emplace(fs::last_write_time(folder, ignored), folder);
  for (; folders.size() > kMaxKeptRuns; folders.erase(folders.begin()))
    fs::remove_all(folders.begin()->second, ignored);
}

// Replaces the entries of the fullest folder with that folder, unless all are in the root.
bool fold_fullest_folder(std::map<std::string, std::int64_t>& files) {
  std::map<std::string, int> sizes;
  const auto folder_of = [](const std::string& path) {
    return path.substr(0, path.rfind('/', path.size() - 2) + 1);
  };
  for (const auto& file : files) {
    // A cache spreads its files over many small folders.
    ++sizes[folder_of(file.first)];
    ++sizes[folder_of(folder_of(file.first))];
  }
  sizes.erase("/");
  const auto fullest = std::ranges::max_element(sizes, {}, [](const auto& one) {
    return std::pair(std::min(one.second, 4), std::ranges::count(one.first, '/'));
  });
  if (fullest == sizes.end()) return false;
  std::int64_t count = 0;
  for (auto file = files.lower_bound(fullest->first);
       file != files.end() && file->first.starts_with(fullest->first); file = files.erase(file))
    count += file->second;
  files[fullest->first] = count;
  return true;
}

// Takes each path with whether it was removed, and returns a few lines, each behind a line break.
std::string list_files(const std::map<std::string, bool>& files) {
  constexpr std::size_t kMaxLines = 12;
  std::map<std::string, std::int64_t> shown;
  for (const auto& file : files) shown[file.first] = 1;
  while (shown.size() > kMaxLines && fold_fullest_folder(shown)) {
  }
  std::string lines;
  for (const auto& [path, count] : shown) {
    absl::StrAppend(&lines, "\n  ", printable(path));
    if (path.ends_with('/')) {
      absl::StrAppend(&lines, " (", counted(count, "file"), ", such as ",
                      printable(files.lower_bound(path)->first.substr(path.size())), ")");
    } else if (files.at(path)) {
      lines += " (removed)";
    }
  }
  return lines;
}

// Tools write these in every run, and nobody looks for them afterwards.
bool is_cache(const std::string& path) {
  static const RE2 kCache(
      R"(^/dev/shm/|/(?:\.pytest_cache|__pycache__|\.hypothesis|\.cache|\.mypy_cache|\.npm|\.vite[\w-]*|\.gradle)"
      R"(|go/telemetry|CTest(?:CostData|Checkpoint)\.txt)(?:/|$))");
  return RE2::PartialMatch(path, kCache);
}

// See process/supervisor/overlay.h for the claims.
void list_private_files(const fs::path& simulation, const std::set<std::string>& delivered, RunFacts& facts) {
  constexpr std::size_t kMaxFiles = 20'000;
  const std::string claims = simulation / WT_OVERLAY_CLAIMS;
  const std::string copies = simulation / WT_OVERLAY_COPIES;
  std::error_code error;
  for (fs::recursive_directory_iterator claim(claims, error);
       claim != fs::end(claim) && facts.private_files.size() < kMaxFiles; claim.increment(error)) {
    const std::string path = claim->path().string().substr(claims.size());
    if (!claim->is_regular_file(error) || is_cache(path) ||
        (path.ends_with(".wtj") && !fs::exists(copies + path, error)))
      continue;
    const auto below = delivered.lower_bound(path + "/");
    const bool has_report =
        delivered.contains(path) || (below != delivered.end() && below->starts_with(path + "/"));
    if (fs::exists(fs::symlink_status(copies + path, error))) {
      facts.private_files[path] = false;
    } else if (!has_report && fs::exists(fs::symlink_status(path, error))) {
      facts.private_files[path] = true;
    }
  }
}

}  // namespace

void collect_private_files(const TestRun& run, const fs::path& simulation, const std::string& recordings,
                           RunFacts& facts) {
  const fs::path copies = simulation / WT_OVERLAY_COPIES;
  std::error_code ignored;
  for (const fs::path& file : entries_of(copies.string() + recordings)) {
    if (file.extension() != ".wtj" || recordings.empty()) continue;
    move_tree(file, recordings / file.filename());
    prune_recordings(recordings / file.filename());
  }
  const std::set<std::string> delivered = run.files == FileMode::isolated
                                              ? std::set<std::string>()
                                              : deliver_reports(copies, run.command, facts.warnings);
  list_private_files(simulation, delivered, facts);
  move_tree(copies, run.private_files());
  const fs::path of_run = run.private_files().string() + WT_RUN_FOLDER;
  for (const fs::path& entry : entries_of(simulation)) {
    if (entry == copies.parent_path() || fs::is_empty(entry, ignored)) continue;
    fs::create_directories(of_run, ignored);
    move_tree(entry, of_run / entry.filename());
  }
}

// A repeated run must print the same name, and so replaces the earlier files.
void keep_private_files(const TestRun& run, const RunFacts& facts, bool has_failed) {
  if (!has_failed && facts.private_files.empty()) return;
  if (!facts.private_files.empty())
    tell_user("note: The run's changes to these files stay private, unless you give --real-files:" +
              list_files(facts.private_files));
  if (entries_of(run.private_files()).empty()) return;
  std::error_code error;
  const std::uint64_t key =
      hash_text(shell_line(run.options()) + shell_line(run.command) + fs::current_path(error).string());
  const fs::path parent = private_folder("wavetank-files", error);
  const fs::path kept = parent / absl::StrCat("seed-", run.seed, "-", absl::Hex(key >> 32, absl::kZeroPad8));
  if (!error) fs::remove_all(kept, error);
  if (!error) fs::rename(run.private_files(), kept, error);
  if (error)
    return tell_user("warning: The run's files cannot be kept in " + shell_quoted(kept.string()) + ": " +
                     error.message());
  fs::last_write_time(kept, fs::file_time_type::clock::now(), error);
  prune_kept_folders(parent);
  tell_user("The files that the run has written are kept below " + shell_line({kept.string()}));
}

std::string list_real_files(const RealFiles& files) {
  std::map<std::string, bool> shown;
  std::error_code ignored;
  for (const auto& [path, is_new] : files) {
    const bool exists = fs::exists(fs::symlink_status(path, ignored));
    if (!is_new || exists) shown[path] = !exists;
  }
  return list_files(shown);
}

void name_real_files(const std::string& own, const std::string& earlier) {
  if (!own.empty()) tell_user("note: The run has created these files, or opened them for writing:" + own);
  if (!earlier.empty())
    tell_user(earlier == own ? "note: Earlier seeds have left the same files."
                             : "note: Earlier seeds have left these files:" + earlier);
  if (!own.empty() || !earlier.empty())
    tell_user(
        "note: A file from one run can change the next. Without --real-files, every run starts from the same "
        "files.");
}

}  // namespace wt::harness::launch
