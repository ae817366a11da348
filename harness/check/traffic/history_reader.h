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

// A recording that is still being written gives the history so far.
StatusOr<History> read_history(const JournalReader& journal, const CommandWatcher& on_command = nullptr);

}  // namespace wt::harness::traffic
