#include "harness/cli/demo_client.h"
#include "harness/host/system/ip_address.h"
#include "harness/host/system/sockets.h"

namespace wt::harness::cli {
namespace {

constexpr std::uint32_t kMostAnswer_bytes = 64U << 20;

Status unavailable(const std::string& message) {
  return make_status(StatusCode::kUnavailable, message);
}

}  // namespace

StatusOr<std::unique_ptr<KafkaSocket>> KafkaSocket::connect(const std::string& address, int answer_limit_ms) {
  const std::size_t colon = address.rfind(':');
  if (colon == std::string::npos || !is_ipv4_address(address.substr(0, colon))) {
    return make_status(StatusCode::kInvalidArgument, "'" + address + "' is no address.");
  }
  const StatusOr<int> socket =
      connect_socket(address.substr(0, colon), address.substr(colon + 1), answer_limit_ms);
  if (!socket.ok()) return unavailable(address + " refuses the connection.");
  return std::unique_ptr<KafkaSocket>(new KafkaSocket(*socket));
}

KafkaSocket::~KafkaSocket() {
  close_socket(descriptor_);
}

bool KafkaSocket::receive_all(std::uint8_t* into, std::size_t size_bytes) {
  while (size_bytes > 0) {
    const std::ptrdiff_t got = receive_some(descriptor_, {into, size_bytes});
    if (got <= 0) return false;
    into += got;
    size_bytes -= static_cast<std::size_t>(got);
  }
  return true;
}

StatusOr<Slice> KafkaSocket::exchange(const SliceList& request) {
  if (!send_whole(descriptor_, flatten(request).text()))
    return unavailable("The connection broke while sending.");
  std::uint8_t prefix[4];
  if (!receive_all(prefix, sizeof prefix)) return unavailable("The connection broke before the answer.");
  std::uint32_t size_bytes = 0;
  for (const std::uint8_t byte : prefix) size_bytes = size_bytes << 8 | byte;
  if (size_bytes > kMostAnswer_bytes) return unavailable("The answer has no sensible length.");
  std::vector<std::uint8_t> frame(size_bytes);
  if (!receive_all(frame.data(), frame.size())) return unavailable("The connection broke within the answer.");
  return Slice::copy_of(frame);
}

}  // namespace wt::harness::cli
