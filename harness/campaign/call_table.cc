#include "harness/campaign/call_table.h"

#include <map>

namespace wt::harness::calls {

faults::Fault call_fault(faults::Kind outage, const CallRow& row) {
  std::string stem(faults::row_of(outage).name);
  stem.append(" ").append(row.client).append("::").append(row.function);
  return {.kind = outage, .stem = std::move(stem)};
}

std::optional<faults::Fault> find_call_fault(std::string_view name) {
  static const auto kKindsByName = [] {
    std::map<std::string, faults::Kind, std::less<>> kinds;
    for (const CallRow& row : kCalls) {
      for (const faults::Kind outage : kOutages) {
        if (can_have(row, outage)) kinds.emplace(call_fault(outage, row).stem, outage);
      }
    }
    return kinds;
  }();
  const auto found = kKindsByName.find(name);
  if (found == kKindsByName.end()) return std::nullopt;
  return faults::Fault{.kind = found->second, .stem = found->first};
}

}  // namespace wt::harness::calls
