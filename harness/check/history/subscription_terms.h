// What the consumers of one Pulsar subscription have agreed on by each moment.
#pragma once

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/check/history/history_check.h"

namespace wt::clients {

inline constexpr Doubt kOpenSeek{"a seek without a confirmation can take effect at any later time"};

class SubscriptionTerms {
 public:
  // The subscription must have a consumer in the history.
  SubscriptionTerms(const History& history, const Audit& audit, const std::string& name,
                    const History::Place& place);

  // Returns the weakest terms among the consumers that had begun before that moment.
  History::Subscription at(History::Moment moment) const;
  // Returns the last moment of each of the terms that it has had.
  std::set<History::Moment> ends() const;
  std::size_t consumers_before(History::Moment moment) const;

 private:
  // Each has the terms from its start on.
  std::vector<std::pair<History::Moment, History::Subscription>> consumers_;
};

}  // namespace wt::clients
