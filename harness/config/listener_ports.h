// Turns the configs `listeners` and `advertised.listeners` into the sockets of a session.
#pragma once

#include "harness/session/session.h"
#include "sim/cluster/json_fields.h"

namespace wt::harness {

// Call it once `driver` has the ports of the session's other options. InvalidArgument has a sentence.
Status take_listeners(const SessionOptions& options, const SimulatedCluster& simulated,
                      DriverOptions& driver);

inline constexpr const char* kPulsarIsClosed =
    "Pulsar's ports are closed with --log-kind replicated, because a truncation would give two messages "
    "one id.";

// Returns the fields of the ready line that say where clients connect. None of them is a secret.
cluster::json::object describe_addresses(Session& session);

}  // namespace wt::harness
