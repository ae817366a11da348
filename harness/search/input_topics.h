// When the records of each input topic may arrive.
#pragma once

#include <set>
#include <string>

#include "harness/search/player.h"

namespace wt::harness::search {

std::set<std::string> topics_with_loaded_deliveries(const History& history);

// Returns the topics whose consumers may have begun after the loaded records.
std::set<std::string> skipped_topics(const History& history);

// Returns the inputs that may arrive late. A topic that the service reads without a group beside one that it
// reads in a group is a table, which must be complete at the start.
std::set<std::string> streamed_topics(const Baseline& baseline);

// Returns those of them whose records may also arrive while the services work on the others. A topic that a
// service has read to its end before it asks for its other input is a table too.
std::set<std::string> flowing_topics(const Baseline& baseline);

// Returns the number of records in the largest flowing topic, or of the calls that may write if those are
// more.
std::size_t count_inputs(const Baseline& baseline);

}  // namespace wt::harness::search
