#include "sim/clients/request_traits.h"

#include <algorithm>

#include "sim/kernel/lookup_map.h"

namespace wt::requests {

// The oracle asks this for each request of each run, again and again.
const Traits& traits_of(std::string_view name) {
  using Index = LookupMap<std::string_view, const Traits*>;
  static const Index* const kByName = [] {
    auto* const index = new Index;
    for (const Row& one : kKafkaRows) index->insert(one.name, &one.traits);
    for (const Row& one : kPulsarRows) index->insert(one.name, &one.traits);
    return index;
  }();
  const Traits* const* const found = kByName->find(name);
  return found == nullptr ? kUnknown : **found;
}

const Traits& traits_of(pulsar::CommandType command) {
  const auto found = std::ranges::find(kPulsarRows, static_cast<std::int32_t>(command), &Row::number);
  return found == kPulsarRows.end() ? kUnknown : found->traits;
}

}  // namespace wt::requests
