// Histories that others have written: what real clients did and saw, at whatever cluster. One JSON object a
// line, in the order in which things happened; docs/scenarios.md has the words.
#pragma once

#include <string_view>

#include "sim/clients/history_check.h"
#include "sim/kernel/status.h"

namespace wt::harness::scenario {

struct WrittenHistory {
  clients::History history;
  clients::Audit audit;
  std::vector<std::uint32_t> read_all;  // clients that say so; the audit has room for one of each isolation
};

// InvalidArgument: "12: what is wrong there".
StatusOr<WrittenHistory> read_history(std::string_view text);
// At most one anomaly of each kind.
std::vector<clients::Anomaly> anomalies_of(const WrittenHistory& written);

}  // namespace wt::harness::scenario
