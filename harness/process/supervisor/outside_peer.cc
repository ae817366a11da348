#include "harness/process/supervisor/outside_peer.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <absl/strings/match.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_split.h>
#include <array>
#include <cerrno>
#include <fstream>

#include "harness/process/supervisor/problem.h"

namespace wt::harness::process {
namespace {

// Some servers speak first.
constexpr DurationNs kGreeting_ns = 20 * kMillisecond_ns;
// A response is taken for complete after this silence.
constexpr DurationNs kResponseGap_ns = 3 * kMillisecond_ns;
constexpr std::size_t kMaxAtOnce_bytes = 16 << 20;

}  // namespace

OutsidePeer::OutsidePeer(std::uint16_t port, DurationNs timeout_ns)
    : socket_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)),
      timeout_ns_(timeout_ns),
      next_wait_ns_(kGreeting_ns) {
  const sockaddr_in address{AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {}};
  const int on = 1;
  const timeval limit{60, 0};
  ::setsockopt(socket_.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  ::setsockopt(socket_.get(), SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
  if (::connect(socket_.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0) return;
  throw Problem{"process.address", "cannot reach its outside peer at 127.0.0.1:" + std::to_string(port) +
                                       ". Start that server before the campaign."};
}

void OutsidePeer::write(std::string_view bytes) {
  next_wait_ns_ = timeout_ns_;
  while (!bytes.empty() && !has_ended_) {
    while (receive_within(0)) {  // The server may not read before it has written.
    }
    const ssize_t size = ::send(socket_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (size < 0 && errno != EINTR) has_ended_ = true;
    if (size > 0) bytes.remove_prefix(static_cast<std::size_t>(size));
  }
}

void OutsidePeer::shut_down() {
  ::shutdown(socket_.get(), SHUT_WR);
  next_wait_ns_ = timeout_ns_;
}

bool OutsidePeer::receive_within(DurationNs wait_ns) {
  if (has_ended_ || received_.size() >= kMaxAtOnce_bytes) return false;
  pollfd readable{socket_.get(), POLLIN, 0};
  const int count = ::poll(&readable, 1, static_cast<int>(wait_ns / kMillisecond_ns));
  if (count <= 0) return count < 0 && errno == EINTR;
  std::array<char, 1 << 14> part{};
  const ssize_t size = ::recv(socket_.get(), part.data(), part.size(), 0);
  has_ended_ = size <= 0;
  if (!has_ended_) received_.append(part.data(), static_cast<std::size_t>(size));
  // A delayed acknowledgement would hold back the rest of the response.
  const int on = 1;
  ::setsockopt(socket_.get(), IPPROTO_TCP, TCP_QUICKACK, &on, sizeof on);
  return !has_ended_;
}

std::string OutsidePeer::read_within(DurationNs wait_ns) {
  receive_within(received_.empty() ? wait_ns : 0);
  return std::exchange(received_, {});
}

std::string OutsidePeer::read() {
  const DurationNs wait_ns = std::exchange(next_wait_ns_, 0);
  while (receive_within(received_.empty() ? wait_ns : kResponseGap_ns)) {
  }
  if (wait_ns == 0 && !received_.empty()) was_late_ = true;
  return std::exchange(received_, {});
}

std::vector<std::uint64_t> real_listeners(std::int64_t port) {
  constexpr std::size_t kInodeColumn = 9;
  const std::string local_port = absl::StrFormat(":%04X 0000", port);
  std::vector<std::uint64_t> inodes;
  for (const char* table : {"/proc/net/tcp", "/proc/net/tcp6"}) {
    std::ifstream file(table);
    for (std::string line; std::getline(file, line);) {
      if (!absl::StrContains(line, local_port) || !absl::StrContains(line, ":0000 0A ")) continue;
      const std::vector<std::string> columns = absl::StrSplit(line, ' ', absl::SkipEmpty());
      inodes.push_back(std::stoull(columns.at(kInodeColumn)));
    }
  }
  return inodes;
}

}  // namespace wt::harness::process
