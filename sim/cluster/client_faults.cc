#include "sim/cluster/client_faults.h"

#include "sim/cluster/cluster.h"
#include "sim/cluster/transactions.h"

namespace wt::cluster {
namespace {

// A request without a member id, such as a Produce, stands for the members that share its client id.
void expire_sender(Cluster& cluster, const std::string& group_id, const FaultSite& site) {
  const std::optional<GroupView> group = cluster.group(group_id);
  if (!group) return;
  kafka::ErrorCode why = kafka::ErrorCode::kNone;
  const auto shard = cluster.group_coordinator(group->coordinator)->shard_of(group_id, why);
  if (shard == nullptr) return;
  const std::string& named = site.names->member_id;
  for (const kafka::MemberView& member : group->members) {
    if (named.empty() ? member.client_id != site.client_id : member.member_id != named) continue;
    kafka::GroupTimer session;
    session.group = group_id;
    session.member = member.member_id;
    shard->set_timer(session, 0, TimerKind::protocol, 0);
  }
}

}  // namespace

void execute_client_fault(Cluster& cluster, FaultAction action, const FaultSite& site) {
  if (site.names == nullptr) return;
  if (action == FaultAction::abort_transaction) {
    for (const std::string& id : site.names->transactional_ids) abort_transaction(cluster, id);
    return;
  }
  const std::vector<std::string> groups = site.names->groups.empty() ? cluster.groups() : site.names->groups;
  for (const std::string& group : groups) expire_sender(cluster, group, site);
}

}  // namespace wt::cluster
