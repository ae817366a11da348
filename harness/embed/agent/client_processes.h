// The part of kill_client and pause_client that happens outside the simulation: it finds the process behind a
// connection, signals it and, like an orchestrator, starts it again.
//
// The simulation only sees connections close and commands arrive, and both are recorded, so a replay needs
// none of this.
#pragma once

#include <chrono>
#include <condition_variable>
#include <list>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <thread>

#include "harness/host/gateway/driver.h"
#include "harness/host/system/linux/process_tree.h"

namespace wt::cluster {
class Cluster;
}

namespace wt::harness {

struct ClientProcessOptions {
  int root = 0;                  // Only descendants of this process are signalled; 0: this process.
  bool spares_children = false;  // A child that was not started here is the command of `serve --`.
};

class ClientProcesses final : public DriverPlugin {
 public:
  // Replaces the driver's plugin. Call it before the driver starts or on its thread, before any client
  // connects.
  static void install(Driver& driver, cluster::Cluster& cluster, ClientProcessOptions options = {});

  ClientProcesses(Driver& driver, cluster::Cluster& cluster, ClientProcessOptions options);
  void on_accept(ConnectionId connection, int descriptor) override;
  void on_finish() override;

 private:
  using Clock = std::chrono::steady_clock;
  struct Peer {
    std::optional<TcpEnds> ends;  // They are kept until the process has been looked up.
    int pid = 0;
    std::vector<int> ancestors;
    std::uint16_t server_port = 0;

    bool belongs_to(int process) const;
  };
  struct Instance {
    int pid = 0;
    std::uint64_t start_ticks = 0;
  };
  // A service that is kept running. Each instance is a main process with all its descendants.
  struct Supervised {
    Launch launch;
    std::vector<Instance> instances;
    int restarts = 0;
  };
  // A paused process whose work a second instance is to take over.
  struct Takeover {
    Supervised* service = nullptr;
    int pid = 0;
    std::uint32_t rule = 0;
  };

  // These run on the driver's thread, with the mutex held.
  void find_owners();
  bool may_signal(int pid) const;
  int signal_target(ConnectionId connection);
  int main_process(int client) const;
  Supervised* supervise(int pid);
  void kill(ConnectionId connection, bool restart);
  void pause(ConnectionId connection, std::uint32_t rule, bool restart);
  void resume(ConnectionId connection);
  void warn_spared();

  // These run on the supervisor's thread and take the mutex themselves.
  void run();
  bool sleep(std::chrono::milliseconds duration);
  void check(Supervised& service);
  void take_over(const Takeover& takeover);
  std::set<std::string> end_sessions(int pid);
  bool close_pulsar_connections(int pid);
  void start_instance(Supervised& service);

  Driver& driver_;
  cluster::Cluster& cluster_;
  const ClientProcessOptions options_;
  std::mutex mutex_;
  std::condition_variable finishing_;
  bool finished_ = false;
  bool warned_ = false;
  std::map<ConnectionId, Peer> peers_;
  std::map<ConnectionId, Instance> paused_;
  std::list<Supervised> services_;
  std::vector<Takeover> takeovers_;
  std::set<int> children_;  // They were started here and are not collected yet.
  std::set<int> killed_;    // They are supervised, and their end has not been seen yet.
  std::thread supervisor_;
};

}  // namespace wt::harness
