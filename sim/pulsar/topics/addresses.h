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
std::optional<std::string> http_url(Topics& topics, controller::BrokerId broker, bool tls);
// "pulsar://host:port" or "pulsar+ssl://host:port"
std::optional<std::string> pulsar_url(Topics& topics, controller::BrokerId broker, bool tls);

}  // namespace wt::pulsar
