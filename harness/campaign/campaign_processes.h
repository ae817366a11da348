// What the runs of a campaign share for their processes. It lives as long as the Campaign and its copies, so
// that a property starts each program only once.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "harness/campaign/campaign_run.h"
#include "harness/campaign/run_processes.h"
#include "harness/campaign/run_tally.h"
#include "harness/host/system/scratch.h"
#include "harness/host/system/this_process.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

struct Preparation;

class SharedProcesses {
 public:
  // The caller has the result to itself until it lets go. A second caller meanwhile gets a temporary one.
  static std::shared_ptr<SharedProcesses> borrow(const Campaign& campaign);

  // Takes Campaign::gdb, or nothing.
  void set_debugged(const std::string& instance);
  // Returns the number of the service's instance that runs under gdb, or 0.
  int debugged_instance(const std::string& service) const {
    return service == debugged_ ? debugged_number_ : 0;
  }
  bool has_debugged(const std::vector<ProgramEvent>& events) const;

  // A job's process must neither use nor end the snapshots of its parent, so it gets others.
  std::unique_ptr<RunProcesses::Cache>& snapshots();
  void clear_snapshots();

  RunTally tally;
  std::set<std::string> printed_cluster_warnings;
  std::set<std::string> printed_process_warnings;
  std::set<std::uint64_t> compared_commands;          // A run with these has been played twice.
  bool has_oracle = false;                            // The oracle needs the whole recording of each run.
  bool has_processes = false;                         // Any failure of such a program needs its recording.
  std::map<std::string, faults::Fault> named_faults;  // The faults at the requests of processes, by name.
  TimePoint date;                                     // That of the campaign.
  wt::harness::process::Sandbox sandbox;
  wt::harness::process::ChosenPorts ports;
  std::map<std::string, std::shared_ptr<Preparation>> preparations;  // By all on which they depend.

 private:
  void set_isolated(bool is_isolated);

  std::optional<wt::harness::Scratch> sandbox_folder_;  // The snapshots use it, so it outlives them.
  std::atomic<bool> is_borrowed_ = false;
  const int owner_ = wt::harness::process_id();
  std::map<int, std::unique_ptr<RunProcesses::Cache>> snapshots_;
  std::string debugged_;
  int debugged_number_ = 0;
};

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
