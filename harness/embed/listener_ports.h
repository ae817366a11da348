// Turns the configs `listeners` and `advertised.listeners` into the sockets of a session.
#pragma once

#include "harness/embed/session.h"
#include "sim/cluster/json_fields.h"

namespace wt::harness {

// Call it once `driver` has the ports of the session's other options. InvalidArgument has a sentence.
Status take_listeners(const SessionOptions& options, const SimulatedCluster& simulated,
                      DriverOptions& driver);

// Adds `security_protocol`, `listeners` and `oauth_token_url` to the ready line, as far as they apply.
void describe_listeners(Session& session, cluster::json::object& out);

}  // namespace wt::harness
