// Turns a recording into a history by replaying it.
#pragma once

#include <string>

#include "harness/explore/history.h"
#include "harness/journal/reader.h"

namespace wt::harness::explore {

// A recording that is still being written gives the history so far.
StatusOr<History> read_history(const JournalReader& journal);

// Adds what the agent of that cluster has logged about processes, one JSON object per line.
void add_processes(const std::string& log, History& history);

}  // namespace wt::harness::explore
