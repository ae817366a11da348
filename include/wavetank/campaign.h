// Searches for mistakes in a program of your own: it is run again and again inside the simulation, each time
// with another fault, and says what must hold.
//
//   void shipping(wavetank::sim::Run& run) {
//     run.cluster().create_topic("orders");
//     wavetank::sim::Producer shop(run);
//     const bool accepted = shop.send("orders", "order 1").has_value();
//     run.heal();
//     run.expect(!accepted || !run.records("orders").empty(), "order.lost");
//   }
//   const auto result = wavetank::sim::Campaign().run(shipping);  // result.ok(), result.report()
//
// With simulated clients, everything happens on the calling thread and in virtual time: a call returns when
// it is answered, whatever time that takes. Below `wavetank test`, the function can also hand
// `run.cluster().client_config()` or `pulsar_url()` to real clients. docs/campaigns/campaigns.md is the
// guide.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <ostream>
#include <string>
#include <vector>

#include "wavetank/cluster.h"
#include "wavetank/literals.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

class RunImpl;
class SharedProcesses;

// One run of the program. What it does may depend on nothing but this, or it cannot be repeated.
class WAVETANK_API Run {
 public:
  explicit Run(RunImpl& impl) : impl_(impl) {}
  Run(const Run&) = delete;
  Run& operator=(const Run&) = delete;

  // With all that a cluster can do. Faults begin when the first client comes. Ask for it again in each round
  // of a loop: so a program that goes on for ever is ended.
  Cluster& cluster() const;
  // Names a client in timelines and rules: `Producer shop(run.named("shop"))`. The second client of a name is
  // "shop#2". The result is this run in every other respect.
  Run& named(const std::string& client);
  // A fault of the program's own, such as a crash between two steps: true in the runs that want it here.
  bool fault(const std::string& name);
  // A number from 0 to bound - 1, drawn from the seed.
  std::uint64_t below(std::uint64_t bound);
  // Ends the faults of the cluster, the clients and the processes: brokers come back, links are whole, and
  // every partition has its leader. fault() can still return true afterwards. Before the first client or
  // process, it waits for the cluster and removes your rules, but the run's faults stay.
  void heal();
  using Record = TopicRecord;
  // Returns all committed records of a topic, by partition. Throws Error if they cannot all be read.
  std::vector<Record> records(const std::string& topic);
  // What does not hold is a failure of that name, and ends the run, unless another thread has called it. The
  // assertions of Catch2, GoogleTest and RapidCheck fail a run too, if the program includes Wavetank's header
  // for the framework.
  void expect(bool holds, const std::string& check, const std::string& what = {});
  // After the function, every run is checked for what the broker guarantees. With this call, the run also
  // fails if a record of a simulated client was lost after its acknowledgement, stored twice or reordered in
  // a way that settings or faults permit, such as acks=1.
  void expect_exactly_once();

 private:
  friend class SimulatedClient;
  friend class Process;
  RunImpl& impl_;
  std::string client_name_;
};
using Record = TopicRecord;
using OutgoingRecord = TopicRecord;

// A client inside the simulation. It dies with its object as a process does, without telling the cluster.
// It belongs to the run of a campaign, or to a test's own Cluster. While a call waits, for example before a
// retry, a frozen clock advances.
class WAVETANK_API SimulatedClient {
 public:
  SimulatedClient(const SimulatedClient&) = delete;
  SimulatedClient& operator=(const SimulatedClient&) = delete;
  // Returns why the last call or the constructor did not succeed, such as PRODUCER_FENCED or ConsumerBusy. It
  // is empty after a success. A call that has failed may still have had its effect.
  const std::string& error() const {
    has_unchecked_poll_ = false;
    return error_;
  }
  // Returns the client id, which Cluster::expire_member and the filters of rules take.
  const std::string& name() const { return name_; }

 protected:
  explicit SimulatedClient(Run& run) : run_(&run.impl_), name_(run.client_name_) {}
  explicit SimulatedClient(Cluster& cluster);
  ~SimulatedClient();

 private:
  friend class ClientCalls;
  RunImpl* run_ = nullptr;
  std::weak_ptr<detail::ClusterImpl> cluster_;  // Only a client without a run has it.
  std::string name_;
  std::string error_;
  mutable bool has_unchecked_poll_ = false;
};

