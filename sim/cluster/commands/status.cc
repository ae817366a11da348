// The commands for the cluster as a whole.
#include <map>
#include <utility>

#include "sim/cluster/commands/access.h"
#include "sim/cluster/commands/deliveries.h"
#include "sim/cluster/commands/incidents.h"
#include "sim/cluster/commands/states.h"
#include "sim/cluster/commands/test_result.h"
#include "sim/cluster/replication.h"
#include "sim/cluster/storage_services.h"
#include "sim/formats/text/utf8.h"

namespace wt::cluster::commands {
namespace {

constexpr std::size_t kMaxInOverview = 200;

struct ClusterStatus {
  std::string cluster_id;
  std::int64_t time_ns = 0;
  std::int64_t step = 0;
  bool settled = false;
  std::int64_t connections = 0;
  bool finding = false;
  std::optional<std::int64_t> next_event_ns;
  std::int32_t active_controller = -1;

  void describe(Table& table) {
    table.name("ClusterStatus");
    table.field("cluster_id", cluster_id, "The id of the cluster.");
    table.field("time_ns", time_ns, "The virtual time, since 1970.");
    table.field("step", step, "The number of events that the simulation has run.");
    table.field("settled", settled,
                "Whether the controller is active and all running brokers and leaders are ready.");
    table.field("connections", connections, "The number of open client connections.");
    table.field("finding", finding, "Whether an internal invariant was violated.");
    table.field("next_event_ns", next_event_ns, "The virtual time of the next scheduled event.");
    table.field("active_controller", active_controller, "The id of the active controller, or -1.");
  }
};

Result<ClusterStatus> get_status(const Context& context, const Nothing&) {
  Kernel& kernel = context.cluster.kernel();
  ClusterStatus out;
  out.cluster_id = context.cluster.cluster_id();
  out.time_ns = kernel.now();
  out.step = static_cast<std::int64_t>(kernel.steps());
  out.settled = context.cluster.settled();
  out.connections = static_cast<std::int64_t>(context.cluster.streams().open_connections());
  out.finding = kernel.finding().has_value();
  out.active_controller = quorum_state(context.cluster).leader;
  if (const TimeNs due_ns = kernel.next_due(); due_ns != kNever_ns) out.next_event_ns = due_ns;
  return out;
}

struct Violation {
  std::string check;
  std::string message;
  std::int64_t step = 0;
  std::int64_t time_ns = 0;
  std::string process;
  std::string last_events;

  void describe(Table& table) {
    table.name("Finding");
    table.field("check", check, "The name of the invariant.");
    table.field("message", message, "What was wrong.");
    table.field("step", step, "The number of the event that violated it.");
    table.field("time_ns", time_ns, "The virtual time, since 1970.");
    table.field("process", process, "The simulated process.");
    table.field("last_events", last_events, "The end of the trace, as text.");
  }
};

struct FindingState {
  Nullable<Violation> finding;

  void describe(Table& table) {
    table.name("FindingState");
    table.field("finding", finding, "The violation, or null when there is none.");
  }
};

Result<FindingState> get_finding(const Context& context, const Nothing&) {
  FindingState out;
  if (const std::optional<Finding>& found = context.cluster.kernel().finding()) {
    out.finding.value = Violation{found->check,   found->message, static_cast<std::int64_t>(found->step),
                                  found->time_ns, found->process, found->last_events};
  }
  return out;
}

struct WarningState {
  std::string name;
  std::string message;
  std::int64_t time_ns = 0;
  std::int64_t count = 0;

  void describe(Table& table) {
    table.name("WarningState");
    table.field("name", name, "The setting, route or API that the warning is about.");
    table.field("message", message, "What was accepted without effect, or is not implemented.");
    table.field("time_ns", time_ns, "The virtual time of its first occurrence, since 1970.");
    table.field("count", count, "The number of its occurrences.");
  }
};

struct WarningList {
  std::vector<WarningState> warnings;
  std::int64_t failures = 0;
  std::optional<std::string> last_failure;

