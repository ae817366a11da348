#include "sim/pulsar/policies/listeners.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "sim/config/values.h"
#include "sim/network/http_server.h"

namespace wt::pulsar {
namespace {

constexpr std::size_t kMostExtraListeners = 16;
constexpr std::size_t kFirstBinaryService = 64;
constexpr std::size_t kFirstWebService = kFirstBinaryService + kMostExtraListeners;

Status bad_listeners(const std::string& message) {
  return make_status(StatusCode::kInvalidArgument, message);
}

std::optional<std::uint16_t> parse_port(std::string_view text) {
  const std::optional<std::int64_t> port = config::parse_whole(text);
  if (!port || *port < 0 || *port > UINT16_MAX) return std::nullopt;
  return static_cast<std::uint16_t>(*port);
}

// Reads NAME:SCHEME://HOST:PORT as an advertised address.
std::optional<Listener> parse_listener(const std::string& text) {
  const std::size_t name_end = text.find(':');
  const std::size_t slashes = text.find("://");
  const std::size_t colon = text.rfind(':');
  if (name_end == 0 || slashes == std::string::npos || name_end == slashes || colon == slashes)
    return std::nullopt;
  const std::string scheme = text.substr(name_end + 1, slashes - name_end - 1);
  const std::optional<std::uint16_t> port = parse_port(text.substr(colon + 1));
  Listener listener;
  listener.name = text.substr(0, name_end);
  listener.is_web = scheme.starts_with("http");
  listener.tls = scheme == "https" || scheme == "pulsar+ssl";
  if (!port || scheme != listener.scheme()) return std::nullopt;
  listener.advertised_host = text.substr(slashes + 3, colon - slashes - 3);
  listener.advertised_port = *port;
  return listener;
}

Status add_named_listeners(const std::string& setting, const std::string& value, std::vector<Listener>& all) {
  for (const std::string& text : config::split_list(value)) {
    const std::optional<Listener> given = parse_listener(text);
    if (!given)
      return bad_listeners("'" + setting + "': '" + text +
                           "' is not NAME:SCHEME://HOST:PORT with pulsar, pulsar+ssl, http or https.");
    auto listener = std::ranges::find(all, given->id(), &Listener::id);
    if (listener == all.end()) listener = all.insert(listener, {given->name, given->is_web, given->tls});
    if (all.size() > kMostExtraListeners)
      return bad_listeners("Pulsar may have at most 16 further listeners.");
    if (setting == "bindAddresses") {
      listener->port = given->advertised_port;
    } else {
      *listener = *given;
    }
  }
  return ok_status();
}

}  // namespace

std::string_view Listener::scheme() const {
  if (is_web) return tls ? "https" : "http";
  return tls ? "pulsar+ssl" : "pulsar";
}

std::string Listener::id() const {
  return (name.empty() ? name : name + ":") + std::string(scheme());
}

StatusOr<std::vector<Listener>> extra_listeners(const std::map<std::string, std::string>& settings,
                                                bool is_main_tls) {
  std::vector<Listener> all;
  for (const bool is_web : {false, true}) {
    const std::string plain = is_web ? "webServicePort" : "brokerServicePort";
    const auto other = settings.find(is_main_tls ? plain : plain + "Tls");
    // Every stock broker.conf has the plain ports, which alone must not open a cluster with TLS.
    if (other == settings.end() || !settings.contains(plain + "Tls")) continue;
    const std::optional<std::uint16_t> port = parse_port(other->second);
    if (!port) return bad_listeners("'" + other->first + "' must be between 0 and 65535.");
    all.push_back({"", is_web, !is_main_tls, *port});
  }
  for (const char* const setting : {"advertisedListeners", "bindAddresses"}) {
    const auto found = settings.find(setting);
    if (found == settings.end()) continue;
    if (Status added = add_named_listeners(setting, found->second, all); !added.ok()) return added;
  }
  return all;
}

Service service_of(const Listener& listener, std::size_t number) {
  return static_cast<Service>((listener.is_web ? kFirstWebService : kFirstBinaryService) + number);
}

bool is_web_service(Service service) {
  return service == kHttpService || static_cast<std::size_t>(service) >= kFirstWebService;
}

bool is_binary_service(Service service) {
  return service == Service::pulsar ||
         (static_cast<std::size_t>(service) >= kFirstBinaryService && !is_web_service(service));
}

}  // namespace wt::pulsar
