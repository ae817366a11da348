#include "harness/process/supervisor/channel.h"

#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <utility>

#include "harness/process/supervisor/problem.h"
#include "harness/process/supervisor/transcript.h"

namespace wt::harness::process {
namespace {

constexpr std::chrono::milliseconds kWatchInterval{50};

MessageBody empty_body(std::uint32_t kind) {
#define WT_SHIM_CASE(Body)                                       \
  static_assert(std::has_unique_object_representations_v<Body>); \
  if (kind == k##Body) return MessageBody(std::in_place_index<k##Body>);
  WT_SHIM_MESSAGES(WT_SHIM_CASE)
  return {};
}

}  // namespace

std::string_view Message::body_bytes() const {
  if (body.index() == kShimNothing) return {};
  return std::visit(
      [](const auto& one) { return std::string_view(reinterpret_cast<const char*>(&one), sizeof one); },
      body);
}

Descriptor open_socket_pair(Descriptor& other) {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
    throw_system_problem("socketpair", errno);
  other = Descriptor(ends[1]);
  return Descriptor(ends[0]);
}

Descriptor Channel::open(DurationNs patience_ns, std::function<void()> watch) {
  patience_ns_ = patience_ns;
  set_watch(std::move(watch));
  return open_socket_pair(socket_);
}

void Channel::queue(const Message& message) {
  if (transcript_ != nullptr) transcript_->note_sent(message);
  if (transcript_ != nullptr && transcript_->is_replayed()) return;
  const ShimHeader head{static_cast<std::uint32_t>(message.body.index()),
                        static_cast<std::uint32_t>(message.payload.size())};
  outgoing_.append(reinterpret_cast<const char*>(&head), sizeof head);
  outgoing_ += message.body_bytes();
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
  for (DurationNs silent_ns = 0; incoming_.size() < size_bytes;) {
    if (const auto now = std::chrono::steady_clock::now(); watch_ && now >= next_watch_) {
      next_watch_ = now + kWatchInterval;
      watch_();
    }
    pollfd readable{socket_.get(), POLLIN, 0};
    const int count = ::poll(&readable, 1, static_cast<int>(kWatchInterval.count()));
    if (count == 0) silent_ns += std::chrono::nanoseconds(kWatchInterval).count();
    if (patience_ns_ != 0 && silent_ns >= patience_ns_) {
      throw Problem{"process.stuck",
                    "waits for something outside the simulation, such as a device or a network file system.",
                    Remedy::spin_limit};
    }
    if (count == 0 || (count < 0 && errno == EINTR)) continue;
    const ssize_t size = ::recv(socket_.get(), part.data(), part.size(), 0);
    if (size <= 0) return false;
    incoming_.append(part.data(), static_cast<std::size_t>(size));
  }
  return true;
}

std::optional<Message> Channel::receive() {
  if (transcript_ != nullptr && transcript_->is_replayed()) return transcript_->next_received();
  std::optional<Message> message = backlog_.empty() ? read_message() : std::move(backlog_.front());
  if (!backlog_.empty()) backlog_.pop_front();
  if (transcript_ != nullptr) transcript_->note_received(message);
  return message;
}

// An instance that runs ahead reads the request only after its next one.
std::optional<Channel> Channel::freeze() {
  send({ShimFreeze{}});
  while (std::optional<Message> message = read_message()) {
    const auto* const response = message->as<ShimFrozen>();
    if (response == nullptr) {
      backlog_.push_back(*std::move(message));
      continue;
    }
    if (response->is_frozen == 0) break;
    Channel frozen;
    frozen.socket_ = std::exchange(socket_, Descriptor());
    frozen.patience_ns_ = patience_ns_;
    return frozen;
  }
  return std::nullopt;
}

void Channel::save_coverage() {
  transcript_ = nullptr;
  send({ShimSaveCoverage{}});
  try {
    std::optional<Message> message = read_message();
    while (message && message->as<ShimFrozen>() == nullptr) message = read_message();
  } catch (const Problem&) {  // An instance that is stuck loses its counters, and the run keeps its verdict.
    return;
  }
}

void Channel::move_to(std::string folder) {
  folder.resize(kShimPath_bytes);
  send({ShimMove{}, std::move(folder)});
  const std::optional<Message> response = read_message();
  if (response && response->as<ShimFrozen>() == nullptr) backlog_.push_front(*response);
}

std::optional<Message> Channel::read_message() {
  ShimHeader head{};
  if (!fill(sizeof head)) return std::nullopt;
  std::memcpy(&head, incoming_.data(), sizeof head);
  if (head.kind == kShimNothing || head.kind >= kShimSetup || head.payload_bytes > 4 * kShimMaxPayload_bytes)
    throw Problem{"process.crashed", "has overwritten the memory of the simulation. Try AddressSanitizer."};
  Message message{empty_body(head.kind)};
  const std::size_t payload_offset = sizeof head + message.body_bytes().size();
  if (!fill(payload_offset + head.payload_bytes)) return std::nullopt;
  incoming_.copy(const_cast<char*>(message.body_bytes().data()), payload_offset - sizeof head, sizeof head);
  message.payload = incoming_.substr(payload_offset, head.payload_bytes);
  incoming_.erase(0, payload_offset + head.payload_bytes);
  return message;
}

}  // namespace wt::harness::process
