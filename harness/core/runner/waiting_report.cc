#include "harness/core/runner/waiting_report.h"

#include "harness/core/text/text.h"
#include "sim/cluster/controllers.h"
#include "sim/cluster/transactions.h"

namespace wt::harness {
namespace {

std::string seconds(DurationNs duration_ns) {
  return seconds_text(duration_ns) + " s";
}

void report_controllers(const cluster::Controllers& controllers, std::string& out) {
  if (controllers.is_quorum() && controllers.current() == nullptr) out += "  the quorum has no leader\n";
  for (const cluster::Controllers::Slot& one : controllers.all()) {
    const std::string name =
        controllers.is_quorum() ? "controller " + std::to_string(one.id) : "the controller";
    if (controllers.status(one) == cluster::BrokerStatus::down) out += "  " + name + " is down\n";
    if (controllers.status(one) == cluster::BrokerStatus::paused) out += "  " + name + " is paused\n";
  }
}

void report_brokers(cluster::Cluster& cluster, std::string& out) {
  report_controllers(cluster.controllers(), out);
  for (const std::int32_t id : cluster.broker_ids()) {
    const cluster::BrokerStatus status = cluster.status(id);
    if (status == cluster::BrokerStatus::down) out += "  broker " + std::to_string(id) + " is down\n";
    if (status == cluster::BrokerStatus::paused) out += "  broker " + std::to_string(id) + " is paused\n";
  }
}

void report_partitions(cluster::Cluster& cluster, std::string& out) {
  constexpr int kMost = 10;
  int reported = 0;
  const controller::ImagePtr image = cluster.image();
  if (image == nullptr) return;
  image->for_each_topic([&](const controller::TopicState& topic) {
    for (std::int32_t number = 0; number < topic.partition_count(); ++number) {
      const auto view = cluster.partition(topic.name, number);
      if (!view || view->writable || ++reported > kMost) continue;
      out += "  " + printable(topic.name) + "-" + std::to_string(number);
      out += view->leader < 0
                 ? " has no leader\n"
                 : " waits for broker " + std::to_string(view->leader) + " to open it as its leader\n";
    }
  });
  if (reported > kMost) out += "  … and " + std::to_string(reported - kMost) + " more partitions\n";
}

// Groups whose members are waited for. With a frozen clock that can be for ever.
void report_groups(cluster::Cluster& cluster, std::string& out) {
  constexpr std::size_t kMost = 10;
  std::size_t reported = 0;
  for (const std::string& id : cluster.groups()) {
    const auto group = cluster.group(id);
    if (!group || group->members.empty() || group->state == "Stable") continue;
    if (++reported > kMost) break;
    out += "  group " + printable(id) + " is " + group->state + " and waits for its members (";
    for (std::size_t i = 0; i < std::min(group->members.size(), kMost); ++i) {
      out += (i == 0 ? "" : ", ") + printable(group->members[i].client_id);
    }
    out += "); one that is gone is removed only by an advance with silence_counts, or by expiring it\n";
  }
}

// Transactions whose end is decided and not told everywhere: the next producer under the id has to wait.
void report_transactions(cluster::Cluster& cluster, std::string& out) {
  constexpr std::size_t kMost = 10;
  std::size_t reported = 0;
  for (const std::string& id : cluster::transactional_ids(cluster)) {
    const auto view = cluster::find_transaction(cluster, id);
    if (!view) continue;
    for (const auto& partition : view->partitions) {
      if (view->state == "Ongoing" || view->state == "OPEN" || partition.ended) continue;
      if (++reported > kMost) return;
      out += "  transaction " + printable(id) + " is " + view->state + " and waits for its marker in " +
             printable(partition.topic) + "-" + std::to_string(partition.partition) + "\n";
    }
  }
}

void report_rules(cluster::Cluster& cluster, std::string& out) {
  for (const FaultRules::RuleState& state : cluster.rules().all()) {
    if (state.holding > 0) {
      out += "  rule " + std::to_string(state.id) + " (" + state.rule.point + ") holds " +
             std::to_string(state.holding) + " until it is released\n";
    } else if (state.hits == 0) {
      out += "  rule " + std::to_string(state.id) + " (" + state.rule.point + ") was never hit; " +
             counted(static_cast<std::int64_t>(state.passes), "occurrence") + " matched its filters\n";
    }
  }
}

void report_parked(Kernel& kernel, std::string& out) {
  constexpr int kMost = 10;
  int reported = 0;
  for (const Kernel::Parked& parked : kernel.parked()) {
    if (++reported > kMost) break;
    out += "  a request of connection " + std::to_string(parked.tag) + " waits, at most " +
           seconds(parked.due_ns - kernel.now()) + " more\n";
  }
}

}  // namespace

std::string waiting_report(cluster::Cluster& cluster) {
  Kernel& kernel = cluster.kernel();
  std::string out = "virtual time is " + seconds(kernel.now() - kernel.epoch()) + " after the start";
  const TimeNs due_ns = kernel.next_due();
  out += due_ns == kNever_ns ? "; nothing is scheduled\n"
                             : "; the next event is due in " + seconds(due_ns - kernel.now()) + "\n";
  if (kernel.finding()) out += "  an invariant was violated: " + printable(kernel.finding()->message) + "\n";
  report_brokers(cluster, out);
  report_partitions(cluster, out);
  report_groups(cluster, out);
  report_transactions(cluster, out);
  report_rules(cluster, out);
  report_parked(kernel, out);
  const std::size_t connections = cluster.streams().open_connections();
  out += "  " + std::to_string(connections) +
         (connections == 1 ? " client connection is" : " client connections are") + " open\n";
  return out;
}

}  // namespace wt::harness
