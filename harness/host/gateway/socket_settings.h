// Where each listener listens and what clients are told, for the driver and for the WebAssembly module's
// host.
#pragma once

#include <cstddef>
#include <cstdint>

#include "harness/host/gateway/driver.h"

namespace wt::harness {

inline ListenerOptions socket_of(const DriverOptions& options, std::size_t index) {
  if (const auto own = options.listeners.find(index); own != options.listeners.end()) return own->second;
  ListenerOptions socket;
  socket.host = options.host;
  socket.advertised_host = options.advertised_host;
  socket.tls = options.tls_by_default;
  if (index < options.ports.size()) socket.port = options.ports[index];
  if (options.advertised_port != 0)
    socket.advertised_port = static_cast<std::uint16_t>(options.advertised_port + index);
  return socket;
}

// `port` is the one on which the socket listens.
inline ListenerAddress advertised_address(const ListenerOptions& socket, const ListenerSpec& listener,
                                          std::uint16_t port) {
  return {listener.name, socket.advertised_host.empty() ? socket.host : socket.advertised_host,
          socket.advertised_port == 0 ? port : socket.advertised_port};
}

}  // namespace wt::harness
