// Where clients reach a broker, by the names of the listeners under which brokers tell each other their
// addresses.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sim/controller/image.h"
#include "sim/network/byte_stream.h"

namespace wt::pulsar {

class Topics;

inline constexpr std::string_view kPulsarListener = "PULSAR";
inline constexpr std::string_view kHttpListener = "HTTP";

// What administrators are shown of a connection. The real port is not the simulation's to know: this one is
// as good, and the same in every replay.
std::string client_address(ConnectionId connection);
// "host:port" of the broker's HTTP port, by which administrators know it. Nothing for a broker without one.
std::optional<std::string> http_address(Topics& topics, controller::BrokerId broker);
// The same with "http://" or "https://".
std::optional<std::string> http_url(Topics& topics, controller::BrokerId broker, bool tls,
                                    std::string_view listener = {});
// "pulsar://host:port" or "pulsar+ssl://host:port". Without a name, `internalListenerName` applies.
std::optional<std::string> pulsar_url(Topics& topics, controller::BrokerId broker, bool tls,
                                      std::string_view listener = {});

struct BrokerUrls {
  std::optional<std::string> plain;
  std::optional<std::string> tls;

  bool empty() const { return !plain && !tls; }
};
// Returns what a lookup through that listener finds.
BrokerUrls lookup_urls(Topics& topics, controller::BrokerId broker, std::string_view listener);

// Returns the subject of the certificate that the client has shown, or an empty text.
std::string_view certificate_subject(const Topics& topics, ConnectionId connection);

}  // namespace wt::pulsar
