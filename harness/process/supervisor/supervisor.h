// The processes of one run. It starts and restarts them, gives them turns and offers their faults. Its host
// calls run() whenever the cluster has sent something or next_due_ns() is reached.
#pragma once

#include <filesystem>
#include <functional>
#include <list>

#include "harness/process/faults/retries.h"
#include "harness/process/services/succession.h"
#include "harness/process/supervisor/budgets.h"
#include "harness/process/supervisor/event_log.h"
#include "harness/process/supervisor/folder_image.h"
#include "harness/process/supervisor/network.h"
#include "harness/process/supervisor/overlay.h"
#include "harness/process/supervisor/problem.h"
#include "harness/process/supervisor/snapshot.h"
#include "harness/process/supervisor/terminal.h"
#include "harness/process/supervisor/transcript.h"

namespace wt::harness::process {

// Only a service has effects and faults of its own. A tool is a command that prepares or checks the peers.
enum class Role : std::uint8_t { service, peer, tool };

// include/wavetank/process.h and peers.h explain these.
struct ServiceSpec {
  Launch launch;
  bool uses_snapshot = true;
  bool crashes = true, terminates = true, stalls = true, joins = true, slows = true, loses_links = true;
  bool restarts = true;
  DurationNs restart_delay_ns = 0, grace_ns = 0, stall_ns = 0, slow_ns = 0, outside_timeout_ns = 0;
  std::set<std::int64_t> outside_ports;
  int debugged_instance = 0;
  Budgets budgets{};
  Role role = Role::service;
  bool is_durable = false;  // The peer's data survives a kill.
  bool is_unavailable_at_times = false, is_late_at_times = false;
  Terminal* terminal = nullptr;  // Only the command of `wavetank test` has one.
};

struct Service {
  ServiceSpec spec;
  int index = 0;
  bool reads_clock_early = false;  // Each of its snapshots serves only one start time.
  std::string folder;
  std::string output;
  Succession succession;
  int exit_code = 0;  // These three are of the latest instance.
  std::string exit_reason;
  std::string last_words;
  bool is_removed = false;
  bool is_test = false;
  std::set<std::string> file_effects;
  std::set<std::string> side_file_effects;  // See ShimChange.
};

struct Instance : Endpoint {
  struct Readiness {
    std::uint64_t steps = 0;  // its inquiries and listeners
    TimeNs last_step_ns = 0;
    bool is_reached = false;
  };
  struct HeldConnect {
    std::int64_t port = 0;
    TimeNs since_ns = 0;
  };

  Service* service = nullptr;
  int number = 0;
  std::shared_ptr<Snapshot> snapshot;
  std::shared_ptr<FrozenTree> parent;  // An instance whose transcript is replayed has none.
  std::unique_ptr<Transcript> transcript;
  Program program;  // That of its first process.
  bool has_sanitizer = false;
  bool has_coverage = false;
  Channel channel;
  pid_t pid = 0;  // It is 0 after the end, and -1 during a replay.
  std::optional<ShimEnded> own_end;
  pid_t debugger = 0;
  pid_t debugged = 0;  // This real process of a test command is the debugger's.
  Program latest_program;
  std::set<std::int64_t> refused_ports;
  std::optional<Problem> deadlock;  // The test command has been interrupted because of it.
  int processor = -1;
  TimeNs started_ns = 0;
  TimeNs ended_ns = kNever_ns;  // It stays so if the test has removed the service.
  bool was_killed = false;
  TimeNs sigterm_ns = kNever_ns;
  bool has_died_of_sigterm = false;
  std::map<std::pair<TimeNs, std::int32_t>, TimeNs>
      waits;  // The ends of each ShimWait, by its start and thread.
  TimeNs due_ns = 0;
  bool has_begun = false;
  bool is_ahead = false;     // Its turn goes on at `due_ns`.
  bool got_records = false;  // This concerns the current turn.
  bool has_had_records = false;
  int idle_polls = 0;  // See on_busy().
  bool is_paused = false;
  bool is_stalled = false;  // The stall ends at `due_ns`.
  std::set<std::uint64_t> held_connections;
  Readiness readiness;
  std::optional<HeldConnect> held_connect;  // A test is stalled in this call.
  TimeNs slow_until_ns = 0;
  TimeNs kill_at_ns = kNever_ns;
  std::string kill_reason;
  std::optional<bool> restarts;  // It overrides what the exit code says.
  std::string file_effect;
  std::map<std::uint64_t, TimeNs> peer_writes;  // When it last had a message to a peer, by its hash.
  std::set<std::int32_t> file_writers;  // These workers of a peer have changed a file since they last sent.
  std::string open_line;
  std::deque<std::string> last_lines;
};

class Supervisor {
 public:
  // The constructor and add() throw a Problem. All other functions report theirs as the failure of the run.
  Supervisor(Surroundings& surroundings, Snapshots& snapshots, Addresses addresses, std::uint64_t seed,
             RunSettings settings);
  Supervisor(const Supervisor&) = delete;
  Supervisor& operator=(const Supervisor&) = delete;
  ~Supervisor();

