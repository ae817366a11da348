#include "harness/process/channel.h"

#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "harness/process/problem.h"

namespace wt::harness::process {

Descriptor open_socket_pair(Descriptor& other) {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
    throw_system_problem("socketpair", errno);
  other = Descriptor(ends[1]);
  return Descriptor(ends[0]);
}

Descriptor Channel::open(DurationNs patience_ns) {
  set_patience(patience_ns);
  return open_socket_pair(socket_);
}

void Channel::set_patience(DurationNs patience_ns) {
  patience_ms_ = patience_ns == 0 ? -1 : static_cast<int>(patience_ns / kMillisecond_ns);
}

void Channel::queue(const Message& message) {
  const ShimMessage head{message.kind, static_cast<std::uint32_t>(message.payload.size()), message.a,
                         message.b};
  outgoing_.append(reinterpret_cast<const char*>(&head), sizeof head);
  outgoing_ += message.payload;
}

// If the process has ended, the next receive() tells.
void Channel::send(const Message& message, int descriptor) {
  queue(message);
  iovec rest{};
  msghdr header{};
  header.msg_iov = &rest;
  header.msg_iovlen = 1;
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(int))> control{};
  if (descriptor >= 0) {
    header.msg_control = control.data();
    header.msg_controllen = control.size();
    cmsghdr* const rights = CMSG_FIRSTHDR(&header);
    rights->cmsg_len = CMSG_LEN(sizeof(int));
    rights->cmsg_level = SOL_SOCKET;
    rights->cmsg_type = SCM_RIGHTS;
    std::memcpy(CMSG_DATA(rights), &descriptor, sizeof descriptor);
  }
  for (std::size_t sent = 0; sent < outgoing_.size();) {
    rest = {outgoing_.data() + sent, outgoing_.size() - sent};
    const ssize_t size = ::sendmsg(socket_.get(), &header, MSG_NOSIGNAL);
    if (size < 0 && errno != EINTR) break;
    if (size > 0) sent += static_cast<std::size_t>(size);
  }
  outgoing_.clear();
}

bool Channel::fill(std::size_t size_bytes) {
  std::array<char, 1 << 14> part;
  while (incoming_.size() < size_bytes) {
    pollfd readable{socket_.get(), POLLIN, 0};
    const int count = ::poll(&readable, 1, patience_ms_);
    if (count < 0 && errno == EINTR) continue;
    if (count == 0) {
      throw Problem{"process.stuck",
                    "waits for something outside the simulation, such as a named pipe or a command of its "
                    "wrapper script. A script must start the service with exec. If it only needs longer, "
                    "raise spin_limit."};
    }
    const ssize_t size = ::recv(socket_.get(), part.data(), part.size(), 0);
    if (size <= 0) return false;
    incoming_.append(part.data(), static_cast<std::size_t>(size));
  }
  return true;
}

std::optional<Message> Channel::receive() {
  ShimMessage head{};
  if (!fill(sizeof head)) return std::nullopt;
  std::memcpy(&head, incoming_.data(), sizeof head);
  if (head.kind >= shim_resume || head.size_bytes > 4 * kShimMaxPayload_bytes)
    throw Problem{"process.crashed", "has overwritten the memory of the simulation. Try AddressSanitizer."};
  if (!fill(sizeof head + head.size_bytes)) return std::nullopt;
  Message message{static_cast<ShimKind>(head.kind), head.a, head.b,
                  incoming_.substr(sizeof head, head.size_bytes)};
  incoming_.erase(0, sizeof head + head.size_bytes);
  return message;
}

}  // namespace wt::harness::process