struct ProducerOptions {
  enum class Acks { all, leader };
  Acks acks = Acks::all;
  std::optional<bool> idempotent{};  // By default, a producer with Acks::all is.
  std::string transactional_id{};
  // The producer sends a request again after the first, and send() gives up after the second. The
  // constructor, send_offset(), commit() and abort() give up after a minute.
  Duration request_timeout = std::chrono::seconds(2);
  Duration delivery_timeout = std::chrono::seconds(20);
  Duration transaction_timeout = std::chrono::seconds(20);
};

// A Kafka producer. It is idempotent by default, and transactional with an id.
class WAVETANK_API Producer : public SimulatedClient {
 public:
  explicit Producer(Run& run, const std::string& transactional_id = {});
  // It is a template, so that `Producer(run, {})` is not ambiguous.
  template <class = void>
  Producer(Run& run, const ProducerOptions& options) : SimulatedClient(run) {
    start(options);
  }
  explicit Producer(Cluster& cluster, const std::string& transactional_id = {});
  template <class = void>
  Producer(Cluster& cluster, const ProducerOptions& options) : SimulatedClient(cluster) {
    start(options);
  }
  ~Producer();
  // The record's offset; nothing when it was refused, or when nobody knows what became of it.
  std::optional<std::int64_t> send(const std::string& topic, const std::string& value, int partition = 0);
  // Without a partition the key chooses, for which the topic must exist. No key means partition 0.
  std::optional<std::int64_t> send_record(const std::string& topic, const TopicRecord& record);
  // False when it was refused: then only abort() helps, and a new producer when that fails, too.
  bool begin();
  bool commit();
  bool abort();
  bool send_offset(const std::string& group, const std::string& topic, int partition, std::int64_t offset);

 private:
  void start(const ProducerOptions& options);
};

// The three consumers read from the start, and by default only committed records. poll() returns all that can
// be read now. If it fails, it throws Error{unavailable}, or in a campaign returns nothing. So that this
// cannot pass for an empty topic, a run fails as "poll.unchecked" if a consumer's last poll() failed after
// Run::heal() ended the faults, and nobody has called error(). try_poll() tells a failure. A poll gives up
// after 30 s, or after twice the longest timeout that the consumer's options have raised.

enum class IsolationLevel { read_committed, read_uncommitted };

struct ConsumerOptions {
  IsolationLevel isolation_level = IsolationLevel::read_committed;
  Duration request_timeout = std::chrono::seconds(2);  // It covers fetches and commits, but not heartbeats.
  // The group keeps a dead member's partitions so long. By default, brokers refuse less than 6 s.
  Duration session_timeout = std::chrono::seconds(6);
};

// A member of a consumer group.
class WAVETANK_API Consumer : public SimulatedClient {
 public:
  Consumer(Run& run, const std::string& group, const std::vector<std::string>& topics,
           const ConsumerOptions& options = {});
  Consumer(Cluster& cluster, const std::string& group, const std::vector<std::string>& topics,
           const ConsumerOptions& options = {});
  ~Consumer();
  std::vector<Record> poll();
  std::optional<std::vector<Record>> try_poll();
  // False when the group has given its partitions to others.
  bool commit();
};

// The session timeout is the group's config share.session.timeout.ms.
struct ShareConsumerOptions {
  IsolationLevel isolation_level =
      IsolationLevel::read_committed;                  // The consumer sets it for its whole group.
  Duration request_timeout = std::chrono::seconds(2);  // It covers fetches and acknowledgements.
};

// A member of a share group. A polled record stays locked until it is acknowledged or its lock expires.
class WAVETANK_API ShareConsumer : public SimulatedClient {
 public:
  enum class Acknowledgement { accept, release, reject };
  ShareConsumer(Run& run, const std::string& group, const std::vector<std::string>& topics,
                const ShareConsumerOptions& options = {});
  ShareConsumer(Cluster& cluster, const std::string& group, const std::vector<std::string>& topics,
                const ShareConsumerOptions& options = {});
  std::vector<Record> poll();
  std::optional<std::vector<Record>> try_poll();
  // The first acknowledges all polled records, and the second those with that value.
  bool acknowledge(Acknowledgement type = Acknowledgement::accept);
  bool acknowledge(const std::string& value, Acknowledgement type = Acknowledgement::accept);
};

// The broker checks a client's schema, and error() is "IncompatibleSchema" if it refuses it. Values are sent
// as they are. A poll fails with "SchemaSerializationError" at a message whose schema the consumer cannot
// read.
struct PulsarSchemaInfo {
  std::string type{};  // Examples are AVRO, JSON, STRING and EXTERNAL. Without one, the client has no schema.
  std::string definition{};
};

