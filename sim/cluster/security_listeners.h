// The Kafka listeners of every broker, as `listeners` and the configs that go with it describe them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/cluster/security.h"

namespace wt::cluster {

// The ports are those of the first broker. The other brokers take the next ones.
struct ListenerConfig {
  std::string name;
  SecurityProtocol protocol = SecurityProtocol::plaintext;
  std::string host;                   // empty: the address that the cluster listens on
  std::uint16_t port = 0;             // 0: any free port
  std::string advertised_host;        // empty: where it listens
  std::uint16_t advertised_port = 0;  // 0: where it listens
};

bool is_loopback_host(std::string_view host);
// Returns whether the host is a name other than localhost, such as that of a container.
bool is_foreign_name(std::string_view host);

// Returns at least one listener, and none of the controller's. The first is the main listener, which is the
// first one with the cluster's security protocol if that is not PLAINTEXT. InvalidArgument has a sentence.
StatusOr<std::vector<ListenerConfig>> listeners_of(const SecurityOptions& options);

}  // namespace wt::cluster
