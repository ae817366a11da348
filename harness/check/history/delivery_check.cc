#include "harness/check/history/delivery_check.h"

#include <algorithm>

namespace wt::clients {
namespace {

using Delivery = History::Delivery;
using Order = History::Subscription::Order;

bool reads_compacted(const History::Client& client) {
  return client.subscription && client.subscription->compacted;
}

using Log = std::map<std::int64_t, RecordId>;  // by offset

// What the history says of one partition besides its writes.
struct Events {
  std::vector<const Delivery*> deliveries;
  std::vector<const History::Compaction*> compactions;
};

// One partition.
class DeliveryJudge {
 public:
  DeliveryJudge(const History& history, const Audit& audit, const WriteIndex& writes,
                const Removals& removals, const History::Place& place, const Events& events, const Log& log,
                Findings& findings)
      : history_(history),
        audit_(audit),
        writes_(writes),
        removals_(removals),
        place_(place),
        events_(events),
        findings_(findings),
        where_(place.first + "-" + std::to_string(place.second)) {
    for (const auto& [offset, record] : log) offsets_.emplace(record, offset);
    if (std::ranges::any_of(history.clients, reads_compacted)) find_survivors(log);
  }

  void run() {
    check_ids();
    std::map<std::string, History::Subscription> subscriptions;  // what all of their consumers agree on
    for (const History::Client& client : history_.clients) {
      if (!client.subscription || client.subscription->topic != place_.first) continue;
      const History::Subscription& own = *client.subscription;
      History::Subscription& agreed = subscriptions.try_emplace(own.name, own).first->second;
      agreed.order = std::min(agreed.order, own.order);
      agreed.from_start = agreed.from_start && own.from_start;
      agreed.compacted = agreed.compacted || own.compacted;
    }
    for (const auto& [name, subscription] : subscriptions) check_subscription(subscription);
  }

 private:
  std::vector<const Delivery*> deliveries_to(const std::string& name, History::Moment from,
                                             History::Moment until) const {
    std::vector<const Delivery*> got;
    for (const Delivery* const one : events_.deliveries) {
      if (history_.clients[one->client].subscription->name == name && from <= one->seen && one->seen < until)
        got.push_back(one);
    }
    return got;
  }

  void check_subscription(const History::Subscription& subscription) {
    std::vector<const History::Seek*> seeks;
    for (const History::Seek& seek : history_.seeks) {
      if (seek.place == place_ && history_.clients[seek.client].subscription->name == subscription.name)
        seeks.push_back(&seek);
    }
    const auto begin_of = [&seeks](std::size_t i) { return i < seeks.size() ? seeks[i]->begun : kEndOfRun; };
    const std::vector<const Delivery*> got = deliveries_to(subscription.name, 0, begin_of(0));
    check_acknowledgements(got);
    check_transactional_acknowledgements(got);
    check_compacted_reads(got);
    if (subscription.order != Order::none) check_order(subscription, got);
    // A seek without a response can take effect at any later time.
    History::Moment settled = 0;
    for (std::size_t i = 0; i < seeks.size() && seeks[i]->confirmed != 0; ++i) {
      settled = std::max(settled, seeks[i]->confirmed);
      check_after_seek(subscription, settled, begin_of(i + 1));
    }
    if (!seeks.empty()) return;
    check_aborted_acknowledgements(subscription, got);
    if (subscription.from_start) check_completeness(subscription, got, 0);
    if (subscription.from_start) check_last_values(subscription, got);
  }

  // The model of positions judges where the subscription goes on. From there it has its usual duties.
  void check_after_seek(const History::Subscription& subscription, History::Moment from,
                        History::Moment until) {
    std::vector<const Delivery*> got = deliveries_to(subscription.name, from, until);
    // A consumer's queue or a former owner may still have messages from the earlier position.
    const auto may_be_older = [from](const Delivery* one) { return one->asked < from || !one->by_owner; };
    const bool has_all = std::erase_if(got, may_be_older) == 0;
    check_acknowledgements(got);
    if (got.empty() || subscription.compacted) return;
    if (has_all && subscription.order != Order::none) check_order(subscription, got);
    // A late cumulative acknowledgement covers what an earlier seek has passed over.
    const std::vector<const Delivery*> all = deliveries_to(subscription.name, 0, kEndOfRun);
    const RecordId first = record_of(*got.front());
    if (until == kEndOfRun && offsets_.count(first) == 1 && std::ranges::none_of(all, &Delivery::cumulative))
      check_completeness(subscription, all, offsets_.find(first)->second);
  }

