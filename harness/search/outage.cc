#include "harness/search/outage.h"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>

#include "harness/core/simulation/rule_request.h"
#include "harness/process/services/run_length.h"

namespace wt::harness::search {
namespace {

// A broker of a rolling restart is down for so long, and the next one waits as long for the clients.
constexpr DurationNs kRollPause_ns = 5 * kSecond_ns;
// A client that is still retrying sends again within this time, also beside automatic commits.
constexpr DurationNs kLongestRetryBesideCommits_ns = 15 * kSecond_ns;

}  // namespace

std::uint64_t Outage::hits() const {
  const auto state = cluster().rules().state(rule_);
  return state ? state->hits : 0;
}

json::value Outage::execute(const json::object& command) {
  return parse_or_null(execute_(json::serialize(command)));
}

void Outage::tell_brokers(const char* command, const std::vector<std::int32_t>& brokers) {
  for (const std::int32_t broker : brokers) execute({{"do", command}, {"broker", broker}});
}

std::vector<std::int32_t> Outage::down_brokers() const {
  std::vector<std::int32_t> brokers = cluster().broker_ids();
  std::erase_if(brokers,
                [this](std::int32_t one) { return cluster().status(one) != cluster::BrokerStatus::down; });
  return brokers;
}

bool Outage::are_all_partitions_writable() const {
  const controller::ImagePtr image = cluster().image();
  if (image == nullptr) return false;
  bool are_writable = true;
  image->for_each_topic([&](const controller::TopicState& topic) {
    for (std::int32_t number = 0; are_writable && number < topic.partition_count(); ++number) {
      const std::optional<cluster::PartitionView> view = cluster().partition(topic.name, number);
      are_writable = view && view->writable;
    }
  });
  return are_writable;
}

void Outage::poll(TimeNs now_ns) {
  if (stage_ == Stage::armed && hits() > 0) begin(now_ns);
  if (stage_ != Stage::lasting) return;
  if (host_ != nullptr && faults::row_of(fault_.kind).has(faults::repeats)) follow_retries(now_ns);
  if (now_ns >= end_ns_) return end(now_ns);
  if (now_ns < next_step_ns_) return;
  if (fault_.kind == Kind::broker_outage) follow_crash(now_ns);
  if (fault_.kind == Kind::rolling_restart) roll_on(now_ns);
}

void Outage::begin(TimeNs now_ns) {
  stage_ = Stage::lasting;
  const bool has_deploy = host_ != nullptr && host_->has_deploy();
  end_ns_ = usual_end_ns_ = now_ns + (has_deploy ? faults::Retries::kWithDeploy_ns : fault_.outage_ns());
  retries_ = faults::Retries(now_ns);
  const bool has_steps = fault_.kind == Kind::broker_outage || fault_.kind == Kind::rolling_restart;
  next_step_ns_ = has_steps ? now_ns : kNever_ns;
  if (host_ != nullptr) {
    exits_ = host_->exits();
    host_->plan_end(end_ns_);
  }
  if (fault_.kind == Kind::cluster_outage) {
    log_("no broker can be reached", false);
    tell_brokers("close_port", cluster().broker_ids());
  }
  if (fault_.action == "hold") execute({{"do", "release_rule"}, {"rule", rule_}});
}

void Outage::end(TimeNs now_ns) {
  if (std::exchange(stage_, Stage::over) != Stage::lasting) return;
  if (faults::row_of(fault_.kind).has(faults::repeats)) execute({{"do", "remove_rule"}, {"rule", rule_}});
  if (fault_.kind == Kind::cluster_outage) tell_brokers("open_port", cluster().broker_ids());
  if (fault_.kind == Kind::host_failure) host_->close_abandoned_connections();
  // Without a host, the test may have stopped a broker itself.
  const bool has_stopped_broker = fault_.kind == Kind::broker_outage || fault_.kind == Kind::rolling_restart;
  if (!lost_broker_ && (host_ != nullptr || has_stopped_broker))
    tell_brokers("restart_broker", down_brokers());
  log_(lost_broker_ ? absl::StrCat("broker ", *lost_broker_, " stays down, and others lead its partitions")
                    : "the outage ends",
       false);
  if (host_ != nullptr) host_->plan_end(now_ns);
}

// Once the service has given up, the code behind its last retry has run, and more would only cost time.
void Outage::follow_retries(TimeNs now_ns) {
  if (const std::uint64_t count = hits(); count != hits_) {
    retries_.note(now_ns, count - std::exchange(hits_, count));
    commits_ = host_->commits();
  }
  const bool has_moved_on = host_->commits() > commits_;
  const TimeNs given_up_ns = retries_.given_up_ns(has_moved_on ? kLongestRetryBesideCommits_ns
                                                               : process::RunLength::kLongestPause_ns);
  const TimeNs bound_ns = host_->has_deploy() ? usual_end_ns_ : std::max(usual_end_ns_, retries_.bound_ns());
  end_ns_ = host_->exits() > exits_ ? now_ns : std::min(given_up_ns, bound_ns);
  host_->plan_end(end_ns_);
}

// A broker is lost for good only if the cluster and its clients can do without it. A replicated log may need
// it for min.insync.replicas. The first broker may be the only one whose address a service knows, so it
// returns, and the next request crashes the broker that has taken over.
void Outage::follow_crash(TimeNs now_ns) {
  next_step_ns_ = now_ns + kSecond_ns;
  const std::vector<std::int32_t> down = down_brokers();
  if (down.size() != 1 || cluster().replication() != nullptr || !are_all_partitions_writable()) return;
  if (down.front() != cluster().broker_ids().front()) {
    lost_broker_ = down.front();
    return end(now_ns);
  }
  if (std::exchange(has_spared_first_broker_, true)) return;
  end(now_ns);
  rule_ = static_cast<std::uint32_t>(
      number_at(execute(rule_request(faults::rule_of(fault_.at(1))).value()), "rule"));
  stage_ = Stage::armed;
}

void Outage::roll_on(TimeNs now_ns) {
  const std::vector<std::int32_t> brokers = cluster().broker_ids();
  if (roll_steps_ == 2 * brokers.size()) return end(now_ns);
  const std::int32_t broker = brokers[roll_steps_ / 2];
  const bool stops = roll_steps_ % 2 == 0;
  if (stops && roll_steps_ > 0 && !cluster().settled()) {
    if (host_ == nullptr) next_step_ns_ = now_ns + kSecond_ns;
    return;
  }
  log_(absl::StrCat("broker ", broker, stops ? " stops" : " starts again"), false);
  tell_brokers(stops ? "stop_broker" : "restart_broker", {broker});
  ++roll_steps_;
  next_step_ns_ = now_ns + kRollPause_ns;
}

}  // namespace wt::harness::search
