#include "harness/process/supervisor/network.h"

#include <algorithm>
#include <utility>

#include "sim/kernel/hash.h"

namespace wt::harness::process {
namespace {

constexpr std::int64_t kNoPort = -1;
// TCP's smallest segment. What is sent at once and fits into it arrives at once.
constexpr std::size_t kSegment_bytes = 536;
constexpr std::uint64_t kSplitRarity = 2;
constexpr DurationNs kSegmentGap_ns = 20 * kMicrosecond_ns;
// At the usual latency, a consumer that cannot pass a batch would use up the real time of its run.
constexpr DurationNs kSpinLatency_ns = 100 * kMillisecond_ns;

// Returns the link whose bytes or end the message brings, or 0.
std::int64_t stream_of(const Message& message) {
  if (const auto* const data = message.as<ShimData>()) return data->link;
  if (const auto* const shutdown = message.as<ShimShutdown>()) return shutdown->link;
  const auto* const close = message.as<ShimClose>();
  return close == nullptr ? 0 : close->link;
}

}  // namespace

// --- ports ---

bool Network::is_of_cluster(std::int64_t port) const {
  return cluster_ports_.contains(port) && !cluster_ports_.at(port).is_alias;
}

std::int64_t Network::port_of(const std::string& unix_socket) {
  if (std::ranges::count(unix_sockets_, unix_socket) == 0) unix_sockets_.push_back(unix_socket);
  return kShimFirstUnixPort + (std::ranges::find(unix_sockets_, unix_socket) - unix_sockets_.begin());
}

std::string Network::name_of(std::int64_t port) const {
  if (port < kShimFirstUnixPort) return "port " + std::to_string(port);
  return "socket " + unix_sockets_.at(static_cast<std::size_t>(port - kShimFirstUnixPort));
}

// The instances of a service share its ports, as if they were behind a load balancer.
std::int64_t Network::bind(Endpoint& owner, std::int64_t port, bool reuses_port) {
  if (port == 0) {
    port = kFirstFreePort + free_ports_taken_++ % kFreePorts;
    while (std::ranges::find(bindings_, port, &Binding::port) != bindings_.end()) ++port;
  }
  const auto conflicts = [&](const Binding& other) {
    if (other.port != port) return false;
    return other.owner == &owner ? !reuses_port || !other.reuses_port
                                 : other.owner->service_name != owner.service_name;
  };
  if (is_of_cluster(port) || std::ranges::any_of(bindings_, conflicts)) return 0;
  bindings_.push_back({&owner, port, reuses_port});
  known_ports_.insert(port);
  unknown_ports_.erase(port);
  return port;
}

void Network::listen(const Endpoint& owner, std::int64_t port) {
  for (Binding& binding : bindings_) {
    if (binding.owner == &owner && binding.port == port) binding.listens = true;
  }
}

// The connections that are on their way belong to the listener that has closed, and not to the next one.
void Network::unbind(Endpoint& owner, std::int64_t port) {
  const auto is_own = [&](const Binding& binding) { return binding.owner == &owner && binding.port == port; };
  const auto found = std::ranges::find_if(bindings_, is_own);
  if (found != bindings_.end()) bindings_.erase(found);
  if (std::ranges::any_of(bindings_, is_own)) return;
  for (Endpoint::Arrival& arrival : owner.arrivals) {
    auto* const incoming = std::get_if<ShimIncoming>(&arrival.message.body);
    if (incoming != nullptr && incoming->port == port) incoming->port = kNoPort;
  }
}

Endpoint* Network::server_of(std::int64_t port) const {
  const auto server = std::find_if(bindings_.rbegin(), bindings_.rend(), [port](const Binding& binding) {
    return binding.port == port && binding.listens;
  });
  return server == bindings_.rend() ? nullptr : server->owner;
}

std::string Network::holder_of(std::int64_t port) const {
  const auto binding = std::ranges::find(bindings_, port, &Binding::port);
  return binding == bindings_.end() ? "the cluster" : binding->owner->service_name;
}

std::size_t Network::listeners_of(const Endpoint& owner) const {
  return static_cast<std::size_t>(std::ranges::count_if(
      bindings_, [&owner](const Binding& binding) { return binding.owner == &owner && binding.listens; }));
}

// --- connecting ---

std::int64_t Network::add(Link link) {
  const std::int64_t id = ++last_link_ + (link.other_end != 0 ? kShimFirstInnerLink : 0);
  links_.emplace(id, std::move(link));
  return id;
}

std::int64_t Network::connect(Endpoint& from, std::int64_t port) {
  if (Endpoint* const server = server_of(port);
      server != nullptr && server->refuses_until_ns <= surroundings_.now_ns()) {
    const std::int64_t id =
        add({.owner = &from, .port = port, .other_end = kShimFirstInnerLink + last_link_ + 2});
    add({.owner = server, .port = port, .is_accepted = true, .other_end = id});
    deliver(*server, {ShimIncoming{id + 1, port}});
    return id;
  }
  // Only a redirect of the admin API leads to an alias.
  const bool is_redirect =
      cluster_ports_.contains(port) && from.uses_admin_api && !known_ports_.contains(port);
  if (is_of_cluster(port) || is_redirect) {
    if (const std::int64_t id = connect_cluster(from, port)) return id;
  } else if (!known_ports_.contains(port)) {
    unknown_ports_.emplace(port, from.service_name);
  }
  last_failure_ns_ = surroundings_.now_ns();
  return 0;
}

std::int64_t Network::connect_cluster(Endpoint& from, std::int64_t port) {
  const ClusterPort& target = cluster_ports_.at(port);
  for (const auto& entry : cluster_ports_) {
    if (entry.second.is_alias && entry.second.listener == target.listener) from.uses_admin_api = true;
  }
  if (target.is_registry && surroundings_.now_ns() < registry_refuses_until_ns_) return 0;
  const std::uint64_t connection = surroundings_.connect_listener(target.listener);
  if (connection == 0) return 0;
  Link link{
      .owner = &from, .port = port, .connection = connection, .tap = std::make_unique<WireTap>(target.wire)};
  if (target.is_registry)
    link.registry_requests = std::make_unique<HttpReader>(HttpReader::Direction::requests);
  return by_connection_[connection] = add(std::move(link));
}

std::int64_t Network::connect_outside(Endpoint& from, std::uint16_t port, DurationNs timeout_ns) {
  return add({.owner = &from, .port = port, .outside = std::make_unique<OutsidePeer>(port, timeout_ns)});
}

// --- links ---

Link* Network::find(std::int64_t id) {
  const auto found = links_.find(id);
  return found == links_.end() ? nullptr : &found->second;
}

void Network::deliver(Endpoint& to, Message message, WireTap::News news) {
  Link* const link = releases_.empty() ? nullptr : find(stream_of(message));
  if (link != nullptr && link->held_until_ns != 0) return link->held.push_back(std::move(message));
  for (Message& one : calls_.on_arrival(std::move(message)))
    to.arrivals.push_back({surroundings_.now_ns() + kLinkLatency_ns, std::move(one), news});
}

void Network::deliver_data(Endpoint& to, std::int64_t id, std::string_view bytes, WireTap::News news) {
  const bool splits = bytes.size() > kSegment_bytes && !calls_.watches(id) && find(id)->held_until_ns == 0 &&
                      mix64(++random_) % kSplitRarity == 0;
  const std::size_t head = splits ? 1 + mix64(++random_) % (bytes.size() - 1) : 0;
  if (splits) deliver(to, {ShimData{id}, std::string(bytes.substr(0, head))});
  deliver(to, {ShimData{id}, std::string(bytes.substr(head))}, news);
  if (splits) to.arrivals.back().time_ns += kSegmentGap_ns;
}

void Network::note_consumed(std::int64_t id, std::int64_t bytes) {
  Link* const link = find(id);
  if (link == nullptr) return;
  link->unread_bytes -= bytes;
  link->unreported_bytes += bytes;
  const Link* const other = find(link->other_end);
  if (other != nullptr && link->unreported_bytes >= kShimWindow_bytes / 2)
    deliver(*other->owner, {ShimConsumed{link->other_end, std::exchange(link->unreported_bytes, 0)}});
}

void Network::send(Endpoint& from, std::int64_t id, const std::string& bytes) {
  Link* const link = find(id);
  if (link != nullptr && link->drops_writes && link->tap) return;
  if (link != nullptr && link->drops_writes) return deliver(from, {ShimConsumed{id, std::ssize(bytes)}});
  if (link != nullptr && link->outside) return link->outside->write(bytes);
  if (link != nullptr && by_connection_.contains(link->connection))
    return surroundings_.write(link->connection, bytes);
  Link* const other = link == nullptr ? nullptr : find(link->other_end);
  if (other == nullptr) return deliver(from, {ShimClose{id, true}});
  link->awaits_peer = !link->is_accepted;
  other->awaits_peer = false;
  other->unread_bytes += std::ssize(bytes);
  deliver_data(*other->owner, link->other_end, bytes, WireTap::News::none);
}

bool Network::send_for_test(Endpoint& test, std::int64_t id, const std::string& bytes) {
  CallTap::Passage passage = calls_.on_request(id, bytes);
  if (!passage.bytes.empty()) send(test, id, passage.bytes);
  for (Message& response : passage.responses)
    test.arrivals.push_back({surroundings_.now_ns() + kLinkLatency_ns, std::move(response)});
  return passage.is_input;
}

void Network::shut_down(std::int64_t id) {
  Link* const link = find(id);
  if (link == nullptr) return;
  if (link->outside) link->outside->shut_down();
  if (const Link* const other = find(link->other_end)) {
    deliver(*other->owner, {ShimShutdown{link->other_end}});
    if (other->awaits_peer) last_failure_ns_ = surroundings_.now_ns();
  }
  if (by_connection_.erase(link->connection) == 0) return;
  surroundings_.close(link->connection);
  deliver(*link->owner, {ShimShutdown{id}});
}

void Network::close(std::int64_t id, bool is_abort) {
  Link* const link = find(id);
  if (link == nullptr) return;
  if (link->outside) link->outside->read();
  if (const Link* const other = find(link->other_end);
      other != nullptr && (is_abort || link->unread_bytes > 0))
    deliver(*other->owner, {ShimClose{link->other_end, true}});
  shut_down(id);
  if (link->outside) link->outside->read();  // A database first rolls back what the connection had begun.
  calls_.forget(id);
  links_.erase(id);
}

void Network::reset(std::int64_t id) {
  if (Link* const link = find(id)) {
    link->held_until_ns = 0;
    deliver(*link->owner, {ShimClose{id, true}});
  }
  close(id);
  last_failure_ns_ = surroundings_.now_ns();
}

void Network::remove(const Endpoint& endpoint) {
  std::erase_if(bindings_, [&endpoint](const Binding& binding) { return binding.owner == &endpoint; });
  for (auto next = links_.begin(); next != links_.end();) {
    const auto link = next++;
    if (link->second.owner != &endpoint) continue;
    if (endpoint.abandons_connections && by_connection_.erase(link->second.connection) > 0)
      abandoned_.push_back(link->second.connection);
    close(link->first);
  }
}

void Network::close_abandoned_connections() {
  for (const std::uint64_t connection : std::exchange(abandoned_, {})) surroundings_.close(connection);
}

std::int64_t Network::read_outside_peers() {
  std::int64_t late_port = 0;
  for (auto& [id, link] : links_) {
    if (!link.outside) continue;
    if (std::string bytes = link.outside->read(); !bytes.empty())
      deliver(*link.owner, {ShimData{id}, std::move(bytes)});
    if (link.outside->was_late()) late_port = link.port;
    if (!link.outside->has_ended()) continue;
    deliver(*link.owner, {ShimShutdown{id}});
    link.outside = nullptr;
  }
  return late_port;
}

bool Network::may_hold_back(TimeNs since_ns) const {
  return last_failure_ns_ >= since_ns || std::ranges::any_of(links_, [](const auto& entry) {
           return entry.second.awaits_peer || (entry.second.tap && entry.second.tap->awaits_response());
         });
}

// --- faults of peers ---

bool Network::has_listener(const std::string& service) const {
  return std::ranges::any_of(bindings_, [&service](const Binding& binding) {
    return binding.listens && binding.owner->service_name == service;
  });
}

void Network::cut_off(Endpoint& server, TimeNs until_ns) {
  server.refuses_until_ns = until_ns;
  std::vector<std::int64_t> clients;
  for (const auto& [id, link] : links_) {
    if (link.owner == &server && link.is_accepted) clients.push_back(link.other_end);
  }
  for (const std::int64_t id : clients) reset(id);
}

void Network::cut_off_registry(TimeNs until_ns) {
  registry_refuses_until_ns_ = until_ns;
  std::vector<std::int64_t> clients;
  for (const auto& [id, link] : links_) {
    if (link.registry_requests) clients.push_back(id);
  }
  for (const std::int64_t id : clients) reset(id);
}

void Network::respond_instead(std::int64_t id, std::string_view response) {
  Link& link = links_.at(id);
  if (by_connection_.erase(link.connection) > 0) surroundings_.close(link.connection);
  if (link.tap) link.tap->on_response(response);
  shut_down(id);
  if (link.other_end != 0) links_.at(std::exchange(link.other_end, 0)).other_end = 0;
  link.drops_writes = true;
  deliver_data(*link.owner, id, response, WireTap::News::none);
  deliver(*link.owner, {ShimShutdown{id}});
  last_failure_ns_ = surroundings_.now_ns();
}

void Network::hold_responses(std::int64_t id, TimeNs until_ns) {
  links_.at(id).held_until_ns = until_ns;
  releases_.emplace(until_ns, id);
}

bool Network::release_responses() {
  bool has_released = false;
  while (next_release_ns() <= surroundings_.now_ns()) {
    Link* const link = find(releases_.extract(releases_.begin()).mapped());
    if (link == nullptr) continue;
    link->held_until_ns = 0;
    for (Message& message : std::exchange(link->held, {})) deliver(*link->owner, std::move(message));
    has_released = true;
  }
  return has_released;
}

// --- the cluster's side ---

bool Network::awaits_cluster(const Endpoint& owner) const {
  return std::ranges::any_of(by_connection_, [this, &owner](const auto& entry) {
    const Link& link = links_.at(entry.second);
    return link.owner == &owner && link.tap->awaits_response();
  });
}

Endpoint* Network::owner_of(std::uint64_t connection) {
  const auto found = by_connection_.find(connection);
  return found == by_connection_.end() ? nullptr : links_.at(found->second).owner;
}

void Network::on_bytes(std::uint64_t connection, std::string_view bytes) {
  const auto found = by_connection_.find(connection);
  if (found == by_connection_.end() || bytes.empty()) return;
  const Link& link = links_.at(found->second);
  const WireTap::News news = link.tap->on_response(bytes);
  if (news == WireTap::News::records) ++link.owner->facts.deliveries;
  deliver_data(*link.owner, found->second, bytes, news);
  if (link.tap->is_spinning()) link.owner->arrivals.back().time_ns += kSpinLatency_ns;
}

void Network::on_closed(std::uint64_t connection, bool is_reset) {
  Endpoint* const owner = owner_of(connection);
  if (owner == nullptr) return;
  const std::int64_t id = by_connection_.at(connection);
  deliver(*owner, is_reset ? Message{ShimClose{id, true}} : Message{ShimShutdown{id}});
  last_failure_ns_ = surroundings_.now_ns();
}

}  // namespace wt::harness::process
