#include "harness/check/witness/retention_watch.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "harness/check/history/history_losses.h"
#include "harness/check/history/history_removals.h"

namespace wt::harness::check {
namespace {

std::int64_t max_bytes_per_offset(const std::vector<Append>& appends) {
  // The storage's own header and what the cleaner adds to a batch are smaller.
  constexpr std::int64_t kMaxFraming_bytes = 512;
  std::int64_t size_bytes = 0;
  for (const Append& one : appends)
    size_bytes = std::max(size_bytes, one.size_bytes / std::max(one.header.record_count, 1));
  return size_bytes + kMaxFraming_bytes;
}

}  // namespace

void RetentionWatch::see_limits(const std::string& topic, std::int64_t time_ms, std::int64_t size_bytes) {
  Limits& limits = permissions_[topic].limits;
  lower_limit(limits.time_ms, time_ms);
  lower_limit(limits.size_bytes, size_bytes);
}

void RetentionWatch::see_pulsar_limits(const std::string& topic, std::int64_t time_ms,
                                       std::int64_t size_bytes) {
  Limits& limits = permissions_[topic].pulsar_limits;
  lower_limit(limits.time_ms, time_ms);
  lower_limit(limits.size_bytes, size_bytes);
}

void RetentionWatch::see_release(const broker::PartitionIdentity& partition, std::int64_t ordinal) {
  std::int64_t& released = permissions_[partition.topic].releases[partition.index];
  released = std::max(released, ordinal);
}

void RetentionWatch::see_deletion(const Place& place, std::int64_t offset) {
  permissions_[place.first].deletions[place.second].insert(offset);
}

void RetentionWatch::withdraw_deletion(const Place& place, std::int64_t offset) {
  static_cast<void>(permissions_[place.first].deletions[place.second].extract(offset));
}

void RetentionWatch::see_resolved_end(const Place& place, std::int64_t high_watermark) {
  if (permissions_[place.first].deletions[place.second].extract(-1)) see_deletion(place, high_watermark);
}

void RetentionWatch::see_trim(const broker::Partition& leader, clients::History::Moment now) {
  const broker::PartitionIdentity& identity = leader.identity();
  Permission& permission = permissions_[identity.topic];
  const std::multiset<std::int64_t>& deletions = permission.deletions[identity.index];
  trims_[{identity.topic, identity.index}].push_back(
      {now, identity.topic_id, to_ms(leader.kernel().now()), leader.log_start_offset(),
       leader.log_end_offset(), deletions.empty() ? 0 : *deletions.rbegin(), permission.limits,
       permission.pulsar_limits, permission.releases[identity.index]});
}

bool RetentionWatch::Trim::may_take(const Append& append, std::int64_t offset,
                                    std::int64_t record_bytes) const {
  const auto is_beyond = [&](const Limits& kept) {
    return (kept.size_bytes && (end - offset) * record_bytes >= *kept.size_bytes) ||
           (kept.time_ms && time_ms - *kept.time_ms >= append.oldest_ms);
  };
  return offset < deleted_before || is_beyond(limits) ||
         (append.header.next_ordinal() <= released_ordinal && is_beyond(pulsar_limits));
}

void RetentionWatch::check(const clients::History& history, const clients::Audit& audit,
                           const AppendLog& appends, clients::Findings& findings) const {
  if (trims_.empty()) return;
  const clients::WriteIndex writes(history, audit);
  const clients::Removals removals(history, audit, writes);
  const auto check_record = [&](const clients::History::Write& write, std::int64_t offset, const Trim& trim) {
    if (clients::may_be_lost(audit, write.place, offset, false)) return;
    // Retention judges a segment by the records that the cleaner has left in it, which may be older.
    const bool is_unclear = audit.deleted.contains(write.place.first) || !writes.is_kept_once(write);
    if ((trim.limits.time_ms || trim.pulsar_limits.time_ms) && audit.compacted.contains(write.place.first) &&
        (is_unclear || removals.may_be_compacted(write, trim.at)))
      return;
    findings.add(clients::AnomalyKind::lost, {write.place, trim.at},
                 absl::StrCat("The log of ", write.place.first, "-", write.place.second, " starts at offset ",
                              trim.start, ", although neither its retention nor a deletion permits '",
                              write.value, "' of '", history.clients[write.client].name, "' to go."));
  };
  for (const auto& [place, all] : appends.all()) {
    const auto trims = trims_.find(place);
    if (trims == trims_.end()) continue;
    const std::int64_t record_bytes = max_bytes_per_offset(all);
    for (const Append& append : all) {
      for (std::uint32_t i = 0; i < append.sends; ++i) {
        const clients::History::Write& write = history.writes[append.first_send - 1 + i];
        const std::int64_t offset = append.offset_of(i);
        if (!append.is_stored && write.offset != offset) continue;
        const auto trim = std::ranges::find_if(trims->second, [&](const Trim& one) {
          return one.at > append.at && one.start > offset && one.topic_id == append.topic_id;
        });
        if (trim != trims->second.end() && !trim->may_take(append, offset, record_bytes))
          check_record(write, offset, *trim);
      }
    }
  }
}

}  // namespace wt::harness::check
