#include "sim/kernel/observer.h"

namespace wt {

void Observation::subscribe(events::Id id) {
  all_.by_event_[static_cast<std::size_t>(id)].push_back(&observer_);
}

Observation::~Observation() {
  for (std::vector<Observer*>& observers : all_.by_event_) std::erase(observers, &observer_);
  all_.request_followers_ -= follows_requests_ ? 1 : 0;
}

}  // namespace wt
