#include "harness/frozen/skip/peers.h"

#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>
#include <arpa/inet.h>

#include <algorithm>
#include <map>
#include <utility>

namespace wt::harness::skip {
namespace {

constexpr std::size_t kIpv4Offset = 12;

bool is_ipv4(const Endpoint& endpoint) {
  const Endpoint any = ipv4_endpoint({}, 0);
  return std::equal(any.address.begin(), any.address.begin() + kIpv4Offset, endpoint.address.begin());
}

std::string endpoint_text(const Endpoint& endpoint) {
  std::array<char, INET6_ADDRSTRLEN> text{};
  if (is_ipv4(endpoint)) {
    ::inet_ntop(AF_INET, &endpoint.address[kIpv4Offset], text.data(), text.size());
    return absl::StrCat(text.data(), ":", endpoint.port);
  }
  ::inet_ntop(AF_INET6, endpoint.address.data(), text.data(), text.size());
  return absl::StrCat("[", text.data(), "]:", endpoint.port);
}

// Whether the peer of a connected socket is on this machine.
bool is_local(const Socket& socket) {
  return socket.peer.address == socket.own.address || is_loopback(socket.peer);
}

bool is_wildcard(const Endpoint& endpoint) {
  return endpoint.address == Endpoint{}.address || endpoint.address == ipv4_endpoint({}, 0).address;
}

bool listens_for(const Socket& socket, const Contact& contact) {
  if (socket.state != Socket::State::listening || socket.is_datagram()) return false;
  if (!contact.path.empty()) return socket.path == contact.path;
  return !socket.is_unix() && socket.own.port == contact.peer.port &&
         (socket.own.address == contact.peer.address || is_wildcard(socket.own) || is_wildcard(contact.peer));
}

// libc's modules look up users and hosts at these sockets, and nobody polls them.
bool is_name_service(const std::string& path) {
  return path.starts_with("/run/systemd/") || path.starts_with("/var/lib/sss/");
}

class SocketIndex {
 public:
  SocketIndex(std::span<const Socket> sockets, const std::set<std::uint64_t>& own,
              const Exemptions& exemptions)
      : own_(own), exemptions_(exemptions) {
    for (const Socket& socket : sockets) {
      if (socket.is_unix()) {
        paths_[socket.inode] = socket.path;
      } else if (socket.kind == Socket::Kind::udp || socket.state == Socket::State::listening) {
        if (own.contains(socket.inode)) own_ports_.emplace(socket.kind, socket.own.port);
      } else {
        tcp_ends_[{socket.own, socket.peer}] = &socket;
      }
    }
  }

  std::optional<Outsider> outsider_at(const Socket& socket) const {
    if (socket.state != Socket::State::open) return std::nullopt;
    if (socket.is_unix()) return unix_outsider(socket);
    if (exemptions_.ports.contains(socket.peer.port) || exemptions_.ports.contains(socket.own.port) ||
        stays_inside(socket))
      return std::nullopt;
    if (socket.kind == Socket::Kind::tcp && own_ports_.contains({socket.kind, socket.own.port})) {
      return Outsider{
          socket.inode,
          absl::StrCat("a connection from ", endpoint_text(socket.peer), " on port ", socket.own.port),
          absl::StrCat(socket.own.port)};
    }
    const char* const what = socket.kind == Socket::Kind::udp ? "a UDP connection to " : "a connection to ";
    const bool is_queued = is_local(socket) && own_ports_.contains({socket.kind, socket.peer.port}) &&
                           !tcp_ends_.contains({socket.peer, socket.own});
    return Outsider{socket.inode, what + endpoint_text(socket.peer), absl::StrCat(socket.peer.port),
                    is_queued};
  }

 private:
  bool stays_inside(const Socket& socket) const {
    const bool is_own_port = own_ports_.contains({socket.kind, socket.peer.port});
    if (socket.kind == Socket::Kind::udp) return is_own_port && is_local(socket);
    const auto other = tcp_ends_.find({socket.peer, socket.own});
    if (other == tcp_ends_.end()) return false;
    // The other end belongs to no process while it waits to be accepted.
    return other->second->inode == 0 ? is_own_port : own_.contains(other->second->inode);
  }

