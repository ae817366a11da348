#include "harness/core/diagnosis/waiting_members.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "harness/core/diagnosis/log_facts.h"
#include "sim/cluster/member_connections.h"

namespace wt::harness::diagnosis {
namespace {

std::string joining_cause(const Membership::Member& member, const Membership::Member* awaited, bool is_gone) {
  if (awaited == nullptr || awaited->id_hash == member.id_hash) return "it has not finished joining";
  return "it is still joining, and the group waits for " + awaited_member_text(*awaited, is_gone);
}

}  // namespace

void WaitingMembers::follow(const events::GroupChange& change) {
  using Kind = events::GroupChange::Kind;
  const std::string id(change.group);
  const bool is_classic = change.group_kind == kafka::GroupKind::classic;
  if (change.kind == Kind::left || (change.kind == Kind::timed_out && !is_classic))
    depart(id, hash_text(change.member));
  if (const auto membership = change.kind == Kind::joined ? Membership::of(cluster_, id) : std::nullopt)
    remember(id, *membership, hash_text(change.member));
}

WaitingMembers::Past* WaitingMembers::remember(const std::string& id, const Membership& membership,
                                               std::uint64_t member) {
  const Membership::Member* const now = membership.find(member);
  if (now == nullptr) return nullptr;
  Group& group = remembered(groups_, id);
  std::erase_if(group.of_departed, [now](const auto& one) { return now->topics.contains(one.first.first); });
  // A static member's successor and a new coordinator replace members without a departure.
  if (group.members.size() > membership.members.size())
    std::erase_if(group.members,
                  [&membership](const auto& one) { return membership.find(one.first) == nullptr; });
  Past& past = group.members.try_emplace(member, Past{{}, cluster_.kernel().now()}).first->second;
  past.member = *now;
  past.met_gone.clear();
  for (const Membership::Member& other : membership.members) {
    if (!other.is_connected) past.met_gone.insert(other.id_hash);
  }
  return &past;
}

void WaitingMembers::assign(const std::string& id, const Membership& membership, std::uint64_t member) {
  Past* const past = remember(id, membership, member);
  const controller::ImagePtr image = cluster_.image();
  if (past == nullptr || image == nullptr) return;
  past->was_assigned = past->was_assigned || membership.is_classic || past->member.is_settled;
  past->partition_counts.clear();
  for (const std::string& name : past->member.topics) {
    if (const controller::TopicState* const topic = image->topic(name))
      past->partition_counts[name] = topic->partition_count();
  }
}

void WaitingMembers::depart(const std::string& id, std::uint64_t member) {
  const auto group = groups_.find(id);
  if (group == groups_.end()) return;
  const auto past = group->second.members.extract(member);
  std::optional<Membership> membership = past.empty() ? std::nullopt : Membership::of(cluster_, id);
  if (!membership) return;
  if (membership->find(member) == nullptr) {
    Membership::Member& last = membership->members.emplace_back(past.mapped().member);
    last.is_settled = cluster::shard_with_group(cluster_, id)->find(id)->state_name() == "Stable";
  }
  // The others are noted too, because this departure begins a rebalance that hides their causes.
  std::vector<const Past*> affected{&past.mapped()};
  for (const auto& [hash, other] : group->second.members) affected.push_back(&other);
  add_waits(id, *membership, affected, group->second.of_departed);
}

std::map<std::int32_t, WaitingMembers::Unread> WaitingMembers::unread_in(const std::string& id,
                                                                         const std::string& topic) const {
  std::map<std::int32_t, Unread> unread;
  const controller::ImagePtr image = cluster_.image();
  const controller::TopicState* const state = image == nullptr ? nullptr : image->topic(topic);
  const auto shard = cluster::shard_with_group(cluster_, id);
  if (state == nullptr || shard == nullptr) return unread;
  for (std::int32_t number = 0; number < state->partition_count(); ++number) {
    const broker::Partition* const log = leader_log(cluster_, *state, number);
    if (log == nullptr || log->log_end_offset() == log->log_start_offset()) continue;
    const kafka::CommittedOffset* const commit = shard->offsets().find(id, topic, number);
    const std::int64_t from =
        std::max({log->log_start_offset(), commit == nullptr ? 0 : commit->offset, fetched_(id, *log)});
    if (const std::optional<TimeNs> since_ns = unread_since(*log, from, false))
      unread[number] = {from, *since_ns};
  }
  return unread;
}

bool WaitingMembers::has_fetched(const std::string& id, const Membership::Member& member) const {
  // The question comes for each partition, so a member of very many is assumed to have fetched.
  constexpr int kMostAsked = 64;
  int asked = 0;
  return std::ranges::any_of(member.partitions, [&](const Membership::Partition& one) {
    const broker::Partition* const log = leader_log(cluster_, one.first, one.second);
    return ++asked > kMostAsked || (log != nullptr && fetched_(id, *log) >= 0);
  });
}

// The cause is empty if the group is not to blame.
WaitingMembers::Wait WaitingMembers::wait_for(const std::string& id, const Membership& membership,
                                              const Past& past,
                                              const Membership::Partition& partition) const {
  const Membership::Member& member = *membership.find(past.member.id_hash);
  const Membership::Member* const holder = membership.holder_of(partition);
  Wait wait{member.client, "", past.since_ns};
  // At the end of a test, all members may have lost their connections together.
  const auto is_gone = [&](const Membership::Member* other) {
    return other != nullptr && other != &member && !other->is_connected &&
           (member.is_connected || past.met_gone.contains(other->id_hash));
  };
  if (is_gone(holder)) {
    wait.cause = "the partition stays with " + awaited_member_text(*holder, true);
    wait.is_passing = !past.was_assigned;
  } else if (!past.was_assigned && (membership.is_classic || !member.is_settled)) {
    wait.cause = joining_cause(member, membership.awaited(), is_gone(membership.awaited()));
    wait.is_passing = true;
  } else if (holder == &member && !has_fetched(id, member)) {
    const std::string failure = defects_.failed_lookup(id, member.client);
    wait.cause = "it has joined but has not fetched them" + (failure.empty() ? "" : ", because " + failure);
    wait.is_passing = true;
  } else if (holder == nullptr && std::ranges::all_of(membership.members, &Membership::Member::is_settled)) {
    const auto count = past.partition_counts.find(partition.first);
    const auto differs = [&member](const Membership::Member& other) { return other.topics != member.topics; };
    wait.cause = "no member holds the partition, because ";
    if (count == past.partition_counts.end() || count->second <= partition.second) {
      wait.cause += "it was created after the last rebalance, and the group has not noticed it yet";
    } else {
      wait.cause += "the assignor has left it out";
      if (std::ranges::any_of(membership.members, differs))
        wait.cause += ". The members subscribe to different topics";
    }
  }
  return wait;
}

void WaitingMembers::add_waits(const std::string& id, const Membership& membership,
                               const std::vector<const Past*>& members, Waits& waits) const {
  std::map<std::string, std::vector<const Past*>> subscribers;
  for (const Past* const past : members) {
    const Membership::Member* const member = membership.find(past->member.id_hash);
    if (member == nullptr) continue;
    for (const std::string& topic : member->topics) subscribers[topic].push_back(past);
  }
  for (auto& [topic, pasts] : subscribers) {
    // The newest member is the likeliest to be the one that a test waits for.
    std::ranges::stable_sort(pasts, std::greater<>(), &Past::since_ns);
    for (const auto& [number, unread] : unread_in(id, topic)) {
      for (const Past* const past : pasts) {
        Wait wait = wait_for(id, membership, *past, {topic, number});
        wait.offset = unread.offset;
        wait.since_ns = std::max(wait.since_ns, std::min(unread.since_ns, cluster_.kernel().now()));
        if (wait.cause.empty() || (!wait.is_passing && cluster_.kernel().now() - wait.since_ns < kSecond_ns))
          continue;
        waits.try_emplace({topic, number}, std::move(wait));
        break;
      }
    }
  }
}

void WaitingMembers::examine(const Patience& patience, Findings& found) const {
  for (const auto& entry : groups_) {
    const std::string& id = entry.first;
    const Group& group = entry.second;
    Waits waits;
    std::map<std::string, std::map<std::int32_t, Unread>> unread;
    for (const auto& [partition, wait] : group.of_departed) {
      if (!unread.contains(partition.first)) unread[partition.first] = unread_in(id, partition.first);
      // A member that has left explains nothing once the group has moved on.
      const auto now = unread[partition.first].find(partition.second);
      if (now != unread[partition.first].end() && now->second.offset == wait.offset) waits[partition] = wait;
    }
    std::vector<const Past*> members;
    members.reserve(group.members.size());
    for (const auto& [hash, past] : group.members) members.push_back(&past);
    if (const auto membership = members.empty() ? std::nullopt : Membership::of(cluster_, id))
      add_waits(id, *membership, members, waits);
    for (const auto& one : waits) {
      const Wait& wait = one.second;
      if (cluster_.kernel().now() - wait.since_ns < (wait.is_passing ? patience.start_ns : patience.held_ns))
        continue;
      const std::string name = absl::StrCat(one.first.first, "-", one.first.second);
      found.affect(
          Trouble::Kind::silent, absl::StrCat(id, "\n\n", wait.cause), {one.first.first, one.first.second},
          [&] {
            return absl::StrCat(client_text(wait.client), " of the group ", id,
                                " has not got the unread records of ", name, ": ", wait.cause, ".");
          },
          wait.since_ns);
    }
  }
}

// The members stay, because a consumer that outlives the reset does not join again.
void WaitingMembers::forget() {
  for (auto& [id, group] : groups_) group.of_departed.clear();
  std::erase_if(groups_, [](const auto& one) { return one.second.members.empty(); });
}

}  // namespace wt::harness::diagnosis