  // The run's folder gets these files. The warnings are those of the run that has made them.
  void start_from(std::shared_ptr<FolderImage> image, const std::set<std::string>& warnings);
  // Every later process gets these variables, unless its options have others.
  void export_variables(Variables variables) { address_variables_.merge(variables); }
  const std::string& folder() const { return folder_.path(); }
  bool has_private_files(const std::string& folder = "") const { return overlay_.has_claims(folder); }
  Service& add(ServiceSpec spec);
  void remove(Service& service);
  // The service is removed before the next turn, unless keep_leavers() comes first.
  void remove_soon(Service& service) { leavers_.push_back(&service); }
  void keep_leavers() { leavers_.clear(); }
  void start(Service& service);
  void crash(Service& service);
  void terminate(Service& service);
  void set_paused(Service& service, bool is_paused);
  bool has_ended(const Service& service) const;

  // --- readiness.cc ---
  // Returns the name of a service that is not ready for input, or nothing. It learns from being asked often.
  std::string unready_service();
  // The process of this name is no service, and its calls to the services are read.
  const Service& mark_test(const std::string& name);
  bool has_held_test() const { return has_held_test_; }

  // --- test_command.cc ---
  // SIGINT reaches all processes but the clusters, and any other signal the first one.
  void send_signal(Service& service, int signal);
  // The instances get the message at their next turn.
  void deliver(Service& service, const Message& message);
  // Returns the real processes of all instances.
  std::vector<pid_t> processes() const;

  void run();
  TimeNs next_due_ns() const;
  Network& network() { return network_; }
  // A fault rule acts on the process behind a connection. These may be called from inside the simulation.
  void kill_client(std::uint64_t connection, bool restart);
  void hold_client(std::uint64_t connection, bool restart);
  void release_client(std::uint64_t connection);
  void on_rule_hit(std::uint64_t connection);
  // Runs the debugger, if there is one, and has the runtimes print their stacks. Their processes may die of
  // that.
  void request_stack_dumps();
  void spool_logs() { overlay_.spool_logs(); }

  void note_activity() { length_.note_input(now()); }
  RunLength& length() { return length_; }
  const RunLength& length() const { return length_; }
  bool is_lingering() const {
    return !instances_.empty() && length_.is_lingering(now(), instances_.back().started_ns);
  }
  const Exchanges& exchanges() const { return exchanges_; }
  void note_end_of_work() { exchanges_.conclude_polls(length_.work_end_ns()); }
  std::vector<RunEvent> events(TimeNs start_ns) {
    return events_.events(exchanges_, network_.calls().calls(), start_ns);
  }
  std::uint64_t memory_bytes() const;
  bool has_stalled_instance() const;
  // Whether no service has asked for input yet, and no test has begun.
  bool is_before_input() const;
  // Returns whether a client that has no effects may yet be retrying or waiting for a timeout.
  bool may_still_act() const;
  // Returns a sentence, or nothing.
  std::string unfinished_work() const;
  // These include the instances that have ended.
  const std::list<Instance>& instances() const { return instances_; }
  const RunSettings& settings() const { return settings_; }
  // Returns the sentences of a problem, and notes it if it has cut the run short.
  std::string accept(const std::string& service, const Problem& problem);
  void note_cut(Cut cut) { remarks_.cut = cut; }
  Remarks remarks() const;

