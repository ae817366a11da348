// The part of an exploration that runs beside each cluster, in `wavetank serve` or in the library.
// search/run_folder.h describes the files through which it hears from explore.
#pragma once

#include <atomic>
#include <chrono>
#include <fstream>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/host/session/agent.h"
#include "harness/search/fault_steps.h"

namespace wt::harness {
class ClientProcesses;
class LaunchWatch;
struct ClientProcessOptions;
struct ProcessEvent;
}  // namespace wt::harness

namespace wt::harness::search {

// Outside an exploration it only decides which processes the rules of this cluster may signal.
class ProcessAgent final : public Agent {
 public:
  // The next cluster that this thread starts belongs to the run in that folder, whatever the environment
  // says.
  static void assign_next_cluster(std::string run_folder);

  explicit ProcessAgent(SessionOptions& options);
  ProcessAgent(const ProcessAgent&) = delete;
  ProcessAgent& operator=(const ProcessAgent&) = delete;
  ~ProcessAgent() override;

  Status attach(Session& session, bool fixture, const std::vector<std::string>& variables) override;
  Status attach_embedded(Session& session) override;
  void wait_for_ending() const override;

 private:
  void join_run(Session& session, const std::vector<std::string>& variables, ClientProcessOptions& options);
  void add_faults(Session& session, ClientProcessOptions& options);
  void dump_if_asked(Session& session) const;
  bool is_host(int pid) const;
  void describe(int pid);
  void log(const ProcessEvent& event, TimeNs time_ns);

  std::string run_folder_;  // empty outside an exploration
  std::string folder_;
  std::string recording_to_copy_;
  json::value plan_;
  std::size_t number_ = 0;
  std::atomic<bool> is_ready_ = false;
  bool embedded_ = false;
  std::ofstream log_;
  std::unique_ptr<LaunchWatch> launches_;
  std::set<int> described_;
  std::set<int> declared_;
  std::optional<FaultSteps> steps_;
  ClientProcesses* processes_ = nullptr;  // Only the driver's thread uses it.
};

}  // namespace wt::harness::search
