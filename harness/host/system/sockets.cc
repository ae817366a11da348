#include "harness/host/system/sockets.h"

#include <absl/cleanup/cleanup.h>
#include <absl/strings/str_cat.h>

#include <array>

#ifdef _WIN32
#include "harness/host/system/windows/native_sockets.h"
#else
#include "harness/host/system/posix/native_sockets.h"
#endif

namespace wt::harness {
namespace {

template <class Value>
void set_option(int socket, int level, int name, const Value& value) {
  ::setsockopt(socket, level, name, reinterpret_cast<const char*>(&value), sizeof value);
}

Status socket_failure(const std::string& what, int error) {
  StatusCode code = StatusCode::kUnavailable;
  if (error == native::kAddressInUse) code = StatusCode::kAlreadyExists;
  if (native::is_denial(error)) code = StatusCode::kPermissionDenied;
  if (native::is_shortage(error)) code = StatusCode::kResourceExhausted;
  return make_status(code, what + ": " + native::error_text(error));
}

}  // namespace

StatusOr<int> bind_socket(const std::string& host, std::uint16_t port) {
  native::start_sockets();
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  if (::inet_pton(AF_INET, host.c_str(), &address.sin_addr) != 1)
    return make_status(StatusCode::kInvalidArgument, "not an IPv4 address: " + host);
  const std::string name = absl::StrCat(host, ":", port);
  const int socket = native::open_socket();
  if (const int error = native::last_error(); socket < 0)
    return socket_failure("cannot open a socket for " + name, error);
  absl::Cleanup close = [socket] { close_socket(socket); };
  native::set_non_blocking(socket);
  allow_port_reuse(socket);
  if (::bind(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
    const int error = native::last_error();
    return socket_failure("cannot bind " + name, error);
  }
  // A port that Linux has chosen is lost when the socket stops listening, whereas one that was asked for
  // stays.
  const std::uint16_t chosen = port_of_socket(socket);
  if (chosen == 0) return make_status(StatusCode::kUnavailable, "cannot learn the port of " + name);
  if (port == 0 && can_stop_listening()) return bind_socket(host, chosen);
  std::move(close).Cancel();
  return socket;
}

bool is_taken_on_ipv6_loopback(std::uint16_t port) {
  native::start_sockets();
  const auto is_taken = [port](const char* host) {
    sockaddr_in6 address{};
    address.sin6_family = AF_INET6;
    address.sin6_port = htons(port);
    ::inet_pton(AF_INET6, host, &address.sin6_addr);
    const int socket = native::open_socket(AF_INET6);
    if (socket < 0) return false;
    const absl::Cleanup close = [socket] { close_socket(socket); };
    set_option(socket, IPPROTO_IPV6, IPV6_V6ONLY, 1);
    allow_port_reuse(socket);
    return ::bind(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 &&
           native::last_error() == native::kAddressInUse;
  };
  return is_taken("::1") || (native::kBindsBesideWildcard && is_taken("::"));
}

std::uint16_t port_of_socket(int socket) {
  sockaddr_in address{};
  socklen_t size_bytes = sizeof address;
  ::getsockname(socket, reinterpret_cast<sockaddr*>(&address), &size_bytes);
  return ntohs(address.sin_port);
}

void allow_port_reuse(int socket) {
  if (native::kNeedsPortReuse) set_option(socket, SOL_SOCKET, SO_REUSEADDR, 1);
}

Status start_listening(int socket) {
  constexpr int kBacklog = 1024;
  allow_port_reuse(socket);
  if (::listen(socket, kBacklog) == 0) return ok_status();
  const int error = native::last_error();
  return socket_failure(absl::StrCat("cannot listen on port ", port_of_socket(socket)), error);
}

bool can_stop_listening() {
  return native::kCanStopListening;
}

void stop_listening(int socket) {
  ::shutdown(socket, native::kBothDirections);
  set_option(socket, SOL_SOCKET, SO_REUSEADDR, 0);  // Nobody else may bind the port meanwhile.
}

int accept_socket(int listener) {
  for (;;) {
    if (const int socket = native::accept_non_blocking(listener); socket >= 0) {
      set_option(socket, IPPROTO_TCP, TCP_NODELAY, 1);
      return socket;
    }
    const int error = native::last_error();
    if (error != native::kInterrupted && error != native::kGoneBeforeAccept)
      return native::is_shortage(error) ? kOutOfDescriptors : kNoConnection;
  }
}

std::string peer_host_of(int socket) {
  sockaddr_in peer{};
  socklen_t size_bytes = sizeof peer;
  if (::getpeername(socket, reinterpret_cast<sockaddr*>(&peer), &size_bytes) != 0) return "";
  if (peer.sin_family != AF_INET || ntohl(peer.sin_addr.s_addr) == INADDR_LOOPBACK) return "";
  std::array<char, INET_ADDRSTRLEN> text{};
  return ::inet_ntop(AF_INET, &peer.sin_addr, text.data(), text.size()) == nullptr ? "" : text.data();
}

StatusOr<int> connect_socket(const std::string& host, const std::string& port, int limit_ms) {
  native::start_sockets();
  addrinfo hints{};
  hints.ai_family = AF_INET;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* peer = nullptr;
  if (const int error = ::getaddrinfo(host.c_str(), port.c_str(), &hints, &peer); error != 0)
    return make_status(StatusCode::kUnavailable, ::gai_strerror(error));
  const absl::Cleanup free_peer = [peer] { ::freeaddrinfo(peer); };
  const int socket = native::open_socket();
  if (socket < 0) return make_status(StatusCode::kUnavailable, native::error_text(native::last_error()));
  set_option(socket, SOL_SOCKET, SO_RCVTIMEO, native::timeout_option(limit_ms));
  set_option(socket, SOL_SOCKET, SO_SNDTIMEO, native::timeout_option(limit_ms));
  set_option(socket, IPPROTO_TCP, TCP_NODELAY, 1);
  if (::connect(socket, peer->ai_addr, sizeof(sockaddr_in)) == 0) return socket;
  const int error = native::last_error();
  close_socket(socket);
  return make_status(StatusCode::kUnavailable, native::error_text(error));
}

std::ptrdiff_t receive_some(int socket, std::span<std::uint8_t> room) noexcept {
  for (;;) {
    if (const std::ptrdiff_t count = native::receive(socket, room); count >= 0) return count;
    const int error = native::last_error();
    if (error != native::kInterrupted) return error == native::kTryAgain ? kWouldBlock : kSocketBroken;
  }
}

std::ptrdiff_t send_some(int socket, std::span<const SendPiece> pieces) noexcept {
  for (;;) {
    if (const std::ptrdiff_t count = native::send(socket, pieces); count >= 0) return count;
    const int error = native::last_error();
    if (error != native::kInterrupted)
      return error == native::kTryAgain || native::is_shortage(error) ? kWouldBlock : kSocketBroken;
  }
}

bool send_whole(int socket, std::string_view bytes) noexcept {
  while (!bytes.empty()) {
    const SendPiece rest{bytes.data(), bytes.size()};
    const std::ptrdiff_t count = send_some(socket, {&rest, 1});
    if (count <= 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(count));
  }
  return true;
}

bool take_socket_error(int socket) noexcept {
  int error = 0;
  socklen_t size_bytes = sizeof error;
  ::getsockopt(socket, SOL_SOCKET, SO_ERROR, reinterpret_cast<char*>(&error), &size_bytes);
  return error != 0;
}

void acknowledge_at_once([[maybe_unused]] int socket) noexcept {
#ifdef TCP_QUICKACK
  set_option(socket, IPPROTO_TCP, TCP_QUICKACK, 1);
#endif
}

void end_sending(int socket) noexcept {
  ::shutdown(socket, native::kSendDirection);
}

void close_socket(int socket) noexcept {
  native::close(socket);
}

void reset_socket(int socket) noexcept {
  set_option(socket, SOL_SOCKET, SO_LINGER, linger{1, 0});
  close_socket(socket);
}

}  // namespace wt::harness
