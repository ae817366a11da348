// Replication without calls. While no rule is armed, the links take no time and every follower waits at the
// end of the log, a write reaches all replicas within its instant whatever else happens. The leader then
// writes to its followers itself, which saves four round trips.
#include <algorithm>
#include <limits>

#include "sim/broker/replicated/manager.h"
#include "sim/broker/replicated/replica.h"

namespace wt::broker::replicated {
namespace {

bool has_armed_rule(const FaultRules& rules) {
  for (std::size_t path = 0; path < kFaultPaths; ++path) {
    if (rules.armed(static_cast<FaultPath>(path))) return true;
  }
  return false;
}

}  // namespace

bool Replica::writes_without_steps() const {
  return flush_messages_ == std::numeric_limits<std::int64_t>::max() && !manager_.has_failed_disk() &&
         manager_.disk().capacity_bytes >= kDefaultDisk_bytes;
}

Replica* Replica::waiting_follower(std::int32_t broker, const Follower& follower) const {
  const ReplicaManager* const peer = manager_.options().direct_peer(broker);
  Replica* const replica = peer == nullptr ? nullptr : peer->replica(key_);
  const FetchPosition* const waiting = manager_.sessions().waiting_position(broker, key_);
  if (replica == nullptr || waiting == nullptr) return nullptr;
  const std::int64_t end = log_end();
  const bool has_all = follower.end == end && waiting->end == end && waiting->high_watermark == end &&
                       waiting->leader_epoch == partition_.leader_epoch();
  const bool is_idle = replica->partition_.role() == Role::follower && !replica->is_busy() &&
                       replica->position() == *waiting &&
                       follower.broker_epoch == peer->broker().follower().broker_epoch();
  return has_all && is_idle && replica->writes_without_steps() ? replica : nullptr;
}

bool Replica::can_copy_directly() const {
  if (!manager_.options().direct_peer || has_armed_rule(partition_.rules_) || !writes_without_steps())
    return false;
  if (proposal_ || advancing_ || assignment_.isr.size() != assignment_.replicas.size()) return false;
  if (partition_.high_watermark() != log_->end()) return false;
  return std::ranges::all_of(followers_, [this](const auto& follower) {
    return !assignment_.in_isr(follower.first) ||
           waiting_follower(follower.first, follower.second) != nullptr;
  });
}

void Replica::copy_directly(std::span<const formats::Entry> entries) {
  const std::int64_t end = entries.back().header.next_offset();
  std::vector<SharedEntry> shared;
  for (const formats::Entry& entry : entries) shared.push_back(share(entry));
  for (auto& [broker, follower] : followers_) {
    if (!assignment_.in_isr(broker)) continue;
    Replica& replica = *manager_.options().direct_peer(broker)->replica(key_);
    manager_.oracle().check_follower(key_, replica.partition_, *replica.log_);
    for (const SharedEntry& entry : shared) replica.store(entry);
    for (const formats::Entry& entry : entries) replica.partition_.state_.apply(entry);
    replica.publish(end);
    *manager_.sessions().waiting_position(broker, key_) = replica.position();
    follower.end = follower.leader_end_at_fetch = end;
    follower.caught_up_ns = follower.fetched_ns = process().now();
  }
  for (SharedEntry& entry : shared) store(std::move(entry));
  copied_end_ = end;
}

}  // namespace wt::broker::replicated