 private:
  struct PeerOutage {
    Instance* peer = nullptr;  // Null stands for the registry.
    TimeNs began_ns = 0;
    faults::Retries retries;
  };

  TimeNs now() const { return surroundings_.now_ns(); }
  void guard(const Service& service, const std::function<void()>& action);
  void for_instances(Service& service, const std::function<void(Instance&)>& action);
  void note_event(const Instance& instance, const std::string& what,
                  RunEvent::Kind kind = RunEvent::Kind::note);
  void note_event(RunEvent event);
  void warn(const Instance& instance, const std::string& what);
  std::shared_ptr<Snapshot> snapshot_for(const Instance& instance);
  static TimeNs next_start_ns(const Service& service);
  void remove_leavers();
  void watch(const Service& service, const std::vector<pid_t>& processes) const;
  void fork_instance(Instance& instance, std::shared_ptr<FrozenTree> tree);
  void plan_restart(const Instance& instance);
  void send_sigterm(Instance& instance, bool restarts);
  // Without a reason, the instance has ended by itself.
  void end(Instance& instance, const std::string& reason);
  void note_own_end(const Instance& instance, const ShimEnded& end, const std::string& child);
  void note_failed_exit(const Instance& instance, int status);
  static TimeNs due_ns(const Instance& instance);

  // --- checkpoints.cc ---
  void choose_checkpoint();
  bool begin_transcript(Instance& instance);
  void go_on_as_fork(Instance& instance, std::shared_ptr<FrozenTree> tree);
  bool is_checkpoint_due() const;
  void before_turn();
  void after_turn(Instance& instance, std::chrono::nanoseconds real_time);

  // --- turns.cc ---
  void take_turn(Instance& instance);
  void handle(Instance& instance, const Message& message);
  void respond(Instance& instance, const MessageBody& response = {});
  // The worker dies of SIGKILL at the next respond(), and its instance goes on.
  void kill_worker(Instance& instance, std::int32_t worker);
  TimeNs horizon_ns(const Instance& instance) const;
  void greet(Instance& instance);
  void note_settings(const Instance& instance, const std::string& settings);
  void on_exec(Instance& instance, const Message& request);
  void on_bind(Instance& instance, std::int64_t port, bool reuses_port);
  void on_claim(Instance& instance, const ShimClaim& claim, const std::string& path);
  void on_busy(Instance& instance, const ShimBusy& busy);
  void on_problem(Instance& instance, const ShimProblem& problem, const std::string& text);
  void print(Instance& instance, const std::string& text);
  void show_line(Instance& instance);

  // --- readiness.cc ---
  bool is_ready(Instance& instance);
  void connect_test(Instance& test, std::int64_t port);

  // --- test_command.cc ---
  // Returns false for a message that means the same as from a service.
  bool handle_for_test(Instance& instance, const Message& message);
  void on_outside_connection(Instance& instance, const ShimConnect& connect, const std::string& unix_socket);
  void on_halt(Instance& instance, const ShimHalt& halt);
  void on_branch(Instance& instance);
  void on_stuck(Instance& instance, const ShimStuck& stuck, const std::string& threads);
  void note_end_in_test(const Instance& instance, const ShimEnded& end, const std::string& subject);

