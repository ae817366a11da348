// Turns a session's ports and addresses, and the configs `listeners` and `advertised.listeners`, into
// sockets.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/host/config/session_options.h"

namespace wt::harness {

// The status is InvalidArgument with a sentence.
Status take_sockets(const SessionOptions& options, SimulatedCluster& simulated, DriverOptions& driver);

// Returns a sentence for each listener that clients may be unable to use. Such configs can be right, as
// behind a proxy, so these are not among the cluster's warnings, which fail a strict run.
std::vector<std::string> listener_notes(const SessionOptions& options, const SimulatedCluster& simulated,
                                        const DriverOptions& driver);

// Returns the options with the names that a generated certificate needs, or nothing if no socket has TLS.
std::optional<TlsOptions> tls_of(const SessionOptions& options, const DriverOptions& driver);

}  // namespace wt::harness
