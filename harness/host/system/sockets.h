// TCP sockets over IPv4. No child process inherits one, and none raises SIGPIPE. A socket is an int on
// Windows too, whose handles fit into one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>

#include "sim/kernel/status.h"

namespace wt::harness {

// --- listening ---

// Returns a socket that does not block and does not listen yet. With port 0, the system chooses a free one.
StatusOr<int> bind_socket(const std::string& host, std::uint16_t port);
// Returns whether a server has this port on ::1. It finds that out without connecting.
bool is_taken_on_ipv6_loopback(std::uint16_t port);
std::uint16_t port_of_socket(int socket);
// Lets a socket bind a port on which the connections of its last user linger.
void allow_port_reuse(int socket);
Status start_listening(int socket);
// Only Linux can refuse connections at once on a port that stays reserved.
bool can_stop_listening();
void stop_listening(int socket);

inline constexpr int kNoConnection = -1;
inline constexpr int kOutOfDescriptors = -2;
// Returns a socket that neither blocks nor delays small writes, or one of the two constants.
int accept_socket(int listener);
// Returns the client's address, or an empty string if that is 127.0.0.1 or unknown.
std::string peer_host_of(int socket);

// --- connections ---

// Returns a socket whose reads and writes block for at most `limit_ms`. An error is a clause.
StatusOr<int> connect_socket(const std::string& host, const std::string& port, int limit_ms);

// These transfers return a number of bytes, or one of the two constants. A read of 0 is the end of the
// stream.
inline constexpr std::ptrdiff_t kWouldBlock = -1;
inline constexpr std::ptrdiff_t kSocketBroken = -2;
std::ptrdiff_t receive_some(int socket, std::span<std::uint8_t> room) noexcept;
// Unlike a span it needs no initialisation, so a long array of them costs nothing.
struct SendPiece {
  const void* data;
  std::size_t size_bytes;
};
inline constexpr std::size_t kMostSendPieces = 512;
std::ptrdiff_t send_some(int socket, std::span<const SendPiece> pieces) noexcept;
// The socket must be a blocking one.
bool send_whole(int socket, std::string_view bytes) noexcept;

// Returns whether the peer has reset the connection, and forgets that.
bool take_socket_error(int socket) noexcept;
// Acknowledges what has arrived without the usual delay, where the system offers that.
void acknowledge_at_once(int socket) noexcept;
void end_sending(int socket) noexcept;
void close_socket(int socket) noexcept;
// Closes the socket, so that its peer sees a reset.
void reset_socket(int socket) noexcept;

}  // namespace wt::harness
