// Keeps a cluster from starting with less protection than its settings ask for.
#pragma once

#include <string>

#include "harness/host/config/session_options.h"

namespace wt::harness {

// Reads the key stores, and refuses a security setting that cannot be applied. An error is a sentence.
Status settle_security(SessionOptions& options);

// The control API needs no login. On a secured cluster it therefore stays on loopback, unless its port is
// asked for.
std::string control_host(const SessionOptions& options, bool is_port_asked_for);

}  // namespace wt::harness
