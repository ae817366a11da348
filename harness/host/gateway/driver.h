// The gateway: the host of a Runner (harness/core/runner) that has real sockets and one thread.
//
// The driver waits for sockets, calls or the runner's next deadline, and then has the runner make a turn. In
// that turn it runs the calls from its mailbox, reads from the sockets and sends what came of it.
//
// No client sets the latency of the others. Of each a turn takes only so much as it works off quickly
// (portion.h); those that send more than that wait in a line, and one of them is served in a turn, after the
// others have their answers. So do those who are sent much. Who does not read answers is not read from.
//
// Threads: with Drive::thread the driver has a thread of its own, with signals blocked, and every function
// marked "any thread" may be called from anywhere else. With Drive::caller there is no thread: the thread
// that called start() calls pump(), and calls made on it run at once.
#pragma once

#include <atomic>
#include <limits>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <type_traits>
#include <vector>

#include "harness/core/runner/runner.h"
#include "harness/host/gateway/completion.h"
#include "harness/host/gateway/connection.h"
#include "harness/host/gateway/late_traffic.h"
#include "harness/host/gateway/listener.h"
#include "harness/host/gateway/mailbox.h"
#include "harness/host/system/own_descriptors.h"
#include "harness/host/system/thread.h"

namespace wt::harness {

enum class Drive : std::uint8_t {
  thread,  // a thread of the driver's own
  caller,  // whoever calls pump()
};

// The settings of one listener, which replace those that DriverOptions has for all.
struct ListenerOptions {
  std::string host;
  std::uint16_t port = 0;  // 0: any free port
  std::string advertised_host;
  std::uint16_t advertised_port = 0;  // 0: the port that it listens on
  bool tls = false;
  bool may_move = false;  // If the port cannot be had, any free one is taken.
};

struct DriverOptions : RunnerOptions {
  Drive drive = Drive::thread;
  std::string host = "127.0.0.1";
  std::vector<std::uint16_t> ports;  // by listener; 0 or missing: any free port
  // What clients are told, where they come another way; empty and 0: host and port of the listener.
  std::string advertised_host;
  std::uint16_t advertised_port = 0;                 // of the first listener; the others on the next ones
  std::map<std::size_t, ListenerOptions> listeners;  // by index
  std::size_t max_connections = 10'000;
  bool holds_clients = false;                       // Connections wait in the backlog until admit_clients().
  int spare_descriptors = 0;                        // of the process, that connections leave to others
  std::size_t read_limit_bytes = 256 * 1024;        // of one connection and turn, at most
  std::size_t max_backlog_bytes = 1024 * 1024;      // unread by the simulation: stop reading
  std::size_t unblocked_below_bytes = 1024 * 1024;  // queued for a blocked client: let the simulation go on
  // Queued for all clients together: then who is behind at all is not read from.
  std::size_t total_window_bytes = 64 * 1024 * 1024;
  std::shared_ptr<const TlsContext> tls;  // null: plain text
  bool tls_by_default = true;             // Whether listeners without settings of their own use it.
};

struct DriverStats {
  std::uint64_t turns = 0;
  std::uint64_t connections_accepted = 0;
  std::uint64_t connections_turned_away = 0;  // over the limit, or no descriptor was left
  std::uint64_t received_bytes = 0;
  std::uint64_t sent_bytes = 0;
  std::size_t open_connections = 0;
  std::size_t queued_bytes = 0;  // answers that clients have not taken yet
};

// A connection that was broken off because its bytes made no sense to the gateway.
struct TurnedAway {
  static constexpr std::size_t kMostKept = 10'000;

