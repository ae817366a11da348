// Share groups must finish every record.
#include <algorithm>
#include <map>
#include <utility>

#include "harness/check/judge/workload_checks.h"
#include "sim/cluster/share_groups.h"

namespace wt::harness::scenario {
namespace {

bool is_hit_by_loss(const clients::LossEffects& effects, const std::string& id, const Ending::Group& group) {
  const auto is_read = [&group](const clients::History::Place& place) {
    return group.topics.contains(place.first);
  };
  return effects.share_groups.contains(id) || std::ranges::any_of(effects.truncated, is_read) ||
         std::ranges::any_of(effects.undecided, is_read);
}

std::map<clients::History::Place, std::int64_t> stored_starts(Ending& ending, const std::string& id) {
  std::map<clients::History::Place, std::int64_t> starts;
  for (const cluster::SharePartitionView& view : cluster::share_partitions(ending.cluster(), id))
    starts[{view.topic, view.partition}] = view.stored.start_offset;
  return starts;
}

// Members accept records until the start offsets have reached the ends of the logs.
bool drain_share_groups(Ending& ending) {
  std::map<std::string, Ending::Group> all;
  for (const clients::History::Client& known : ending.living()) {
    if (!known.share || known.left) continue;
    all[known.share->group].members.insert(known.name);
    all[known.share->group].topics.insert(known.topics.begin(), known.topics.end());
  }
  for (const auto& [id, group] : all) {
    const TimeNs limit_ns = ending.deadline_ns();
    for (; !is_hit_by_loss(ending.losses(), id, group); ending.look_away(limit_ns)) {
      if (!ending.tell_all(group, "poll") || !ending.tell_all(group, "acknowledge")) return false;
      if (ending.has_read_all(id, group, ending.losses())) break;
      if (ending.cluster().kernel().now() >= limit_ns) return false;
    }
  }
  for (const clients::History::Client& known : ending.history().clients) {
    if (!known.share) continue;
    clients::Audit::ShareGroup& group = ending.audit().share_groups[known.share->group];
    const std::int32_t limit = cluster::share_delivery_limit(ending.cluster(), known.share->group);
    group.delivery_limit = group.delivery_limit == 0 ? limit : std::min(group.delivery_limit, limit);
    group.start_offsets = stored_starts(ending, known.share->group);
  }
  if (!ending.audit().moved_share_groups.empty() && !let_coordinators_load(ending)) return false;
  for (auto& [id, starts] : ending.audit().moved_share_groups) starts = stored_starts(ending, id);
  return true;
}

}  // namespace

// Only a coordinator that has loaded its log shows a start, and a step in the background may still move one.
bool let_coordinators_load(Ending& ending) {
  cluster::Cluster& cluster = ending.cluster();
  controller::ImagePtr image;
  TimeNs since_ns = 0;
  return ending.wait([&] {
    if (std::exchange(image, cluster.image()) != cluster.image() || !cluster.settled())
      since_ns = cluster.kernel().now();
    return cluster.kernel().now() - since_ns >= kSecond_ns ? "" : "the leaders keep changing";
  });
}

WorkloadCheck share_group_check() {
  return {.drain = &drain_share_groups, .subject = "group", .stuck = "a share group does not get on"};
}

}  // namespace wt::harness::scenario
