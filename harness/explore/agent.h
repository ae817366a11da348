// The part of an exploration that runs beside each cluster, in `wavetank serve` or in the library.
//
// Every cluster that starts below an explored command finds the folder of the run in WAVETANK_EXPLORE,
// whether explore or a fixture of the test has started it. The folder holds these files:
//
//   plan.json               the rules of this run, the kinds of their faults, and the number of the cluster
//   that is to arm them command                 the process id of the user's command cluster-N/run.wtj the
//   recording of the N-th cluster to start, counted from 0 cluster-N/processes     which process owns each
//   connection and what happened to it, as JSON lines cluster-N/ready.json    the cluster's process id (0 in
//   the library), and the variables that hold its addresses
#pragma once

#include <chrono>
#include <fstream>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/explore/replication_fault.h"
#include "harness/session/session.h"

namespace wt::harness {
struct ProcessEvent;
}

namespace wt::harness::explore {

inline constexpr const char* kRunFolderVariable = "WAVETANK_EXPLORE";
std::string cluster_folder(const std::string& run_folder, std::size_t number);

// Outside an exploration it only decides which processes the rules of this cluster may signal.
class Agent {
 public:
  // The next cluster that this thread starts belongs to the run in that folder, whatever the environment
  // says.
  static void assign_next_cluster(std::string run_folder);

  // It makes sure that the session is recorded to a file. It must outlive the session.
  explicit Agent(SessionOptions& options);
  Agent(const Agent&) = delete;
  Agent& operator=(const Agent&) = delete;
  ~Agent();

  // Call it before clients learn the addresses. `fixture` says that the parent process is the test.
  Status attach(Session& session, bool fixture, const std::vector<std::string>& variables);
  // The same for a cluster of the library, whose own process is the test.
  Status attach_embedded(Session& session);

 private:
  void add_replication_fault(Session& session, FaultKind kind, const std::string& topic, std::uint32_t rule);
  void restart_crashed_broker(Session& session);
  bool is_host(int pid) const;
  void log(const ProcessEvent& event, TimeNs time_ns);

  std::string run_folder_;  // empty outside an exploration
  std::string folder_;
  std::string recording_to_copy_;
  std::size_t number_ = 0;
  bool embedded_ = false;
  std::ofstream log_;
  std::set<int> described_;
  // After attach(), only the supervisor's thread uses these three.
  std::vector<ReplicationFault> replication_faults_;
  std::set<std::uint32_t> crash_rules_;
  std::optional<std::chrono::steady_clock::time_point> restart_at_;
};

}  // namespace wt::harness::explore