  bool may_be_removed(RecordId record, History::Moment at = kEndOfRun) const {
    return removals_.may_lose_a_copy(place_, record, at);
  }
  bool is_opaque(RecordId record) const { return write_of(record) != nullptr && write_of(record)->is_opaque; }
  // Another message may have an ordering key or a key in Base64, which Kafka's consumers see differently.
  bool has_plain_key(const History::Write& write) const {
    const History::Client& client = history_.clients[write.client];
    return client.publishes && client.origin == History::Origin::simulated;
  }
  Scope scope_of(const Delivery& one) const {
    return {place_, one.seen, history_.clients[one.client].subscription->name};
  }
  std::string has_got(const Delivery& one) const {
    return "'" + history_.clients[one.client].name + "' has got '" + one.value + "' of " + where_;
  }

  const History::Write* write_of(RecordId record) const { return writes_.only_write(place_, record); }
  Fate fate_of(std::uint32_t transaction) const {
    return transaction == 0 ? Fate::done : history_.transactions[transaction - 1].fate;
  }

  // No compaction may remove a message before a later one with its key has been sent. Whether it sees the
  // keys of Kafka's records depends on the entry format, so those may replace a message and need not survive.
  void find_survivors(const Log& log) {
    // Kafka's cleaner may have removed the record that replaced a message first.
    const bool has_all_records = !audit_.compacted.contains(place_.first);
    std::map<std::string_view, History::Moment> replaced;  // by key
    for (auto record = log.rbegin(); record != log.rend(); ++record) {
      const History::Write* const write = write_of(record->second);
      if (write == nullptr) return;  // Its key may be that of any earlier message.
      if (!write->key) continue;
      History::Moment& after = replaced.try_emplace(*write->key, kEndOfRun).first->second;
      if (has_plain_key(*write) && !write->value.empty()) survives_until_.emplace(record_of(*write), after);
      after = has_all_records ? std::min(after, write->begun) : 0;
    }
  }
  // Whether a compacted read may have passed over every copy of the message at that moment.
  bool may_miss(const History::Subscription& subscription, RecordId record, History::Moment at) const {
    if (!subscription.compacted) return false;
    const auto until = survives_until_.find(record);
    if (until == survives_until_.end()) return true;
    return until->second < (offsets_.count(record) == 1 ? at : kEndOfRun);
  }
  // Whether it may have passed over some copy.
  bool may_miss_a_copy(const History::Subscription& subscription, RecordId record, History::Moment at) const {
    return may_miss(subscription, record, at) || (subscription.compacted && offsets_.count(record) != 1);
  }

  // An id means one message, and ids are in the order of Kafka's offsets.
  void check_ids() {
    std::map<History::MessageId, RecordId> records;
    const auto take = [&](const History::MessageId& id, RecordId record) {
      const RecordId& known = records.try_emplace(id, record).first->second;
      if (known == record) return;
      findings_.add(AnomalyKind::inconsistent, {place_},
                    "Message " + std::to_string(id.second) + " of entry " + std::to_string(id.first) +
                        " of " + where_ + " is both '" + known.text() + "' and '" + record.text() + "'.");
    };
    std::set<History::MessageId> twins;  // Kafka's readers may have found the record of another write.
    for (const History::Write* const write : writes_.writes_in(place_)) {
      if (write->id.first >= 0) take(write->id, record_of(*write));
      if (writes_.fate_of(*write) != Fate::done && write_of(record_of(*write)) == nullptr)
        twins.insert(write->id);
    }
    for (const Delivery* const one : events_.deliveries) take(one->id, record_of(*one));
    if (audit_.deduplicated.contains(place_.first)) check_duplicates(records);
    auto before = offsets_.end();
    for (const auto& [id, record] : records) {
      // What is there once may be the rest of several copies.
      if (offsets_.count(record) != 1 || may_be_removed(record) || twins.contains(id)) continue;
      const auto here = offsets_.find(record);
      if (before != offsets_.end() && here->second <= before->second) {
        findings_.add(AnomalyKind::inconsistent, {place_},
                      "In " + where_ + " '" + record.text() + "' comes after '" + before->first.text() +
                          "' for Pulsar's clients, and not for Kafka's.");
      }
      before = here;
    }
  }

