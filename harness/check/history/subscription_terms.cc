#include "harness/check/history/subscription_terms.h"

#include <algorithm>

namespace wt::clients {

SubscriptionTerms::SubscriptionTerms(const History& history, const Audit& audit, const std::string& name,
                                     const History::Place& place) {
  const auto is_member = [&](std::uint32_t client) {
    const std::optional<History::Subscription>& own = history.clients[client].subscription;
    return own && own->name == name && own->topic == place.first;
  };
  const auto is_its = [&](const auto& one) { return one.place == place && is_member(one.client); };
  const auto first = std::ranges::find_if(history.deliveries, is_its);
  // An initial position counts only until the subscription exists, or after it may have been deleted.
  const auto may_create_it = [&](History::Moment start) {
    return first == history.deliveries.end() || start < first->seen ||
           std::ranges::any_of(history.seeks, is_its);
  };
  for (std::uint32_t number = 0; number < history.clients.size(); ++number) {
    if (is_member(number))
      consumers_.emplace_back(audit.start_of(number),
                              history.clients[number].subscription.value_or(History::Subscription()));
  }
  std::ranges::stable_sort(consumers_, {}, [](const auto& one) { return one.first; });
  for (std::size_t i = 1; i < consumers_.size(); ++i) {
    const History::Subscription& before = consumers_[i - 1].second;
    auto& [start, terms] = consumers_[i];
    terms.order = std::min(terms.order, before.order);
    terms.from_start = before.from_start && (terms.from_start || !may_create_it(start));
    terms.compacted = terms.compacted || before.compacted;
  }
}

std::size_t SubscriptionTerms::consumers_before(History::Moment moment) const {
  return static_cast<std::size_t>(
      std::ranges::count_if(consumers_, [moment](const auto& one) { return one.first < moment; }));
}

History::Subscription SubscriptionTerms::at(History::Moment moment) const {
  return consumers_[std::max<std::size_t>(consumers_before(moment), 1) - 1].second;
}

std::set<History::Moment> SubscriptionTerms::ends() const {
  std::set<History::Moment> ends{kEndOfRun};
  for (std::size_t i = 1; i < consumers_.size(); ++i) {
    const History::Subscription& before = consumers_[i - 1].second;
    const auto& [start, terms] = consumers_[i];
    if (terms.order != before.order || terms.compacted != before.compacted) ends.insert(start);
  }
  return ends;
}

}  // namespace wt::clients
