// What sockets.cc needs of POSIX, where that differs from Winsock.
#pragma once

#include <arpa/inet.h>
#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/uio.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "harness/host/system/own_descriptors.h"
#include "harness/host/system/sockets.h"

namespace wt::harness::native {

inline constexpr int kAddressInUse = EADDRINUSE;
inline constexpr int kInterrupted = EINTR;
inline constexpr int kGoneBeforeAccept = ECONNABORTED;
inline constexpr int kTryAgain = EAGAIN;
inline constexpr int kSendDirection = SHUT_WR;
inline constexpr int kBothDirections = SHUT_RDWR;
inline constexpr bool kNeedsPortReuse = true;

inline void start_sockets() {}
inline int last_error() {
  return errno;
}
inline std::string error_text(int error) {
  return std::strerror(error);
}
inline bool is_denial(int error) {
  return error == EACCES || error == EPERM;
}
inline bool is_shortage(int error) {
  return error == EMFILE || error == ENFILE || error == ENOBUFS || error == ENOMEM;
}
inline timeval timeout_option(int limit_ms) {
  return {limit_ms / 1000, limit_ms % 1000 * 1000};
}
inline void set_non_blocking(int socket) {
  ::fcntl(socket, F_SETFL, O_NONBLOCK);
}
inline void close(int socket) {
  close_own(socket);
}

#ifdef WT_LINUX_FEATURES

inline constexpr bool kCanStopListening = true;
inline constexpr bool kBindsBesideWildcard = false;

inline int open_socket(int family = AF_INET) {
  return open_own([family] { return ::socket(family, SOCK_STREAM | SOCK_CLOEXEC, 0); });
}

inline int accept_non_blocking(int listener) {
  return open_own([listener] { return ::accept4(listener, nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC); });
}

inline bool open_socket_pair(std::array<int, 2>& ends) {
  return ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) == 0;
}

#else

inline constexpr bool kCanStopListening = false;
inline constexpr bool kBindsBesideWildcard = true;

inline int closed_on_exec(int socket) {
  if (socket >= 0) ::fcntl(socket, F_SETFD, FD_CLOEXEC);
  return socket;
}

inline int open_socket(int family = AF_INET) {
  return open_own([family] { return closed_on_exec(::socket(family, SOCK_STREAM, 0)); });
}

inline int accept_non_blocking(int listener) {
  const int socket = open_own([listener] { return closed_on_exec(::accept(listener, nullptr, nullptr)); });
  if (socket >= 0) set_non_blocking(socket);
  return socket;
}

inline bool open_socket_pair(std::array<int, 2>& ends) {
  if (::socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()) != 0) return false;
  for (const int end : ends) closed_on_exec(end);
  return true;
}

#endif

inline std::ptrdiff_t receive(int socket, std::span<std::uint8_t> room) {
  return ::recv(socket, room.data(), room.size(), 0);
}

inline std::ptrdiff_t send(int socket, std::span<const SendPiece> pieces) {
  // One piece costs the kernel less without a list.
  if (pieces.size() == 1) return ::send(socket, pieces[0].data, pieces[0].size_bytes, MSG_NOSIGNAL);
  std::array<iovec, kMostSendPieces> list;
  msghdr message{};
  message.msg_iov = list.data();
  for (const SendPiece& piece : pieces)
    list[message.msg_iovlen++] = {const_cast<void*>(piece.data), piece.size_bytes};
  return ::sendmsg(socket, &message, MSG_NOSIGNAL);
}

}  // namespace wt::harness::native
