// Turns a recording into a history by replaying it.
#pragma once

#include <functional>
#include <string>

#include "harness/check/traffic/history.h"
#include "harness/core/journal/reader.h"

namespace wt::harness::traffic {

class Taps;
// It gets the name of each command just before that is replayed.
using CommandWatcher = std::function<void(const std::string& name, Taps& taps)>;

// A recording that is still being written gives the history so far. Taps explains `planned_rules`.
StatusOr<History> read_history(const JournalReader& journal, std::size_t planned_rules = 0,
                               const CommandWatcher& on_command = nullptr);

// Adds what the agent of that cluster has logged about processes, one JSON object per line.
void add_processes(const std::string& log, History& history);

}  // namespace wt::harness::traffic