  ConnectionId connection = 0;
  std::size_t listener = 0;
  std::string why;
  TimeNs time_ns = 0;
};

// Something that watches the clients of a driver. The driver destroys it after its last turn.
class DriverPlugin {
 public:
  virtual ~DriverPlugin() = default;
  // Runs on the driver's thread before the connection's first byte is read.
  virtual void on_accept(ConnectionId connection, int descriptor) = 0;
  // Runs on the driver's thread when the run ends.
  virtual void on_finish() = 0;
};

class Driver final : private Host {
 public:
  // Simulation, clock and recorder must outlive the driver. No recorder: nothing is written down.
  Driver(Simulated& simulated, const DriverOptions& options, WallClock& wall, Recorder* recorder);
  Driver(const Driver&) = delete;
  Driver& operator=(const Driver&) = delete;
  ~Driver() override;

  // Binds the ports, tells the simulation its addresses, writes the head of the recording, begins.
  Status start();
  // Ends the recording, closes the sockets, joins the thread. Calls that wait answer Unavailable. Harmless
  // when repeated. From the thread that called start().
  void stop();
  // One turn that waits at most so long. Drive::caller only. False after stop().
  bool pump(DurationNs at_most_wall_ns);
  // With RunnerOptions::may_flow, the clock flows and the driver has a thread between these two calls. The
  // thread that makes the second one then pumps.
  void begin_flow();
  void end_flow();

  // --- any thread ---
  // Runs `work` between two steps, as a read-only question: it must not change the simulation, and leaves
  // no mark in the recording. post() does not wait, its work must not throw; false after stop().
  bool post(std::function<void()> work);
  // The same and waits for the result: StatusOr<R>, or Status when it gives none.
  template <class Work>
  auto call(Work work);
  // An operation starts something in the core, which passes the result to the callback. begin() runs it on
  // the driver's thread, where `done` is called too. After stop(), `done` gets Unavailable, on any thread.
  template <class Result>
  using Operation = std::function<void(Callback<Result>)>;
  template <class Result>
  void begin(Operation<Result> operation, Callback<Result> done);
  // The same and waits for the result. FailedPrecondition on the driver's thread, which cannot wait.
  template <class Result>
  Result complete(Operation<Result> operation);
  // These wait for execute(), advance(), end_advance() and watch() of the Runner. What `condition` throws is
  // thrown here.
  StatusOr<std::string> execute(std::string request);
  Status advance(DurationNs by_ns, bool silence_counts = false);
  Status end_jump();
  void admit_clients() {
    post([this] { holds_clients_ = false; });
  }
  // Replaces DriverOptions::max_backlog_bytes.
  void set_max_backlog(std::size_t size_bytes) {
    post([this, size_bytes] { max_backlog_bytes_ = size_bytes; });
  }
  StatusOr<bool> wait_until(std::function<bool()> condition, DurationNs timeout_ns,
                            Failover failover = Failover::counts);

  // True in a child of the process that made the driver. There is no thread and no socket there: calls answer
  // Unavailable, and the driver must not be destroyed.
  bool in_forked_child() const noexcept { return forks() != forks_; }

  // Where clients are to connect. By listener, fixed after start() except that listeners may be added.
  std::vector<ListenerAddress> addresses() const;
  DriverStats stats();
  // Returns the connections that their clients have not closed. On the driver's thread only.
  std::vector<ConnectionId> open_connections() const;

  // To be used before start() or on the driver's thread.
  Runner& runner() noexcept { return runner_; }
  // The last ones, oldest first. On the driver's thread only: inside call() or post().
  const std::deque<TurnedAway>& turned_away() const noexcept { return turned_away_; }
  bool has_dropped_turned_away() const noexcept { return has_dropped_turned_away_; }
  // Replaces the plugin. Call it before start() or on the driver's thread.
  void set_plugin(std::shared_ptr<DriverPlugin> plugin) { plugin_ = std::move(plugin); }
  DriverPlugin* plugin() const noexcept { return plugin_.get(); }
  // The observer gets each input before the simulation does. Call it on the driver's thread.
  void observe_inputs(std::function<void(const ConnectionInput&)> observer) {
    input_observer_ = std::move(observer);
  }

