// The simulated processes of one run, and the background work of their clients.
//
// Each instance of a service is a fiber, and the test's own function is a process on the thread's stack. A
// process runs until it waits. The test waits by running the cluster, which calls run() whenever something is
// due, so everything happens on one thread and in an order that depends only on the run.
#pragma once

#include <deque>
#include <exception>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/campaign/client_port.h"
#include "harness/frozen/rdkafka/fiber.h"
#include "harness/frozen/rdkafka/owned.h"
#include "harness/frozen/rdkafka/watchdog.h"
#include "harness/process/services/succession.h"  // layers-ok: It is a header alone.
#include "sim/kernel/random.h"
#include "sim/kernel/time.h"
#include "wavetank/rdkafka.h"

namespace wt::rdkafka {

class Scheduler;
struct Process;
using wavetank::detail::ClientPort;
using ServiceState = wavetank::rdkafka::Service::State;

// It unwinds the library's own frames of a crashing process, and is caught before it reaches the user's.
struct Killed {};

struct Process {
  std::string name;
  int instance = 0;                       // A service counts its instances from 1.
  std::shared_ptr<ServiceState> service;  // It is null for the test.
  std::function<int()> main;
  std::unique_ptr<Fiber> fiber;  // It is null for the test, and once the instance has ended.
  Owned* belongings = nullptr;

  bool active = false;  // It is running, or has called what is running.
  bool doomed = false;
  bool paused = false;
  bool stalled = false;
  std::set<std::uint64_t> held_connections;  // A rule has paused the process at a request on each of them.
  const std::function<bool()>* condition = nullptr;
  TimeNs deadline_ns = 0;
  int exit_code = 0;
  std::string exit_reason;

  std::uint64_t progress = 0;  // It counts the records, reports and rebalances that the user's code has met.
  std::uint64_t events = 0;    // It counts what was put into the queues of its clients.
  std::map<std::string, std::uint64_t> progress_at_fault;  // See Call::offer_once().
  int last_error = 0;
  int empty_polls = 0;
  int calls_without_wait = 0;
  std::uint64_t calls = 0;
  std::uint64_t refused_calls = 0;
  DurationNs fruitless_wait_ns = 0;

  bool is_frozen() const noexcept { return doomed || paused || stalled || !held_connections.empty(); }
};

// What librdkafka does on its own threads.
class Worker : public Owned {
 public:
  explicit Worker(Scheduler& scheduler);
  ~Worker() override;

  virtual void work() = 0;
  // Returns what the worker still waits for, or nothing.
  virtual std::string unfinished_work() const = 0;
  // Returns whether the cluster could tell this client from a successor.
  virtual bool can_be_fenced() const = 0;

  Scheduler& scheduler() const noexcept { return scheduler_; }
  Process& process() const noexcept { return process_; }
  TimeNs wake_ns() const noexcept { return wake_ns_; }
  void wake_at(TimeNs time_ns) noexcept { wake_ns_ = std::min(wake_ns_, time_ns); }

 protected:
  void clear_wake() noexcept { wake_ns_ = kNever_ns; }

 private:
  Scheduler& scheduler_;
  Process& process_;
  TimeNs wake_ns_ = 0;
};

// The client's end of a connection.
struct Socket {
  struct Arrival {
    TimeNs time_ns;
    std::string bytes;  // It is empty when the broker has closed the connection.
  };
  Worker& worker;
  std::uint64_t id = 0;  // It is 0 while there is no connection.
  std::deque<Arrival> arrivals;
};

class Scheduler final : public wavetank::detail::PortUser {
 public:
  // Both return null if this thread is not in a run. The first one creates the scheduler if necessary.
  static Scheduler* of_thread();
  static Scheduler* existing();
  // Fails every run of the program. A thread that is in no run calls it, and learns whether there was one.
  static bool report_foreign_call(const char* function);

  explicit Scheduler(ClientPort& port);
  ~Scheduler() override;

  ClientPort& port() const noexcept { return port_; }
  TimeNs now() const { return port_.now_ns(); }
  Process& current() const noexcept { return *current_; }
  bool in_service() const noexcept { return current_ != &test_; }
  const std::vector<Worker*>& workers() const noexcept { return workers_; }
  std::uint64_t next_client_number() noexcept { return ++clients_; }
  std::uint64_t clients_created() const noexcept { return clients_; }
  bool has_failed();
  Watchdog& watchdog() noexcept { return watchdog_; }
  // The source of std::random_device in this run's services.
  RandomStream& entropy() noexcept { return entropy_; }

