#include "harness/host/config/listener_ports.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/simulation/controller_listeners.h"
#include "harness/host/gateway/socket_settings.h"
#include "sim/cluster/controller_ports.h"
#include "sim/cluster/security_listeners.h"
#include "sim/cluster/security_tokens.h"
#include "sim/config/rows.h"

namespace wt::harness {
namespace {

Status bad_port(const std::string& message) {
  return make_status(StatusCode::kInvalidArgument, message);
}

std::uint16_t port_of_broker(std::uint16_t first, std::size_t broker) {
  return static_cast<std::uint16_t>(first == 0 ? 0 : first + broker);
}

Status take_hosts(const cluster::ListenerConfig& listener, const DriverOptions& driver,
                  ListenerOptions& socket) {
  socket.host =
      listener.host.empty() || cluster::is_foreign_name(listener.host) ? driver.host : listener.host;
  if (socket.host == "localhost") socket.host = "127.0.0.1";
  socket.advertised_host =
      listener.advertised_host.empty() ? driver.advertised_host : listener.advertised_host;
  if (socket.advertised_host.empty())
    socket.advertised_host = listener.host.empty() ? socket.host : listener.host;
  if (socket.advertised_host != "0.0.0.0") return ok_status();
  return bad_port("The listener " + listener.name +
                  " listens on all addresses, so 'advertised.listeners' must name a host for it.");
}

// The controllers have the hosts and the protocol of the main listener.
Status take_controller_ports(const SessionOptions& options, const SimulatedCluster& simulated,
                             DriverOptions& driver) {
  const std::optional<std::uint16_t> first = cluster::first_controller_port(options.cluster);
  if (!first) return ok_status();
  const auto controllers = static_cast<std::size_t>(options.cluster.controllers);
  if (*first + controllers - 1 > UINT16_MAX)
    return bad_port("There are not enough ports above that of the first controller for all controllers.");
  for (std::size_t i = 0; i < controllers; ++i) {
    ListenerOptions socket = driver.listeners.at(simulated.kafka_listener(0, 0));
    socket.port = port_of_broker(*first, i);
    socket.advertised_port = 0;
    driver.listeners[first_controller_listener(simulated) + i] = std::move(socket);
  }
  return ok_status();
}

// The brokers have advertised these addresses already. Where they listen is for the user to say, not for a
// file.
void take_recorded_listeners(const SessionOptions& options, SimulatedCluster& simulated,
                             DriverOptions& driver) {
  const std::vector<ListenerAddress>& recorded = options.resumed->listeners;
  const std::vector<ListenerSpec> listeners = simulated.listeners();
  for (std::size_t index = 0; index < listeners.size(); ++index) {
    ListenerOptions& socket = driver.listeners[index];
    socket.host = driver.host;
    socket.tls = options.cluster.security.tls();
    const auto address = std::ranges::find(recorded, listeners[index].name, &ListenerAddress::name);
    socket.advertised_host = address == recorded.end() ? recorded.front().host : address->host;
    socket.port = index < driver.ports.size() ? driver.ports[index] : std::uint16_t{0};
    socket.may_move = socket.port == 0 && address != recorded.end();
    if (socket.may_move) socket.port = address->port;
  }
  const std::vector<cluster::ListenerConfig> configs =
      cluster::listeners_of(options.cluster.security).value();
  for (std::size_t number = 0; number < configs.size(); ++number) {
    for (std::size_t broker = 0; broker < static_cast<std::size_t>(options.cluster.brokers); ++broker)
      driver.listeners[simulated.kafka_listener(number, broker)].tls =
          cluster::uses_tls(configs[number].protocol);
  }
  const std::vector<pulsar::Listener>& of_pulsar = simulated.pulsar_listeners();
  for (std::size_t number = 0; number < of_pulsar.size(); ++number) {
    for (std::size_t broker = 0; broker < static_cast<std::size_t>(options.cluster.brokers); ++broker)
      driver.listeners[simulated.pulsar_listener(number, broker)].tls = of_pulsar[number].tls;
  }
}

// A host is a name, or an address with four numbers.
bool is_host(const std::string& text) {
  return !text.empty() && text.find_first_not_of(
                              "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
                              "0123456789.-_") == std::string::npos;
}

Status take_addresses(const SessionOptions& options, DriverOptions& driver) {
  driver.host = options.listen;
  const std::string& told = options.advertise;
  if (told.empty()) {
    const bool has_advertised = options.resumed && !options.resumed->listeners.empty();
    if (options.listen != "0.0.0.0" || has_advertised) return ok_status();
    return make_status(StatusCode::kInvalidArgument,
                       "Listening on all addresses needs an advertised address (--advertise).");
  }
  const std::size_t colon = std::min(told.rfind(':'), told.size());
  driver.advertised_host = told.substr(0, colon);
  if (!is_host(driver.advertised_host))
    return make_status(StatusCode::kInvalidArgument,
                       "'" + told + "' is not a HOST or HOST:PORT: write a name or an IPv4 address.");
  if (colon == told.size()) return ok_status();
  int port = 0;
  const auto [end, error] = std::from_chars(told.data() + colon + 1, told.data() + told.size(), port);
  const bool whole = error == std::errc() && end == told.data() + told.size();
  if (!whole || port < 1 || port + options.cluster.brokers - 1 > 65'535) {
    return make_status(StatusCode::kInvalidArgument,
                       "'" + told + "' is not a HOST or HOST:PORT with room for the ports of all brokers.");
  }
  driver.advertised_port = static_cast<std::uint16_t>(port);
  return ok_status();
}

// Pulsar's usual ports 6650 and 6651 are neighbours. So the first broker gets the configured ports, and a
// further broker whose next port is taken gets a free one, which clients learn from lookups.
void take_pulsar_listeners(const SessionOptions& options, const SimulatedCluster& simulated,
                           DriverOptions& driver) {
  const auto brokers = static_cast<std::size_t>(options.cluster.brokers);
  const std::vector<pulsar::Listener>& listeners = simulated.pulsar_listeners();
  if (listeners.empty()) return;
  std::set<std::uint16_t> taken;
  const auto claim = [&taken](std::uint16_t port) {
    return taken.insert(port).second ? port : std::uint16_t{0};
  };
  for (std::size_t broker = 0; broker < brokers; ++broker) {
    for (const std::size_t main : {brokers + broker, 2 * brokers + broker})
      driver.ports[main] = claim(driver.ports[main]);
    for (std::size_t number = 0; number < listeners.size(); ++number) {
      const pulsar::Listener& listener = listeners[number];
      ListenerOptions& socket = driver.listeners[simulated.pulsar_listener(number, broker)];
      socket.host = driver.host;
      socket.port = claim(port_of_broker(listener.port, broker));
      socket.tls = listener.tls;
      socket.advertised_host =
          listener.advertised_host.empty() ? driver.advertised_host : listener.advertised_host;
      if (broker == 0 || socket.port != 0)
        socket.advertised_port = port_of_broker(listener.advertised_port, broker);
    }
  }
}

// `ports` are those that serve the listener's clients.
void note_dead_address(const std::string& name, const ListenerOptions& socket,
                       const std::set<std::uint16_t>& ports, std::vector<std::string>& notes) {
  const bool is_other_port = socket.advertised_port != 0 && !ports.contains(socket.advertised_port);
  const std::string told = socket.advertised_host == "localhost" ? "127.0.0.1" : socket.advertised_host;
  const bool is_other_host = socket.host != "0.0.0.0" && !told.empty() && told != socket.host;
  if (!is_other_port && !is_other_host) return;
  const auto address = [](const std::string& host, std::uint16_t port) {
    return port == 0 ? "a free port of " + host : host + ":" + std::to_string(port);
  };
  notes.push_back(
      "The listener " + name + " advertises " +
      address(socket.advertised_host, socket.advertised_port == 0 ? socket.port : socket.advertised_port) +
      ", but listens on " + address(socket.host, socket.port) +
      ". Its clients need a port mapping, a proxy or a host name that leads there.");
}

Status take_listeners(const SessionOptions& options, SimulatedCluster& simulated, DriverOptions& driver) {
  if (options.resumed && !options.resumed->listeners.empty()) {
    take_recorded_listeners(options, simulated, driver);
    return ok_status();
  }
  take_pulsar_listeners(options, simulated, driver);
  const cluster::SecurityOptions& security = options.cluster.security;
  if (security.configs.empty()) return ok_status();
  const std::vector<cluster::ListenerConfig> listeners = cluster::listeners_of(security).value();
  const auto brokers = static_cast<std::size_t>(options.cluster.brokers);
  std::map<std::pair<std::string, std::uint16_t>, std::string> users;  // of each fixed address
  for (std::size_t number = 0; number < listeners.size(); ++number) {
    const cluster::ListenerConfig& listener = listeners[number];
    if (std::max(listener.port, listener.advertised_port) + brokers - 1 > UINT16_MAX)
      return bad_port("There are not enough ports above that of the listener " + listener.name +
                      " for all brokers.");
    for (std::size_t broker = 0; broker < brokers; ++broker) {
      const std::size_t index = simulated.kafka_listener(number, broker);
      ListenerOptions& socket = driver.listeners[index];
      if (Status taken = take_hosts(listener, driver, socket); !taken.ok()) return taken;
      if (options.resumed) socket.host = driver.host;
      socket.port = port_of_broker(listener.port, broker);
      socket.advertised_port = port_of_broker(listener.advertised_port, broker);
      socket.tls = cluster::uses_tls(listener.protocol);
      // The session's own options apply to the main listener where its configs leave a port open.
      if (number == 0 && socket.port == 0) socket.port = driver.ports[index];
      if (socket.port == 0 && !security.configs.contains(config::broker::kListeners.name))
        socket.port = socket.advertised_port;
      if (number == 0 && socket.advertised_port == 0)
        socket.advertised_port = port_of_broker(driver.advertised_port, broker);
      if (socket.port == 0) continue;
      const auto [user, is_first] = users.try_emplace({socket.host, socket.port}, listener.name);
      if (is_first) continue;
      return bad_port(
          "The listeners " + user->second + " and " + listener.name + " both need the port " +
          std::to_string(socket.port) +
          ", because each broker takes the next port. Leave more room between them, or start one broker.");
    }
  }
  return take_controller_ports(options, simulated, driver);
}

}  // namespace

Status take_sockets(const SessionOptions& options, SimulatedCluster& simulated, DriverOptions& driver) {
  if (Status addresses = take_addresses(options, driver); !addresses.ok()) return addresses;
  const auto brokers = static_cast<std::size_t>(options.cluster.brokers);
  driver.ports = options.ports;
  driver.ports.resize(brokers);
  driver.ports.insert(driver.ports.end(), options.pulsar_ports.begin(), options.pulsar_ports.end());
  driver.ports.resize(2 * brokers);
  driver.ports.insert(driver.ports.end(), options.admin_ports.begin(), options.admin_ports.end());
  driver.ports.resize((options.cluster.pulsar ? 3 : 1) * brokers);
  if (options.cluster.registry) driver.ports.push_back(options.registry_port);
  driver.tls_by_default = options.cluster.security.tls();
  return take_listeners(options, simulated, driver);
}

std::vector<std::string> listener_notes(const SessionOptions& options, const SimulatedCluster& simulated,
                                        const DriverOptions& driver) {
  std::vector<std::string> notes = options.notes;
  if (options.resumed) return notes;
  const cluster::SecurityOptions& security = options.cluster.security;
  const std::vector<cluster::ListenerConfig> listeners = cluster::listeners_of(security).value();
  for (std::size_t number = 0; number < listeners.size(); ++number) {
    const cluster::ListenerConfig& listener = listeners[number];
    // The flag --advertise is meant for an address that leads here in another way.
    if (listener.host.empty() && listener.advertised_host.empty() && listener.advertised_port == 0) continue;
    const ListenerOptions socket = socket_of(driver, simulated.kafka_listener(number, 0));
    note_dead_address(listener.name, socket, {socket.port}, notes);
  }
  if (security.sasl() && security.users.empty() && !cluster::has_token_endpoint(security))
    notes.emplace_back(
        "No client can log in with SASL until a user is added. Use --sasl-user or an admin client.");
  if (!options.cluster.pulsar) return notes;

  const auto brokers = static_cast<std::size_t>(options.cluster.brokers);
  if (options.cluster.static_configs.contains("advertisedAddress")) {
    const ListenerOptions socket = socket_of(driver, brokers);
    note_dead_address("of Pulsar", socket, {socket.port}, notes);
  }
  const std::vector<pulsar::Listener>& of_pulsar = simulated.pulsar_listeners();
  std::set<std::uint16_t> ports = {driver.ports[brokers], driver.ports[2 * brokers]};
  for (const pulsar::Listener& listener : of_pulsar) ports.insert(listener.port);
  for (std::size_t number = 0; number < of_pulsar.size(); ++number) {
    if (!of_pulsar[number].name.empty())
      note_dead_address(of_pulsar[number].id(), socket_of(driver, simulated.pulsar_listener(number, 0)),
                        ports, notes);
  }
  return notes;
}

std::optional<TlsOptions> tls_of(const SessionOptions& options, const DriverOptions& driver) {
  TlsOptions tls = options.tls;
  bool is_needed = driver.tls_by_default;
  for (const auto& [index, listener] : driver.listeners) {
    is_needed = is_needed || listener.tls;
    if (listener.tls && !listener.advertised_host.empty()) tls.names.push_back(listener.advertised_host);
  }
  if (!is_needed) return std::nullopt;
  if (!driver.advertised_host.empty()) tls.names.push_back(driver.advertised_host);
  return tls;
}

}  // namespace wt::harness
