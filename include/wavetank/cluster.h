// Wavetank: a whole Kafka cluster inside a test, with a clock and faults that the test owns.
//
//   wavetank::Cluster sim;                                       // three brokers, listening on 127.0.0.1
//   sim.create_topic("orders", {3});
//   auto cut = sim.on("kafka.produce.appended").topic("orders").once().crash_leader();
//   … point any Kafka client at sim.kafka_bootstrap() …
//   sim.advance(std::chrono::minutes(15));
//   sim.partition("orders", 0).hw;
//
// Every function may be called from any thread. A call that makes no sense throws Error with a code and a
// sentence; destructors never throw. A cluster may be destroyed while other threads are in its calls, which
// then throw Error{stopped}; none may begin later. docs/embedding.md is the guide.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#define WAVETANK_API __attribute__((visibility("default")))

namespace wavetank {
inline namespace v1 {

using Duration = std::chrono::nanoseconds;
using TimePoint = std::chrono::time_point<std::chrono::system_clock, Duration>;

enum class ErrorCode {
  invalid_argument,
  not_found,
  already_exists,
  timed_out,       // the cluster gave no answer
  would_deadlock,  // a call from inside a predicate
  finding,         // an invariant was violated; only looking is possible
  incomplete,      // the recording has reached its limit, or its file cannot be written
  stopped,         // the cluster has been destroyed or could not start
  interrupted,     // end_advance() came before the jump was over
};

// What misuse and failed calls throw. what() is a sentence.
class WAVETANK_API Error : public std::runtime_error {
 public:
  Error(ErrorCode code, const std::string& message);
  Error(ErrorCode code, const std::string& message, const std::string& control_code);
  Error(const Error&) noexcept;
  ~Error() override;
  ErrorCode code() const noexcept { return code_; }
  // Returns the code of the control API, which for a simulated client is the protocol's error, such as
  // "INVALID_TXN_STATE". It is empty if the failure is not the response to a command.
  std::string control_code() const;

 private:
  ErrorCode code_;
  std::shared_ptr<const std::string> control_code_;  // Copying an exception must not throw.
};

// How virtual time moves (docs/clock.md).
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

// How clients connect, one way for all brokers (docs/security.md).
enum class SecurityProtocol { plaintext, sasl_plaintext, ssl, sasl_ssl };

// Whether clients are asked for certificates of their own.
enum class ClientAuth { none, requested, required };

// PEM files. Without a certificate the cluster makes its own: Cluster::tls_ca_file().
struct Tls {
  std::string certificate_file;
  std::string key_file;
  std::string client_ca_file;  // who signs the clients' certificates; empty: the cluster's own authority
  ClientAuth client_auth = ClientAuth::none;
};

// Whether the silence of outside clients during an advance() counts against them.
enum class Silence { stands, counts };

// Where the recording of a run goes. A recording that reaches its limit ends there and is partial.
struct Recording {
  enum class Where { off, memory, file };
  Where where = Where::memory;
  std::string path;
  std::uint64_t limit_bytes = 64ULL * 1024 * 1024;

  static Recording off() { return {Where::off, {}, 0}; }
  static Recording memory(std::uint64_t limit = 64ULL * 1024 * 1024) { return {Where::memory, {}, limit}; }
  static Recording file(std::string to, std::uint64_t limit = 256ULL * 1024 * 1024) {
    return {Where::file, std::move(to), limit};
  }
};

struct TopicSpec {
  int partitions = -1;          // -1: the default
  int replication_factor = -1;  // -1: the default
  std::map<std::string, std::string> configs;
};

struct Options {
  std::uint64_t seed = 1;
  int brokers = 3;  // 1 … 64
  int first_broker_id = 1;
  Clock clock = Clock::flow;
  double rate = 1.0;  // of time in flow
  Drive drive = Drive::thread;
  std::vector<std::uint16_t> ports;  // by broker; 0 or missing: any free one
  std::string listen = "127.0.0.1";  // IPv4 address of this machine; "0.0.0.0": all
  // What clients are told to connect to, HOST or HOST:PORT of the first broker (the others on the next
  // ports), where they come through a proxy or from elsewhere. Empty: where the brokers listen.
  std::string advertise;
  Recording recording;

  SecurityProtocol security_protocol = SecurityProtocol::plaintext;
  std::vector<std::string> sasl_mechanisms;       // empty: PLAIN, SCRAM-SHA-256 and SCRAM-SHA-512
  std::map<std::string, std::string> sasl_users;  // passwords by name
  Duration sasl_session_lifetime{0};              // then clients must log in again; 0: never
  Tls tls;

  int default_partitions = 1;
  int default_replication_factor = -1;  // -1: min(3, brokers)
  bool auto_create_topics = true;
  LogKind log_kind = LogKind::shared;
  bool single_replica = false;       // refuse any replication factor but 1
  bool ursa = false;                 // as on StreamNative's engine Ursa, for clients of both protocols
  bool strict_entry_format = false;  // refuse Pulsar producers on topics in Kafka's format
  std::int64_t kept_bytes = 0;    // of each partition: what is more goes at once, oldest first; 0: all stays
  bool crash_by_session = false;  // a crash is noticed when the session expires, not at once
  bool real_delays = false;       // links between brokers and services take time
  std::string profile;            // release to behave like; empty: the newest
  std::map<std::string, int> features;  // levels to begin with where they are not the release's; 0: without
  std::string cluster_id;               // empty: drawn from the seed
  bool advertise_only_implemented = false;
  std::map<std::string, std::string> broker_configs;  // as in server.properties

  std::map<std::string, TopicSpec> topics;  // These exist when the constructor returns.
  bool timeline = true;        // Without it requests cost less, but timeline() and page_url() throw.
  bool print_timeouts = true;  // wait_until() reports to standard error when its time is over
  // A setting without effect is refused, instead of being accepted with a warning (docs/configuration.md).
  bool strict = false;
  std::vector<std::string> config_files;  // server.properties or broker.conf; `broker_configs` override them

  // These are the options of shared storage (docs/storage.md).
  std::string storage_profile = "OBJECT_WAL";  // This is the default for new topics.
  int bookies = 0;
  int write_quorum = 2;
  int ack_quorum = 2;
  std::int64_t max_offload_lag_bytes = 64 << 20;
  bool start_stopped = false;  // The controller and the brokers start only on command.

  int controllers = 1;  // From 2 to 7 they form a KRaft quorum (docs/quorum.md).
};

// A record for Cluster::write, or from Cluster::records. Keys and values are any bytes.
struct TopicRecord {
  std::optional<std::string> value{};  // Without one, the record is a tombstone.
  std::optional<std::string> key{};
  // The values are UTF-8. Any other value is read as base64, under a name that ends in "_base64".
  std::map<std::string, std::optional<std::string>> headers{};
  int partition = -1;              // When writing, -1 lets the key choose as in Kafka's Java producer.
  std::int64_t timestamp_ms = -1;  // When writing, -1 stands for the cluster's time.
  std::int64_t offset = -1;        // Writing ignores it.
};

// A partition as its leader has it; offsets are -1 while nobody leads.
struct Partition {
  std::string topic;
  int partition = 0;
  std::string topic_id;
  int leader = -1;
  int leader_epoch = -1;
  std::int64_t log_start = -1;
  std::int64_t leo = -1;  // log end offset
  std::int64_t hw = -1;   // high watermark
  std::int64_t lso = -1;  // last stable offset
  std::vector<int> isr;
  std::vector<int> replicas;
  bool writable = false;  // the leader has opened its log
};

// A group of consumers as its coordinator has it.
struct Group {
  struct Assigned {
    std::string topic;
    int partition = 0;
  };
  struct Member {
    std::string member_id;
    std::string instance_id;  // empty: none
    std::string client_id;
    std::vector<Assigned> partitions;  // that it reads
  };
  struct Offset {
    std::string topic;
    int partition = 0;
    std::int64_t offset = -1;  // -1: a member reads the partition, and nothing is committed
    std::string metadata;
    std::int64_t lag = -1;  // records behind it; -1: nobody leads the partition
  };
  std::string id;
  std::string kind;   // "classic", "consumer", "share" or "streams"; empty: there is no such group
  std::string state;  // "Empty", "Stable", …
  std::string protocol_type;
  int coordinator = -1;  // broker
  std::vector<Member> members;
  std::vector<Offset> offsets;
  // This is above every real lag, so that a wait for a small one does not end while the lag is unknown.
  static constexpr std::int64_t kUnknownLag = INT64_MAX;
  // Returns the lag of all partitions that the group has committed or reads. It is kUnknownLag if there is no
  // such partition, as before the first member has joined, or if one of them has no leader.
  std::int64_t lag() const {
    bool reads = !offsets.empty();
    for (const Member& member : members) reads = reads || !member.partitions.empty();
    std::int64_t records = 0;
    for (const Offset& committed : offsets) {
      if (committed.lag < 0) return kUnknownLag;
      records += committed.lag;
    }
    return reads ? records : kUnknownLag;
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
    std::string topic;
    int partition = 0;
    bool ended = false;  // once the end is decided: the marker that says so is written
  };
  std::string id;
  std::string state;     // "Ongoing", "PrepareCommit", …; empty: nobody has used the id
  int coordinator = -1;  // broker
  std::int64_t producer_id = -1;
  int epoch = -1;
  // Of an open transaction, until its time is over. The coordinator looks every ten seconds.
  std::optional<Duration> left;
  std::vector<Partition> partitions;  // in the transaction
};

// A subscription of Pulsar clients to one partition of a topic. Positions are entry ids.
struct Subscription {
  struct Consumer {
    std::string name;
    std::int64_t permits = 0;
    std::int64_t unacked = 0;  // messages that it holds (Shared and Key_Shared)
  };
  std::string name;
  int partition = 0;
  std::string type;  // "Exclusive", "Shared", "Failover", "Key_Shared"; "None" without consumers
  bool durable = true;
  std::int64_t next_unacked =
      0;  // the first entry that is not acknowledged; Pulsar's mark-delete is the one before
  std::int64_t backlog = 0;  // entries that are not acknowledged
  std::int64_t unacked = 0;  // messages that are with consumers
  std::int64_t delayed = 0;  // messages that wait for their time
  std::vector<Consumer> consumers;
};

enum class BrokerStatus { running, paused, down };

// A violated invariant of the simulation itself: a bug in Wavetank, with what is needed to report it.
struct Finding {
  std::string check;
  std::string message;
  std::uint64_t step = 0;
  TimePoint time;
  std::string last_events;
};

// A request that was answered by closing its connection.
struct Refusal {
  int broker = -1;
  std::uint64_t connection = 0;
  std::string why;
  std::int64_t detail = 0;
  TimePoint time;
};

// What one of the next requests gets (RuleBuilder::answers).
struct Turn {
  Turn(const char* error_name) : error(error_name) {}             // NOLINT: a list of names reads best
  Turn(std::string error_name) : error(std::move(error_name)) {}  // NOLINT
  Turn(std::string error_name, Duration later) : error(std::move(error_name)), delay(later) {}
  std::string error;  // "NOT_COORDINATOR", "NONE", "close" or "drop"
  Duration delay = Duration::zero();
};

// A request that reached a broker (Cluster::requests).
struct Request {
  std::uint64_t number = 0;  // from 1, in the order in which they came
  TimePoint time;
  int broker = -1;
  std::uint64_t connection = 0;
  int api_key = -1;
  std::string api;
  int version = -1;
  std::string client_id;
  std::string topic;  // the first that it names
  int partition = -1;
  std::string group;
  std::string transactional_id;
};

namespace detail {
class ClusterImpl;
class ViewImpl;
}  // namespace detail

// An armed fault rule. Copies are the same rule. Outlives neither rule nor cluster: then calls throw.
class WAVETANK_API Rule {
 public:
  std::uint32_t id() const noexcept { return id_; }
  std::uint64_t hits() const;
  std::uint64_t passes() const;  // sites that matched the filters, hit or not
  std::uint64_t holding() const;
  // Hits until it is used up; nothing for a rule that always acts.
  std::optional<std::uint64_t> left() const;
  // Lets go what hold() holds now, or of it the `count` that wait longest.
  void release() const;
  void release(std::uint64_t count) const;
  // Disarms it, and releases what it holds. hits() is not known any more.
  void remove() const;
  // Waits until it was hit that often; false when the time (see Cluster::wait_until) is over.
  bool wait(std::uint64_t hits, Duration timeout) const;
  // Waits until it holds that many.
  bool wait_held(std::uint64_t count, Duration timeout) const;

 private:
  friend class RuleBuilder;
  friend class View;
  Rule(std::weak_ptr<detail::ClusterImpl> cluster, std::uint32_t id)
      : cluster_(std::move(cluster)), id_(id) {}
  std::weak_ptr<detail::ClusterImpl> cluster_;
  std::uint32_t id_;
};

// `sim.on("kafka.produce.appended").topic("orders").once().crash_leader()`: filters and counts first, in any
// order; an action arms the rule. docs/faults.md lists points and actions.
class WAVETANK_API RuleBuilder {
 public:
  RuleBuilder(RuleBuilder&&) noexcept;
  RuleBuilder& operator=(RuleBuilder&&) noexcept;
  ~RuleBuilder();

  // Whom it concerns.
  RuleBuilder& topic(std::string_view name);
  RuleBuilder& partition(int number);
  RuleBuilder& client_id(std::string_view id);
  RuleBuilder& group(std::string_view id);
  RuleBuilder& transactional_id(std::string_view id);
  RuleBuilder& api(std::string_view name);  // "Produce"
  RuleBuilder& api(int key);
  RuleBuilder& command(std::string_view name);  // A Pulsar command, such as "SEND".
  RuleBuilder& broker(int id);
  RuleBuilder& connection(std::uint64_t id);

  // Which of the passes. Without any of these: every one.
  RuleBuilder& once() { return times(1); }
  RuleBuilder& times(std::uint64_t count);
  RuleBuilder& skip(std::uint64_t count);
  RuleBuilder& nth(std::uint64_t number);        // from 1: only this one
  RuleBuilder& every(std::uint64_t number);      // that one, twice that one, …
  RuleBuilder& probability(double probability);  // 0 … 1, decided by the seed

  // Whatever happens happens so much later.
  RuleBuilder& after(Duration delay);
  // With kill_client() and pause_client(), another instance of the client's process is started.
  RuleBuilder& restart();

  // What happens.
  Rule observe();       // count
  Rule crash();         // kill the process that is there
  Rule crash_leader();  // kill the leader of the partition
  Rule crash_broker(int id);
  Rule pause();
  Rule move_leader(int to = -1);  // -1: any other broker
  Rule delay(Duration by);
  Rule hold();  // until release()
  Rule answer(int error_code);
  Rule answer(std::string_view error_name);  // "NOT_LEADER_OR_FOLLOWER", instead of the work
  Rule answer_after(int error_code);
  Rule answer_after(std::string_view error_name);  // does the work first
  // To the next requests in turn, one each: `answers({"NOT_COORDINATOR", {"NONE", 20ms}, "close"})`.
  Rule answers(const std::vector<Turn>& turns);
  Rule drop_request();
  Rule drop_answer();
  Rule close();
  Rule close_after();
  Rule throttle(Duration by);  // Tells the client a throttle time, and mutes its connection for that long.
  Rule corrupt();              // Gives a batch in a Fetch response a wrong checksum.
  Rule refuse();               // a service call fails without effect
  Rule lose_answer();          // a service call has its effect, the caller is not told
  Rule lose_request();         // a service call has no effect, the caller is not told
  // These act on the client that sent the request. Only a descendant of this process receives a signal.
  Rule expire_member();      // Ends the client's group session, and then handles the request.
  Rule abort_transaction();  // Times the client's transaction out, and then handles the request.
  Rule kill_client();        // Kills the client's process, and does not handle the request.
  Rule kill_client_after();  // Kills the client's process, and still handles the request.
  Rule pause_client();       // Stops the client's process until release().

 private:
  friend class Cluster;
  struct State;
  RuleBuilder(std::weak_ptr<detail::ClusterImpl> cluster, std::string_view point);
  Rule arm(std::string_view action);
  std::unique_ptr<State> state_;
};

// What a predicate sees: the cluster at one instant. Valid inside the predicate only.
class WAVETANK_API View {
 public:
  TimePoint now() const;
  bool has_topic(std::string_view topic) const;
  // Of an unknown one: leader -1 and offsets -1.
  Partition partition(std::string_view topic, int number) const;
  // Of an unknown one: kind empty, coordinator -1.
  Group group(std::string_view id) const;
  // Of an id that nobody has used: state empty, coordinator -1.
  Transaction transaction(std::string_view id) const;
  // Returns Pulsar's subscriptions by partition and name, and none for an unknown topic.
  std::vector<Subscription> subscriptions(std::string_view topic) const;
  BrokerStatus broker(int id) const;
  std::uint64_t hits(const Rule& rule) const;
  std::uint64_t holding(const Rule& rule) const;
  std::size_t connections() const;

 private:
  friend class detail::ViewImpl;
  explicit View(detail::ViewImpl& impl) : impl_(impl) {}
  detail::ViewImpl& impl_;
};

class WAVETANK_API Cluster {
 public:
  // Returns once clients can connect. Throws Error when the options cannot be, or a port is taken.
  explicit Cluster(const Options& options = {});
  Cluster(const Cluster&) = delete;
  Cluster& operator=(const Cluster&) = delete;
  // Ends the recording, closes the sockets. A finding that nobody asked for is printed.
  ~Cluster();

  // --- where clients connect ---
  std::string kafka_bootstrap() const;  // "127.0.0.1:…,127.0.0.1:…"
  std::string pulsar_url() const;       // "pulsar://127.0.0.1:…,127.0.0.1:…"
  std::string admin_url() const;        // "http://127.0.0.1:…": Pulsar's admin interface
  std::string registry_url() const;     // "http://127.0.0.1:…": the schema registry
  std::string broker_address(int id) const;
  std::vector<int> brokers() const;
  // With TLS and a certificate of the cluster's own: whom clients have to trust, and a certificate with its
  // key for clients that are asked for one. Paths of PEM files that live as long as the cluster; else empty.
  std::string tls_ca_file() const;
  std::string tls_client_file() const;
  // Returns librdkafka settings that reach this cluster, also a secured one, and retry quickly. With a group
  // they are those of a consumer that starts at the earliest offset.
  std::map<std::string, std::string> client_config(const std::string& group = {}) const;

  // --- topics ---
  void create_topic(const std::string& name, const TopicSpec& spec = {});
  void delete_topic(const std::string& name);
  // Deletes all records of a topic. Offsets go on counting, so running consumers miss nothing.
  void clear(const std::string& topic);
  // Removes all rules, restores links, ports and dead processes, and clears all topics.
  void reset();
  std::vector<std::string> topics() const;
  Partition partition(const std::string& topic, int number) const;

  // Writes records without a client, so no rule at `kafka.*` acts. Returns them with partition and offset.
  // Many records are written in several steps, so those before a failure may have been written.
  std::vector<TopicRecord> write(const std::string& topic, std::vector<TopicRecord> records);
  // Reads to the end, as a read_committed consumer does, one partition after the other. -1 means all.
  std::vector<TopicRecord> records(const std::string& topic, int partition = -1, std::int64_t from = 0) const;

  // Of Pulsar clients, by partition and name. Throws Error{not_found} when there is no such topic.
  std::vector<Subscription> subscriptions(const std::string& topic) const;

  // --- groups ---
  std::vector<std::string> groups() const;
  // Throws Error{not_found} when there is no such group, or its coordinator is not there.
  Group group(const std::string& id) const;
  // As if the session of this one member were over now; by its member id, client id or instance id.
  void expire_member(const std::string& group, const std::string& member);

  // --- transactions ---
  std::vector<std::string> transactions() const;  // transactional ids
  // Throws Error{not_found} when nobody has used the id, or its coordinator is not there.
  Transaction transaction(const std::string& id) const;
  // Aborts the open transaction as if its time were over: its producer is fenced.
  void abort_transaction(const std::string& id);

  // --- processes ---
  void crash(int broker);    // memory gone, connections broken, port refused
  void stop(int broker);     // as SIGTERM: others take its leaders over first
  void restart(int broker);  // on the same port
  void pause(int broker);    // as SIGSTOP
  void resume(int broker);
  BrokerStatus broker_status(int broker) const;
  // Crashes the leader of a partition and returns its id.
  int crash_leader(const std::string& topic, int partition = 0);
  // In a quorum these kill the active controller, and start those that are down. api.h can name any one.
  void crash_controller();
  void restart_controller();
  // -1: any other broker.
  void move_leader(const std::string& topic, int partition, int to = -1);

  // --- time ---
  TimePoint now() const;
  // At most ten years at once. Calls from other threads are answered meanwhile.
  void advance(Duration by, Silence silence = Silence::stands);
  // Ends the advance() of another thread, which throws Error{interrupted}; time stays where it is. False when
  // there is none.
  bool end_advance();
  // Waits until the predicate holds at the end of a turn. False when the time is over: virtual time, or with
  // a frozen clock the wall clock's; then the report says who waits for whom. What the predicate throws comes
  // out here; calls of the cluster inside it throw would_deadlock: use the view.
  bool wait_until(const std::function<bool(const View&)>& predicate, Duration timeout);
  std::string waiting_report() const;
  // Drive::caller: one turn that waits at most so long.
  void pump(Duration at_most = Duration::zero());

  // --- faults ---
  RuleBuilder on(std::string_view point);
  std::vector<std::string> points() const;
  void remove_rules();
  // Breaks one connection of a client; ids are those of refusals() and of the control API.
  void reset_connection(std::uint64_t connection);

  // --- what clients meet ---
  // Whoever leads the partition of its key; type "group" or "transaction". not_found before the first client
  // has looked for a coordinator. -1: any other broker.
  void move_coordinator(std::string_view type, std::string_view key, int to = -1);
  int coordinator(std::string_view type, std::string_view key) const;
  // Another leader for every partition that can have one, of a topic or of all; how many moved.
  std::size_t move_leaders(const std::string& topic = {});
  // Answers of a broker (-1: of all) come so much later; requests do not wait for each other.
  void set_round_trip(int broker, Duration delay);
  // Clients lose their connections to the broker and get no new ones; nobody else notices.
  void close_port(int broker);
  void open_port(int broker);
  // What ApiVersions tells and brokers take of an API; -1 and -1: nothing.
  void set_api_versions(std::string_view api, int min, int max);
  void reset_api_versions();
  // From now on the last `limit` requests are listed; 0: no more.
  void track_requests(std::size_t limit = 10'000);
  std::vector<Request> requests() const;
  void clear_requests();

  // --- any call as JSON, as the control API has them (docs/control-api.md) ---
  std::string execute(std::string_view request);
  std::string query(std::string_view request) const;

  // --- what happened ---
  // Returns the latest requests, faults and leader changes and the present state, as text for a failed test.
  std::string timeline() const;
  // Returns the address of the live page and of the control API. The first call opens that port.
  std::string page_url();
  std::optional<Finding> finding() const;
  // What was accepted without effect, or is not implemented. Each one was also printed to standard error.
  std::vector<std::string> warnings() const;
  // With Options::strict, throws Error{invalid_argument} if there was a warning that could not be refused.
  void check_warnings() const;
  std::vector<Refusal> refusals() const;
  std::uint64_t trace_hash() const;
  // The file, or empty.
  std::string recording_path() const;
  // All bytes recorded so far, when recording to memory.
  std::string recording() const;
  // Both throw incomplete when the recording misses something.
  void flush_recording();
  // Completes the recording here: what happens later is not in it.
  void stop_recording();

 private:
  std::shared_ptr<detail::ClusterImpl> impl_;
};

// Returns the timelines that belong below a failure: those of all clusters in this process that are running
// or that an exception has destroyed since the last call. wavetank/catch2.h and wavetank/gtest.h call it.
WAVETANK_API std::string failure_timelines();
// Drops the timeline of a cluster that an exception has destroyed. Those two headers call it before each
// test.
WAVETANK_API void forget_destroyed_clusters();

// A recording repeated without sockets.
struct Replay {
  bool equal = false;     // all that was recorded came out again
  bool complete = false;  // the recording reaches its end
  std::uint64_t hash = 0;
  std::uint64_t events = 0;
  std::string text;  // the first difference, or why it is not complete, or the finding that ended the run
};
WAVETANK_API Replay replay_file(const std::string& path);
WAVETANK_API Replay replay_bytes(std::string_view recording);

}  // namespace v1
}  // namespace wavetank
