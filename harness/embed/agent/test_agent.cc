// The part of `wavetank test --faults` that runs beside each cluster. search/test_folder.h lists its files.
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <set>
#include <utility>

#include "harness/core/runner/wall_clock.h"
#include "harness/host/session/agent.h"
#include "harness/host/system/clock_link.h"
#include "harness/host/system/test_run.h"
#include "harness/process/faults/names.h"
#include "harness/search/fault_injector.h"
#include "harness/search/run_folder.h"
#include "harness/search/test_folder.h"
#include "sim/cluster/recovery.h"
#include "sim/cluster/transactions.h"

namespace wt::harness::search {
namespace {

std::string why_without_faults(const SessionOptions& options) {
  if (options.clock == ClockMode::frozen) return "a cluster with a frozen clock would never recover";
  if (options.drive != Drive::thread) return "a cluster that its caller drives cannot recover by itself";
  return options.resumed ? "a resumed cluster has the requests of an earlier run" : "";
}

bool has_pending_markers(cluster::Cluster& cluster) {
  return std::ranges::any_of(cluster::transactional_ids(cluster), [&cluster](const std::string& id) {
    const std::string state =
        cluster::find_transaction(cluster, id).value_or(cluster::TransactionView()).state;
    return state.starts_with("Prepare") || state == "COMMITTING" || state == "ABORTING";
  });
}

// It has no thread of its own, so a run takes the course of that without faults until the first one fires.
class TestAgent final : public Agent {
 public:
  explicit TestAgent(SessionOptions& options) {
    const json::value plan = parse_or_null(read_file(kTestFolder + "/clusters.json"));
    if (!plan.is_object() || options.clock == ClockMode::virtual_time) return;
    const std::size_t number = claim_cluster_number(kTestFolder).value_or(0);
    folder_ = cluster_folder(kTestFolder, number);
    if (number_at<std::size_t>(plan, "cluster", SIZE_MAX) == number)
      planned_window_ = number_at<std::size_t>(plan, "window");
    if (options.recording.where != RecordingOptions::Where::file)
      options.recording = {RecordingOptions::Where::file, folder_ + "/run.wtj"};
  }

  void join(Session& session) override {
    if (session.options().clock == ClockMode::virtual_time) return;
    core_ = &session.core();
    if (folder_.empty())
      return session.driver().call([this] { after_each_turn([this] { show_requests(); }); }).IgnoreError();
    if (const std::string why = why_without_faults(session.options()); !why.empty())
      return note({{"obstacle", why}});
    std::error_code ignored;  // The link is needed only if the test has chosen the file.
    std::filesystem::create_hard_link(session.recording().path, folder_ + "/run.wtj", ignored);
    // A suite that fixes the ports has written the first one into its clients' settings.
    has_one_address_ = session.options().cluster.brokers == 1 || has_fixed_port(session.options());
    session.driver()
        .call([this, &session] {
          core_->set_command_hook(std::bind_front(&TestAgent::on_command, this));
          after_each_turn([this] { follow_faults(); });
          injector_ = &session.add_part<FaultInjector>();
          injector_->bound_downtime();
          core_->runner().before_first_client([this] {
            has_clients_ = true;
            arm();
          });
        })
        .IgnoreError();
  }

 private:
  cluster::Cluster& cluster() { return core_->simulated().cluster(); }
  void note(const json::object& event) const {
    std::ofstream(folder_ + "/events", std::ios::app) << json::serialize(event) << '\n';
  }
  // A test may poll its records.
  void tell_moment(const char* moment) {
    if (std::exchange(last_moment_, moment) != moment || moment == kFaultMoment) note_moment(moment);
  }
  void after_each_turn(const std::function<void()>& look) {
    core_->runner().watch([look] { return look(), false; }, kNever_ns, [](const StatusOr<bool>&) {});
  }

  static bool has_fixed_port(const SessionOptions& options) {
    return (!options.ports.empty() && options.ports.front() != 0) ||
           (!options.pulsar_ports.empty() && options.pulsar_ports.front() != 0);
  }

  void show_requests() {
    if (const std::int64_t now = requests_in_test_run(); std::exchange(requests_, now) != now)
      std::ofstream(kTestFolder + "/requests", std::ios::app) << '.';
  }

