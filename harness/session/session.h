// One running cluster behind real sockets, with its recording: what the C++ and C interfaces, the control
// API and the program share. All calls are JSON texts (sim/cluster/commands.h).
//
// Any thread may call; calls run one after the other on the driver's thread. Nothing here throws.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/gateway/driver.h"
#include "harness/session/tls_files.h"
#include "harness/simulation/simulated_cluster.h"

namespace wt::harness {

// What advance() takes at most.
inline constexpr DurationNs kLongestJump_ns = 3'650 * kDay_ns;
// How long a call waits for an answer that is pending.
inline constexpr DurationNs kCallWait_ns = 30 * kSecond_ns;

struct RecordingOptions {
  enum class Where : std::uint8_t { off, memory, file };
  Where where = Where::memory;
  std::string path;                                 // of a file
  std::uint64_t limit_bytes = 64ULL * 1024 * 1024;  // then the recording is partial
};

struct SessionOptions {
  // With a clock that starts at the wall clock, epoch_ns is set by start().
  cluster::ClusterOptions cluster;
  ClockMode clock = ClockMode::flow;
  double rate = 1.0;
  Drive drive = Drive::thread;
  std::vector<std::uint16_t> ports;         // by broker; 0 or missing: any free one
  std::vector<std::uint16_t> pulsar_ports;  // the same, for Pulsar clients
  std::vector<std::uint16_t> admin_ports;   // … and for Pulsar's administrators
  std::uint16_t registry_port = 0;          // The port of the schema registry; 0 means any free one.
  std::string listen = "127.0.0.1";         // IPv4 address of this machine
  std::string advertise;      // HOST or HOST:PORT that clients are told; empty: where brokers listen
  int spare_descriptors = 0;  // of the process, that clients' connections leave to others
  TlsOptions tls;             // counts when the security protocol has TLS
  // Links between nodes take time, as in a data centre, instead of none.
  bool real_delays = false;
  RecordingOptions recording;
  // With sockets, the cluster has these unless they are turned off.
  bool with_pulsar = true;
  bool with_registry = true;

  // Where clients inside the simulation write down what they do and see. It must outlive the session.
  clients::History* history = nullptr;
};

// Takes one line of a server.properties or a broker.conf. A setting without effect goes to the cluster's
// `warnings`. "ID:broker.rack" is the rack of one broker; set the number of brokers first. It returns
// InvalidArgument with a sentence for an unknown name, or for a value that a real broker rejects.
Status apply_broker_config(SessionOptions& options, const std::string& key, const std::string& value);

// With what follows from the clock and from real_delays, as start() does it.
SessionOptions prepared(SessionOptions options);

struct BrokerAddress {
  std::int32_t broker = -1;
  std::string address;  // host:port; empty without sockets
  std::string pulsar;   // the same, for Pulsar clients
  std::string admin;    // … and for Pulsar's administrators
};

class Session {
 public:
  // Up when this returns: listening, controller active, brokers ready. A sentence when it cannot.
  static StatusOr<std::unique_ptr<Session>> start(SessionOptions options);
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;
  // Not in a forked child, see Driver::in_forked_child(): end_session() knows.
  ~Session();
  // Ends the recording and closes the sockets. Harmless when repeated.
  void stop();

  const SessionOptions& options() const noexcept { return options_; }
  Driver& driver() noexcept { return *driver_; }
  const std::vector<BrokerAddress>& addresses() const noexcept { return addresses_; }
  std::string bootstrap() const;
  // "pulsar://host:port,host:port,…"; empty without sockets.
  std::string pulsar_url() const;
  // "http://host:port" of the first broker's admin interface; empty without sockets.
  std::string admin_url() const;
  // Returns "http://host:port" of the schema registry, or an empty string without sockets.
  std::string registry_url() const;
  // What clients need when the cluster has made its own certificates; null otherwise.
  const TlsFiles* tls_files() const noexcept { return tls_files_.get(); }

  // Waits for an answer that is pending, at most so long on the wall clock (with a clock that flows faster,
  // that much of its time; virtual time passes for five minutes). A call that could not be made is answered
  // with an error too.
  std::string execute(std::string request, DurationNs wait_ns = kCallWait_ns);
  // The same without waiting: `told` gets the answer, exactly once and from any thread.
  void execute(std::string request, std::function<void(std::string)> told);
  // The same before anybody knows of the cluster: a frozen clock moves on where the answer takes virtual
  // time.
  std::string execute_at_start(std::string request);
  std::string query(std::string request);
  // At most ten years at once: what is more was not meant, and would take for ever. See Driver::advance.
  Status advance(DurationNs by_ns, bool silence_counts = false);
  // Ends the jump that is going on; whoever made it gets Aborted.
  Status end_advance();
  TimeNs now();
  std::uint64_t trace_hash();

  // For use on the driver's thread, inside Driver::call or wait_until.
  SimulatedCluster& simulated() noexcept { return simulated_; }

  // Who waits for whom, and when something would happen next: for the report of a wait that took too long.
  std::string waiting_report();

  // --- recording ---
  const RecordingOptions& recording() const noexcept { return options_.recording; }
  // What there is so far of a recording in memory.
  Slice recorded() const;
  Status flush_recording();
  // Completes the recording here; what happens later is not in it.
  Status stop_recording();
  // Why the recording cannot be complete any more: its limit, or a file that cannot be written. Ok while it
  // can, and without a recording. The run goes on in any case.
  Status recording_problem();

 private:
  explicit Session(SessionOptions options);
  Status begin();
  Status take_addresses(DriverOptions& driver) const;
  Status begin_tls(DriverOptions& driver);
  std::string with_turned_away(const std::string& refusals) const;
  Status settle();
  std::string finish_pending(std::string answer, DurationNs wait_ns);
  DurationNs limit_of_wait(DurationNs wait_ns) const;
  std::string no_answer_yet(const std::string& operation) const;

  SessionOptions options_;
  SimulatedCluster simulated_;
  std::shared_ptr<MemorySink::Buffer> buffer_;
  std::unique_ptr<Recorder> recorder_;
  std::unique_ptr<TlsFiles> tls_files_;
  std::unique_ptr<Driver> driver_;
  std::vector<BrokerAddress> addresses_;
  std::string registry_address_;
};

// Destroys a session; in a forked child it lets go of it and of nothing else.
inline void end_session(std::unique_ptr<Session> session) {
  if (session != nullptr && session->driver().in_forked_child()) (void)session.release();
}

}  // namespace wt::harness
