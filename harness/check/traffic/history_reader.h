// Turns a recording into a history by replaying it.
#pragma once

#include <string>

#include "harness/check/traffic/history.h"
#include "harness/core/journal/reader.h"

namespace wt::harness::traffic {

// A recording that is still being written gives the history so far. Taps explains `planned_rules`.
StatusOr<History> read_history(const JournalReader& journal, std::size_t planned_rules = 0);

// Adds what the agent of that cluster has logged about processes, one JSON object per line.
void add_processes(const std::string& log, History& history);

}  // namespace wt::harness::traffic
