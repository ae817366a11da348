#include "harness/check/history/share_check.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <string>
#include <vector>

#include "harness/check/history/history_losses.h"
#include "harness/check/history/history_parts.h"
#include "harness/check/history/history_removals.h"

namespace wt::clients {
namespace {

using Acquisitions = std::vector<const History::Acquisition*>;  // of one record

std::string record_name(const History::Place& place, std::int64_t offset) {
  return "offset " + std::to_string(offset) + " of " + place.first + "-" + std::to_string(place.second);
}

bool knew_latest_epoch(const Audit& audit, const History::Acquisition& one) {
  const auto epochs = audit.leader_epochs.find(one.place);
  if (epochs == audit.leader_epochs.end()) return true;
  const auto later = epochs->second.lower_bound(one.asked);
  return later == epochs->second.begin() || std::prev(later)->second == one.brokers_epoch;
}

// A replaced leader may still deliver a record. A broker is the rightful one if it knew the latest epoch, or
// has confirmed an acknowledgement. One that had not heard of the acceptance's epoch may have led again by
// then.
void check_redelivery(const History& history, const Audit& audit, const Acquisitions& all,
                      Findings& findings) {
  for (const History::Acquisition* const earlier : all) {
    if (earlier->finished != Fate::done) continue;
    const std::int32_t accepted_in = std::max(earlier->leader_epoch, earlier->brokers_epoch);
    for (const History::Acquisition* const later : all) {
      if (later->asked < earlier->confirmed) continue;
      const bool has_proved_it = later->confirmed != 0 && later->leader_epoch >= earlier->leader_epoch;
      const bool is_rightful =
          later->brokers_epoch >= accepted_in && (has_proved_it || knew_latest_epoch(audit, *later));
      // The history does not say when the record arrived.
      findings.add(AnomalyKind::redelivered,
                   {later->place, later->confirmed == 0 ? kEndOfRun : later->confirmed,
                    history.clients[later->client].share->group},
                   "'" + history.clients[later->client].name + "' has got " +
                       record_name(later->place, later->offset) + " after '" +
                       history.clients[earlier->client].name + "' had accepted or rejected it.",
                   Doubt().or_if(!is_rightful, kFormerLeader));
    }
  }
}

History::Moment passed_at(const Audit::ShareGroup& group, const History::Read& record) {
  const auto moments = group.earlier_starts.find(record.place);
  if (moments == group.earlier_starts.end()) return kEndOfRun;
  const auto first = moments->second.upper_bound(record.offset);
  return first == moments->second.end() ? kEndOfRun : first->second;
}

// Returns how many failed fetches can have used up a delivery of the record. One that was asked after the
// group had passed the record cannot have, nor one that was refused before the record was sent.
std::int64_t unseen_deliveries(const History& history, const Audit& audit, const WriteIndex& writes,
                               const std::string& id, const History::Read& record) {
  const History::Moment passed = passed_at(audit.share_groups.at(id), record);
  const History::Write* const write = writes.write_at(record.place, record.offset, record_of(record));
  return std::ranges::count_if(history.failed_share_fetches, [&](const auto& one) {
    const auto& [asked, place] = one.first;
    if (one.second.group != id || place != record.place || asked > passed) return false;
    const auto hidden = audit.hidden_share_fetches.lower_bound(asked);
    return one.second.refused == 0 ||
           (hidden != audit.hidden_share_fetches.end() && *hidden < one.second.refused &&
            (write == nullptr || write->begun < one.second.refused));
  });
}

// A broker that lags still applies a former limit.
std::int32_t lowest_limit(const Audit::ShareGroup& group, History::Moment at) {
  if (group.limits.empty()) return group.delivery_limit;
  std::int32_t lowest = at == kEndOfRun ? group.delivery_limit : group.limits.begin()->second;
  for (const auto& [since, limit] : group.limits) lowest = since <= at ? std::min(lowest, limit) : lowest;
  return lowest;
}

// Returns the committed records of the final logs, and those that were trimmed only after the group had
// passed them. Each replica of a replicated log trims by itself.
std::vector<History::Read> records_due(const History& history, const Audit& audit, const WriteIndex& writes,
                                       const Audit::ShareGroup& group) {
  std::vector<History::Read> due;
  for (const History::Read& read : history.reads) {
    // The reader of an earlier judge has had the same name, and has read what may since have been removed.
    if (read.client == writes.reader_of_committed() && group.start_offsets.contains(read.place) &&
        (!audit.deleted.contains(read.place.first) ||
         audit.knows_only_successor(read.client, read.place.first)))
      due.push_back(read);
  }
  for (const History::Write& write : history.writes) {
    if (audit.log_kind != Audit::LogKind::shared || audit.deleted.contains(write.place.first) ||
        writes.fate_of(write) != Fate::done || write.offset >= audit.log_start_at(write.place, kEndOfRun))
      continue;
    const History::Read record{
        .place = write.place, .offset = write.offset, .value = write.value, .send = write.send};
    const History::Moment passed = passed_at(group, record);
    if (passed != kEndOfRun && write.offset >= audit.log_start_at(write.place, passed + 1) &&
        !audit.may_be_compacted_at(write.place.first, passed + 1))
      due.push_back(record);
  }
  return due;
}

void check_group(const History& history, const Audit& audit, const LossEffects& effects,
                 const std::string& id, const Audit::ShareGroup& group, Findings& findings) {
  const auto is_judged = [&](const History::Place& place, History::Moment at) {
    return !effects.truncated.contains(place) &&
           (!audit.is_deleted_at(place.first, at) ||
            share_group_knows_one_topic(history, audit, id, place.first));
  };
  const auto is_member = [&id](const History::Client& client) {
    return client.share && client.share->group == id;
  };
  std::map<History::Place, std::map<std::int64_t, Acquisitions>> records;
  for (const History::Acquisition& one : history.acquisitions) {
    if (is_member(history.clients[one.client]) && is_judged(one.place, std::max(one.asked, one.confirmed)))
      records[one.place][one.offset].push_back(&one);
  }
  for (const auto& [place, by_offset] : records) {
    for (const auto& [offset, all] : by_offset) check_redelivery(history, audit, all, findings);
  }
  History::Moment latest_from = kEndOfRun;  // A member has let the group start at the end of the log.
  for (std::uint32_t number = 0; number < history.clients.size(); ++number) {
    const History::Client& client = history.clients[number];
    if (is_member(client) && !client.share->from_start)
      latest_from = std::min(latest_from, audit.start_of(number));
  }
  const WriteIndex writes(history, audit);
  const auto is_finished = [](const History::Acquisition* one) { return one->finished != Fate::refused; };
  for (const History::Read& read : records_due(history, audit, writes, group)) {
    const auto start = group.start_offsets.find(read.place);
    if (start == group.start_offsets.end() || read.offset >= start->second ||
        !is_judged(read.place, kEndOfRun))
      continue;
    const std::map<std::int64_t, Acquisitions>& by_offset = records[read.place];
    const bool precedes_all = by_offset.empty() || read.offset < by_offset.begin()->first;
    const History::Moment passed = passed_at(group, read);
    if (precedes_all && latest_from < passed) continue;
    const auto got = by_offset.find(read.offset);
    if (got != by_offset.end() && std::ranges::any_of(got->second, is_finished)) continue;
    const std::int64_t deliveries = got == by_offset.end() ? 0 : std::ssize(got->second);
    const std::int32_t limit = lowest_limit(group, passed);
    if (deliveries + unseen_deliveries(history, audit, writes, id, read) >= limit) continue;
    if (precedes_all && history.may_start_at_end.contains({id, read.place})) {
      findings.excuse(AnomalyKind::abandoned, Gap::share_start,
                      "a broker did not know yet where '" + id + "' starts");
      continue;
    }
    findings.add(AnomalyKind::abandoned, {read.place, passed, id},
                 "The share group '" + id + "' has passed " + record_name(read.place, read.offset) +
                     ", which nobody accepted or rejected, after " + std::to_string(deliveries) + " of " +
                     std::to_string(limit) + " deliveries.");
  }
}

}  // namespace

void check_share_groups(const History& history, const Audit& audit, Findings& findings) {
  const std::size_t first = findings.anomalies().size();
  const LossEffects effects = effects_of_losses(history, audit);
  for (const auto& [id, group] : audit.share_groups) {
    if (!effects.share_groups.contains(id)) check_group(history, audit, effects, id, group, findings);
  }
  findings.sort_from(first);
}

}  // namespace wt::clients
