// A history file knows a record by its value. Where several sends have one value, each of them must still
// have a position of its own, and a record of its own in the log.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/check/history/history_removals.h"

namespace wt::clients {

// Returns the sends that a subscription has not got, although a history file has declared it drained. Among
// equal values, a send needs a delivery with its id, or else one with an id that no other send has.
std::vector<RecordId> find_undelivered_sends(const Audit& audit, const WriteIndex& writes,
                                             const Removals& removals, const std::string& name,
                                             const History::Place& place,
                                             const std::vector<const History::Delivery*>& got);

// `logs` has the records that the reader of the whole log has found, by their offsets.
void check_equal_values(const History& history, const Audit& audit, const WriteIndex& writes,
                        const Removals& removals,
                        const std::map<History::Place, std::map<std::int64_t, RecordId>>& logs,
                        Findings& findings);

}  // namespace wt::clients
