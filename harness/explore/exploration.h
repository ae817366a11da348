// The steps of an exploration that do not depend on how its runs take place: `wavetank explore` starts a
// command for each run, and wavetank::explore calls a function. agent.h describes the folder of a run.
#pragma once

#include <string>
#include <vector>

#include "harness/explore/summary.h"

namespace wt::harness::explore {

// What the user has asked for.
struct Choices {
  RoleOverrides overrides;
  Policy policy;
  std::vector<std::string> only;
  bool pairs = false;
};

// Returns InvalidArgument unless the entry is VERDICT or VERDICT:TOPIC.
Status check_allowed(const std::string& entry);

// A run stops before the test's own deadline when records are lost and nothing has moved for this long.
inline constexpr DurationNs kCertainAfter_ns = 4 * kSecond_ns;

class Exploration {
 public:
  // Reads the folders of two runs without faults.
  static StatusOr<Exploration> learn_from(const std::string& first_folder, const std::string& second_folder,
                                          Choices choices);

  // The roles, warnings and limits.
  Summary introduction() const;
  // Those of the client processes, with the test's first.
  const std::vector<std::vector<std::string>>& command_lines() const noexcept { return command_lines_; }
  // Returns NotFound when a choice names a fault, client or topic that the test does not have.
  StatusOr<std::vector<Trial>> trials() const;

  // The content of plan.json.
  json::object plan_of(const Trial& trial) const;
  // Whether waiting for the end of the run would change nothing.
  bool is_decided(const Trial& trial, const std::string& folder) const;
  Outcome judge_run(const Trial& trial, const std::string& folder, const TestResult& test) const;

 private:
  Status check_names() const;
  StatusOr<History> history_of(const Trial& trial, const std::string& folder) const;

  Choices choices_;
  std::vector<Baseline> baselines_;
  std::vector<std::size_t> cluster_numbers_;  // by baseline
  std::vector<std::vector<std::string>> command_lines_;
};

// Whether a client has sent a request to any cluster of the run.
bool has_clients(const std::string& folder);
std::vector<std::string> last_lines(const std::string& text, std::size_t count);

// Copies the recording of each confirmed finding to the folder `out`, and forgets the others. It returns the
// files that it could not write.
std::vector<std::string> keep_recordings(Summary& summary, const std::string& out);

// A temporary folder for the runs, which is removed with this object.
class Scratch {
 public:
  Scratch();
  Scratch(const Scratch&) = delete;
  Scratch& operator=(const Scratch&) = delete;
  ~Scratch();

  bool exists() const noexcept { return !path_.empty(); }
  std::string folder_of(std::size_t run) const { return path_ + "/" + std::to_string(run); }

 private:
  std::string path_;
};

}  // namespace wt::harness::explore
