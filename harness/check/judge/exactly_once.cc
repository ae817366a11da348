#include "harness/check/judge/exactly_once.h"

#include <utility>

#include "harness/check/history/history_kept.h"
#include "harness/check/judge/log_model.h"
#include "harness/check/judge/replica_checks.h"
#include "harness/check/judge/witness.h"

namespace wt::harness::scenario {

bool breaks_exactly_once(const clients::Anomaly& anomaly) {
  return anomaly.kind == "lost" || anomaly.kind == "duplicate" || anomaly.kind == "order" ||
         anomaly.kind == "inconsistent";
}

std::vector<clients::Anomaly> check_exactly_once(clients::History history, clients::Audit audit) {
  for (clients::History::Client& client : history.clients) client.once = true;
  for (const clients::History::Write& write : history.writes) audit.deduplicated.insert(write.place.first);
  const bool has_losses = !std::exchange(audit.losses, {}).empty();
  std::vector<clients::Anomaly> found = clients::check_history(history, audit);
  for (clients::Anomaly& one : found) {
    // Another record has taken the offset of a lost one.
    if (one.kind == "inconsistent" && has_losses) one.kind = "lost";
  }
  std::erase_if(found, [](const clients::Anomaly& one) { return !breaks_exactly_once(one); });
  return found;
}

void DeletionWatch::check(const std::string& name, const clients::Audit& known) {
  const controller::ImagePtr image = cluster_.image();
  if (image == nullptr) unread_.insert(name);
  const controller::TopicState* const topic = image == nullptr ? nullptr : image->topic(name);
  if (topic == nullptr || !anomalies_.empty()) return;
  Incarnation& present = incarnations_[name];
  if (std::exchange(present.id, topic->topic_id) != topic->topic_id) present.begun = present.checked;
  present.checked = history_.last;

  clients::History part;
  part.clients = history_.clients;
  part.transactions = history_.transactions;
  part.last = history_.last;
  for (const clients::History::Write& write : history_.writes) {
    if (write.place.first != name || (write.fate != clients::Fate::unknown && write.ended <= present.begun))
      continue;
    part.writes.push_back(write);
    if (clients::is_in_present_topic(write, known)) continue;
    // A broker that had not heard of the deletion may have acknowledged it for the former topic.
    part.writes.back().fate = clients::Fate::unknown;
    part.writes.back().offset = -1;
  }
  clients::Audit audit;
  audit.compacted = known.compacted;
  note_cleaners(cluster_, history_.last, audit);
  audit.cleaners.clear();
  note_losses(cluster_, audit);
  if (add_stored_records(cluster_, *topic, part, audit)) {
    anomalies_ = check_exactly_once(std::move(part), std::move(audit));
  } else {
    unread_.insert(name);
  }
}

}  // namespace wt::harness::scenario
