// The part of `wavetank test --faults` that runs beside each cluster. search/test_folder.h lists its files.
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <utility>

#include "harness/core/runner/wall_clock.h"
#include "harness/core/simulation/rule_request.h"
#include "harness/host/session/agent.h"
#include "harness/host/system/clock_link.h"
#include "harness/host/system/test_run.h"
#include "harness/process/faults/fault.h"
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
        .call([this] {
          core_->set_command_hook(std::bind_front(&TestAgent::on_command, this));
          after_each_turn([this] { follow_faults(); });
          core_->runner().before_first_client([this](const harness::Runner::Execute& at_once) {
            has_clients_ = true;
            arm(at_once);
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
  void execute(const json::object& command) {
    core_->runner().execute(json::serialize(command), [](const StatusOr<std::string>&) {});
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

  void arm(const harness::Runner::Execute& at_once = nullptr) {
    if (window_.number != planned_window_ || !has_clients_) return;
    std::ignore = ::access(WT_TEST_BRANCH_PATH, F_OK);
    faults_ = faults::faults_from_json(parse_or_null(read_file(kTestFolder + "/faults.json")));
    for (std::size_t index = 0; index < faults_.size(); ++index) {
      const std::string request = json::serialize(rule_request(faults::rule_of(faults_[index])).value());
      const auto note_rule = [this, index](const StatusOr<std::string>& response) {
        unfired_[rules_.emplace_back(number_at<RuleId>(parse_or_null(response.value_or("")), "rule"))] =
            index;
      };
      at_once ? note_rule(at_once(request)) : core_->runner().execute(request, note_rule);
    }
  }

  void disarm() {
    for (const RuleId rule : std::exchange(rules_, {})) {
      if (cluster().rules().state(rule)) execute({{"do", "remove_rule"}, {"rule", rule}});
    }
  }

  void on_command(const std::string& name, const SessionCore::RunCommand& run, Callback<std::string> done) {
    // Markers are 6 s late, and a crashed broker may have to wait for its old session to end.
    constexpr DurationNs kRecovery_ns = 20 * kSecond_ns;
    if (window_.follow(name)) {
      disarm();
      if (name == "any_faults") arm();
      if (name == "reset" || name == "remove_rules") {
        return run([this, done](std::string response) {
          arm();
          done(std::move(response));
        });
      }
    }
    if (!has_fired_ || (name != "end_faults" && name != "read_records")) return run(std::move(done));
    tell_moment(name == "end_faults" ? kEndOfFaultsMoment : kRecordsMoment);
    const auto is_at_rest = [this] {
      return restarts_.empty() && (!has_crashed_ || cluster::has_recovered(cluster())) &&
             !has_pending_markers(cluster());
    };
    core_->runner().watch(is_at_rest, kRecovery_ns, [run, done](const StatusOr<bool>&) { run(done); });
  }

  void follow_faults() {
    const TimeNs now_ns = cluster().kernel().now();
    bool crashes = false;
    std::erase_if(unfired_, [&](const auto& armed) {
      const auto rule = cluster().rules().state(armed.first).value_or(FaultRules::RuleState());
      // The cluster's own clock has whole milliseconds, in which a set-up can end and its test begin.
      if (rule.passes > 0 && first_count_ns_ == kNever_ns) first_count_ns_ = system_wall_clock().unix_ns();
      if (rule.hits == 0) return false;
      note({{"fired", armed.second}, {"rule", armed.first}, {"first_count_ns", first_count_ns_}});
      tell_moment(kFaultMoment);
      crashes = crashes || faults_[armed.second].kind == faults::Kind::crash_broker;
      return has_fired_ = true;
    });
    has_crashed_ = has_crashed_ || crashes;
    // The brokers that the test has stopped itself stay down.
    for (const std::int32_t broker : cluster().broker_ids()) {
      if (cluster().status(broker) != cluster::BrokerStatus::down) {
        down_.erase(broker);
        restarts_.erase(broker);
      } else if (down_.insert(broker).second && crashes) {
        restarts_[broker] = now_ns + kSecond_ns;
        if (has_one_address_ && broker == cluster().broker_ids().front()) note({{"bootstrap_is_down", true}});
      } else if (restarts_.contains(broker) && restarts_[broker] <= now_ns) {
        restarts_[broker] = now_ns + kSecond_ns;
        execute({{"do", "restart_broker"}, {"broker", broker}});
      }
    }
  }

  SessionCore* core_ = nullptr;
  std::string folder_;  // It is empty in a survey.
  std::int64_t requests_ = requests_in_test_run();
  std::vector<faults::Fault> faults_;
  std::size_t planned_window_ = SIZE_MAX;
  bool has_clients_ = false;
  FaultWindow window_;
  std::vector<RuleId> rules_;
  std::map<RuleId, std::size_t> unfired_;  // The values are indexes of faults.
  TimeNs first_count_ns_ = kNever_ns;
  std::set<std::int32_t> down_;
  std::map<std::int32_t, TimeNs> restarts_;
  const char* last_moment_ = nullptr;
  bool has_one_address_ = false;
  bool has_fired_ = false;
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
