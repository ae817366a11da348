// What sockets.cc needs of Winsock, where that differs from POSIX.
#pragma once

#include <winsock2.h>
#include <ws2tcpip.h>

#include <array>

#include "harness/host/system/sockets.h"
#include "harness/host/system/windows/win32.h"

namespace wt::harness::native {

inline constexpr int kAddressInUse = WSAEADDRINUSE;
inline constexpr int kInterrupted = WSAEINTR;
inline constexpr int kGoneBeforeAccept = WSAECONNRESET;
inline constexpr int kTryAgain = WSAEWOULDBLOCK;
inline constexpr int kSendDirection = SD_SEND;
inline constexpr int kBothDirections = SD_BOTH;
// Lingering connections never hold a port here, and SO_REUSEADDR would let two servers share one.
inline constexpr bool kNeedsPortReuse = false;
inline constexpr bool kCanStopListening = false;
inline constexpr bool kBindsBesideWildcard = true;

inline void start_sockets() {
  WSADATA details;
  [[maybe_unused]] static const int once = ::WSAStartup(MAKEWORD(2, 2), &details);
}
inline int last_error() {
  return ::WSAGetLastError();
}
inline std::string error_text(int error) {
  if (error == kAddressInUse) return "Address already in use";  // Wine has no text for it.
  return windows_error_text(static_cast<DWORD>(error));
}
inline bool is_denial(int error) {
  return error == WSAEACCES;
}
inline bool is_shortage(int error) {
  return error == WSAEMFILE || error == WSAENOBUFS;
}
inline DWORD timeout_option(int limit_ms) {
  return static_cast<DWORD>(limit_ms);
}
inline void set_non_blocking(int socket) {
  u_long on = 1;
  ::ioctlsocket(socket, FIONBIO, &on);
}
inline void close(int socket) {
  ::closesocket(socket);
}

inline int open_socket(int family = AF_INET) {
  return static_cast<int>(
      ::WSASocketW(family, SOCK_STREAM, 0, nullptr, 0, WSA_FLAG_OVERLAPPED | WSA_FLAG_NO_HANDLE_INHERIT));
}

inline int accept_non_blocking(int listener) {
  const SOCKET socket = ::accept(listener, nullptr, nullptr);
  if (socket == INVALID_SOCKET) return -1;
  ::SetHandleInformation(reinterpret_cast<HANDLE>(socket), HANDLE_FLAG_INHERIT, 0);
  set_non_blocking(static_cast<int>(socket));
  return static_cast<int>(socket);
}

inline std::ptrdiff_t receive(int socket, std::span<std::uint8_t> room) {
  return ::recv(socket, reinterpret_cast<char*>(room.data()), static_cast<int>(room.size()), 0);
}

inline std::ptrdiff_t send(int socket, std::span<const SendPiece> pieces) {
  std::array<WSABUF, kMostSendPieces> list;
  DWORD count = 0;
  for (const SendPiece& piece : pieces)
    list[count++] = {static_cast<ULONG>(piece.size_bytes), static_cast<char*>(const_cast<void*>(piece.data))};
  DWORD sent_bytes = 0;
  return ::WSASend(socket, list.data(), count, &sent_bytes, 0, nullptr, nullptr) == 0
             ? std::ptrdiff_t{sent_bytes}
             : -1;
}

}  // namespace wt::harness::native
