#include "harness/check/witness/offset_watch.h"

#include <algorithm>

#include "sim/controller/names.h"
#include "sim/kafka/faults/request_names.h"
#include "sim/kafka/wire/messages/group_admin.h"
#include "sim/kafka/wire/messages/offsets.h"

namespace wt::harness::check {

using clients::Fate;
using clients::History;

void OffsetWatch::see_request(const kafka::RequestContext& request, std::int64_t now_ms) {
  constexpr std::int16_t kJoinGroupKey = 11;
  const auto& body = request.request.body;
  if (const auto* const commit = body.get<kafka::OffsetCommitRequest>()) {
    see_commit(request, commit->group_id, commit->generation_id_or_member_epoch > 0, now_ms);
  } else if (const auto* const groups = body.get<kafka::DeleteGroupsRequest>()) {
    for (const std::string& group : groups->groups_names) see_deletion(request, group, {});
  } else if (const auto* const offsets = body.get<kafka::OffsetDeleteRequest>()) {
    for (const auto& one : kafka::names_in(request).partitions)
      see_deletion(request, offsets->group_id, {one.topic, one.partition});
  } else if (request.request.api->key == kJoinGroupKey) {
    for (const std::string& group : kafka::names_in(request).groups) joined_ms_.try_emplace(group, now_ms);
  }
}

void OffsetWatch::see_commit(const kafka::RequestContext& request, const std::string& group,
                             bool is_of_member, std::int64_t now_ms) {
  const History::Moment at = *commits_[group].insert(++history_.last).first;
  requests_.follow(request, "", {"", clients::kEveryPartition},
                   [this, group, at, is_of_member, now_ms](Fate fate) {
                     if (fate == Fate::refused) commits_[group].erase(at);
                     const auto joined = joined_ms_.find(group);
                     if (fate == Fate::done && is_of_member && joined != joined_ms_.end())
                       joined->second = now_ms;
                   });
}

bool OffsetWatch::note_raw_commit(const kafka::RequestContext& request, std::uint32_t client) {
  const auto* const commit = request.request.body.get<kafka::OffsetCommitRequest>();
  const auto has_plain_name = [](const auto& topic) {
    return !topic.name.empty() && controller::kafka_topic_name(topic.name) == topic.name;
  };
  if (commit == nullptr || commit->retention_time_ms != -1 ||
      !std::ranges::all_of(commit->topics, has_plain_name))
    return false;
  for (const auto& topic : commit->topics) {
    for (const auto& partition : topic.partitions) {
      const History::Place place(topic.name, partition.partition_index);
      requests_.follow(request, "", place, [this, index = history_.offset_writes.size()](Fate fate) {
        History::Commit& noted = history_.offset_writes[index].commit;
        noted.fate = fate;
        noted.comes_late = fate == Fate::unknown;
        noted.ended = ++history_.last;
      });
      history_.offset_writes.push_back({.group = commit->group_id,
                                        .commit = {.client = client,
                                                   .place = place,
                                                   .offset = partition.committed_offset,
                                                   .comes_late = true,
                                                   .begun = ++history_.last}});
    }
  }
  return true;
}

void OffsetWatch::see_deletion(const kafka::RequestContext& request, const std::string& group,
                               const History::Place& place) {
  auto& all = audit_.offset_deletions[{group, place}];
  const std::size_t index = all.size();
  all.push_back({.at = ++history_.last, .is_in_doubt = true});
  // Even a deletion that has failed is in the coordinator's log before any later commit, or not at all.
  requests_.follow(request, group, place, [this, &all, index](Fate fate) {
    all[index].spares_from = fate == Fate::refused ? 0 : ++history_.last;
    all[index].is_in_doubt = fate == Fate::unknown;
  });
}

// As in Kafka, all offsets of an empty classic group are as old as its emptiness. Any other one is as old as
// its commit.
void OffsetWatch::see_expiry(const std::string& group, const History::Place& place, std::int64_t now_ms) {
  const History::Moment now = ++history_.last;
  const auto joined = joined_ms_.find(group);
  const bool may_take_all = joined != joined_ms_.end() && now_ms - joined->second >= retention_ms_;
  audit_.offset_deletions[{group, place}].push_back(
      {now, may_take_all ? now : std::min(now, audit_.times.first_after(now_ms - retention_ms_)), true});
}

void OffsetWatch::settle_refused_commits() {
  for (History::OffsetWrite& write : history_.offset_writes) {
    History::Commit& commit = write.commit;
    if (write.transaction != 0 || commit.fate != Fate::unknown || commit.comes_late || commit.ended == 0)
      continue;
    const std::set<History::Moment>& arrivals = commits_[write.group];
    if (arrivals.lower_bound(commit.begun) == arrivals.lower_bound(commit.ended)) commit.fate = Fate::refused;
  }
}

}  // namespace wt::harness::check
