// Runs an unchanged program, with its real Kafka or Pulsar client, as a service of a campaign.
//
//   void bills_every_order(wavetank::sim::Run& run) {
//     run.cluster().create_topic("orders");
//     run.cluster().write("orders", {{"order 1"}, {"order 2"}});
//     wavetank::sim::Process billing(run, "billing", {"./billing", "--verbose"});
//     wavetank::sim::Process::settle(run);
//     run.expect(run.records("invoices").size() >= 2, "order.lost");
//   }
//
// The threads of the program and of its children run one at a time, under the seed and the virtual clock,
// whenever the test waits. It needs Linux 5.11 on x86-64 or 6.12 on aarch64, and is no sandbox.
// docs/campaigns/processes.md is the guide.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "wavetank/campaign.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

// The faults that a campaign may inject around the effects of a process: its requests that change state, and
// its writes to files and peers.
struct ProcessFaults {
  bool crash = true;
  bool sigterm = true;
  bool slow_thread = true;
  bool lost_connection = true;  // This concerns connections to peers.
  // These two strike only group members, transactional producers and non-exclusive Pulsar consumers.
  bool stall = true;
  bool second_instance = true;

  static ProcessFaults none() { return {false, false, false, false, false, false}; }
};

struct ProcessOptions {
  // These are added to the cluster's addresses and to a few variables of the test, such as PATH.
  std::map<std::string, std::string> environment{};
  // The fresh folder starts with these files, by their relative paths.
  std::map<std::string, std::string> files{};
  ProcessFaults faults{};

  // The service is started again after a crash, the campaign's SIGTERM or an exit code other than 0.
  bool restarts = true;
  Duration restart_delay = std::chrono::seconds(1);
  // SIGKILL follows SIGTERM after this time.
  Duration grace_period = std::chrono::seconds(30);
  // A stall takes this long. It must exceed session.timeout.ms for the successor to get the partitions.
  Duration stall = std::chrono::seconds(60);
  // A slow thread loses this time, which exceeds the default intervals of commits and heartbeats.
  Duration slowness = std::chrono::seconds(7);

  // Connections to these ports of 127.0.0.1 reach real servers, whose state the test must reset in each run.
  std::vector<std::uint16_t> outside_ports{};
  // After a write to such a server, virtual time stands still until it responds, or for this real time.
  Duration outside_timeout = std::chrono::seconds(2);

  // The run fails if a thread uses this CPU time without a system call, a lock or a look at the clock.
  Duration spin_limit = std::chrono::seconds(10);
  // Instances are forks of one start of the command. With false each starts anew, which is slower.
  bool snapshot = true;

  // The run fails as "process.limit" if the processes of an instance use more memory, if the files of the run
  // take more space, or if its processes have worked for more real time.
  std::uint64_t memory_limit_bytes = std::uint64_t{4} << 30;
  std::uint64_t file_limit_bytes = std::uint64_t{4} << 30;
  Duration real_time_limit = std::chrono::minutes(10);
};

class WAVETANK_API Process {
 public:
  // The command's first word is searched on PATH, or relative to the test's working directory. The name
  // appears in the faults, so it must be unique in the run. The run fails if the command cannot start.
  Process(Run& run, const std::string& name, const std::vector<std::string>& command,
          const ProcessOptions& options = {});
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;
  // Kills every instance.
  ~Process();

  // Lets the processes work under the run's faults, heals the cluster, and returns once none has received
  // records or had an effect for `quiet`. The run fails as "liveness.service" if that does not happen.
  static void settle(Run& run, Duration quiet = std::chrono::seconds(10));
  // Lets the processes run until `condition` holds. Returns false if the virtual time is over first.
  [[nodiscard]] static bool wait_until(Run& run, const std::function<bool()>& condition, Duration timeout);
  // Lets the processes start until each listens, fetches or subscribes, and has asked the cluster nothing new
  // for two seconds. The run fails as "liveness.service" if that does not happen.
  static void wait_until_ready(Run& run);
  // Waits for that, and then runs the command once as the process "test", which gets no faults. Under
  // with_oracle, the responses to its HTTP calls say which effects are expected. Returns its exit code, or
  // nothing if it does not end.
  static std::optional<int> run_test(Run& run, const std::vector<std::string>& command,
                                     const ProcessOptions& options = {});
  // Waits until no instance runs or is about to be restarted, and returns the exit code of the last one, or
  // 128 plus the signal that ended it. Returns nothing if the virtual time is over first.
  [[nodiscard]] std::optional<int> wait(Duration timeout = std::chrono::minutes(10));

  // Returns how many instances have been started.
  int starts() const;
  // Returns the standard output and standard error of all instances.
  std::string output() const;
  // Returns the real path of the working directory, which all instances share. It ends with the run.
  std::string folder() const;
  // Returns the content of a file in that folder, or nothing if there is none.
  std::optional<std::string> read_file(const std::string& path) const;

  // Kills every instance now. ProcessOptions::restarts decides whether another one follows.
  void crash();
  // Sends SIGTERM to every instance, and SIGKILL after the grace period. No other instance follows.
  void terminate();
  // These stop and continue every instance, like SIGSTOP and SIGCONT.
  void pause();
  void resume();
  // Starts one more instance. The earlier ones go on, but are no longer restarted.
  void start();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