struct PulsarProducerOptions {
  std::string access_mode = "Shared";  // The others are Exclusive, WaitForExclusive and ExclusiveWithFencing.
  bool transactional = false;
  PulsarSchemaInfo schema{};
  // send() gives up after the second, and every other call after the first.
  Duration operation_timeout = std::chrono::seconds(30);
  Duration send_timeout = std::chrono::seconds(20);
  Duration transaction_timeout = std::chrono::seconds(20);
};

class WAVETANK_API PulsarProducer : public SimulatedClient {
 public:
  PulsarProducer(Run& run, const std::string& topic, const PulsarProducerOptions& options = {});
  PulsarProducer(Cluster& cluster, const std::string& topic, const PulsarProducerOptions& options = {});
  // These return the entry id, which is -1 if the broker had the message already, or nothing after a failure.
  std::optional<std::int64_t> send(const std::string& value, int partition = 0);
  std::optional<std::int64_t> send_record(const TopicRecord& record);
  bool begin();
  bool commit();
  bool abort();

 private:
  std::string topic_;
};

struct PulsarConsumerOptions {
  std::string type = "Exclusive";  // The others are Shared, Failover and Key_Shared.
  PulsarSchemaInfo schema{};
  Duration operation_timeout =
      std::chrono::seconds(30);  // The constructor and acknowledge() give up after it.
};

// It decodes the entry format `kafka`, as a real consumer does only with Kafka's payload processor.
class WAVETANK_API PulsarConsumer : public SimulatedClient {
 public:
  PulsarConsumer(Run& run, const std::string& topic, const std::string& subscription,
                 const PulsarConsumerOptions& options = {});
  PulsarConsumer(Cluster& cluster, const std::string& topic, const std::string& subscription,
                 const PulsarConsumerOptions& options = {});
  std::vector<Record> poll();
  std::optional<std::vector<Record>> try_poll();
  // Without a value these concern all polled messages, and else those with that value.
  bool acknowledge(const std::optional<std::string>& value = {});
  bool negative_acknowledge(const std::optional<std::string>& value = {});
};

struct Failure {
  std::string check{};
  std::string what{};
  std::string faults{};     // of the first run that failed so
  std::uint64_t run = 0;    // … and its number, see Campaign::only
  std::uint64_t times = 0;  // how many failed so
  // These describe the first run that failed so. The last two are empty without Campaign::explain.
  std::vector<Fault> injected{};
  std::string repeat{};  // This C++ code repeats the run.
  std::string timeline{};
  std::string recording{};  // This is the path of a file for `wavetank report` and `wavetank replay`.
  // For a run with processes, these few lines stand in the report in place of the timeline.
  std::string evidence{};
};

// What the runs have reached. It decides no verdict.
struct Coverage {
  // A call has had its effect if a broker has carried out its request, as with a commit whose response is
  // lost. The effect is unknown if a broker has died over the request, or has given an error that can follow
  // the work.
  enum class Outcome { success, failure_without_effect, failure_with_effect, failure_with_unknown_effect };
  struct Call {
    std::string client{};  // "Producer"
    // "commit". A constructor has the name of its client, and a transactional Kafka producer's is
    // "Producer with an id". send_record() counts as "send", and try_poll() as "poll".
    std::string name{};
    std::map<Outcome, std::uint64_t> runs{};  // The outcomes that have occurred, with their numbers of runs.
    std::vector<Outcome> missing{};           // Those that a fault can produce, and that no run has had.
  };
  std::vector<Call> calls{};  // It has the calls of each kind of client that the function has used.
  // The number of runs that have reached each Run::expect, for up to 1000 names of checks.
  std::map<std::string, std::uint64_t> expectations{};
};

struct WAVETANK_API Result {
  std::uint64_t runs = 0;
  std::vector<Failure> failures{};  // one for each check, or for each finding of with_oracle()
  // Campaign::run_with was given these faults, and the run did not reach their occurrences.
  std::vector<Fault> unreached{};
  // These say what was not judged, and what was set for the runtimes of processes (wavetank/process.h).
  std::vector<std::string> notes{};
  // For a program with processes, these lines say what was compared, and what was not judged or not tried.
  std::string summary{};
  Coverage coverage{};  // The report of a pass has it as a table.
  [[nodiscard]] bool ok() const;
  std::string report() const;
};

