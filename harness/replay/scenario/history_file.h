// Histories that others have written: what real clients did and saw, at whatever cluster. One JSON object a
// line, in the order in which things happened; docs/reference/history-checker.md lists the events.
#pragma once

#include <istream>

#include "harness/check/history/history_check.h"
#include "sim/kernel/status.h"

namespace wt::harness::scenario {

struct WrittenHistory {
  clients::History history;
  clients::Audit audit;
  std::vector<std::uint32_t> read_all;  // clients that say so; the audit has room for one of each isolation
  // How many records were sent. In `history`, one whose partition is unknown stands wherever it may matter.
  std::size_t sends = 0;
  std::set<clients::AnomalyKind> ambiguous;  // Equal values have kept the reader from matching some events.
  // With interop=kop, these have written in transactions, and no event tells in which protocol.
  std::set<std::uint32_t> unknown_producers;
};

// The newest format that this release reads. A history without a `format_version` has format 1.
inline constexpr int kHistoryFormat = 1;

// InvalidArgument: "12: what is wrong there".
StatusOr<WrittenHistory> read_history(std::istream& input);
// At most one anomaly of each kind. `ambiguous` gets the kinds that equal values without a position may hide,
// and those that depend on the protocol of an unknown producer.
std::vector<clients::Anomaly> anomalies_of(const WrittenHistory& written,
                                           std::set<clients::AnomalyKind>* ambiguous = nullptr);

}  // namespace wt::harness::scenario