  // --- effects.cc ---
  std::int64_t open_link(Instance& instance, std::int64_t port);
  RunEvent event_of(const Instance& instance, RunEvent::Kind kind) const;
  bool offer(const Instance& instance, bool is_allowed, faults::Kind kind, const faults::Moment& moment,
             faults::KindSet sequels = {});
  void debug(const Instance& instance);
  void plan_deploy();
  void offer_deploy();
  std::string name_file_effect(Service& service, const ShimChange& change, const std::string& name);
  void offer_crash(Instance& instance, const faults::Moment& moment);
  bool offer_worker_kill(Instance& instance, ShimActor actor, const faults::Moment& moment);
  void offer_handover(Instance& instance, const faults::Moment& moment);
  bool offer_slowness(Instance& instance, const faults::Moment& moment);
  bool before_effect(Instance& instance, ShimActor actor, const faults::Moment& moment);
  void after_effect(Instance& instance, const faults::Moment& moment, ShimActor actor);
  void after_effect(Instance& instance, faults::Effect effect, const std::string& what, ShimActor actor = {});
  void note_effect(const Instance& instance, faults::Effect effect);
  void prolong_run(const Instance& instance);
  // Returns when the instance last had a message with that hash, or 0.
  TimeNs note_repetition(Instance& instance, std::uint64_t hash);
  void on_connect(Instance& instance, std::int64_t port);
  void on_send(Instance& instance, const ShimSend& send, const std::string& bytes);
  void on_response(Instance& instance, const ShimSend& send, const std::string& bytes);
  void on_change(Instance& instance, const ShimChange& change, const std::string& file);
  void on_work(Instance& instance, const ShimWork& work);

  // --- peer_effects.cc ---
  Instance* peer_behind(const Link& link);
  void note_exchange(Instance& instance, const Link& link, bool has_ended);
  void read_peer_request(const Instance& instance, std::int64_t id, const std::string& bytes);
  void send_to_registry(Instance& instance, std::int64_t id, const std::string& bytes);
  void on_peer_request(Instance& instance, const ShimSend& send, const std::string& bytes);
  void on_peer_response(Instance& instance, std::int64_t id, const std::string& bytes);
  void on_send_of_peer(Instance& peer, const ShimSend& send);
  void offer_peer_faults(Instance& instance, std::int64_t id, const faults::Moment& moment);
  void crash_peer(Instance& peer);
  void begin_outage(Instance* peer);
  void note_refusal(Instance& instance, std::int64_t port);
  void cut_off(Instance& peer, DurationNs duration_ns);

  Surroundings& surroundings_;
  Snapshots& snapshots_;
  Variables address_variables_;
  const std::uint64_t seed_;
  const RunSettings settings_;
  const RunFolder folder_;
  Overlay overlay_{settings_.sandbox, folder_.path()};
  bool has_changed_real_file_ = false;
  std::shared_ptr<FolderImage> image_;
  Network network_;
  Exchanges exchanges_;
  EventLog events_;
  std::list<Service> services_;
  std::list<Instance> instances_;
  std::vector<Service*> leavers_;
  Remarks remarks_;
  RunLength length_;
  const TimeNs boot_ns_;
  const std::filesystem::file_time_type real_start_ = std::filesystem::file_time_type::clock::now();
  // The real time of the processes' turns, without the current one.
  std::chrono::nanoseconds used_real_time_{0};
  std::chrono::steady_clock::time_point action_began_{};
  bool has_held_test_ = false;
  // The branches of a test command share these, so none of them may let go of one.
  std::shared_ptr<FrozenTree> branch_tree_;
  std::unique_ptr<const SavedFiles> branch_files_;
  std::optional<PeerOutage> peer_outage_;
  std::optional<TimeNs> deploy_ns_;  // It is there once a fault has struck.
  std::uint64_t sends_ = 0;
  std::uint64_t timeline_lines_ = 0;
  std::shared_ptr<const Checkpoint> replayed_;  // The run has yet to reach it.
  std::uint64_t turns_ = 0;
  TimeNs last_turn_ns_ = 0;
  bool has_end_since_turn_ = false;
  std::chrono::nanoseconds real_time_of_services_{0};
  std::chrono::nanoseconds saved_real_time_{0};  // That was its value at the last checkpoint.
};

}  // namespace wt::harness::process
