#include "sim/clients/delivery_check.h"

#include <algorithm>

namespace wt::clients {
namespace {

using Delivery = History::Delivery;
using Order = History::Subscription::Order;

// One partition.
class DeliveryJudge {
 public:
  DeliveryJudge(const History& history, const Audit& audit, const History::Place& place,
                const std::map<std::int64_t, std::string>& log, std::map<std::string, std::string>& found)
      : history_(history),
        audit_(audit),
        place_(place),
        found_(found),
        where_(place.first + "-" + std::to_string(place.second)) {
    for (const auto& [offset, value] : log) offsets_.emplace(value, offset);
  }

  void run() {
    check_ids();
    // Nobody knows what others have acknowledged, or where they have set a subscription.
    if (audit_.strangers) return;
    std::map<std::string, History::Subscription> subscriptions;  // what all of their consumers agree on
    for (const History::Client& client : history_.clients) {
      if (!client.subscription || client.subscription->topic != place_.first) continue;
      const History::Subscription& own = *client.subscription;
      History::Subscription& agreed = subscriptions.try_emplace(own.name, own).first->second;
      agreed.order = std::min(agreed.order, own.order);
      agreed.from_start = agreed.from_start && own.from_start;
    }
    for (const auto& [name, subscription] : subscriptions) {
      std::vector<const Delivery*> got;
      for (const Delivery& one : history_.deliveries) {
        if (one.place == place_ && history_.clients[one.client].subscription->name == name)
          got.push_back(&one);
      }
      check_acknowledgements(got);
      if (subscription.order != Order::none) check_order(subscription, got);
      if (subscription.from_start) check_completeness(name, got);
    }
  }

 private:
  bool is_thinned() const {
    return audit_.compacted.count(place_.first) != 0 || audit_.log_starts.count(place_) != 0;
  }
  std::string has_got(const Delivery& one) const {
    return "'" + history_.clients[one.client].name + "' has got '" + one.value + "' of " + where_;
  }

  // An id means one message, and ids are in the order of Kafka's offsets.
  void check_ids() {
    std::map<History::MessageId, std::string> values;
    const auto take = [&](const History::MessageId& id, const std::string& value) {
      const std::string& known = values.try_emplace(id, value).first->second;
      if (known == value) return;
      found_.emplace("inconsistent", "Message " + std::to_string(id.second) + " of entry " +
                                         std::to_string(id.first) + " of " + where_ + " is both '" + known +
                                         "' and '" + value + "'.");
    };
    for (const History::Write& write : history_.writes) {
      if (write.place == place_ && write.id.first >= 0) take(write.id, write.value);
    }
    for (const Delivery& one : history_.deliveries) {
      if (one.place == place_) take(one.id, one.value);
    }
    if (audit_.deduplicated.contains(place_.first) && !audit_.strangers) check_duplicates(values);
    // What is there once may be the rest of several copies.
    if (is_thinned()) return;
    auto before = offsets_.end();
    for (const auto& [id, value] : values) {
      if (offsets_.count(value) != 1) continue;
      const auto here = offsets_.find(value);
      if (before != offsets_.end() && here->second <= before->second) {
        found_.emplace("inconsistent", "In " + where_ + " '" + value + "' lies behind '" +
                                           std::string(before->first) +
                                           "' for Pulsar's clients, and not for Kafka's.");
      }
      before = here;
    }
  }

  void check_duplicates(const std::map<History::MessageId, std::string>& values) {
    std::map<std::string_view, int> unmet;  // how often each was sent, and has not been seen yet
    for (const History::Write& write : history_.writes) {
      if (write.place == place_) ++unmet[write.value];
    }
    for (const History::Write& write : history_.writes) {
      if (write.place == place_ && !history_.clients[write.client].publishes) unmet.erase(write.value);
    }
    for (const auto& [id, value] : values) {
      const auto left = unmet.find(value);
      if (left != unmet.end() && --left->second < 0)
        found_.emplace("duplicate", "'" + value + "' is in " + where_ + " once more, in entry " +
                                        std::to_string(id.first) + ".");
    }
  }

