#include "harness/check/judge/exactly_once.h"

#include <utility>

#include "harness/check/history/history_writes.h"
#include "harness/check/judge/log_model.h"
#include "harness/check/judge/replica_checks.h"

namespace wt::harness::scenario {

constexpr clients::AnomalyKinds kAgainstExactlyOnce(clients::AnomalyKind::lost,
                                                    clients::AnomalyKind::duplicate,
                                                    clients::AnomalyKind::order,
                                                    clients::AnomalyKind::inconsistent);

std::vector<clients::Anomaly> check_exactly_once(clients::History history, clients::Audit audit,
                                                 std::vector<clients::Excuse> excuses) {
  using clients::AnomalyKind;
  for (clients::History::Client& client : history.clients)
    client.once = client.origin == clients::History::Origin::simulated;
  std::set<std::uint32_t> foreign;
  for (clients::History::Write& write : history.writes) {
    audit.deduplicated.insert(write.place.first);
    write.may_be_copied = false;
    if (clients::is_tests_own(history.clients[write.client])) continue;
    clients::forget_result(write);
    foreign.insert(write.send);
  }
  // Another record may have taken the offset of one that a real client has lost.
  std::erase_if(history.reads, [&](const clients::History::Read& read) {
    const std::string& reader = history.clients[read.client].name;
    return foreign.contains(read.send) && reader != audit.all && reader != audit.committed;
  });
  const bool has_losses = !std::exchange(audit.losses, {}).empty();
  std::erase_if(excuses, [](const clients::Excuse& one) { return one.gap == clients::Gap::waived; });
  clients::Findings findings(history, std::move(excuses));
  clients::check_history(history, audit, findings);
  std::vector<clients::Anomaly> found = findings.anomalies();
  for (clients::Anomaly& one : found) {
    // Another record has taken the offset of a lost one.
    if (one.kind == AnomalyKind::inconsistent && has_losses) one.kind = AnomalyKind::lost;
  }
  std::erase_if(found, [](const clients::Anomaly& one) { return !kAgainstExactlyOnce.has(one.kind); });
  return found;
}

// A broker that had not heard of a deletion may have acknowledged a send for the former topic.
clients::History DeletionWatch::writes_to(const controller::TopicState& topic) {
  std::set<std::uint32_t> here;
  std::set<std::uint32_t> elsewhere;
  for (const auto& [place, appends] : witness_.appends().all()) {
    if (place.first != topic.name) continue;
    for (const check::Append& append : appends) {
      for (std::uint32_t i = 0; i < append.sends; ++i)
        (append.topic_id == topic.topic_id ? here : elsewhere).insert(append.first_send + i);
    }
  }
  const clients::History::Moment since = std::exchange(checked_[topic.name], history_.last);
  clients::History part;
  part.clients = history_.clients;
  part.transactions = history_.transactions;
  part.last = history_.last;
  for (const clients::History::Write& write : history_.writes) {
    if (write.place.first != topic.name || (write.begun <= since && !here.contains(write.send))) continue;
    part.writes.push_back(write);
    if (elsewhere.contains(write.send)) clients::forget_result(part.writes.back());
  }
  return part;
}

void DeletionWatch::check_topic(const controller::TopicState& topic) {
  if (!anomalies_.empty()) return;
  clients::History part = writes_to(topic);
  if (part.writes.empty()) return;
  clients::Audit audit;
  audit.compacted = witness_.known().compacted;
  note_losses(cluster_, audit);
  if (!add_stored_records(cluster_, topic, part, audit)) {
    unread_.insert(topic.name);
    return;
  }
  witness_.appends().attribute(part);
  anomalies_ = check_exactly_once(std::move(part), std::move(audit), witness_.excuses());
}

}  // namespace wt::harness::scenario
