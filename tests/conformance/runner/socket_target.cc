#include "tests/conformance/runner/socket_target.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <charconv>
#include <chrono>
#include <thread>

#include "absl/strings/str_cat.h"
#include "sim/formats/byte_reader.h"
#include "tests/conformance/runner/credentials.h"
#include "tests/conformance/runner/peer_queue.h"

namespace wt::conformance {

namespace {

constexpr std::size_t kLargestFrame_bytes = 256U << 20;

bool bind_to(int fd, const std::string& source_address) {
  if (source_address.empty()) return true;
  sockaddr_in source{};
  source.sin_family = AF_INET;
  return source_address.starts_with("127.") &&
         inet_pton(AF_INET, source_address.c_str(), &source.sin_addr) == 1 &&
         bind(fd, reinterpret_cast<const sockaddr*>(&source), sizeof source) == 0;
}

int connect_to(const Address& address, const std::string& source_address) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (getaddrinfo(address.host.c_str(), std::to_string(address.port).c_str(), &hints, &found) != 0) return -1;
  int fd = -1;
  for (const addrinfo* at = found; at != nullptr && fd < 0; at = at->ai_next) {
    fd = socket(at->ai_family, SOCK_STREAM, 0);
    if (fd >= 0) fcntl(fd, F_SETFD, FD_CLOEXEC);
    if (fd >= 0 && (!bind_to(fd, source_address) || connect(fd, at->ai_addr, at->ai_addrlen) != 0)) {
      ::close(fd);
      fd = -1;
    }
  }
  freeaddrinfo(found);
  const int on = 1;
  if (fd >= 0) setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  return fd;
}

bool wait_readable(int fd, std::int64_t wait_ms) {
  pollfd entry{fd, POLLIN, 0};
  return poll(&entry, 1, static_cast<int>(std::max<std::int64_t>(wait_ms, 0))) > 0;
}

}  // namespace

struct SocketTarget::Connection {
  explicit Connection(int descriptor) : fd(descriptor) {}
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;
  ~Connection() { ::close(fd); }

  // Whether the other side closed while nobody was reading.
  bool is_dead() const {
    std::uint8_t byte = 0;
    if (!buffered.empty() || !wait_readable(fd, 0)) return false;
    return recv(fd, &byte, 1, MSG_PEEK) <= 0;
  }
  // Nothing while the frame is incomplete; the length is taken as it is, the caller bounds it.
  bool take_frame(Slice& frame) {
    if (buffered.size() < 4) return false;
    ByteReader reader(buffered);
    const std::size_t size = reader.u32();
    if (buffered.size() < 4 + size) return false;
    frame = Slice::copy_of(std::span(buffered).subspan(4, size));
    buffered.erase(buffered.begin(), buffered.begin() + static_cast<std::ptrdiff_t>(4 + size));
    return true;
  }

  ssize_t write(const std::uint8_t* bytes, std::size_t size) const {
    if (tls == nullptr) return ::send(fd, bytes, size, MSG_NOSIGNAL);
    return SSL_write(tls.get(), bytes, static_cast<int>(size));
  }
  // Adds what has arrived to `buffered`, and returns false at the end of the stream.
  bool read() {
    std::uint8_t piece[65536];
    ERR_clear_error();
    const ssize_t n =
        tls == nullptr ? recv(fd, piece, sizeof piece, 0) : SSL_read(tls.get(), piece, sizeof piece);
    if (n > 0) buffered.insert(buffered.end(), piece, piece + n);
    return n > 0 || (tls != nullptr && SSL_get_error(tls.get(), static_cast<int>(n)) == SSL_ERROR_WANT_READ);
  }

  int fd;
  TlsSession tls;
  std::vector<std::uint8_t> buffered;
};

absl::StatusOr<std::vector<Address>> parse_addresses(std::string_view text) {
  std::vector<Address> out;
  while (!text.empty()) {
    const std::size_t comma = text.find(',');
    const std::string_view one = text.substr(0, comma);
    const std::size_t colon = one.rfind(':');
    Address address;
    if (colon != std::string_view::npos) {
      address.host = std::string(one.substr(0, colon));
      std::from_chars(one.data() + colon + 1, one.data() + one.size(), address.port);
    }
    if (address.host.empty() || address.port <= 0) {
      return absl::InvalidArgumentError(
          absl::StrCat("no host:port: ", absl::string_view(one.data(), one.size())));
    }
    out.push_back(std::move(address));
    text.remove_prefix(comma == std::string_view::npos ? text.size() : comma + 1);
  }
  if (out.empty()) return absl::InvalidArgumentError("no addresses");
  return out;
}

