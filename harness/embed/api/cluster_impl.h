// What stands behind the public wavetank::Cluster: a session, and the rules of the public interface — errors
// are thrown, findings stick, predicates must not call.
#pragma once

#include <atomic>

#include "absl/functional/function_ref.h"
#include "harness/embed/api/raised_timeouts.h"
#include "harness/embed/api/test_end.h"
#include "harness/host/session/session.h"
#include "harness/process/faults/fault.h"
#include "sim/cluster/descriptions.h"
#include "sim/cluster/json_fields.h"
#include "sim/cluster/subscriptions.h"
#include "sim/cluster/transactions.h"
#include "wavetank/cluster.h"

namespace wt::harness {
class Agent;
}

namespace wt::harness::check {
class Witness;
}

namespace wt::harness::search {
class FaultInjector;
}

namespace wavetank {
inline namespace v1 {
namespace detail {

namespace json = wt::cluster::json;

class Display;

// What the cluster of a campaign's run tells that run, on the thread that has called it.
class RunHooks {
 public:
  virtual ~RunHooks() = default;
  // The function asks for an address. Throws Error if it cannot have one.
  virtual void admit_real_clients() = 0;
  // Returns false if the cluster is to advance its clock by itself.
  virtual bool pass_time(Duration by) = 0;
  virtual void begin_wait(Duration timeout) = 0;
  virtual void end_wait(bool has_succeeded) = 0;
};

class ClusterImpl {
 public:
  // `start` takes the place of Options::date.
  explicit ClusterImpl(const Options& options, std::optional<TimePoint> start = std::nullopt);
  ClusterImpl(const ClusterImpl&) = delete;
  ClusterImpl& operator=(const ClusterImpl&) = delete;
  // Prints a finding that nobody has read.
  ~ClusterImpl();

  static Cluster starting_at(const Options& options, TimePoint start) { return {options, start}; }
  static ClusterImpl& of(Cluster& cluster) noexcept { return *cluster.impl_; }
  static std::shared_ptr<ClusterImpl> shared(Cluster& cluster) noexcept { return cluster.impl_; }
  wt::harness::Session& session() const { return *session_; }
  const Options& options() const noexcept { return options_; }

  // It is null without Options::timeline.
  Display* display() const noexcept { return display_.get(); }

  // The answer's object; an error in it is thrown.
  json::object tell(const json::object& request);
  json::object ask(const json::object& question);
  json::object ask(const char* what);
  // Returns the response to a simulated client's command, for which a frozen clock advances if it must.
  std::string execute_for_client(const json::object& request);
  // For what has no JSON: throws from inside a predicate, and after a finding unless `looking`.
  void check_callable(bool looking);
  void await_leaders(const std::string& topic);
  // Throws if the cluster has stopped.
  void on_own_thread(absl::FunctionRef<void()> work);
  // The first call creates it. Use it and `awaited_faults` only on the cluster's thread.
  wt::harness::search::FaultInjector& injector();
  // A simulated client comes, which arms the faults of Cluster::inject as a real one does.
  void expect_client();
  // These two follow the commands of their names.
  void note_removed_rules();
  void note_reset();
  [[noreturn]] static void raise(const wt::Status& status);
  // Throws unless this status of sim/cluster/whole_lists.h is OK.
  static void require_whole_list(const wt::Status& status);

  bool wait_until(const std::function<bool(const View&)>& predicate, Duration timeout, bool reports);
  std::optional<Finding> finding(bool read);
  // Raises a warning about the program's use of this interface. Where the cluster cannot be called, it is
  // only printed.
  void warn(wt::WarningKind kind, const std::string& name, const std::string& message);
  // Returns why the test fails at its end, or at that of the cluster. The text is empty if it may pass.
  std::string check_test_end(bool is_cluster_end);

  std::atomic<bool> is_campaign_run = false;
  std::atomic<RunHooks*> run = nullptr;                    // while a campaign's function runs
  std::vector<wt::harness::faults::Fault> awaited_faults;  // They are armed when the first client comes.
  std::shared_ptr<wt::clients::History> history;           // Only the cluster of a run has one.
  std::shared_ptr<wt::harness::check::Witness>
      witness;  // It observes such a cluster from before its first load.
  std::atomic<bool> has_stopped_recording = false;
  std::atomic<bool> has_named_default_user = false;
  std::atomic<int> client_count = 0;
  RaisedTimeouts raised_timeouts;
  TestEnd test_end;

 private:
  Options options_;
  std::unique_ptr<wt::harness::Agent> agent_;  // It outlives the session.
  std::unique_ptr<wt::harness::Session> session_;
  std::unique_ptr<Display> display_;
  std::atomic<wt::harness::search::FaultInjector*> injector_ = nullptr;
  std::atomic<bool> finding_read_ = false;
  bool is_end_checked_ = false;
};

// The simulation as a predicate sees it, on the driver's thread.
class ViewImpl {
 public:
  explicit ViewImpl(wt::harness::SimulatedCluster& simulated) : simulated_(simulated), view_(*this) {}
  ViewImpl(const ViewImpl&) = delete;
  ViewImpl& operator=(const ViewImpl&) = delete;
  wt::cluster::Cluster& cluster() noexcept { return simulated_.cluster(); }
  std::string query(const json::object& question) { return simulated_.query(json::serialize(question)); }
  const View& view() const noexcept { return view_; }

 private:
  wt::harness::SimulatedCluster& simulated_;
  View view_;
};

// Returns whether this thread is running a predicate of wait_until(), and so cannot call a cluster.
bool is_in_predicate() noexcept;

// Prints what a failed test would otherwise never show, before a cluster ends: a violated invariant unless
// the program has read it, and a warning that fails a strict run.
void print_failures(wt::harness::Session& session, bool has_read_finding);

// Returns the JSON text of a request. It throws if a name in it is not UTF-8.
std::string request_text(const json::object& request);
// Returns whether an error's code is Kafka's or Pulsar's. Those of the control API are in lower case.
bool is_protocol_error(std::string_view code);
// Returns the object of a response, or throws the error in it.
json::object unwrap(const std::string& answer);

json::array header_fields(const Headers& headers);
// Takes a stored or a polled record. Only the latter names its own topic.
TopicRecord to_record(const json::object& read, const std::string& topic);
// `read_page` executes a command read_records.
std::vector<TopicRecord> read_records(const std::string& topic, int partition, std::int64_t from,
                                      absl::FunctionRef<json::object(const json::object&)> read_page);
json::object topic_request(const std::string& name, const TopicSpec& spec);
TimePoint to_time_point(wt::TimeNs time_ns);
// Saturated, and not negative.
wt::DurationNs to_duration_ns(Duration duration);
Partition to_partition(const wt::cluster::PartitionView& view);
Group to_group(const wt::cluster::Cluster& cluster, const wt::cluster::GroupView& view);
Transaction to_transaction(const wt::cluster::TransactionView& view);
Subscription to_subscription(const wt::cluster::SubscriptionView& view);
BrokerStatus to_status(wt::cluster::BrokerStatus status);
wt::harness::SessionOptions to_session_options(const Options& options);

}  // namespace detail
}  // namespace v1
}  // namespace wavetank
