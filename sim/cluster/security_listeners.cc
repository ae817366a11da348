#include "sim/cluster/security_listeners.h"

#include <algorithm>
#include <charconv>
#include <string_view>

#include "absl/strings/ascii.h"
#include "sim/config/resolver.h"
#include "sim/config/rows.h"

namespace wt::cluster {
namespace {

constexpr std::size_t kMaxListeners = 16;
constexpr std::string_view kAllAddresses = "0.0.0.0";

Status bad_listener(const std::string& message) {
  return make_status(StatusCode::kInvalidArgument, message);
}

std::string upper(std::string_view text) {
  return absl::AsciiStrToUpper(std::string(text));
}

StatusOr<ListenerConfig> parse_address(const std::string& key, const std::string& text) {
  Status malformed =
      bad_listener("'" + key + "': '" + text + "' is not NAME://HOST:PORT with a name or an IPv4 address.");
  const std::size_t slashes = text.find("://");
  const std::size_t colon = text.rfind(':');
  if (slashes == 0 || slashes == std::string::npos || colon == slashes) return malformed;
  ListenerConfig listener;
  listener.name = upper(text.substr(0, slashes));
  listener.host = text.substr(slashes + 3, colon - slashes - 3);
  const auto [end, error] =
      std::from_chars(text.data() + colon + 1, text.data() + text.size(), listener.port);
  const auto is_plain = [](char c) { return absl::ascii_isalnum(c) || c == '.' || c == '-' || c == '_'; };
  if (error != std::errc() || end != text.data() + text.size() ||
      !std::ranges::all_of(listener.name + listener.host, is_plain))
    return malformed;
  return listener;
}

// It leaves out the listeners of the controller, which no client connects to.
StatusOr<std::vector<ListenerConfig>> parse_addresses(const SecurityOptions& options,
                                                      const config::Def& def) {
  const config::Resolver configs(options.configs);
  std::vector<ListenerConfig> listeners;
  // Kafka's default for `listeners` has a fixed port, so only a value that is set counts.
  const std::optional<config::Origin> line = configs.find(def);
  if (!line) return listeners;
  const std::string key(def.name);
  const std::optional<config::Origin> names = configs.find(config::broker::kControllerListenerNames);
  const std::vector<std::string> controllers = split_config(upper(names ? names->value : "CONTROLLER"), ',');
  for (const std::string& text : split_config(line->value, ',')) {
    StatusOr<ListenerConfig> listener = parse_address(key, text);
    if (!listener.ok()) return listener.status();
    if (std::ranges::find(controllers, listener->name) != controllers.end()) continue;
    if (std::ranges::find(listeners, listener->name, &ListenerConfig::name) != listeners.end())
      return bad_listener("'" + key + "' has two listeners with the name " + listener->name + ".");
    if (listeners.size() == kMaxListeners)
      return bad_listener("'" + key + "' may have at most 16 listeners.");
    listeners.push_back(std::move(*listener));
  }
  return listeners;
}

StatusOr<SecurityProtocol> protocol_of(const SecurityOptions& options, const std::string& name) {
  const std::optional<config::Origin> map =
      config::Resolver(options.configs).find(config::broker::kListenerSecurityProtocolMap);
  for (const std::string& pair : split_config(upper(map ? map->value : ""), ',')) {
    const std::vector<std::string> sides = split_config(pair, ':');
    if (sides.size() != 2)
      return bad_listener("'listener.security.protocol.map': '" + pair + "' is not NAME:PROTOCOL.");
    if (sides.front() == name) return protocol_from_name(sides.back());
  }
  StatusOr<SecurityProtocol> own = protocol_from_name(name);
  if (own.ok()) return own;
  return bad_listener("The listener " + name +
                      " has no security protocol. Add it to 'listener.security.protocol.map', as in " + name +
                      ":PLAINTEXT.");
}

Status take_advertised(const SecurityOptions& options, std::vector<ListenerConfig>& listeners) {
  const StatusOr<std::vector<ListenerConfig>> advertised =
      parse_addresses(options, config::broker::kAdvertisedListeners);
  if (!advertised.ok()) return advertised.status();
  // As in the images of Apache and Confluent, the advertised listeners are the default.
  if (listeners.empty()) {
    for (const ListenerConfig& address : *advertised) listeners.emplace_back().name = address.name;
  }
  for (const ListenerConfig& address : *advertised) {
    const auto listener = std::ranges::find(listeners, address.name, &ListenerConfig::name);
    if (listener == listeners.end())
      return bad_listener("'advertised.listeners' names the listener " + address.name +
                          ", which 'listeners' does not have.");
    if (address.host == kAllAddresses)
      return bad_listener("'advertised.listeners' cannot use 0.0.0.0, because no client can connect to it.");
    listener->advertised_host = address.host;
    listener->advertised_port = address.port;
  }
  return ok_status();
}

}  // namespace

bool is_loopback_host(std::string_view host) {
  return host == "localhost" || host.starts_with("127.");
}

bool is_foreign_name(std::string_view host) {
  return host != "localhost" && host.find_first_not_of("0123456789.") != std::string_view::npos;
}

StatusOr<std::vector<ListenerConfig>> listeners_of(const SecurityOptions& options) {
  StatusOr<std::vector<ListenerConfig>> parsed = parse_addresses(options, config::broker::kListeners);
  if (!parsed.ok()) return parsed;
  std::vector<ListenerConfig>& listeners = *parsed;
  const std::string protocol_text(protocol_name(options.protocol));
  if (listeners.empty() && options.configs.contains(config::broker::kListeners.name))
    return bad_listener("'listeners' has no listener for clients.");
  const bool is_for_container =
      listeners.empty() || std::ranges::any_of(listeners, is_foreign_name, &ListenerConfig::host);
  if (Status taken = take_advertised(options, listeners); !taken.ok()) return taken;
  if (listeners.empty()) listeners.emplace_back().name = protocol_text;
  // Such configs mostly begin with a listener that only other containers can reach.
  if (is_for_container)
    std::ranges::stable_partition(listeners, is_loopback_host, &ListenerConfig::advertised_host);
  for (ListenerConfig& listener : listeners) {
    const StatusOr<SecurityProtocol> protocol = protocol_of(options, listener.name);
    if (!protocol.ok()) return protocol.status();
    listener.protocol = *protocol;
  }
  if (options.protocol == SecurityProtocol::plaintext) return parsed;
  const auto main = std::ranges::find(listeners, options.protocol, &ListenerConfig::protocol);
  if (main == listeners.end())
    return bad_listener("The security protocol is " + protocol_text +
                        ", but 'listeners' has no listener with it.");
  std::rotate(listeners.begin(), main, main + 1);
  return parsed;
}

}  // namespace wt::cluster