  void check_duplicates(const std::map<History::MessageId, RecordId>& records) {
    std::map<RecordId, int> unmet;  // how often each was sent, and has not been seen yet
    for (const History::Write* const write : writes_.writes_in(place_)) ++unmet[record_of(*write)];
    for (const History::Write* const write : writes_.writes_in(place_)) {
      if (!history_.clients[write->client].publishes || write->may_be_copied) unmet.erase(record_of(*write));
    }
    for (const auto& [id, record] : records) {
      const auto left = unmet.find(record);
      if (left != unmet.end() && --left->second < 0)
        findings_.add(AnomalyKind::duplicate, {place_},
                      "'" + record.text() + "' is in " + where_ + " once more, in entry " +
                          std::to_string(id.first) + ".");
    }
  }

  // What was on its way may still arrive, and a former owner may still deliver: neither counts.
  void check_acknowledgements(const std::vector<const Delivery*>& got) {
    std::map<History::MessageId, History::Moment> confirmed;  // for the first time
    for (const Delivery* const one : got) {
      const auto first = confirmed.find(one->id);
      if (first != confirmed.end() && one->by_owner && first->second < one->asked)
        findings_.add(AnomalyKind::undone, scope_of(*one),
                      has_got(*one) + " again, after its acknowledgement had been confirmed.");
      if (one->confirmed != 0 && (first == confirmed.end() || one->confirmed < first->second))
        confirmed[one->id] = one->confirmed;
    }
  }

  // A conflict keeps two consumers from committing the results of one message.
  void check_transactional_acknowledgements(const std::vector<const Delivery*>& got) {
    std::map<History::MessageId, std::uint32_t> committed;
    for (const Delivery* const one : got) {
      for (const std::uint32_t transaction : one->acknowledged_in) {
        if (transaction == 0 || fate_of(transaction) != Fate::done || one->cumulative) continue;
        if (committed.try_emplace(one->id, transaction).first->second == transaction) continue;
        Scope scope = scope_of(*one);
        scope.at = kEndOfRun;
        findings_.add(AnomalyKind::reprocessed, scope,
                      has_got(*one) + ", and two committed transactions have acknowledged it.");
      }
    }
  }

  // An acknowledgement outside a transaction may cover the rest of its batch, so whole entries are judged.
  void check_aborted_acknowledgements(const History::Subscription& subscription,
                                      const std::vector<const Delivery*>& got) {
    const std::string& name = subscription.name;
    if (!audit_.acknowledged.contains({name, place_})) return;
    const auto is_aborted = [this](std::uint32_t transaction) {
      return fate_of(transaction) == Fate::refused;
    };
    std::set<std::int64_t> acknowledged;
    std::int64_t covered = -1;  // by cumulative acknowledgements
    for (const Delivery* const one : got) {
      if (std::ranges::all_of(one->acknowledged_in, is_aborted)) continue;
      acknowledged.insert(one->id.first);
      if (one->cumulative) covered = std::max(covered, one->id.first);
    }
    for (const Delivery* const one : got) {
      if (one->acknowledged_in.empty() || one->id.first <= covered || acknowledged.contains(one->id.first))
        continue;
      if (may_be_removed(record_of(*one)) || may_miss_a_copy(subscription, record_of(*one), kEndOfRun))
        continue;
      findings_.add(AnomalyKind::aborted_ack, {place_, kEndOfRun, name},
                    has_got(*one) + ". Only aborted transactions have acknowledged it, and '" + name +
                        "' has no backlog.");
    }
  }