  std::optional<Outsider> unix_outsider(const Socket& socket) const {
    if (own_.contains(socket.peer_inode)) return std::nullopt;
    const auto other = paths_.find(socket.peer_inode);
    const std::string& path = other == paths_.end() || other->second.empty() ? socket.path : other->second;
    if (exemptions_.paths.contains(path)) return std::nullopt;
    return Outsider{socket.inode, path.empty() ? "a Unix socket" : "a connection through " + path, path};
  }

  const std::set<std::uint64_t>& own_;
  const Exemptions& exemptions_;
  std::set<std::pair<Socket::Kind, std::uint16_t>> own_ports_;
  std::map<std::pair<Endpoint, Endpoint>, const Socket*> tcp_ends_;
  std::map<std::uint64_t, std::string> paths_;
};

}  // namespace

Endpoint ipv4_endpoint(const std::array<std::uint8_t, 4>& address, std::uint16_t port) {
  return {{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF, address[0], address[1], address[2], address[3]}, port};
}

bool is_loopback(const Endpoint& endpoint) {
  constexpr std::uint8_t kLoopbackNet = 127;
  Endpoint ipv6_loopback;
  ipv6_loopback.address.back() = 1;
  return is_wildcard(endpoint) || endpoint.address == ipv6_loopback.address ||
         (is_ipv4(endpoint) && endpoint.address[kIpv4Offset] == kLoopbackNet);
}

std::string Contact::text() const {
  return path.empty() ? endpoint_text(peer) : path;
}

bool leads_outside(const Contact& contact, std::span<const Socket> sockets,
                   const std::set<std::uint64_t>& own, const Exemptions& exemptions) {
  if (exemptions.ports.contains(contact.peer.port) || exemptions.paths.contains(contact.path) ||
      is_name_service(contact.path))
    return false;
  if (!contact.is_local) return true;
  bool has_listener = false;
  for (const Socket& socket : sockets) {
    if (!listens_for(socket, contact)) continue;
    if (own.contains(socket.inode)) return false;
    has_listener = true;
  }
  return has_listener || !contact.was_bound;
}

bool Exemptions::has_process(std::string_view name) const {
  constexpr std::size_t kLongestName = 15;
  return std::any_of(processes.begin(), processes.end(),
                     [name](std::string_view exempt) { return exempt.substr(0, kLongestName) == name; });
}

StatusOr<Exemptions> parse_exemptions(const std::vector<std::string>& texts) {
  Exemptions exemptions;
  for (const std::string& text : texts) {
    std::uint32_t port = 0;
    if (text.starts_with('/') || text.starts_with('@')) {
      exemptions.paths.insert(text);
    } else if (absl::SimpleAtoi(text, &port) && port > 0 && port <= UINT16_MAX) {
      exemptions.ports.insert(static_cast<std::uint16_t>(port));
    } else {
      return make_status(StatusCode::kInvalidArgument,
                         "'" + text + "' is neither a port nor the absolute path of a Unix socket.");
    }
  }
  return exemptions;
}

PeerReport find_outsider(std::span<const Socket> sockets, const std::set<std::uint64_t>& own,
                         const Exemptions& exemptions, const std::set<std::uint64_t>& excused) {
  const SocketIndex index(sockets, own, exemptions);
  PeerReport report;
  for (const Socket& socket : sockets) {
    if (!own.contains(socket.inode)) continue;
    std::optional<Outsider> outsider =
        excused.contains(socket.inode) ? std::nullopt : index.outsider_at(socket);
    // A datagram socket can be connected to another peer at any time.
    if (!outsider && !socket.is_datagram()) report.settled.insert(socket.inode);
    if (outsider && !report.outsider) report.outsider = std::move(outsider);
  }
  return report;
}

}  // namespace wt::harness::skip