  void arm() {
    if (window_.number != planned_window_ || !has_clients_) return;
    std::ignore = ::access(WT_TEST_BRANCH_PATH, F_OK);
    std::vector<Fault> chosen =
        faults::faults_from_json(parse_or_null(read_file(kTestFolder + "/faults.json")));
    // The search puts the test and its part into each name.
    for (Fault& fault : chosen) fault.stem = faults::any_client_fault(fault.kind, fault.site.api).stem;
    first_armed_ = injector_->armed().size();
    if (!chosen.empty()) core_->runner().execute_now(faults_note(chosen));
    injector_->arm(chosen).IgnoreError();  // The run then says that its fault has not fired.
  }

  void on_command(const std::string& name, const SessionCore::RunCommand& run, Callback<std::string> done) {
    if (window_.follow(name)) {
      follow_faults();
      injector_->disarm();
      if (name == "any_faults") arm();
      if (name == "reset" || name == "remove_rules") {
        return run([this, done](std::string response) {
          arm();
          done(std::move(response));
        });
      }
    }
    if (name != "end_faults" && name != "read_records") return run(std::move(done));
    // A fault of the markers fires only when they leave, which is just after the commit.
    const TimeNs due_ns = cluster::markers_due_ns(cluster());
    if (!fired_.empty() || injector_->armed().size() == first_armed_ || due_ns <= cluster().kernel().now())
      return run_at_rest(name, run, std::move(done));
    core_->runner().watch([this, due_ns] { return due_ns <= cluster().kernel().now(); }, kSecond_ns,
                          [this, name, run, done](const StatusOr<bool>&) {
                            follow_faults();
                            run_at_rest(name, run, done);
                          });
  }

  void run_at_rest(const std::string& name, const SessionCore::RunCommand& run, Callback<std::string> done) {
    // Markers are 6 s late, and a crashed broker may have to wait for its old session to end.
    constexpr DurationNs kRecovery_ns = 20 * kSecond_ns;
    if (fired_.empty()) return run(std::move(done));
    tell_moment(name == "end_faults" ? kEndOfFaultsMoment : kRecordsMoment);
    const auto is_at_rest = [this] {
      return !injector_->awaits_server() && (!has_crashed_ || cluster::has_recovered(cluster())) &&
             !has_pending_markers(cluster());
    };
    core_->runner().watch(is_at_rest, kRecovery_ns, [run, done](const StatusOr<bool>&) { run(done); });
  }

  void follow_faults() {
    for (std::size_t index = first_armed_; index < injector_->armed().size(); ++index) {
      const FaultInjector::Armed& armed = injector_->armed()[index];
      if (fired_.contains(index)) continue;
      // The cluster's own clock has whole milliseconds, in which a set-up can end and its test begin.
      if (first_count_ns_ == kNever_ns &&
          cluster().rules().state(armed.rule).value_or(FaultRules::RuleState()).passes > 0)
        first_count_ns_ = system_wall_clock().unix_ns();
      if (armed.hits == 0) continue;
      fired_.insert(index);
      note({{"fired", index - first_armed_}, {"rule", armed.rule}, {"first_count_ns", first_count_ns_}});
      tell_moment(kFaultMoment);
      if (armed.fault.kind != Kind::crash_broker) continue;
      has_crashed_ = true;
      if (has_one_address_ && cluster().status(cluster().broker_ids().front()) == cluster::BrokerStatus::down)
        note({{"bootstrap_is_down", true}});
    }
  }

  SessionCore* core_ = nullptr;
  std::string folder_;  // It is empty in a survey.
  std::int64_t requests_ = requests_in_test_run();
  std::size_t planned_window_ = SIZE_MAX;
  bool has_clients_ = false;
  FaultWindow window_;
  FaultInjector* injector_ = nullptr;
  // These are indexes of its faults, which stay there when their window is over.
  std::size_t first_armed_ = 0;
  std::set<std::size_t> fired_;
  TimeNs first_count_ns_ = kNever_ns;
  const char* last_moment_ = nullptr;
  bool has_one_address_ = false;
  bool has_crashed_ = false;
};

}  // namespace
}  // namespace wt::harness::search

namespace wt::harness {

std::unique_ptr<Agent> make_agent(SessionOptions& options) {
  if (!is_in_test_run() || !search::file_exists(search::kTestFolder + "/clusters.json")) return nullptr;
  return std::make_unique<search::TestAgent>(options);
}

}  // namespace wt::harness
