// What a run has done besides its exit code. A build tool starts many simulations and may hide their output,
// so each leaves its facts in the folder of the run.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace wt::harness::launch {

// The real files that were changed or opened for writing, and whether each was new.
using RealFiles = std::map<std::string, bool>;

struct RunFacts {
  std::int64_t clusters = 0;
  std::int64_t requests = 0;
  std::int64_t simulated_calls = 0;
  // A warning names the server or the tests.
  bool has_hidden_server = false;
  bool has_real_time_tests = false;
  std::set<std::string> warnings{};
  std::set<std::string>
      cluster_warnings{};         // The clusters have printed these, so only a sweep does so again.
  std::set<std::string> notes{};  // Only the report of a failure has these.
  RealFiles real_files{};
  std::map<std::string, bool>
      private_files{};  // The paths whose changes stay private, and whether each was removed.
  std::set<std::int64_t> refused_ports{};  // Nothing listened at these, inside or outside.

  void add_real_file(const std::string& path, bool is_new);
  // Returns the first few.
  std::vector<std::string> shown_notes() const;
  // Adds them to the folder, or throws a process::Problem.
  void save(const std::filesystem::path& folder) const;
  static RunFacts sum_in(const std::filesystem::path& folder);
};

}  // namespace wt::harness::launch
