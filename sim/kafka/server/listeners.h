// A broker's Kafka listeners. Listener 0 is the main one, and a client is told the addresses of the listener
// through which it has connected.
#pragma once

#include <cstddef>
#include <string>

#include "sim/kafka/server/context.h"

namespace wt::kafka {

// The services below this one are Kafka's main listener and the ports of other protocols.
inline constexpr std::size_t kFirstExtraService = 32;

constexpr Service service_of_listener(std::size_t listener) {
  return listener == 0 ? Service::kafka : static_cast<Service>(kFirstExtraService + listener - 1);
}

// Returns the name under which brokers register a listener other than the main one.
inline std::string endpoint_name(std::size_t listener) {
  return "kafka:" + std::to_string(listener);
}

// Handlers respond with the addresses of the main listener. This replaces them with those of the client's.
void use_own_listener(const RequestContext& context, AnyMessage& response);

}  // namespace wt::kafka
