#include "harness/core/timeline/cluster_state.h"

#include "absl/strings/str_cat.h"
#include "harness/core/diagnosis/log_facts.h"
#include "harness/core/text/text.h"
#include "sim/cluster/commands/states.h"
#include "sim/cluster/descriptions.h"
#include "sim/cluster/replication.h"
#include "sim/cluster/topic_names.h"
#include "sim/controller/names.h"

namespace wt::harness {
namespace {

void add_rules(const FaultRules& rules, std::string& out) {
  const std::vector<FaultRules::RuleState> all = rules.all();
  if (!all.empty()) out += "rules:\n";
  for (const FaultRules::RuleState& state : all) {
    const std::string hits = state.hits == 1 ? "once" : std::to_string(state.hits) + " times";
    out += "  " + std::to_string(state.id) + "  " + printable(state.rule.point);
    if (!state.rule.topic.empty()) out += " of " + printable(state.rule.topic);
    if (!state.rule.group.empty()) out += " of group " + printable(state.rule.group);
    const cluster::commands::RuleState named = cluster::commands::rule_state(state);
    if (named.api_name) out += " for " + *named.api_name;
    out += ": " + named.action + (named.error_name ? " with " + *named.error_name : "") + ", ";
    out += state.hits == 0 ? "never hit" : "hit " + hits;
    out += "\n";
  }
}

std::string line_of(const cluster::PartitionView& view) {
  std::string line = printable(view.topic) + "-" + std::to_string(view.partition) + ": ";
  line += view.leader < 0 ? "no leader" : "leader " + std::to_string(view.leader);
  line += ", epoch " + std::to_string(view.leader_epoch);
  if (view.leo >= 0) {
    line += ", " +
            (view.leo > view.log_start ? offsets_text(view.log_start, view.leo - view.log_start) : "empty");
    line += absl::StrCat(", LSO ", view.lso, ", HW ", view.hw, ", LEO ", view.leo);
  }
  return line;
}

std::string line_of(cluster::Cluster& cluster, const cluster::GroupView& group) {
  std::string line =
      "group " + group.group + ": " + group.state + ", " + counted(std::ssize(group.members), "member");
  for (const cluster::GroupView::Offset& committed : group.offsets) {
    line += ", " + committed.topic + "-" + std::to_string(committed.partition) + " at offset " +
            std::to_string(committed.offset);
    const std::int64_t lag = cluster::lag_of(cluster, committed);
    if (lag > 0) line += " with a lag of " + std::to_string(lag);
    const broker::Partition* const log = diagnosis::leader_log(cluster, committed.topic, committed.partition);
    if (const std::string_view left = log == nullptr ? "" : diagnosis::harmless_lag(*log, committed.offset);
        !left.empty())
      line += " (" + std::string(left) + ")";
  }
  for (const kafka::MemberView::Partition& partition : cluster::uncommitted_of(cluster, group))
    line += ", " + partition.topic + "-" + std::to_string(partition.partition) + " without a commit";
  return printable(line);
}

std::string line_of(const std::string& topic, const cluster::SubscriptionView& view) {
  return "subscription " + printable(view.name) + " to " + printable(topic) + ": " +
         counted(std::ssize(view.consumers), "consumer") + ", backlog " + std::to_string(view.backlog);
}

// Visits the topics of clients, and not the internal ones.
template <class Visit>
void each_topic(const cluster::Cluster& cluster, Visit visit) {
  const controller::ImagePtr image = cluster.image();
  if (image == nullptr) return;
  image->for_each_topic([&](const controller::TopicState& topic) {
    if (!topic.name.starts_with("__")) visit(topic);
  });
}

void add_partitions(const cluster::Cluster& cluster, std::string& out) {
  constexpr std::size_t kMost = 30;
  std::size_t listed = 0;
  each_topic(cluster, [&](const controller::TopicState& topic) {
    for (std::int32_t number = 0; number < topic.partition_count(); ++number) {
      const auto view = cluster.partition(topic.name, number);
      if (view && ++listed <= kMost) out += "  " + line_of(*view) + "\n";
    }
  });
  if (listed > kMost) out += "  … and " + std::to_string(listed - kMost) + " more partitions\n";
}

void add_subscriptions(cluster::Cluster& cluster, std::string& out) {
  constexpr std::size_t kMost = 30;
  std::size_t listed = 0;
  each_topic(cluster, [&](const controller::TopicState& topic) {
    const auto views = cluster::subscriptions_of(cluster, topic.name);
    if (!views) return;
    for (const cluster::SubscriptionView& view : cluster::taken_together(*views))
      if (++listed <= kMost) out += "  " + line_of(topic.name, view) + "\n";
  });
  if (listed > kMost) out += "  … and " + std::to_string(listed - kMost) + " more subscriptions\n";
}

void add_losses(const cluster::Cluster& cluster, std::string& out) {
  constexpr std::size_t kMost = 10;
  if (cluster.replication() == nullptr) return;
  std::size_t listed = 0;
  for (const broker::replicated::Loss& loss : cluster.replication()->oracle().losses()) {
    if (loss.acknowledged > 0 && ++listed <= kMost)
      out += "  " + printable(diagnosis::loss_text(loss)) + "\n";
  }
  if (listed > kMost) out += "  … and " + std::to_string(listed - kMost) + " more losses\n";
}

void add_groups(cluster::Cluster& cluster, std::string& out) {
  for (const std::string& id : cluster.groups()) {
    const auto group = cluster.group(id);
    if (group) out += "  " + line_of(cluster, *group) + "\n";
  }
}

}  // namespace

std::string queried_state_text(cluster::Cluster& cluster, const cluster::json::object& query) {
  cluster::Fields fields(query);
  const std::string what = fields.text("get");
  if (what == "group") {
    const auto group = cluster.group(fields.text("group"));
    return group ? line_of(cluster, *group) : "";
  }
  const std::string topic = cluster::resolve_topic(cluster, fields.text("topic", ""));
  if (what == "partition") {
    const auto view = cluster.partition(topic, static_cast<std::int32_t>(fields.number("partition", 0)));
    return view ? line_of(*view) : "";
  }
  if (what == "transaction") {
    const auto view = cluster::find_transaction(cluster, fields.text("transaction"));
    if (!view) return {};
    return "transaction " + printable(view->transactional_id) + ": " + view->state + ", epoch " +
           std::to_string(view->epoch);
  }
  const auto views = cluster::subscriptions_of(cluster, topic);
  if (!views) return {};
  const std::string name = fields.text("subscription");
  for (const cluster::SubscriptionView& view : cluster::taken_together(*views))
    if (view.name == name) return line_of(topic, view);
  return {};
}

std::string state_text(cluster::Cluster& cluster) {
  std::string out;
  const std::vector<Warning>& warnings = cluster.kernel().warnings().all();
  if (!warnings.empty()) out += "warnings:\n";
  for (const Warning& warning : warnings) out += "  " + printable(warning.message) + "\n";
  add_rules(cluster.rules(), out);
  out += "now:\n";
  add_partitions(cluster, out);
  add_losses(cluster, out);
  add_groups(cluster, out);
  add_subscriptions(cluster, out);
  return out;
}

}  // namespace wt::harness