  void describe(Table& table) {
    table.name("WarningList");
    table.field("warnings", warnings, "The warnings in the order of their first occurrence.");
    table.field(
        "failures", failures,
        "How often a warning was an error that could not be refused. Any such warning fails the run.");
    table.field("last_failure", last_failure, "The error that the latest of those has become.");
  }
};

Result<WarningList> get_warnings(const Context& context, const Nothing&) {
  const Warnings& warnings = context.cluster.kernel().warnings();
  WarningList out;
  // A name can come from a client, and so can hold any bytes.
  for (const Warning& one : warnings.all())
    out.warnings.push_back(
        {as_utf8(one.name), as_utf8(one.message), one.time_ns, static_cast<std::int64_t>(one.count)});
  out.failures = static_cast<std::int64_t>(warnings.failures());
  if (out.failures > 0) out.last_failure = as_utf8(warnings.last_failure());
  return out;
}

struct OperationRequest {
  std::int64_t id = 0;

  void describe(Table& table) {
    table.name("Operation");
    table.field("id", id, "The id of the operation. A scenario file gives the name of a background step.")
        .required()
        .at_least(0)
        .in_scenarios("id", "string");
  }
};

struct OperationState {
  std::optional<std::int64_t> pending;

  void describe(Table& table) {
    table.name("OperationState");
    table.field("pending", pending,
                "The id while the operation goes on. Afterwards the response is that of the command itself.");
  }
};

Result<OperationState> get_operation(const Context& context, const OperationRequest& request) {
  return Pending<OperationState>::look(context, static_cast<std::uint64_t>(request.id));
}

struct LostRecords {
  std::int64_t offsets = 0;
  std::int64_t acknowledged = 0;
};

struct LossTotals {
  std::map<std::pair<Uuid, std::int32_t>, LostRecords> by_partition;
  std::int64_t acknowledged = 0;
  std::int64_t dropped = 0;
};

LossTotals loss_totals(const Cluster& cluster) {
  LossTotals totals;
  if (cluster.replication() == nullptr) return totals;
  totals.dropped = cluster.replication()->oracle().dropped_losses();
  for (const broker::replicated::Loss& loss : cluster.replication()->oracle().losses()) {
    LostRecords& lost = totals.by_partition[{loss.topic_id, loss.partition}];
    lost.offsets += loss.end - loss.begin;
    lost.acknowledged += loss.acknowledged;
    totals.acknowledged += loss.acknowledged;
  }
  return totals;
}

void add_topic(Cluster& cluster, const controller::TopicState& topic, const LossTotals& losses,
               Overview& out) {
  Overview::Topic& shown = out.topics.emplace_back();
  shown.name = topic.name;
  for (std::int32_t index = 0; index < topic.partition_count(); ++index) {
    const std::optional<PartitionView> one = cluster.partition(topic.name, index);
    if (!one) continue;
    const auto found = losses.by_partition.find({topic.topic_id, index});
    const LostRecords lost = found == losses.by_partition.end() ? LostRecords() : found->second;
    shown.partitions.push_back({one->leader, one->leader_epoch, one->log_start, one->leo, one->hw, one->lso,
                                one->writable ? 1 : 0, lost.offsets, lost.acknowledged});
    shown.replicas.push_back(one->replicas);
    shown.isr.push_back(one->isr);
  }
  if (out.subscriptions.size() >= kMaxInOverview) return;
  for (const SubscriptionView& one :
       subscriptions_of(cluster, topic.name).value_or(std::vector<SubscriptionView>()))
    out.subscriptions.push_back(subscription_state(topic.name, one));
}

Result<Overview> get_overview(const Context& context, const Nothing&) {
  Cluster& cluster = context.cluster;
  Kernel& kernel = cluster.kernel();
  Overview out;
  out.cluster_id = cluster.cluster_id();
  out.time_ns = kernel.now();
  out.start_ns = kernel.epoch();
  out.settled = cluster.settled();
  out.connections = static_cast<std::int64_t>(cluster.streams().open_connections());
  if (const std::optional<Finding>& found = kernel.finding())
    out.finding = found->check + ": " + found->message;
  out.controller = cluster.controller() == nullptr ? "down" : "running";
  out.quorum = quorum_state(cluster);
  out.brokers = broker_states(cluster);
  out.columns = {"leader",   "leader_epoch", "log_start",        "leo", "hw", "lso",
                 "writable", "lost",         "lost_acknowledged"};
  const LossTotals losses = loss_totals(cluster);
  if (const controller::ImagePtr image = cluster.image())
    image->for_each_topic(
        [&](const controller::TopicState& topic) { add_topic(cluster, topic, losses, out); });
  const std::vector<std::string> group_ids = cluster.groups();
  for (std::size_t i = 0; i < std::min(group_ids.size(), kMaxInOverview); ++i) {
    if (const auto group = cluster.group(group_ids[i])) out.groups.push_back(group_state(cluster, *group));
  }
  const std::vector<std::string> transaction_ids = transactional_ids(cluster);
  for (std::size_t i = 0; i < std::min(transaction_ids.size(), kMaxInOverview); ++i) {
    if (const auto found = find_transaction(cluster, transaction_ids[i]))
      out.transactions.push_back(transaction_state(*found));
  }
  out.counts.entries = {{"groups", std::ssize(group_ids)},
                        {"transactions", std::ssize(transaction_ids)},
                        {"lost_acknowledged", losses.acknowledged},
                        {"dropped_losses", losses.dropped}};
  out.rules = rule_states(cluster);
  if (cluster.options().registry) out.registry = registry_state(cluster);
  out.log_kind = cluster.options().replicated ? "replicated" : "shared";
  for (const StorageServices::Bookie& bookie : cluster.storage().bookies())
    out.bookies.emplace_back(bookie.running ? "running" : "down");
  for (const std::int32_t id : cluster.broker_ids()) {
    if (cluster.status(id) != BrokerStatus::down && !cluster.accepts(id)) out.closed_ports.push_back(id);
  }
  return out;
}

}  // namespace

void Overview::Topic::describe(Table& table) {
  table.name("OverviewTopic");
  table.field("name", name, "The name of the topic.");
  table.field("partitions", partitions, "One row of numbers for each partition, in the order of `columns`.");
  table.field("replicas", replicas, "The replicas of each partition.");
  table.field("isr", isr, "The in-sync replicas of each partition.");
}

void Overview::describe(Table& table) {
  table.name("Overview");
  table.field("cluster_id", cluster_id, "The id of the cluster.");
  table.field("time_ns", time_ns, "The virtual time, since 1970.");
  table.field("start_ns", start_ns, "The virtual time at which the cluster started.");
  table.field("settled", settled,
              "Whether the controller is active and all running brokers and leaders are ready.");
  table.field("connections", connections, "The number of open client connections.");
  table.field("finding", finding, "The internal invariant that was violated.");
  table.field("controller", controller, "The status of the controller. A quorum without a leader is down.")
      .one_of({"running", "down"});
  table.field("quorum", quorum, "The controllers and their leader.");
  table.field("brokers", brokers, "All brokers.");
  table.field("columns", columns, "The names of the numbers in the row of a partition.");
  table.field("topics", topics, "All topics.");
  table.field("subscriptions", subscriptions,
              "The subscriptions of the first topics, until there are 200 or more.");
  table.field("groups", groups, "The first 200 groups.");
  table.field("transactions", transactions, "The first 200 transactional ids.");
  table.field("counts", counts,
              "The total numbers of `groups` and `transactions`, and the `lost_acknowledged` records and "
              "`dropped_losses` of `get_losses`.");
  table.field("rules", rules, "All fault rules.");
  table.field("registry", registry, "The schema registry, if the cluster has one.");
  table.field("log_kind", log_kind, "The kind of the cluster's logs.").one_of({"shared", "replicated"});
  table.field("bookies", bookies, "The status of each bookie, from bookie 1 on: `running` or `down`.");
  table.field("closed_ports", closed_ports,
              "The brokers that are not down and accept no client connections.");
}

Subject status_commands() {
  return {
      "The state of the cluster",
      {
          query<&get_status>("status",
                             "Returns the cluster id, the virtual time and whether the cluster has settled.")
              .route("GET", "/v1/status"),
          query<&get_finding>("finding", "Returns the internal invariant that was violated, if there is one.")
              .route("GET", "/v1/finding"),
          query<&get_warnings>("warnings", "Returns what was accepted without effect, or is not implemented.")
              .route("GET", "/v1/warnings"),
          test_result_query(),
          incidents_query(),
          deliveries_query(),
          acls_query(),
          quotas_query(),
          reset_command(),
          query<&get_overview>("overview",
                               "Returns the brokers, topics, groups, transactions and rules at once."),
          query<&get_operation>("operation",
                                "Returns the response of a command that outlasted the wait of its caller.")
              .route("GET", "/v1/operations/{id}")
              .example(R"({"id":1})"),
      },
  };
}

}  // namespace wt::cluster::commands