  // What was on its way may still arrive, and a former owner may still deliver: neither counts.
  void check_acknowledgements(const std::vector<const Delivery*>& got) {
    std::map<History::MessageId, History::Moment> confirmed;  // for the first time
    for (const Delivery* const one : got) {
      const auto first = confirmed.find(one->id);
      if (first != confirmed.end() && one->by_owner && first->second < one->asked)
        found_.emplace("undone", has_got(*one) + " again, after its acknowledgement had been confirmed.");
      if (one->confirmed != 0 && (first == confirmed.end() || one->confirmed < first->second))
        confirmed[one->id] = one->confirmed;
    }
  }

  // Messages may come again at any time, but for the first time they come in their order, whoever gets them.
  void check_order(const History::Subscription& subscription, const std::vector<const Delivery*>& got) {
    std::set<History::MessageId> seen;
    std::map<std::string, const Delivery*> furthest;  // by key
    if (is_thinned()) return;  // what waits in the queue of one consumer may be gone for the next
    const bool by_key = subscription.order == Order::by_key;
    for (const Delivery* const one : got) {
      if (!seen.insert(one->id).second || (by_key && !one->key)) continue;
      const Delivery*& before = furthest[by_key ? *one->key : std::string()];
      if (before == nullptr || before->id < one->id) {
        before = one;
      } else {
        found_.emplace("overtaken", has_got(*before) + " before any consumer of '" + subscription.name +
                                        "' had got '" + one->value + "', which lies before it.");
      }
    }
  }

  // What a subscription must have delivered.
  std::vector<std::string_view> owed_by(const std::string& name) const {
    std::vector<std::string_view> owed;
    if (const auto end = audit_.acknowledged.find({name, place_}); end != audit_.acknowledged.end()) {
      for (const auto& [value, offset] : offsets_) {
        if (offset < end->second) owed.push_back(value);
      }
    }
    const auto emptied = audit_.emptied.find({name, place_.first});
    if (emptied == audit_.emptied.end() || is_thinned()) return owed;
    for (const History::Write& write : history_.writes) {
      const bool is_there = write.place == place_ && write.fate == Fate::done && write.transaction == 0;
      if (is_there && write.ended < emptied->second) owed.push_back(write.value);
    }
    return owed;
  }

  void check_completeness(const std::string& name, const std::vector<const Delivery*>& got) {
    std::set<std::string_view> seen;
    for (const Delivery* const one : got) seen.insert(one->value);
    for (const std::string_view value : owed_by(name)) {
      if (seen.contains(value)) continue;
      found_.emplace("undelivered", "The subscription '" + name +
                                        "' has no backlog, and none of its consumers has got '" +
                                        std::string(value) + "' of " + where_ + ".");
    }
  }

  const History& history_;
  const Audit& audit_;
  const History::Place& place_;
  std::map<std::string, std::string>& found_;  // the first sentence of each kind
  const std::string where_;
  std::multimap<std::string_view, std::int64_t> offsets_;  // by value
};

}  // namespace

std::vector<Anomaly> check_deliveries(
    const History& history, const Audit& audit,
    const std::map<History::Place, std::map<std::int64_t, std::string>>& committed) {
  std::set<History::Place> places;
  for (const Delivery& one : history.deliveries) places.insert(one.place);
  for (const auto& [which, end] : audit.acknowledged) places.insert(which.second);
  for (const History::Write& write : history.writes) {
    if (write.id.first >= 0 || !audit.emptied.empty()) places.insert(write.place);
  }
  const std::map<std::int64_t, std::string> empty;
  std::map<std::string, std::string> found;
  for (const History::Place& place : places) {
    const auto log = committed.find(place);
    DeliveryJudge(history, audit, place, log == committed.end() ? empty : log->second, found).run();
  }
  std::vector<Anomaly> out;
  out.reserve(found.size());
  for (const auto& [kind, what] : found) out.push_back({kind, what});
  return out;
}

}  // namespace wt::clients
