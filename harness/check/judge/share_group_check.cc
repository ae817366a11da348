// Share groups must finish every record.
#include <map>

#include "harness/check/judge/workload_checks.h"
#include "sim/cluster/share_groups.h"

namespace wt::harness::scenario {
namespace {

// Members accept records until the start offsets have reached the ends of the logs. A loss of committed
// records may have taken a group's state, so then nothing is expected.
bool drain_share_groups(Ending& ending) {
  std::map<std::string, Ending::Group> all;
  for (const clients::History::Client& known : ending.living()) {
    if (!known.share || known.left) continue;
    all[known.share->group].members.insert(known.name);
    all[known.share->group].topics.insert(known.topics.begin(), known.topics.end());
  }
  for (const auto& [id, group] : all) {
    const TimeNs limit_ns = ending.deadline_ns();
    for (; !ending.has_lost_committed_records(); ending.look_away(limit_ns)) {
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
    for (const cluster::SharePartitionView& view :
         cluster::share_partitions(ending.cluster(), known.share->group))
      group.start_offsets[{view.topic, view.partition}] = view.stored.start_offset;
  }
  return true;
}

}  // namespace

WorkloadCheck share_group_check() {
  return {.drain = &drain_share_groups, .subject = "group", .stuck = "a share group does not get on"};
}

}  // namespace wt::harness::scenario
