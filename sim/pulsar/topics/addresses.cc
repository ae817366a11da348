#include "sim/pulsar/topics/addresses.h"

#include "sim/pulsar/topics/topics.h"

namespace wt::pulsar {
namespace {

std::optional<std::string> url(Topics& topics, controller::BrokerId broker, std::string_view listener,
                               std::string_view scheme) {
  const controller::Endpoint* endpoint = topics.broker().image().endpoint(broker, listener);
  if (endpoint == nullptr) return std::nullopt;
  return std::string(scheme) + endpoint->host + ":" +
         std::to_string(topics.options().continuation->port_for(endpoint->port));
}

}  // namespace

std::string client_address(ConnectionId connection) {
  constexpr std::uint64_t kFirst = 20'000;
  constexpr std::uint64_t kCount = 40'000;
  return "/127.0.0.1:" + std::to_string(kFirst + connection % kCount);
}

std::optional<std::string> http_address(Topics& topics, controller::BrokerId broker) {
  return url(topics, broker, kHttpListener, "");
}

std::optional<std::string> http_url(Topics& topics, controller::BrokerId broker, bool tls) {
  return url(topics, broker, kHttpListener, tls ? "https://" : "http://");
}

std::optional<std::string> pulsar_url(Topics& topics, controller::BrokerId broker, bool tls) {
  return url(topics, broker, kPulsarListener, tls ? "pulsar+ssl://" : "pulsar://");
}

}  // namespace wt::pulsar
