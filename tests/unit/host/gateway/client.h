// A plain blocking client, as a user's program would have one.
#pragma once

#ifdef _WIN32
#include <winsock2.h>
#else
#include <sys/select.h>
#include <sys/socket.h>
#endif

#include <cerrno>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "harness/host/system/sockets.h"
#include "tests/echo/echo.h"

namespace wt::harness {

// Wine 8 reports a reset as the end of the stream, unless a read is already waiting.
inline bool may_hide_resets() {
#ifdef _WIN32
  return ::GetProcAddress(::GetModuleHandleW(L"ntdll"), "wine_get_version") != nullptr;
#else
  return false;
#endif
}

class Client {
 public:
  Client() = default;
  explicit Client(std::uint16_t port) { connect(port); }
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;
  Client(Client&& other) noexcept : descriptor_(std::exchange(other.descriptor_, -1)), error_(other.error_) {}
  ~Client() { close(); }

  bool connect(std::uint16_t port) {
    close();
    // A test that hangs fails instead.
    const StatusOr<int> socket = connect_socket("127.0.0.1", std::to_string(port), 60'000);
    descriptor_ = socket.value_or(-1);
    error_ = socket.ok()                                           ? 0
             : message_of(socket.status()) == "Connection refused" ? ECONNREFUSED
                                                                   : ECONNRESET;
    return socket.ok();
  }
  // Where a port cannot stop listening, it resets the connection instead.
  bool is_refused_by(std::uint16_t port) {
    if (can_stop_listening()) return !connect(port) && error_ == ECONNREFUSED;
    return (!connect(port) || !receive()) && was_reset();
  }
  bool was_reset() const { return error_ == ECONNRESET || (error_ == 0 && may_hide_resets()); }
  int error() const { return error_; }
  int descriptor() const { return descriptor_; }
  // The end of the stream counts too.
  bool is_readable() const {
    fd_set sockets;
    FD_ZERO(&sockets);
    FD_SET(static_cast<unsigned>(descriptor_), &sockets);
    timeval at_once{};
    return ::select(descriptor_ + 1, &sockets, nullptr, nullptr, &at_once) > 0;
  }

  void send_raw(std::string_view bytes) { send_whole(descriptor_, bytes); }
  void send(std::string_view text) { send_raw(framed(text)); }
  // Exactly so many bytes, or fewer at the end of the stream.
  std::string receive_raw(std::size_t size_bytes) {
    std::string bytes(size_bytes, '\0');
    std::size_t at = 0;
    while (at < size_bytes) {
      const std::ptrdiff_t got =
          receive_some(descriptor_, {reinterpret_cast<std::uint8_t*>(bytes.data()) + at, size_bytes - at});
      if (got < 0) error_ = got == kSocketBroken ? ECONNRESET : EAGAIN;
      if (got <= 0) break;
      at += static_cast<std::size_t>(got);
    }
    bytes.resize(at);
    return bytes;
  }
  // The next answer; nothing at the end of the stream.
  std::optional<std::string> receive() {
    const std::string head = receive_raw(4);
    if (head.size() < 4) return std::nullopt;
    std::size_t size_bytes = 0;
    for (const char c : head) size_bytes = size_bytes << 8 | static_cast<std::uint8_t>(c);
    return receive_raw(size_bytes);
  }
  std::optional<std::string> ask(std::string_view text) {
    send(text);
    return receive();
  }
  void half_close() { end_sending(descriptor_); }
  void reset() { reset_socket(std::exchange(descriptor_, -1)); }
  void close() {
    if (descriptor_ >= 0) close_socket(std::exchange(descriptor_, -1));
  }

 private:
  int descriptor_ = -1;
  int error_ = 0;
};

}  // namespace wt::harness

// Windows defines these, and the other tests of a batch use the names.
#undef far
#undef near
