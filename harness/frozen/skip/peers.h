// Decides which connections of a process tree lead to a peer outside it. This is a pure function of the
// sockets.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "sim/kernel/status.h"

namespace wt::harness::skip {

struct Endpoint {
  std::array<std::uint8_t, 16> address{};  // An IPv4 address is in its IPv6 form, ::ffff:a.b.c.d.
  std::uint16_t port = 0;
  friend auto operator<=>(const Endpoint&, const Endpoint&) = default;
};
Endpoint ipv4_endpoint(const std::array<std::uint8_t, 4>& address, std::uint16_t port);

struct Socket {
  enum class Kind : std::uint8_t { tcp, udp, unix_stream, unix_datagram };
  enum class State : std::uint8_t {
    listening,  // For datagrams, this is a socket that is not connected.
    open,       // The peer may still send something.
    finished,
  };
  Kind kind = Kind::tcp;
  State state = State::open;
  std::uint64_t inode = 0;  // It is 0 before the socket is accepted and after it is closed.
  Endpoint own;
  Endpoint peer;
  // These two are for Unix sockets. An accepted socket has the path of its listener.
  std::uint64_t peer_inode = 0;
  std::string path;

  bool is_unix() const { return kind == Kind::unix_stream || kind == Kind::unix_datagram; }
  bool is_datagram() const { return kind == Kind::udp || kind == Kind::unix_datagram; }
};

// The peers and processes that the user lets time be skipped for.
struct Exemptions {
  std::set<std::uint16_t> ports;  // It may be the port at either end.
  std::set<std::string> paths;
  // Vitest and tsx keep esbuild, a Go program, waiting on a pipe.
  std::vector<std::string> processes = {"esbuild"};

  // `name` is the kernel's, which has at most 15 characters.
  bool has_process(std::string_view name) const;
};
// Each text is a port or the absolute path of a Unix socket.
StatusOr<Exemptions> parse_exemptions(const std::vector<std::string>& texts);

struct Outsider {
  std::uint64_t inode = 0;  // It is that of the tree's socket.
  std::string connection;   // "a connection to 127.0.0.1:5432"
  std::string exemption;    // The argument that would exempt it. It is empty for a socket without a path.
  bool is_queued = false;   // The peer is inside, but its listen queue is full.
};

struct PeerReport {
  std::optional<Outsider> outsider;
  // These sockets of the tree will never lead outside it, so they need not be looked at again.
  std::set<std::uint64_t> settled;
};

// `sockets` are all those of the machine, and `own` are the inodes that the tree holds. Those in `excused`
// may lead anywhere.
PeerReport find_outsider(std::span<const Socket> sockets, const std::set<std::uint64_t>& own,
                         const Exemptions& exemptions, const std::set<std::uint64_t>& excused = {});

// An attempt to connect a stream socket, which may have failed or been closed since.
struct Contact {
  Endpoint peer;
  std::string path;        // It is empty for TCP.
  bool is_local = true;    // The address is one of this machine's.
  bool was_bound = false;  // The tree has had this port or path at some time.

  std::string text() const;
  // The argument that would exempt it.
  std::string exemption() const { return path.empty() ? std::to_string(peer.port) : path; }
};

// Whether connecting to this address reaches the same machine, whatever its interfaces are.
bool is_loopback(const Endpoint& endpoint);
// An address at which nobody listens leads outside unless it was the tree's, because a container may be
// starting.
bool leads_outside(const Contact& contact, std::span<const Socket> sockets,
                   const std::set<std::uint64_t>& own, const Exemptions& exemptions);

}  // namespace wt::harness::skip
