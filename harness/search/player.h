// Plays runs in virtual time. harness/embed/api implements it for a user's function, and the command gives
// that a function which starts the services.
#pragma once

#include <memory>

#include "harness/process/faults/counted.h"
#include "harness/process/services/call.h"
#include "harness/process/services/surroundings.h"
#include "harness/search/loop.h"
#include "harness/search/recovery.h"

namespace wt::harness::search {

struct VirtualBaseline;

// The records from these offsets on arrive only when the faults are over and the services are idle.
using HeldOffsets = std::map<std::pair<std::string, std::int32_t>, std::int64_t>;

// All that decides the course of one run.
struct Script {
  enum class Schedule : std::uint8_t { usual, reversed, paced };

  Trial trial{};
  int variant = 0;  // Each has a date, process ids and a start delay of its own.
  Schedule schedule = Schedule::usual;
  std::vector<RecordPosition> without{};      // The input lacks these records.
  const VirtualBaseline* baseline = nullptr;  // It tells which partitions the services read.
  std::optional<process::Pace> pace{};
  std::set<std::string> late_topics{};  // Their input arrives in steps, once the services are ready.
  process::CallScript calls{};
  DurationNs test_ns = 0;  // The test takes so long without faults.
  bool uses_snapshots = true;
  std::vector<TimeNs> fault_times_ns{};  // See process::RunSettings. These count from the cluster's start.
  bool counts_passes = false;            // Rules count the passes of the cluster's points.
  bool lists_steps = false;              // The occurrences of the processes' faults are kept.
  bool wants_history = false;            // Otherwise only a run with a baseline or a failure has one.
  bool is_first = false;                 // The user hears at once of a service that fails in this run.
  bool is_repeat = false;                // The same trial has been played before.
  std::size_t run = 0;
  process::RealTimeLimit real_time{};
  bool tests_recovery = true;  // A run without faults does so only with `learns_recovery`.
  bool learns_recovery = false;
  HeldOffsets held{};
  TimeNs release_ns = 0;    // The held input waits at least until then.
  bool is_patient = false;  // See RunLength::kPatience_ns. The run ends with the services' stacks.
  bool is_debugged = false;
  bool has_single_entries = false;  // No two loaded records share a batch.
  bool shifts_sequences = false;    // See oracle::SerialIds.
};

// What a test has done inside the simulation.
struct TestRun {
  TimeNs began_ns = 0;
  TimeNs end_ns = 0;
  std::optional<int> exit_code{};  // A test that was stopped has none.
  bool was_held = false;           // It had to wait for a service that was not ready.
  std::vector<process::Call> calls{};

  bool failed() const { return exit_code != 0; }
};

struct Played {
  std::optional<TestRun> test{};
  std::optional<History> history{};
  std::optional<CheckOutput> check{};
  std::shared_ptr<const VirtualBaseline> baseline{};  // The function has asked for this oracle.
  std::string failure{};  // The name of the check that has ended the run, such as "process.crashed".
  std::string failure_text{};
  std::string output{};  // What the services have printed.
  std::string recording{};
  process::Remarks remarks{};
  std::vector<Step> steps{};
  faults::Passes passes{};
  faults::Passes own_passes{};
  bool has_simulated_clients = false;
  bool has_real_clients = false;  // They were in the function's own process.
  std::string known_stall{};      // This defect of theirs explains the failure.
  // Their requests by API before and after Run::heal(), if the run counts its passes.
  faults::Passes early_requests{};
  faults::Passes late_requests{};
  // The occurrences at which the outage of a call would strike, by its name, if the run lists its steps.
  std::map<std::string, std::vector<std::uint64_t>> call_occurrences{};
  std::uint64_t effects_hash = 0;  // It covers the times of the processes' effects.
  TimeNs last_input_ns = 0;
  bool is_restless = false;  // Effects went on for as long as the run allowed.
  std::vector<Fault> struck{};
  std::optional<TimeNs> struck_ns{};  // See oracle::FaultFacts.
  json::object details{};             // See Outcome.
  bool ends_search = false;
  DurationNs outage_ns = 0;
  std::string stacks{};
  std::uint64_t memory_bytes = 0;  // of the processes, if the run lists its steps
  std::set<Sign> signs{};          // of the work on the input that tests the recovery
  std::string unhandled{};         // See oracle::Observation.

  bool has_processes() const { return remarks.commands != 0; }
};

class Player {
 public:
  virtual ~Player() = default;

  virtual Played play(const Script& script) = 0;
  // Whether the input is a file, which Script::without and an exact schedule need.
  virtual bool has_input_file() const { return false; }
  // Returns the output of the check without any work, if there is a check that can run alone.
  virtual std::optional<CheckOutput> check_without_work(std::size_t /*run*/) { return std::nullopt; }
  // Whether the runs so far have shared a server or a file of the machine.
  virtual bool shares_outside() const { return true; }
  virtual bool has_postgres() const { return false; }
  virtual void release() = 0;
};

}  // namespace wt::harness::search
