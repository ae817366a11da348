// How a client that the test has not set up itself logs in to the main Kafka listener.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/cluster/security.h"

namespace wt::harness {

struct ClientLogin {
  // It is the first enabled mechanism that takes a password, or else OAUTHBEARER.
  std::string mechanism;
  // These are the names in alphabetical order, wherever they were configured. The list is not empty.
  std::vector<std::string> users;
};

// Returns nothing if that listener has no SASL, or if there is no user. The options must be valid.
std::optional<ClientLogin> client_login(const cluster::SecurityOptions& security);

}  // namespace wt::harness