 private:
  // driver.cc: life and turns
  StatusOr<ListenerAddress> open_listener(std::size_t index, const ListenerSpec& spec) override;
  bool set_listening(std::size_t index, bool listening) override;
  void warn_of_machine(const std::string& name, const std::string& message);
  void run_thread();
  void turn(DurationNs at_most_wall_ns);
  void on_finding() override;
  void finish();

  // driver_calls.cc: what comes through the mailbox
  void run_calls() override;
  void await(Completion& completion);
  bool inside() const;
  bool pumps_here() const;

  // driver_sockets.cc: what comes through sockets
  void read_connections() override;
  void write_connections() override;
  bool introduce(Connection& connection);
  void accept_from(Listener& listener);
  void turn_away(Listener& listener);
  void serve_one_hungry();
  void resume_reading(Connection& connection);
  void on_ready(Connection& connection, std::uint32_t events);
  void read_from(Connection& connection);
  void note_refusal(const Connection& connection);
  void give_inputs();
  void charge(DurationNs work_ns);
  void on_outputs(std::vector<Output>& outputs) override;
  void mark_dirty(Connection& connection);
  bool work_left() const {
    return !dirty_.empty() || !inputs_.empty() || !caught_up_.empty() || !hungry_.empty() ||
           !long_sends_.empty();
  }
  void work_off_outputs();
  void send_all();
  void send(Connection& connection);
  void send_one_long();
  void hold_back_if_behind(Connection& connection);
  void count_queue(Connection& connection);
  void unblock();
  void check_backlogs();
  void drop(Connection& connection, bool abort);

  const DriverOptions options_;
  bool holds_clients_ = options_.holds_clients;
  std::size_t max_backlog_bytes_ = options_.max_backlog_bytes;
  const std::uint64_t forks_ = forks();
  WallClock& wall_;
  Kernel& kernel_;
  Streams& streams_;
  Runner runner_;
  std::optional<LateTraffic> late_;

  const std::unique_ptr<Poller> poller_ = make_poller();
  std::span<const Poller::Ready> ready_;  // in this turn
  std::vector<std::unique_ptr<Listener>> listeners_;
  std::map<ConnectionId, std::unique_ptr<Connection>> connections_;
  std::vector<std::unique_ptr<Connection>> dropped_;  // freed at the end of the turn
  std::vector<Connection*> dirty_;
  std::vector<Connection*> sending_;     // were dirty until send_all() began
  std::deque<Connection*> hungry_;       // sent more than their portion: served in this order
  std::deque<Connection*> long_sends_;   // more to send than one turn takes: likewise
  std::vector<Connection*> touched_;     // given input in this turn
  std::vector<ConnectionId> caught_up_;  // blocked until now; their clients have read
  std::vector<Connection*> paused_;      // not read from until the simulation has caught up
  std::vector<ConnectionInput> inputs_;
  std::vector<Slice> pieces_;
  ReadBuffer read_buffer_;
  int end_of_descriptors_ = std::numeric_limits<int>::max();  // of connections: see spare_descriptors
  int spare_descriptor_ = -1;  // given up for a moment to turn a connection away when none is left

  Mailbox mailbox_;
  std::optional<Thread> thread_;
  std::atomic<std::thread::id> owner_;
  std::atomic<bool> stopping_ = false;
  std::atomic<bool> is_ending_flow_ = false;
  bool started_ = false;
  bool in_turn_ = false;
  mutable std::mutex addresses_mutex_;
  std::vector<ListenerAddress> addresses_;
  DriverStats stats_;
  std::deque<TurnedAway> turned_away_;
  bool has_dropped_turned_away_ = false;
  std::shared_ptr<DriverPlugin> plugin_;
  std::function<void(const ConnectionInput&)> input_observer_;
};

}  // namespace wt::harness

#include "harness/host/gateway/driver_call.h"
