// The options that a cluster takes, and the values and errors that it returns. Programs include
// wavetank/cluster.h, not this header.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "wavetank/standard_library.h"

#ifndef WAVETANK_API  // The build of the DLL defines it.
#define WAVETANK_API __attribute__((visibility("default")))
#endif

namespace wavetank {
inline namespace v1 {

using Duration = std::chrono::nanoseconds;
using TimePoint = std::chrono::time_point<std::chrono::system_clock, Duration>;

enum class ErrorCode {
  invalid_argument,
  not_found,
  already_exists,
  timed_out,       // The cluster gave no answer.
  would_deadlock,  // a call from inside a predicate
  finding,         // an invariant was violated; only looking is possible
  incomplete,      // A list or the recording has reached its limit, or the latter cannot be written.
  stopped,         // the cluster has been destroyed or could not start
  interrupted,     // end_advance() came before the jump was over
  unavailable,     // The server that has to do the work is down or not ready.
};

// What misuse and failed calls throw. what() is a sentence.
class WAVETANK_API Error : public std::runtime_error {
 public:
  Error(ErrorCode code, const std::string& message);
  Error(ErrorCode code, const std::string& message, const std::string& control_code);
  Error(const Error&) noexcept;
  ~Error() override;
  ErrorCode code() const noexcept { return code_; }
  // Returns the code of the control API, such as "not_found" or "unavailable". For a simulated client it is
  // the protocol's error, such as "INVALID_TXN_STATE".
  std::string control_code() const;

 private:
  ErrorCode code_;
  std::shared_ptr<const std::string> control_code_;  // Copying an exception must not throw.
};

// How virtual time moves (docs/embed/clock.md).
enum class Clock {
  flow,          // starts at the wall clock and follows it, jumps on advance()
  frozen,        // starts at the wall clock, moves on advance() only
  virtual_time,  // jumps to the next event; no sockets
};

// Who runs the cluster.
enum class Drive {
  thread,  // a thread of its own
  caller,  // the thread that made it, in pump() and in every call
};

enum class LogKind {
  shared,      // one copy of the data; any broker of the replica list may lead
  replicated,  // a copy on each replica's disk, as in stock Kafka; Pulsar's ports stay closed
};

// How clients connect, one way for all brokers (docs/simulated/security.md).
enum class SecurityProtocol { plaintext, sasl_plaintext, ssl, sasl_ssl };

// Whether clients are asked for certificates of their own.
enum class ClientAuth { none, requested, required };

// PEM files. Without a certificate the cluster makes its own: Cluster::tls_ca_file().
struct Tls {
  std::string certificate_file{};
  std::string key_file{};
  std::string client_ca_file{};  // who signs the clients' certificates; empty: the cluster's own authority
  ClientAuth client_auth = ClientAuth::none;
};

// Whether the silence of outside clients during an advance() counts against them.
enum class Silence { stands, counts };

// Where the recording of a run goes. A recording that reaches its limit ends there and is partial.
struct Recording {
  enum class Where { off, memory, file };
  Where where = Where::memory;
  std::string path{};
  std::uint64_t limit_bytes = 256ULL * 1024 * 1024;

  static Recording off() { return {Where::off, {}, 0}; }
  static Recording memory(std::uint64_t limit = 64ULL * 1024 * 1024) { return {Where::memory, {}, limit}; }
  static Recording file(std::string to, std::uint64_t limit = 256ULL * 1024 * 1024) {
    return {Where::file, std::move(to), limit};
  }
};

struct TopicSpec {
  int partitions = -1;          // -1: the default
  int replication_factor = -1;  // -1: the default
  std::map<std::string, std::string> configs{};
  // How Pulsar consumers see Kafka's batches: "pulsar", which is the default, "pulsar_non_batched" or
  // "kafka".
  std::string entry_format{};
  std::map<std::string, std::string> properties{};  // These are Pulsar's topic properties.
};

struct LoadOptions {
  // The newest record gets the present time and the others move with it, so that retention keeps them.
  bool shift_timestamps = false;
  bool replace = false;  // Topics of the file that exist are deleted first.
};

struct Options {
  std::uint64_t seed = 1;
  int brokers = 3;  // 1 … 64
  int first_broker_id = 1;
  Clock clock = Clock::flow;
  double rate = 1.0;  // of time in flow
  Drive drive = Drive::thread;
  std::vector<std::uint16_t> ports{};  // by broker; 0 or missing: any free one
  std::string listen = "127.0.0.1";    // IPv4 address of this machine; "0.0.0.0": all
  // What clients are told to connect to, HOST or HOST:PORT of the first broker (the others on the next
  // ports), where they come through a proxy or from elsewhere. Empty: where the brokers listen.
  std::string advertise{};
  Recording recording{};

  SecurityProtocol security_protocol = SecurityProtocol::plaintext;
  std::vector<std::string> sasl_mechanisms{};       // empty: PLAIN, SCRAM-SHA-256 and SCRAM-SHA-512
  std::map<std::string, std::string> sasl_users{};  // passwords by name
  Duration sasl_session_lifetime{0};                // then clients must log in again; 0: never
  Tls tls{};

  int default_partitions = 1;
  int default_replication_factor = -1;  // -1: min(3, brokers)
  bool auto_create_topics = true;
  LogKind log_kind = LogKind::shared;
  bool single_replica = false;       // refuse any replication factor but 1
  bool ursa = false;                 // as on StreamNative's engine Ursa, for clients of both protocols
  bool strict_entry_format = false;  // refuse Pulsar producers on topics in Kafka's format
  std::int64_t kept_bytes = 0;    // of each partition: what is more goes at once, oldest first; 0: all stays
  bool crash_by_session = false;  // calls do not wait for a failover, and a frozen clock does not skip it
  bool real_delays = false;       // links between brokers and services take time
  std::string profile{};          // release to behave like; empty: the newest
  std::map<std::string, int> features{};  // levels to begin with where they are not the release's; 0: without
  std::string cluster_id{};               // empty: drawn from the seed
  bool advertise_only_implemented = false;
  std::map<std::string, std::string> broker_configs{};  // as in server.properties

  std::map<std::string, TopicSpec> topics{};  // These exist when the constructor returns.
  bool timeline = true;        // Without it requests cost less, but timeline() and page_url() throw.
  bool print_timeouts = true;  // wait_until() reports to standard error when its time is over
  // A setting without effect is refused, instead of raising a warning (docs/reference/configuration.md).
  bool strict = false;
  std::vector<std::string> config_files{};  // server.properties or broker.conf; `broker_configs` win

  // These are the options of shared storage (docs/simulated/storage.md).
  std::string storage_profile = "OBJECT_WAL";  // This is the default for new topics.
  int bookies = 0;
  int write_quorum = 2;
  int ack_quorum = 2;
  std::int64_t max_offload_lag_bytes = 64 << 20;
  bool start_stopped = false;  // The controller and the brokers start only on command.

  int controllers = 1;  // From 2 to 7 they form a KRaft quorum (docs/simulated/replication.md).

  // These dumps or outputs of `kcat -J` are loaded after `topics` are created (docs/replay/data.md).
  std::vector<std::string> load{};
  bool shift_timestamps = false;  // See LoadOptions.

  // Pulsar's schema rules: "streamnative", "apache" or "documented" (docs/simulated/pulsar-schemas.md).
  std::string pulsar_schema_rules = "streamnative";
  // The clock begins here. Without it, a virtual clock begins on 1 January 2020, and any other at the
  // present.
  std::optional<TimePoint> date{};
};

// A partition as its leader has it; offsets are -1 while nobody leads.
struct Partition {
  std::string topic{};
  int partition = 0;
  std::string topic_id{};
  int leader = -1;
  int leader_epoch = -1;
  std::int64_t log_start = -1;
  std::int64_t leo = -1;  // log end offset
  std::int64_t hw = -1;   // high watermark
  std::int64_t lso = -1;  // last stable offset
  std::vector<int> isr{};
  std::vector<int> replicas{};
  bool writable = false;  // the leader has opened its log
};

// A group of consumers as its coordinator has it.
struct Group {
  struct Assigned {
    std::string topic{};
    int partition = 0;
  };
  struct Member {
    std::string member_id{};
    std::string instance_id{};  // empty: none
    std::string client_id{};
    std::vector<Assigned> partitions{};  // that it reads
  };
  struct Offset {
    std::string topic{};
    int partition = 0;
    std::int64_t offset = -1;  // -1: the group reads the partition, and nothing is committed
    std::string metadata{};
    std::int64_t lag = -1;  // records behind it; -1: nobody leads the partition
  };
  std::string id{};
  std::string kind{};   // "classic", "consumer", "share" or "streams"; empty: there is no such group
  std::string state{};  // "Empty", "Stable", …
  std::string protocol_type{};
  int coordinator = -1;  // broker
  std::vector<Member> members{};
  std::vector<Offset> offsets{};
  // It is false before the group reads a partition, and while one of its partitions has no leader or no share
  // coordinator.
  bool is_lag_known = false;
  // This is above every real lag, so that a wait for a small one does not end while the lag is unknown.
  static constexpr std::int64_t kUnknownLag = INT64_MAX;
  // Returns the lag of all partitions that the group has committed or reads, or kUnknownLag. All records of a
  // partition count until the group has committed there.
  std::int64_t lag() const {
    std::int64_t records = 0;
    for (const Offset& committed : offsets) records += committed.lag > 0 ? committed.lag : 0;
    return is_lag_known ? records : kUnknownLag;
  }
  // The committed offset of a partition, or -1.
  std::int64_t offset(const std::string& topic, int number) const {
    for (const Offset& committed : offsets) {
      if (committed.topic == topic && committed.partition == number) return committed.offset;
    }
    return -1;
  }
};

// A transactional id as its coordinator has it.
struct Transaction {
  struct Partition {
    std::string topic{};
    int partition = 0;
    bool ended = false;  // once the end is decided: the marker that says so is written
  };
  std::string id{};
  std::string state{};   // "Ongoing", "PrepareCommit", …; empty: nobody has used the id
  int coordinator = -1;  // broker
  std::int64_t producer_id = -1;
  int epoch = -1;
  // Of an open transaction, until its time is over. The coordinator looks every ten seconds.
  std::optional<Duration> left{};
  std::vector<Partition> partitions{};  // in the transaction
};

// A subscription of Pulsar clients to one partition of a topic. Positions are entry ids.
struct Subscription {
  struct Consumer {
    std::string name{};
    std::int64_t permits = 0;
    std::int64_t unacked = 0;  // messages that it holds (Shared and Key_Shared)
  };
  std::string name{};
  int partition = 0;
  std::string type{};  // "Exclusive", "Shared", "Failover", "Key_Shared"; "None" without consumers
  bool durable = true;
  // This is the first entry that is not acknowledged. Pulsar's mark-delete position is the one before.
  std::int64_t next_unacked = 0;
  std::int64_t backlog = 0;  // entries that are not acknowledged
  std::int64_t unacked = 0;  // messages that are with consumers
  std::int64_t delayed = 0;  // messages that wait for their time
  std::vector<Consumer> consumers{};
  // This is above every real backlog, as Group::kUnknownLag is above every lag. See View::backlog.
  static constexpr std::int64_t kUnknownBacklog = INT64_MAX;
};

enum class BrokerStatus { running, paused, down };

// A violated invariant of the simulation itself: a bug in Wavetank, with what is needed to report it.
struct Finding {
  std::string check{};
  std::string message{};
  std::uint64_t step = 0;
  TimePoint time{};
  std::string last_events{};
};

// A request that was answered by closing its connection.
struct Refusal {
  int broker = -1;
  std::uint64_t connection = 0;
  std::string why{};
  std::int64_t detail = 0;
  TimePoint time{};
};

// What one of the next requests gets (RuleBuilder::answers).
struct Turn {
  Turn(const char* error_name) : error(error_name) {}             // NOLINT: a list of names reads best
  Turn(std::string error_name) : error(std::move(error_name)) {}  // NOLINT
  Turn(std::string error_name, Duration later) : error(std::move(error_name)), delay(later) {}
  std::string error{};  // "NOT_COORDINATOR", "NONE", "close" or "drop"
  Duration delay = Duration::zero();
};

// A request that reached a broker (Cluster::requests).
struct Request {
  std::uint64_t number = 0;  // from 1, in the order in which they came
  TimePoint time{};
  int broker = -1;
  std::uint64_t connection = 0;
  int api_key = -1;
  std::string api{};
  int version = -1;
  std::string client_id{};
  std::string topic{};  // the first that it names
  int partition = -1;
  std::string group{};
  std::string transactional_id{};
  // This is the first error code in the response, or 0. It is empty while no response has left the broker.
  std::optional<int> error_code{};
  std::string error{};  // It is the name of that error, such as "PRODUCER_FENCED", or empty.
};

// A recording repeated without sockets.
struct Replay {
  bool equal = false;     // all that was recorded came out again
  bool complete = false;  // the recording reaches its end
  std::uint64_t hash = 0;
  std::uint64_t events = 0;
  std::string text{};  // the first difference, or why it is not complete, or the finding that ended the run

  // Assert this and not `equal`, which also holds for a recording that has no end yet or has reached its
  // limit.
  [[nodiscard]] bool ok() const { return equal && complete; }
};

}  // namespace v1
}  // namespace wavetank
