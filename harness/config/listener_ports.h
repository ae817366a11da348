// Turns the configs `listeners` and `advertised.listeners` into the sockets of a session.
#pragma once

#include "harness/config/session_options.h"

namespace wt::harness {

// Call it once `driver` has the ports of the session's other options. InvalidArgument has a sentence.
Status take_listeners(const SessionOptions& options, SimulatedCluster& simulated, DriverOptions& driver);

}  // namespace wt::harness
