#include "harness/frozen/skip/socket_table.h"

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <linux/unix_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <sstream>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "harness/host/system/linux/descriptor.h"

namespace wt::harness::skip {
namespace {

constexpr std::size_t kResponse_bytes = 32'768;
constexpr std::size_t kAlignment_bytes = 4;

// The bytes may be unaligned, and those that are missing count as zero.
template <class Value>
Value value_in(std::string_view bytes) {
  Value value{};
  std::memcpy(&value, bytes.data(), std::min(sizeof value, bytes.size()));
  return value;
}

std::string_view after_item(std::string_view bytes, std::size_t item_bytes) {
  const std::size_t padded_bytes = (item_bytes + kAlignment_bytes - 1) / kAlignment_bytes * kAlignment_bytes;
  return bytes.substr(std::min(padded_bytes, bytes.size()));
}

// Passes the body of each message to `take`, and returns an errno value.
template <class Body>
int dump_sockets(const Body& body, absl::FunctionRef<void(std::string_view)> take) {
  struct {
    nlmsghdr header;
    Body body;
  } request{{sizeof request, SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST | NLM_F_DUMP, 0, 0}, body};
  const Descriptor link(::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG));
  if (!link.is_open() || ::send(link.get(), &request, sizeof request, 0) < 0) return errno;
  std::string response(kResponse_bytes, '\0');
  for (;;) {
    const ssize_t received = ::recv(link.get(), response.data(), response.size(), 0);
    if (received <= 0) return received < 0 ? errno : EIO;
    for (std::string_view rest(response.data(), static_cast<std::size_t>(received)); !rest.empty();) {
      const auto header = value_in<nlmsghdr>(rest);
      if (header.nlmsg_len < sizeof header || header.nlmsg_len > rest.size()) return EIO;
      const std::string_view message = rest.substr(sizeof header, header.nlmsg_len - sizeof header);
      if (header.nlmsg_type == NLMSG_DONE || header.nlmsg_type == NLMSG_ERROR) return -value_in<int>(message);
      take(message);
      rest = after_item(rest, header.nlmsg_len);
    }
  }
}

Endpoint endpoint_from(int family, const std::uint32_t* words, std::uint16_t port) {
  const std::string_view bytes(reinterpret_cast<const char*>(words), sizeof Endpoint::address);
  if (family == AF_INET) return ipv4_endpoint(value_in<std::array<std::uint8_t, 4>>(bytes), port);
  return {value_in<decltype(Endpoint::address)>(bytes), port};
}

Socket::State state_from(int tcp_state) {
  switch (tcp_state) {
    case TCP_LISTEN:
      return Socket::State::listening;
    case TCP_CLOSE_WAIT:
    case TCP_LAST_ACK:
    case TCP_CLOSING:
      return Socket::State::finished;
    default:
      return Socket::State::open;
  }
}

int add_tcp_sockets(int family, std::vector<Socket>& sockets) {
  inet_diag_req_v2 request{};
  request.sdiag_family = static_cast<std::uint8_t>(family);
  request.sdiag_protocol = IPPROTO_TCP;
  // The bits above TCP_CLOSING would add sockets that are only bound, and may still connect.
  request.idiag_states = ((2U << TCP_CLOSING) - 1) & ~(1U << TCP_TIME_WAIT | 1U << TCP_CLOSE);
  return dump_sockets(request, [&](std::string_view message) {
    const auto found = value_in<inet_diag_msg>(message);
    sockets.push_back({Socket::Kind::tcp, state_from(found.idiag_state), found.idiag_inode,
                       endpoint_from(family, found.id.idiag_src, ntohs(found.id.idiag_sport)),
                       endpoint_from(family, found.id.idiag_dst, ntohs(found.id.idiag_dport)), 0, ""});
  });
}

// The table writes an endpoint as "0100007F:2384", with each word of the address in the machine's byte order.
Endpoint endpoint_from(int family, const std::string& text) {
  constexpr std::size_t kWordDigits = 8;
  constexpr int kBase = 16;
  std::array<std::uint32_t, 4> words{};
  const std::size_t colon = std::min(text.find(':'), text.size() - 1);
  for (std::size_t i = 0; i < words.size() && i * kWordDigits < colon; ++i) {
    const std::string digits = text.substr(i * kWordDigits, kWordDigits);
    words[i] = static_cast<std::uint32_t>(std::strtoul(digits.c_str(), nullptr, kBase));
  }
  return endpoint_from(family, words.data(),
                       static_cast<std::uint16_t>(std::strtoul(&text[colon + 1], nullptr, kBase)));
}

// Many kernels lack the netlink module for UDP.
void add_udp_sockets(int family, std::vector<Socket>& sockets) {
  std::ifstream table(family == AF_INET ? "/proc/net/udp" : "/proc/net/udp6");
  std::string line;
  for (std::getline(table, line); std::getline(table, line);) {
    std::istringstream fields(line);
    std::string own;
    std::string peer;
    std::string other;
    std::uint64_t inode = 0;
    if (!(fields >> other >> own >> peer >> other >> other >> other >> other >> other >> other >> inode))
      continue;
    Socket socket{Socket::Kind::udp,
                  Socket::State::open,
                  inode,
                  endpoint_from(family, own),
                  endpoint_from(family, peer),
                  0,
                  ""};
    if (socket.peer.port == 0) socket.state = Socket::State::listening;
    sockets.push_back(std::move(socket));
  }
}

void apply_attribute(int type, std::string_view value, Socket& socket) {
  constexpr std::uint8_t kReceivesNothing = 1;  // RCV_SHUTDOWN
  if (type == UNIX_DIAG_PEER) socket.peer_inode = value_in<std::uint32_t>(value);
  if (type == UNIX_DIAG_SHUTDOWN && (value_in<std::uint8_t>(value) & kReceivesNothing) != 0)
    socket.state = Socket::State::finished;
  if (type == UNIX_DIAG_NAME) socket.path = unix_path_text(value);
}

int add_unix_sockets(std::vector<Socket>& sockets) {
  unix_diag_req request{};
  request.sdiag_family = AF_UNIX;
  // Before Linux 5.15, a connected datagram socket counts as closed.
  request.udiag_states = 1U << TCP_ESTABLISHED | 1U << TCP_LISTEN | 1U << TCP_CLOSE;
  request.udiag_show = UDIAG_SHOW_NAME | UDIAG_SHOW_PEER;
  return dump_sockets(request, [&](std::string_view message) {
    const auto found = value_in<unix_diag_msg>(message);
    if (found.udiag_type != SOCK_DGRAM && found.udiag_state == TCP_CLOSE) return;
    Socket socket{Socket::Kind::unix_stream, state_from(found.udiag_state), found.udiag_ino, {}, {}, 0, ""};
    for (std::string_view rest = after_item(message, sizeof found); rest.size() >= sizeof(nlattr);) {
      const auto attribute = value_in<nlattr>(rest);
      if (attribute.nla_len < sizeof attribute) break;
      apply_attribute(attribute.nla_type, rest.substr(sizeof attribute, attribute.nla_len - sizeof attribute),
                      socket);
      rest = after_item(rest, attribute.nla_len);
    }
    if (found.udiag_type == SOCK_DGRAM) {
      socket.kind = Socket::Kind::unix_datagram;
      // No response can reach a socket without a name, such as the one that syslog() writes to.
      if (socket.peer_inode == 0 || socket.path.empty()) socket.state = Socket::State::listening;
    }
    sockets.push_back(std::move(socket));
  });
}

Status unlisted(const std::string& kind, int error) {
  return make_status(
      StatusCode::kUnavailable,
      "the kernel does not list " + kind + " sockets through sock_diag (" + std::strerror(error) + ")");
}

}  // namespace

std::string unix_path_text(std::string_view name) {
  return name.starts_with('\0') ? "@" + std::string(name.substr(1))
                                : std::string(name.substr(0, name.find('\0')));
}

StatusOr<std::vector<Socket>> read_socket_table() {
  std::vector<Socket> sockets;
  for (const int family : {AF_INET, AF_INET6}) {
    const int error = add_tcp_sockets(family, sockets);
    // A kernel without IPv6 has no such sockets.
    if (error != 0 && (family == AF_INET || error != ENOENT)) return unlisted("TCP", error);
    add_udp_sockets(family, sockets);
  }
  if (const int error = add_unix_sockets(sockets); error != 0) return unlisted("Unix", error);
  return sockets;
}

}  // namespace wt::harness::skip
