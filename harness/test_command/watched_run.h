// A run of a search. The search leaves a plan in the run's folder, and each simulation its result.
#pragma once

#include <functional>

#include "harness/process/supervisor/pause_ledger.h"
#include "harness/test_command/frameworks/probes.h"
#include "harness/test_command/test_run.h"

namespace wt::harness::launch {

struct RunPlan {
  TestChoice choice;
  std::string clusters{};  // See search/test_folder.h for both.
  std::string faults{};
  DurationNs limit_ns = kNever_ns;  // A test that takes more virtual time hangs.
  bool has_branches = false;        // See Trunk.
  std::vector<faults::Fault> pauses{};
  // The run leaves what others need: how each simulation was started, and its sites for pauses.
  bool learns = false;
  bool keeps_files = false;  // in TestRun::private_files()

  void save(const std::filesystem::path& folder) const;
  static std::optional<RunPlan> find_in(const std::filesystem::path& folder);
};

struct SimulationEnd {
  int exit_code = 0;
  bool hangs = false;
  std::string problem{};  // Why the supervisor has ended it.
  DurationNs duration_ns = 0;
  std::int64_t requests = 0;
};

// A build tool starts one for each of its test programs.
struct Simulation {
  Start start;
  SimulationEnd end;
  std::vector<TestProgram> programs;
  std::filesystem::path files;  // What was search::kTestFolder.
  process::PauseLog pauses;

  // Their order does not depend on which came first.
  static std::vector<Simulation> all_in(const std::filesystem::path& folder, const TestChoice& choice);
};

// The simulation's side.
class Watch {
 public:
  // `simulation` is the real folder of the supervisor.
  Watch(const TestRun& run, RunPlan plan, const std::filesystem::path& simulation);

  const RunPlan& plan() const { return plan_; }
  Probes& probes() { return probes_; }
  void save(const SimulationEnd& end, const process::PauseLog& pauses) const;
  // See process::Terminal. Each branch reads the plan anew.
  bool branch(const std::function<void()>& restore_files);
  bool is_branch() const { return is_branch_; }

 private:
  const TestRun& run_;
  RunPlan plan_;
  bool is_branch_ = false;
  const std::filesystem::path folder_;
  Probes probes_;
};

}  // namespace wt::harness::launch
