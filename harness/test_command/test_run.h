// One run of a test command under a seed and the virtual clock.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include <set>
#include "harness/check/exit_codes.h"
#include "sim/kernel/time.h"

namespace wt::harness::launch {

// This option takes TestRun::folder. The `wavetank test` that has started this one then reports the run.
inline constexpr const char* kLaunchedOption = "--launched";

enum class FileMode : std::uint8_t {
  private_but_reports,  // Only the runner's reports and coverage data become real.
  isolated,
  real,
};

// The names that --allow takes. docs/reference/outcomes.md describes each.
inline constexpr const char* kAllowHiddenFailure = "hidden-failure";
inline constexpr const char* kAllowNoTest = "no-test";
inline constexpr const char* kAllowHiddenServer = "hidden-server";
inline constexpr const char* kAllowRealTime = "real-time";
inline constexpr const char* kAllowUntried = "untried";

class OutputReader;

struct TestRun {
  std::vector<std::string> command;
  std::uint64_t seed = 1;
  TimeNs date_ns = 0;
  std::string debugger;
  int spin_limit_s = 60;
  int wait_limit_s = 3600;
  FileMode files = FileMode::private_but_reports;
  std::set<std::string> allowed;
  std::int64_t max_delay_ms = 0;
  std::optional<std::string> postgres;  // Its URL, which may be empty.
  std::vector<std::string> peers;
  // The run leaves its facts and its private files here. The folder above has what all runs share.
  std::filesystem::path folder;

  bool has_private_files() const { return files != FileMode::real; }
  bool has_peers() const { return postgres || !peers.empty(); }
  std::filesystem::path output_file() const { return folder / "output"; }
  // It has the warning of a run that may poll for ever, whose output a sweep does not show.
  std::filesystem::path silence_file() const { return folder / "silence"; }
  std::filesystem::path private_files() const { return folder / "files"; }
  // A link to the folder in which the user has started the command. Build tools start tests in others.
  std::filesystem::path start_folder() const { return folder.parent_path() / "start"; }
  std::filesystem::path prepared_database() const { return folder.parent_path() / "postgres"; }

  // Its folder has this name, beside that of this run.
  TestRun sibling(std::uint64_t other_seed, const std::string& name) const;
  // Returns the arguments of `wavetank` that come before "--".
  std::vector<std::string> options() const;
};

// How a `wavetank test` was started.
struct Start {
  std::vector<std::string> command;
  std::vector<std::string> environment;
  std::string folder = ".";
};

// Returns the command's exit code, or one of Wavetank's after saying why. Throws a process::Problem if
// the run cannot start. The reader, if there is one, gets all that the command prints.
int run_in_simulation(const TestRun& run, OutputReader* reader = nullptr);

}  // namespace wt::harness::launch