  // --- the current process ---
  // Returns false if the deadline comes first or the run fails. The condition must change nothing.
  bool wait(const std::function<bool()>& condition, TimeNs deadline_ns);
  void sleep_until(TimeNs deadline_ns);
  // Throws Killed if the process has crashed, and waits while it is paused.
  void obey_signals();
  [[noreturn]] void exit(int code, std::string reason);
  // Freezes the process, and starts a successor.
  void stall();
  // Marks the time in which the user's callbacks run on behalf of a background thread, and must not wait.
  class Background;
  bool in_background() const noexcept { return background_depth_ > 0; }

  // --- services ---
  void add_service(const std::shared_ptr<ServiceState>& service);
  void start_instance(const std::shared_ptr<ServiceState>& service);
  std::vector<Process*> instances_of(const ServiceState& service) const;
  void crash(Process& process, const std::string& reason);
  // Ends a doomed process at once, unless it is active.
  void reap(Process& process);
  // Counts how often a service has run.
  std::uint64_t resumptions() const noexcept { return resumptions_; }
  // Throws what a service has thrown at the test, or ends the test's function if the run has failed.
  void raise_failure();

  // --- quiescence ---
  void note_activity() { last_activity_ns_ = now(); }
  TimeNs last_activity_ns() const noexcept { return last_activity_ns_; }
  bool has_stalled_instance() const;
  // Client ids tell this library's group members from a sim::Consumer, also after their handles are gone.
  void note_member_client_id(const std::string& id) { member_client_ids_.insert(id); }
  bool was_member_client_id(const std::string& id) const { return member_client_ids_.contains(id); }
  // Returns a sentence about a service that is not idle, or nothing.
  std::string unfinished_work() const;

  // --- connections ---
  bool connect(Socket& socket, int broker);
  void write(const Socket& socket, std::string_view bytes);
  void close(Socket& socket);

 private:
  friend class Worker;

  void on_bytes(std::uint64_t connection, std::string_view bytes) override;
  void on_closed(std::uint64_t connection) override;
  void on_signal(std::uint64_t connection, Signal signal, bool restart) override;
  void run() override;
  std::int64_t next_due_ns() const override;

  bool run_workers();
  bool run_processes();
  bool is_runnable(const Process& process) const;
  void resume(Process& process);
  void run_main(Process& process);
  void bury(Process& process);
  void note_hang(Process& process);
  void suspect_globals(const Process& process);

  ClientPort& port_;
  const std::uint64_t foreign_calls_at_start_;
  Process test_;
  Process* current_ = &test_;
  std::vector<std::unique_ptr<Process>> processes_;
  std::vector<std::shared_ptr<ServiceState>> services_;
  std::vector<Worker*> workers_;
  std::map<std::uint64_t, Socket*> sockets_;
  std::set<std::string> member_client_ids_;
  std::exception_ptr thrown_;
  const Process* suspect_ = nullptr;  // See suspect_globals().
  int background_depth_ = 0;
  bool has_foreign_thread_ = false;
  std::uint64_t clients_ = 0;
  std::uint64_t resumptions_ = 0;
  std::uint64_t requests_ = 0;
  TimeNs last_activity_ns_;
  RandomStream entropy_;
  const sighandler_t sigterm_handler_at_start_;
  Watchdog watchdog_;
};

class Scheduler::Background {
 public:
  explicit Background(Scheduler& scheduler) : scheduler_(scheduler) { ++scheduler_.background_depth_; }
  Background(const Background&) = delete;
  Background& operator=(const Background&) = delete;
  ~Background() { --scheduler_.background_depth_; }

 private:
  Scheduler& scheduler_;
};

}  // namespace wt::rdkafka

struct wavetank::rdkafka::Service::State {
  wt::rdkafka::Scheduler* scheduler = nullptr;  // It is null once the run is over.
  std::string name;
  ServiceOptions options;
  std::function<int()> main;
  wt::rdkafka::Process* latest = nullptr;
  wt::harness::process::Succession succession;
  bool destroyed = false;
};
