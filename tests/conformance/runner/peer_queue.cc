#include "tests/conformance/runner/peer_queue.h"

#ifdef __linux__

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

namespace wt::conformance {

std::size_t unread_by_peer_bytes(int descriptor) {
  sockaddr_in own{};
  sockaddr_in peer{};
  socklen_t size_bytes = sizeof own;
  if (getsockname(descriptor, reinterpret_cast<sockaddr*>(&own), &size_bytes) != 0 ||
      own.sin_family != AF_INET ||
      getpeername(descriptor, reinterpret_cast<sockaddr*>(&peer), &size_bytes) != 0)
    return 0;
  struct {
    nlmsghdr header;
    inet_diag_req_v2 body;
  } request{};
  request.header = {sizeof request, SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST, 0, 0};
  request.body.sdiag_family = AF_INET;
  request.body.sdiag_protocol = IPPROTO_TCP;
  request.body.id = {peer.sin_port,
                     own.sin_port,
                     {peer.sin_addr.s_addr},
                     {own.sin_addr.s_addr},
                     0,
                     {INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE}};
  struct {
    nlmsghdr header;
    inet_diag_msg body;
  } response{};
  const int kernel = socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
  if (kernel < 0) return 0;
  const bool is_known = send(kernel, &request, sizeof request, 0) > 0 &&
                        recv(kernel, &response, sizeof response, 0) > 0 &&
                        response.header.nlmsg_type == SOCK_DIAG_BY_FAMILY;
  close(kernel);
  // Without that connection, the kernel describes the listener.
  return is_known && response.body.id.idiag_dport == own.sin_port ? response.body.idiag_rqueue : 0;
}

}  // namespace wt::conformance

#else

std::size_t wt::conformance::unread_by_peer_bytes(int /*descriptor*/) {
  return 0;
}

#endif
