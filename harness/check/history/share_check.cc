#include "harness/check/history/share_check.h"

#include <algorithm>
#include <map>
#include <string>

#include "harness/check/history/history_losses.h"
#include "harness/check/history/history_parts.h"
#include "harness/check/history/history_removals.h"

namespace wt::clients {
namespace {

using Acquisitions = std::vector<const History::Acquisition*>;  // of one record

std::string record_name(const History::Place& place, std::int64_t offset) {
  return "offset " + std::to_string(offset) + " of " + place.first + "-" + std::to_string(place.second);
}

// A replaced leader may still deliver a record, so a delivery counts only if its broker proved to be the
// leader by confirming an acknowledgement. One that had not heard of the acceptance's epoch may have led
// again by then.
void check_redelivery(const History& history, const Acquisitions& all, Findings& findings) {
  for (const History::Acquisition* const earlier : all) {
    if (earlier->finished != Fate::done) continue;
    const std::int32_t accepted_in = std::max(earlier->leader_epoch, earlier->brokers_epoch);
    for (const History::Acquisition* const later : all) {
      if (later->asked < earlier->confirmed || later->confirmed == 0 || later->brokers_epoch < accepted_in ||
          later->leader_epoch < earlier->leader_epoch)
        continue;
      findings.add(AnomalyKind::redelivered,
                   {later->place, later->confirmed, history.clients[later->client].share->group},
                   "'" + history.clients[later->client].name + "' has got " +
                       record_name(later->place, later->offset) + " after '" +
                       history.clients[earlier->client].name + "' had accepted or rejected it.");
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
    for (const auto& [offset, all] : by_offset) check_redelivery(history, all, findings);
  }
  const bool from_start = std::ranges::all_of(history.clients, [&is_member](const History::Client& client) {
    return !is_member(client) || client.share->from_start;
  });
  const WriteIndex writes(history, audit);
  const auto is_finished = [](const History::Acquisition* one) { return one->finished != Fate::refused; };
  for (const History::Read& read : history.reads) {
    const auto start = group.start_offsets.find(read.place);
    if (history.clients[read.client].name != audit.committed || start == group.start_offsets.end() ||
        read.offset >= start->second || !is_judged(read.place, kEndOfRun))
      continue;
    // An earlier judge has read the former topic under the same name.
    if (audit.deleted.contains(read.place.first) &&
        !audit.knows_only_successor(read.client, read.place.first))
      continue;
    const std::map<std::int64_t, Acquisitions>& by_offset = records[read.place];
    const bool precedes_all = by_offset.empty() || read.offset < by_offset.begin()->first;
    if (precedes_all && !from_start) continue;
    const auto got = by_offset.find(read.offset);
    if (got != by_offset.end() && std::ranges::any_of(got->second, is_finished)) continue;
    const std::int64_t deliveries = got == by_offset.end() ? 0 : std::ssize(got->second);
    if (deliveries + unseen_deliveries(history, audit, writes, id, read) >= group.delivery_limit) continue;
    if (precedes_all && history.may_start_at_end.contains({id, read.place})) {
      findings.excuse(AnomalyKind::abandoned, Gap::share_start,
                      "a broker did not know yet where '" + id + "' starts");
      continue;
    }
    findings.add(AnomalyKind::abandoned, {read.place, passed_at(group, read), id},
                 "The share group '" + id + "' has passed " + record_name(read.place, read.offset) +
                     ", which nobody accepted or rejected, after " + std::to_string(deliveries) + " of " +
                     std::to_string(group.delivery_limit) + " deliveries.");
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