std::vector<Address> consecutive_addresses(int first_port, int brokers) {
  std::vector<Address> addresses;
  for (int port = first_port; port < first_port + brokers; ++port) addresses.push_back({"127.0.0.1", port});
  return addresses;
}

SocketTarget::SocketTarget(std::vector<Address> brokers, Control control)
    : brokers_(std::move(brokers)), control_(std::move(control)) {}
SocketTarget::~SocketTarget() = default;

std::int64_t SocketTarget::now_ms() {
  const auto since_epoch = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::milliseconds>(since_epoch).count();
}

void SocketTarget::sleep_ms(std::int64_t duration_ms) {
  std::this_thread::sleep_for(std::chrono::milliseconds(duration_ms));
}

// A real broker does not read behind a request that it is working on.
void SocketTarget::await_reading(const ConnectionId& id) {
  constexpr int kPatience_ms = 500;
  const auto found = connections_.find(id);
  if (found == connections_.end() || found->second == nullptr) return;
  for (int waited_ms = 0; waited_ms < kPatience_ms && unread_by_peer_bytes(found->second->fd) > 0;
       ++waited_ms)
    SocketTarget::sleep_ms(1);
}

void SocketTarget::close_all() {
  connections_.clear();
}

absl::StatusOr<SocketTarget::Connection*> SocketTarget::open(const ConnectionId& id) {
  const std::vector<Address>& brokers = id.service == Service::kafka ? brokers_ : others_[id.service];
  if (id.broker < 1 || id.broker > static_cast<int>(brokers.size()))
    return absl::InvalidArgumentError("no such broker");
  std::unique_ptr<Connection>& slot = connections_[id];
  if (slot != nullptr && slot->is_dead()) slot.reset();
  if (slot == nullptr) {
    const int fd = connect_to(brokers[static_cast<std::size_t>(id.broker - 1)], id.source_address);
    if (fd < 0) return absl::UnavailableError(absl::StrCat("cannot connect to broker ", id.broker));
    auto connection = std::make_unique<Connection>(fd);
    if (id.uses_tls) {
      absl::StatusOr<TlsSession> tls = start_tls(fd, id.subject);
      if (!tls.ok()) return tls.status();
      connection->tls = *std::move(tls);
    }
    slot = std::move(connection);
  }
  return slot.get();
}

absl::Status SocketTarget::send(const ConnectionId& id, const SliceList& bytes) {
  const absl::StatusOr<Connection*> connection = open(id);
  if (!connection.ok()) return connection.status();
  const Slice all = flatten(bytes);
  for (std::size_t sent = 0; sent < all.size();) {
    const ssize_t n = (*connection)->write(all.data() + sent, all.size() - sent);
    if (n <= 0) return absl::OkStatus();  // closed already: receive() will say so
    sent += static_cast<std::size_t>(n);
  }
  return absl::OkStatus();
}

Reply SocketTarget::receive(const ConnectionId& id, std::int64_t wait_ms) {
  const auto found = connections_.find(id);
  if (found == connections_.end() || found->second == nullptr) return {Reply::Kind::kClosed, {}};
  Connection& connection = *found->second;
  const std::int64_t give_up_ms = now_ms() + wait_ms;
  while (true) {
    Reply reply{Reply::Kind::kFrame, {}};
    if (connection.take_frame(reply.frame)) return reply;
    // Reading a program's clock can outlast a short wait, and what has arrived must still be read.
    if (!wait_readable(connection.fd, give_up_ms - now_ms())) return {Reply::Kind::kNothing, {}};
    if (!connection.read() || connection.buffered.size() > kLargestFrame_bytes) {
      reply = {Reply::Kind::kClosed, Slice::copy_of(connection.buffered)};
      connections_.erase(found);
      return reply;
    }
  }
}

absl::Status SocketTarget::crash_broker(int broker) {
  if (!control_) return absl::UnimplementedError("nobody can crash brokers of this target (--control)");
  return control_("crash", broker);
}

absl::Status SocketTarget::stop_broker(int broker) {
  if (!control_) return absl::UnimplementedError("nobody can stop brokers of this target (--control)");
  return control_("stop", broker);
}

absl::Status SocketTarget::restart_broker(int broker) {
  if (!control_) return absl::UnimplementedError("nobody can restart brokers of this target (--control)");
  return control_("restart", broker);
}

}  // namespace wt::conformance
