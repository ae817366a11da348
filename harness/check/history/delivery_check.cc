#include "harness/check/history/delivery_check.h"

#include <algorithm>
#include <ranges>

#include "harness/check/history/equal_values.h"
#include "harness/check/history/history_parts.h"
#include "harness/check/history/last_values.h"
#include "harness/check/history/subscription_terms.h"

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
    std::map<std::string, SubscriptionTerms> subscriptions;
    for (std::uint32_t number = 0; number < history_.clients.size(); ++number) {
      const std::optional<History::Subscription>& own = history_.clients[number].subscription;
      if (own && own->topic == place_.first)
        subscriptions.try_emplace(own->name, history_, audit_, own->name, place_);
    }
    for (const auto& [name, terms] : subscriptions) check_subscription(terms);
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

  void check_subscription(const SubscriptionTerms& terms) {
    const History::Subscription subscription = terms.at(kEndOfRun);
    std::vector<const History::Seek*> seeks;
    for (const History::Seek& seek : history_.seeks) {
      if (seek.place == place_ && history_.clients[seek.client].subscription->name == subscription.name)
        seeks.push_back(&seek);
    }
    const auto begin_of = [&seeks](std::size_t i) { return i < seeks.size() ? seeks[i]->begun : kEndOfRun; };
    const std::vector<const Delivery*> got = deliveries_to(subscription.name, 0, begin_of(0));
    check_acknowledgements(got, {});
    check_transactional_acknowledgements(got, {});
    check_compacted_reads(got, {});
    check_sequence(terms, got, subscription.from_start, {});
    check_passed(terms);
    History::Moment settled = 0;
    Doubt doubt;
    for (std::size_t i = 0; i < seeks.size(); ++i) {
      settled = std::max({settled, seeks[i]->begun, seeks[i]->confirmed});
      doubt = doubt.or_if(seeks[i]->confirmed == 0, kOpenSeek);
      check_after_seek(terms, settled, begin_of(i + 1), doubt);
    }
    if (!seeks.empty()) return;
    check_aborted_acknowledgements(subscription, got);
    if (subscription.from_start) check_completeness(subscription, got, 0, {});
    if (subscription.from_start)
      check_last_values(history_, audit_, writes_, removals_, subscription, place_, got, findings_);
  }

  void check_passed(const SubscriptionTerms& terms) {
    const std::string name = terms.at(kEndOfRun).name;
    const auto passed = audit_.passed.find({name, place_});
    if (passed == audit_.passed.end() || audit_.is_deleted_at(place_.first, passed->second.at)) return;
    const auto& [at, sends] = passed->second;
    if (const History::Subscription then = terms.at(at); then.compacted || !then.from_start) return;
    std::set<RecordId> seen;
    for (const Delivery* const one : deliveries_to(name, 0, at)) seen.insert(record_of(*one));
    for (const History::Write* const write : writes_.writes_in(place_)) {
      if (!sends.contains(write->send) || seen.contains(record_of(*write)) || !must_be_delivered(*write) ||
          removals_.may_be_compacted(*write, at))
        continue;
      findings_.add(AnomalyKind::undelivered, scope_of_omission(*write, at, name),
                    "The subscription '" + name + "' has counted '" + write->value + "' of " + where_ +
                        " as acknowledged, although none of its consumers had got it.");
    }
  }
  bool must_be_delivered(const History::Write& write) const {
    return writes_.fate_of(write) == Fate::done && is_tests_own(history_.clients[write.client]);
  }
  // A forged response to the send or to its commit may follow the moment at which the message was passed.
  Scope scope_of_omission(const History::Write& write, History::Moment at, const std::string& name) const {
    return {place_, write.transaction == 0 ? std::max(at, write.ended) : kEndOfRun, name};
  }

  // The model of positions judges where the subscription goes on. From there it has its usual duties.
  void check_after_seek(const SubscriptionTerms& terms, History::Moment from, History::Moment until,
                        const Doubt& doubt) {
    const History::Subscription subscription = terms.at(until);
    std::vector<const Delivery*> got = deliveries_to(subscription.name, from, until);
    // A consumer's queue or a former owner may still have messages from the earlier position.
    const auto may_be_older = [from](const Delivery* one) { return one->asked < from || !one->by_owner; };
    const bool has_all = std::erase_if(got, may_be_older) == 0;
    if (got.empty()) return;
    check_acknowledgements(got, doubt);
    const Doubt of_seek = doubt.or_if(true, {"a seek has moved the subscription"});
    check_transactional_acknowledgements(got, until == kEndOfRun ? doubt : of_seek);
    check_compacted_reads(got, of_seek);
    const std::vector<const Delivery*> all = deliveries_to(subscription.name, 0, kEndOfRun);
    const auto may_cover_it = [&](const Delivery* one) {
      return one->cumulative && one->seen < got.front()->seen;
    };
    const Doubt of_gaps = doubt.or_if(subscription.compacted, of_seek)
                              .or_if(std::ranges::any_of(all, may_cover_it),
                                     {"a cumulative acknowledgement may have arrived after a seek"});
    check_sequence(terms, got, false,
                   of_gaps.or_if(!has_all, {"messages from before a seek were still on their way"}));
    const RecordId first = record_of(*got.front());
    if (until == kEndOfRun && offsets_.count(first) == 1)
      check_completeness(subscription, all, offsets_.find(first)->second, of_gaps);
  }

  // A consumer with weaker terms changes nothing of what was delivered before it began.
  void check_sequence(const SubscriptionTerms& terms, std::vector<const Delivery*> got, bool from_start,
                      const Doubt& doubt) {
    for (const History::Moment until : terms.ends() | std::views::reverse) {
      std::erase_if(got, [until](const Delivery* one) { return one->seen > until; });
      const History::Subscription subscription = terms.at(until);
      if (subscription.order != Order::none) check_order(subscription, got, doubt);
      if (subscription.order == Order::whole && !subscription.compacted && !got.empty())
        check_gaps(subscription.name, got, from_start, doubt);
    }
  }

  // Returns -1 unless the record is known to lie at one offset.
  std::int64_t offset_of(RecordId record) const {
    const History::Write* const write = write_of(record);
    if (write == nullptr || !writes_.is_kept_once(*write)) return -1;
    return write->offset < 0 && offsets_.count(record) == 1 ? offsets_.find(record)->second : write->offset;
  }

  // A subscription that keeps the order has passed a message once it delivers a later one, whatever follows.
  void check_gaps(const std::string& name, const std::vector<const Delivery*>& got, bool from_start,
                  const Doubt& doubt) {
    // A history file says only with `drained` where a subscription began, and never that it was moved.
    if (got.front()->send == 0 || !subscription_knows_one_topic(history_, audit_, name, place_.first)) return;
    std::set<RecordId> seen;
    for (const Delivery* const one : deliveries_to(name, 0, got.back()->seen + 1))
      seen.insert(record_of(*one));
    std::map<History::MessageId, const Delivery*> by_id;  // Each went further than all before it.
    std::map<std::int64_t, const Delivery*> by_offset;
    for (const Delivery* const one : got) {
      if (!by_id.empty() && one->id <= by_id.rbegin()->first) continue;
      by_id.emplace(one->id, one);
      if (const std::int64_t offset = offset_of(record_of(*one)); offset >= 0) by_offset.emplace(offset, one);
    }
    const auto passer_in = [from_start](const auto& furthest, const auto& position) -> const Delivery* {
      const auto next = furthest.upper_bound(position);
      return next == furthest.end() || (next == furthest.begin() && !from_start) ? nullptr : next->second;
    };
    for (const History::Write* const write : writes_.writes_in(place_)) {
      const RecordId record = record_of(*write);
      if (seen.contains(record) || !must_be_delivered(*write)) continue;
      const std::int64_t offset = write->offset >= 0 ? write->offset : offset_of(record);
      if (write->id.first < 0 && offset < 0) continue;
      const Delivery* const passer =
          write->id.first >= 0 ? passer_in(by_id, write->id) : passer_in(by_offset, offset);
      if (passer == nullptr || may_be_removed(record, passer->seen)) continue;
      findings_.add(AnomalyKind::undelivered, scope_of_omission(*write, passer->seen, name),
                    has_got(*passer) + ", and no consumer of '" + name + "' has got '" + write->value +
                        "', which lies before it.",
                    doubt);
    }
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
      // Nothing ties the ids of equal values to their offsets.
      if (write_of(record) == nullptr && writes_.sends_of(place_, record) != nullptr &&
          offsets_.contains(record)) {
        findings_.note_ambiguous(AnomalyKind::inconsistent);
        continue;
      }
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

  // What was on its way may still arrive, and a former owner may still deliver.
  void check_acknowledgements(const std::vector<const Delivery*>& got, const Doubt& doubt) {
    std::map<History::MessageId, History::Moment> confirmed;  // for the first time
    for (const Delivery* const one : got) {
      const auto first = confirmed.find(one->id);
      if (first != confirmed.end() && first->second < one->asked)
        findings_.add(AnomalyKind::undone, scope_of(*one),
                      has_got(*one) + " again, after its acknowledgement had been confirmed.",
                      doubt.or_if(!one->by_owner, kFormerLeader));
      if (one->confirmed != 0 && (first == confirmed.end() || one->confirmed < first->second))
        confirmed[one->id] = one->confirmed;
    }
  }

  // A conflict keeps two consumers from committing the results of one message.
  void check_transactional_acknowledgements(const std::vector<const Delivery*>& got, const Doubt& doubt) {
    std::map<History::MessageId, std::uint32_t> committed;
    for (const Delivery* const one : got) {
      for (const std::uint32_t transaction : one->acknowledged_in) {
        if (transaction == 0 || fate_of(transaction) != Fate::done || one->cumulative) continue;
        if (committed.try_emplace(one->id, transaction).first->second == transaction) continue;
        Scope scope = scope_of(*one);
        scope.at = kEndOfRun;
        findings_.add(AnomalyKind::reprocessed, scope,
                      has_got(*one) + ", and two committed transactions have acknowledged it.", doubt);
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
  void check_compacted_reads(const std::vector<const Delivery*>& got, const Doubt& doubt) {
    for (const History::Compaction* const finished : events_.compactions) {
      const History::Compaction& compaction = *finished;
      std::map<std::string_view, History::MessageId> last;  // by key
      for (const History::Write* const write : writes_.writes_in(place_)) {
        if (!write->key || !has_plain_key(*write) || fate_of(write->transaction) != Fate::done) continue;
        if (write_of(record_of(*write)) == nullptr || may_be_removed(record_of(*write), compaction.ended))
          continue;
        if (write->id.first < 0 || write->id.first >= compaction.horizon) continue;
        History::MessageId& known = last[*write->key];
        known = std::max(known, write->id);
      }
      for (const Delivery* const one : got) {
        const bool is_of_copy = reads_compacted(history_.clients[one->client]) &&
                                compaction.ended < one->asked && one->id.first < compaction.horizon;
        const History::Write* const write = is_of_copy ? write_of(record_of(*one)) : nullptr;
        // Pulsar sees the key of a Kafka record in Base64, so no key that a client sent as text replaces it.
        if (write == nullptr || !has_plain_key(*write)) continue;
        if (write->key && last[*write->key] <= one->id) continue;
        findings_.add(AnomalyKind::uncompacted, scope_of(*one),
                      has_got(*one) + " in a compacted read, although " +
                          (write->key ? "a later message has its key." : "it has no key."),
                      doubt.or_if(!one->by_owner, kFormerLeader));
      }
    }
  }

  // Messages may come again at any time, but for the first time they come in their order, whoever gets them.
  void check_order(const History::Subscription& subscription, const std::vector<const Delivery*>& got,
                   const Doubt& doubt) {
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
                          one->value + "', which lies before it.",
                      doubt);
      }
    }
  }

  void check_completeness(const History::Subscription& subscription, const std::vector<const Delivery*>& got,
                          std::int64_t from_offset, const Doubt& doubt) {
    const std::string& name = subscription.name;
    std::set<RecordId> seen;
    std::map<History::MessageId, History::Moment> reached;  // when it first got further than ever before
    for (const Delivery* const one : got) {
      seen.insert(record_of(*one));
      if (reached.empty() || reached.rbegin()->first < one->id) reached.emplace(one->id, one->seen);
    }
    std::vector<RecordId> missing = find_undelivered_sends(audit_, writes_, removals_, name, place_, got);
    if (const auto end = audit_.acknowledged.find({name, place_}); end != audit_.acknowledged.end()) {
      for (const auto& [record, offset] : offsets_) {
        if (from_offset <= offset && offset < end->second && !seen.contains(record))
          missing.push_back(record);
      }
    }
    for (const RecordId record : missing) {
      if (is_opaque(record)) continue;
      const History::Write* const write = write_of(record);
      const auto passed =
          write == nullptr || write->id.first < 0 ? reached.end() : reached.upper_bound(write->id);
      if (may_miss(subscription, record, passed == reached.end() ? kEndOfRun : passed->second)) continue;
      findings_.add(AnomalyKind::undelivered, {place_, kEndOfRun, name},
                    "The subscription '" + name + "' has no backlog, and none of its consumers has got " +
                        (seen.contains(record) ? "one of the messages '" : "'") + record.text() + "' of " +
                        where_ + ".",
                    doubt);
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
