#include "sim/pulsar/topics/addresses.h"

#include "sim/pulsar/policies/listeners.h"
#include "sim/pulsar/topics/topics.h"

namespace wt::pulsar {
namespace {

std::optional<std::string> address_of(Topics& topics, controller::BrokerId broker, const Listener& listener) {
  const TopicsOptions& options = topics.options();
  const controller::Endpoint* endpoint =
      topics.broker().image().endpoint(broker, listener.is_web ? kHttpListener : kPulsarListener);
  if (endpoint == nullptr) return std::nullopt;
  if (!listener.name.empty() || listener.tls != options.is_main_tls) {
    const auto extra = options.extra_endpoints.find({broker, listener.id()});
    if (extra == options.extra_endpoints.end()) return std::nullopt;
    endpoint = &extra->second;
  }
  return endpoint->host + ":" + std::to_string(options.continuation->port_for(endpoint->port));
}

std::optional<std::string> url(Topics& topics, controller::BrokerId broker, const Listener& listener) {
  const std::optional<std::string> address = address_of(topics, broker, listener);
  if (!address) return std::nullopt;
  return std::string(listener.scheme()) + "://" + *address;
}

}  // namespace

std::string client_address(ConnectionId connection) {
  constexpr std::uint64_t kFirst = 20'000;
  constexpr std::uint64_t kCount = 40'000;
  return "/127.0.0.1:" + std::to_string(kFirst + connection % kCount);
}

std::optional<std::string> http_address(Topics& topics, controller::BrokerId broker) {
  return address_of(topics, broker, {.is_web = true, .tls = topics.options().is_main_tls});
}

std::optional<std::string> http_url(Topics& topics, controller::BrokerId broker, bool tls,
                                    std::string_view listener) {
  return url(topics, broker, {.name = std::string(listener), .is_web = true, .tls = tls});
}

std::optional<std::string> pulsar_url(Topics& topics, controller::BrokerId broker, bool tls,
                                      std::string_view listener) {
  if (!listener.empty()) return url(topics, broker, {.name = std::string(listener), .tls = tls});
  const std::string name(topics.settings().text("internalListenerName"));
  const std::optional<std::string> internal = url(topics, broker, {.name = name, .tls = tls});
  return internal ? internal : url(topics, broker, {.tls = tls});
}

BrokerUrls lookup_urls(Topics& topics, controller::BrokerId broker, std::string_view listener) {
  return {pulsar_url(topics, broker, false, listener), pulsar_url(topics, broker, true, listener)};
}

std::string_view certificate_subject(const Topics& topics, ConnectionId connection) {
  const auto* const subjects = topics.options().certificate_subjects;
  if (subjects == nullptr) return {};
  const auto found = subjects->find(connection);
  return found == subjects->end() ? std::string_view() : found->second;
}

}  // namespace wt::pulsar
