// The part of kill_client and pause_client that happens outside the simulation: it finds the process behind a
// connection, signals it and, like an orchestrator, starts it again.
//
// The simulation only sees connections close and commands arrive, and both are recorded, so a replay needs
// none of this.
#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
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

struct ProcessEvent {
  enum class Kind : std::uint8_t { connected, killed, paused, resumed, exited, started, spared, unstartable };
  Kind kind = Kind::connected;
  int pid = 0;  // 0: the process is unknown
  ConnectionId connection = 0;
  bool declared = false;  // The process that was started is one of the declared services.
};

struct ClientProcessOptions {
  int root = 0;                            // Only descendants of this process are signalled; 0: this process.
  std::function<bool(int pid)> is_spared;  // It names descendants that are never signalled.
  bool supervise = false;  // A process that any rule has hit is started again when it fails afterwards.
  // It runs on the driver's thread. With it, the process behind each connection is looked up at once.
  std::function<void(const ProcessEvent&)> on_event;
  std::function<void()> on_poll;  // It runs on the supervisor's thread several times a second.
  std::function<std::optional<Launch>(int pid)> launch_of = harness::launch_of;
  // By rule: how many generations above the client that the rule hits the service's main process is.
  std::map<std::uint32_t, int> generations;
  std::function<bool()> test_has_ended;  // The supervisor's thread asks it.
  std::string output;  // The processes that are started here append to this file; empty: standard error.

  // The following need `on_poll`, and the supervisor's thread asks the two functions after it.
  std::vector<Launch> services;  // They are started here, and kept running while `wants_service` holds.
  std::function<bool()> wants_service;
  std::function<bool()> wants_restart;  // Whether to start the services that were stopped on purpose again.
};

class ClientProcesses final : public DriverPlugin {
 public:
  // Replaces the driver's plugin. Call it before the driver starts or on its thread, before any client
  // connects.
  static ClientProcesses& install(Driver& driver, cluster::Cluster& cluster,
                                  ClientProcessOptions options = {});

  ClientProcesses(Driver& driver, cluster::Cluster& cluster, ClientProcessOptions options);
  void on_accept(ConnectionId connection, int descriptor) override;
  void on_finish() override;
  // Kills and restarts the process that a rule of `generations` has hit. Call it on the driver's thread.
  void kill_client_of(std::uint32_t rule);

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
    int stopped = 0;  // the last instance that was stopped on purpose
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
  int main_process(int client, std::uint32_t rule) const;
  Supervised* supervise(int pid);
  void kill(ConnectionId connection, std::uint32_t rule, bool restart);
  void pause(ConnectionId connection, std::uint32_t rule, bool restart);
  void resume(ConnectionId connection);
  void warn_spared();
  void warn_unstartable(int pid);
  void note_pulsar_openers();
  void emit(ProcessEvent::Kind kind, int pid, ConnectionId connection = 0) const;

  // These run on the supervisor's thread and take the mutex themselves.
  void run();
  bool sleep(std::chrono::milliseconds duration);
  void follow_requests(const std::vector<Supervised*>& services);
  void check(Supervised& service);
  void take_over(const Takeover& takeover);
  std::set<std::string> end_sessions(int pid);
  bool close_pulsar_connections(int pid);
  void start_instance(Supervised& service);
  void post(const ProcessEvent& event);

  Driver& driver_;
  cluster::Cluster& cluster_;
  const ClientProcessOptions options_;
  std::mutex mutex_;
  std::condition_variable finishing_;
  bool finished_ = false;
  bool warned_ = false;
  std::map<ConnectionId, Peer> peers_;
  std::map<ConnectionId, Instance> paused_;
  std::map<std::string, ConnectionId> pulsar_openers_;  // by transaction, as of the last fault
  std::list<Supervised> services_;
  std::set<const Supervised*> declared_;                   // They run ClientProcessOptions::services.
  std::map<std::uint32_t, ConnectionId> hit_connections_;  // by rule
  std::vector<Takeover> takeovers_;
  std::set<int> children_;  // They were started here and are not collected yet.
  std::set<int> killed_;    // They are supervised, and their end has not been seen yet.
  std::thread supervisor_;
};

}  // namespace wt::harness