  // A consumer that subscribes after a compaction gets no message that a later one below the horizon
  // replaces. A message that was deleted before the compaction replaces nothing.
  void check_compacted_reads(const std::vector<const Delivery*>& got) {
    for (const History::Compaction* const finished : events_.compactions) {
      const History::Compaction& compaction = *finished;
      std::map<std::string_view, History::MessageId> last;  // by key
      for (const History::Write* const write : writes_.writes_in(place_)) {
        if (!write->key || !has_plain_key(*write) || fate_of(write->transaction) != Fate::done) continue;
        if (write_of(record_of(*write)) == nullptr || may_be_removed(record_of(*write))) continue;
        if (write->id.first < 0 || write->id.first >= compaction.horizon) continue;
        History::MessageId& known = last[*write->key];
        known = std::max(known, write->id);
      }
      for (const Delivery* const one : got) {
        const bool is_of_copy = reads_compacted(history_.clients[one->client]) && one->by_owner &&
                                compaction.ended < one->asked && one->id.first < compaction.horizon;
        const History::Write* const write = is_of_copy ? write_of(record_of(*one)) : nullptr;
        // Pulsar sees the key of a Kafka record in Base64, so no key that a client sent as text replaces it.
        if (write == nullptr || !has_plain_key(*write)) continue;
        if (write->key && last[*write->key] <= one->id) continue;
        findings_.add(AnomalyKind::uncompacted, scope_of(*one),
                      has_got(*one) + " in a compacted read, although " +
                          (write->key ? "a later message has its key." : "it has no key."));
      }
    }
  }

  // Messages may come again at any time, but for the first time they come in their order, whoever gets them.
  void check_order(const History::Subscription& subscription, const std::vector<const Delivery*>& got) {
    std::set<History::MessageId> seen;
    std::map<std::string, const Delivery*> furthest;  // by key
    const bool by_key = subscription.order == Order::by_key;
    for (const Delivery* const one : got) {
      if (!seen.insert(one->id).second || (by_key && !one->key) || is_opaque(record_of(*one))) continue;
      const Delivery*& before = furthest[by_key ? *one->key : std::string()];
      if (before == nullptr || before->id < one->id) {
        before = one;
        continue;
      }
      // What waits in the queue of one consumer may be gone for the next, and a former owner may still have
      // an older compacted copy, in which the message has survived.
      if (!may_be_removed(record_of(*one), one->seen) &&
          !may_miss_a_copy(subscription, record_of(*one), before->seen)) {
        findings_.add(AnomalyKind::overtaken, scope_of(*one),
                      has_got(*before) + " before any consumer of '" + subscription.name + "' had got '" +
                          one->value + "', which lies before it.");
      }
    }
  }

  // What a subscription must have delivered.
  std::vector<RecordId> owed_by(const std::string& name, std::int64_t from_offset) const {
    std::vector<RecordId> owed;
    if (const auto end = audit_.acknowledged.find({name, place_}); end != audit_.acknowledged.end()) {
      for (const auto& [record, offset] : offsets_) {
        if (from_offset <= offset && offset < end->second) owed.push_back(record);
      }
    }
    const auto emptied = audit_.emptied.find({name, place_.first});
    if (emptied == audit_.emptied.end()) return owed;
    for (const History::Write* const write : writes_.writes_in(place_)) {
      const bool is_there = write->fate == Fate::done && write->transaction == 0;
      if (is_there && write->ended < emptied->second && !removals_.may_be_missing(*write))
        owed.push_back(record_of(*write));
    }
    return owed;
  }

  void check_completeness(const History::Subscription& subscription, const std::vector<const Delivery*>& got,
                          std::int64_t from_offset) {
    const std::string& name = subscription.name;
    std::set<RecordId> seen;
    std::map<History::MessageId, History::Moment> reached;  // when it first got further than ever before
    for (const Delivery* const one : got) {
      seen.insert(record_of(*one));
      if (reached.empty() || reached.rbegin()->first < one->id) reached.emplace(one->id, one->seen);
    }
    for (const RecordId record : owed_by(name, from_offset)) {
      if (seen.contains(record) || is_opaque(record)) continue;
      const History::Write* const write = write_of(record);
      const auto passed =
          write == nullptr || write->id.first < 0 ? reached.end() : reached.upper_bound(write->id);
      if (may_miss(subscription, record, passed == reached.end() ? kEndOfRun : passed->second)) continue;
      findings_.add(AnomalyKind::undelivered, {place_, kEndOfRun, name},
                    "The subscription '" + name + "' has no backlog, and none of its consumers has got '" +
                        record.text() + "' of " + where_ + ".");
    }
  }