// First a run without a fault, and then the search of `wavetank explore`. Each fault that a Process and its
// requests can meet is tried at a few places. The function's own points, the APIs of its other clients
// and the cluster's fault points follow, each with every action that makes sense there. Then come random
// pairs, and last the outages that make the calls of clients fail, without their effect and with it.
struct WAVETANK_API Campaign {
  Options cluster{};                    // of each run; clock, drive and recording are set here
  int passes = 2;                       // occurrences of each point that get a fault
  std::uint64_t pairs = 0;              // random runs, each with a seed of its own
  std::optional<std::uint64_t> only{};  // this one run, to look at it
  bool explain = true;                  // A failing run is played again for its timeline and its recording.
  std::string recording_folder{};       // If it is empty, recordings go where those of failed tests do.
  // run_with() puts this instance of a Process under gdb: "billing" is the first, and "billing#2" the second.
  std::string gdb{};
  // The campaign and its copies keep the snapshots of their processes here. Leave it alone.
  mutable std::shared_ptr<SharedProcesses> processes{};
  // run() starts no run after this real time, and uses what is left of it for other occurrences, other seeds
  // and random lists. It fails as "inconclusive" if more was left than some of the cluster's points.
  Duration time{0};
  int jobs = 1;  // With more, run() plays in forked copies of this process, which must have no other thread.
  // run() leaves out the faults whose names begin with these words, such as "zombie" or "cluster:".
  std::vector<std::string> without{};
  std::string promises{};  // with_oracle() reads this text as `explore --promises` reads its file.
  bool print_progress =
      true;  // It also prints the coverage of a pass: that of run_with() when the campaign ends.
  // The clock begins here, by default on 1 January 2020, unless `cluster` has a date. Below `wavetank test`,
  // so does the date of this process in each run.
  TimePoint date = TimePoint(std::chrono::seconds(1'577'836'800));
  // Whatever a Process changes outside its folder is private to its run. It reaches only its outside_ports.
  bool isolated = true;
  // Fails as "inconclusive" if the program meets no fault, or does all its work after Run::heal(). Throws
  // Error when it has no run of the number `only`.
  [[nodiscard]] Result run(const std::function<void(Run&)>& program) const;
  // The faults to draw lists from: those of the kinds that run() would try, and those of the program's own
  // that it passes only after another fault. Throws Error when the program fails without faults, or meets
  // none.
  std::vector<Fault> faults(const std::function<void(Run&)>& program) const;
  // One run with exactly these faults. It fails as "inconclusive" if none of them fires, unless they were
  // drawn. Throws Error when a point does not have the action.
  [[nodiscard]] Result run_with(const std::function<void(Run&)>& program,
                                const std::vector<Fault>& chosen) const {
    return run_described(program, chosen, "");
  }

  // These call `program(run, input)`. The code that repeats a failure then has the input too: numbers, texts,
  // records, containers and tuples as they are, and other types through their operator<<.
  template <class Program>
  std::vector<Fault> faults(const Program& program, const detail::InputOf<Program>& sample) const {
    return faults([&](Run& one) { program(one, sample); });
  }
  template <class Program>
  [[nodiscard]] Result run_with(const Program& program, const std::vector<Fault>& chosen,
                                const detail::InputOf<Program>& input) const {
    return run_described([&](Run& one) { program(one, input); }, chosen, detail::literal(input));
  }

 private:
  Result run_described(const std::function<void(Run&)>& program, const std::vector<Fault>& chosen,
                       const std::string& input_code) const;
};

// Returns a function for this campaign in which explore's oracle judges the processes (wavetank/process.h).
// `program` writes the input, starts them, calls Process::settle, and returns their effects outside topics as
// lines, if they have any. A run fails under its verdict, such as "lost", and a known defect of a client
// library becomes a note. Throws Error if `program` fails without faults.
WAVETANK_API std::function<void(Run&)> with_oracle(const Campaign& campaign,
                                                   const std::function<std::string(Run&)>& program);

// These two are the generator of wavetank/rapidcheck.h, for any other property testing library.
// Returns 1 to `most` of the candidates, or none without candidates. Those that programs survive least often
// are the most likely. A fault may get any occurrence between its lowest and highest listed one.
WAVETANK_API std::vector<Fault> draw_faults(const std::vector<Fault>& candidates, std::uint64_t seed,
                                            int most);
// Returns the lists to try in place of a failing one, simplest first.
WAVETANK_API std::vector<std::vector<Fault>> shrink_faults(const std::vector<Fault>& faults,
                                                           const std::vector<Fault>& candidates);

WAVETANK_API std::string to_string(const Failure& failure);
inline std::string to_string(const Result& result) {
  return result.report();
}
inline std::ostream& operator<<(std::ostream& out, const Failure& failure) {
  return out << to_string(failure);
}
inline std::ostream& operator<<(std::ostream& out, const Result& result) {
  return out << to_string(result);
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
