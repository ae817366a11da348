#include "harness/core/diagnosis/idle_members.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace wt::harness::diagnosis {

void IdleMembers::follow(const events::GroupChange& change) {
  using Kind = events::GroupChange::Kind;
  if (change.kind != Kind::left && change.kind != Kind::timed_out && change.kind != Kind::replaced) return;
  const std::string id(change.group);
  const auto member = members_.extract({id, hash_text(change.member)});
  if (member.empty()) return;
  remembered(connections_, {id, member.mapped()}).has_left = change.kind == Kind::left;
  auto& idle = remembered(groups_, id).idle;
  if (const auto found = idle.find(member.mapped()); found != idle.end()) found->second.left_ns = now();
}

void IdleMembers::assign(const Key& key, const std::string& client, std::uint64_t connection,
                         std::uint64_t partitions, const std::optional<Membership>& membership) {
  constexpr std::size_t kMostIdle = 16;
  Group& group = remembered(groups_, key.first);
  const bool is_known = members_.contains(key);
  const std::uint64_t former = std::exchange(remembered(members_, key), connection);
  // A member keeps its id when its coordinator moves.
  if (is_known && former != connection) {
    const Connection before = remembered(connections_, {key.first, former});
    remembered(connections_, {key.first, connection}) = before;
    group.idle.erase(former);
  }
  Connection& past = remembered(connections_, {key.first, connection});
  if (std::exchange(past.has_left, false)) remembered(history_.groups, key.first).count_departure(now());
  past.was_served = past.was_served || (past.has_partition && group.has_received);
  past.has_partition = partitions > 0;
  group.has_partitions = group.has_partitions || partitions > 0;
  if (past.has_partition || past.was_served) {
    group.idle.erase(connection);
  } else if (group.idle.size() < kMostIdle) {
    group.idle.try_emplace(connection, Idle{client, now()}).first->second.left_ns = kNever_ns;
  }
  if (membership) find_holders(key.first, *membership, group);
}

void IdleMembers::find_holders(const std::string& id, const Membership& membership, Group& group) {
  if (group.idle.empty()) return;
  for (const Membership::Member& member : membership.members) {
    const auto connection = members_.find({id, member.id_hash});
    const auto idle = connection == members_.end() ? group.idle.end() : group.idle.find(connection->second);
    if (idle == group.idle.end()) continue;
    idle->second.topics = member.topics;
    // In the consumer protocol, a new member waits until others have given partitions up.
    if (!member.is_settled || !member.partitions.empty()) continue;
    for (const Membership::Member& other : membership.members) {
      const auto held = std::ranges::find_if(
          other.partitions, [&member](const auto& one) { return member.topics.contains(one.first); });
      if (held == other.partitions.end()) continue;
      idle->second.held = {held->first, held->second};
      idle->second.holder = other.client;
      break;
    }
  }
}

// WaitingMembers explains the partitions that nobody holds.
std::string IdleMembers::cause_of(const Group& group, const Idle& idle) const {
  if (!idle.held.topic.empty())
    return group.has_received ? absl::StrCat("a partition has one reader in a group, and another member (",
                                             idle.holder, ") holds ", idle.held.name())
                              : "";
  const controller::ImagePtr image = cluster_.image();
  const auto exists = [&image](const std::string& topic) { return image->topic(topic) != nullptr; };
  if (group.has_partitions || (idle.topics && std::ranges::any_of(*idle.topics, exists))) return "";
  return idle.topics ? "no member has one, and its subscription matches no topic" : "no member has one";
}

void IdleMembers::examine(const Patience& patience, Findings& found) const {
  for (const auto& [id, group] : groups_) {
    for (const auto& [connection, idle] : group.idle) {
      const DurationNs idle_ns = std::min(idle.left_ns, now()) - idle.since_ns;
      const std::string cause = idle_ns < std::max(patience.held_ns, kSecond_ns) ? "" : cause_of(group, idle);
      if (cause.empty()) continue;
      Trouble trouble{Trouble::Kind::silent,
                      absl::StrCat(client_text(idle.client), " of the group ", id,
                                   " has received nothing, because it has no partition: ", cause, "."),
                      {},
                      idle.since_ns};
      // In a cluster that tests share, the member may be that of an earlier test.
      if (idle.left_ns != kNever_ns) trouble.text += " It left the group at " + moment(idle.left_ns) + ".";
      if (!idle.held.topic.empty()) trouble.partitions.push_back(idle.held);
      found.add(id, std::move(trouble));
      break;
    }
  }
}

}  // namespace wt::harness::diagnosis