  // Returns the write that decides each key for Kafka's consumers, including tombstones that have expired. A
  // key is left out if that write is unknown, was deleted, or came too late for a subscription.
  std::map<std::string_view, const History::Write*> last_writes(std::int64_t end) const {
    const auto start = audit_.log_starts.find(place_);
    std::map<std::string_view, const History::Write*> last;
    for (const auto& [offset, stored] : removals_.records_in(place_)) {
      const History::Write* const write = stored.write;
      if (write == nullptr || write->is_opaque) last.clear();  // It may have any key.
      if (write == nullptr || write->is_opaque || !write->key) continue;
      if (!stored.audited_as_committed && writes_.fate_of(*write) != Fate::done) continue;
      last[*write->key] = write;
      if (offset >= end || (start != audit_.log_starts.end() && offset < start->second))
        last.erase(*write->key);
    }
    for (const History::Write* const write : writes_.writes_in(place_)) {
      const bool may_have_expired_unseen = write->tombstone && write->offset < 0;
      if (write->key && may_have_expired_unseen) last.erase(*write->key);
    }
    return last;
  }
  // Pulsar's compaction removes a tombstone at once, and does not apply it to the other protocol's messages.
  bool may_miss_deletion(const Delivery& one, const History::Write& deletion) const {
    const History::Write* const write = writes_.write_of(one);
    if (write == nullptr ||
        history_.clients[write->client].publishes != history_.clients[deletion.client].publishes)
      return true;
    const auto until = audit_.copies_change_until.find(place_.first);
    return until != audit_.copies_change_until.end() && (!one.by_owner || one.asked < until->second);
  }

  // A table that a subscription fills from a compacted topic must end like that of a Kafka consumer.
  void check_last_values(const History::Subscription& subscription, const std::vector<const Delivery*>& got) {
    const auto end = audit_.acknowledged.find({subscription.name, place_});
    if (end == audit_.acknowledged.end() || !audit_.compacted.contains(place_.first)) return;
    std::map<std::string_view, const Delivery*> table;
    for (const Delivery* const one : got) {
      if (!one->own_key) continue;
      const Delivery*& last = table[*one->own_key];
      if (last == nullptr || last->id <= one->id) last = one;
    }
    for (const auto& [key, write] : last_writes(end->second)) {
      const Delivery* const last = table[key];
      if (last == nullptr ? write->value.empty()
                          : (last->value == write->value || record_of(*last) == record_of(*write)))
        continue;
      if (subscription.compacted && write->value.empty() && may_miss_deletion(*last, *write)) continue;
      findings_.add(AnomalyKind::stale, {place_, kEndOfRun, subscription.name},
                    "The subscription '" + subscription.name + "' ends with " +
                        (last == nullptr ? "no value" : "'" + last->value + "'") + " for the key '" +
                        std::string(key) + "' of " + where_ + ", and Kafka's consumers with " +
                        (write->tombstone ? "none." : "'" + write->value + "'."));
    }
  }

  const History& history_;
  const Audit& audit_;
  const WriteIndex& writes_;
  const Removals& removals_;
  const History::Place& place_;
  const Events& events_;
  Findings& findings_;
  const std::string where_;
  std::multimap<RecordId, std::int64_t> offsets_;
  // It is filled only if a consumer reads compacted.
  std::map<RecordId, History::Moment> survives_until_;
};

}  // namespace

void check_deliveries(const History& history, const Audit& audit, const WriteIndex& writes,
                      const Removals& removals, const std::map<History::Place, Log>& committed,
                      Findings& findings) {
  std::map<History::Place, Events> places;
  for (const Delivery& one : history.deliveries) places[one.place].deliveries.push_back(&one);
  for (const History::Compaction& one : history.compactions) places[one.place].compactions.push_back(&one);
  for (const auto& [which, end] : audit.acknowledged) places.try_emplace(which.second);
  for (const History::Write& write : history.writes) {
    if (write.id.first >= 0 || !audit.emptied.empty()) places.try_emplace(write.place);
  }
  const Log empty;
  const std::size_t first = findings.anomalies().size();
  for (const auto& [place, events] : places) {
    const auto log = committed.find(place);
    DeliveryJudge(history, audit, writes, removals, place, events,
                  log == committed.end() ? empty : log->second, findings)
        .run();
  }
  findings.sort_from(first);
}

}  // namespace wt::clients
