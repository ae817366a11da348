// The Pulsar and admin ports that each broker has besides its main two.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "sim/kernel/status.h"
#include "sim/network/byte_stream.h"

namespace wt::pulsar {

// The ports are those of the first broker.
struct Listener {
  std::string name;  // It is empty for the ports of brokerServicePort, webServicePort and their TLS settings.
  bool is_web = false;
  bool tls = false;
  std::uint16_t port = 0;             // 0: any free port
  std::string advertised_host;        // empty: that of the main ports
  std::uint16_t advertised_port = 0;  // 0: where it listens

  std::string_view scheme() const;
  // Returns a text such as "https" or "external:pulsar+ssl", which no other listener has.
  std::string id() const;
};

// `is_main_tls` says whether the main ports speak TLS. InvalidArgument has a sentence.
StatusOr<std::vector<Listener>> extra_listeners(const std::map<std::string, std::string>& settings,
                                                bool is_main_tls);

// These services lie above those of Kafka's listeners.
Service service_of(const Listener& listener, std::size_t number);
bool is_web_service(Service service);
bool is_binary_service(Service service);

}  // namespace wt::pulsar
