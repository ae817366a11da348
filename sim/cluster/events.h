// The events of control commands and dumps. See sim/kernel/observer.h.
#pragma once

#include <cstdint>

#include "sim/kernel/events.h"

namespace wt::cluster::commands {
struct Command;
}

namespace wt::events {

// A command that changes something is about to run.
struct CommandStart {
  const cluster::commands::Command& command;
};

// A command that took time has its response.
struct OperationEnd {
  std::uint64_t operation = 0;
};

// A dump for a restart fixes the instant that it shows.
struct SaveStart {};

}  // namespace wt::events
