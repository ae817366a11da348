#include "harness/process/supervisor/gradle_locks.h"

#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>

#include "harness/host/system/linux/process_tree.h"
#include "harness/process/supervisor/result_caches.h"

namespace wt::harness::process {

// It has the protocol's version, the lock's id in eight bytes, and its type.
bool is_gradle_unlock_request(const std::string& datagram) {
  return datagram.size() == 10 && datagram.front() == 1 && datagram.back() == 1;
}

bool has_gradle(const std::vector<pid_t>& processes) {
  return std::ranges::any_of(processes, [](pid_t process) {
    const auto launch = launch_of(process);
    return launch && std::ranges::count(launch->arguments, kGradleRerunPath) > 0;
  });
}

// The daemon confirms the request, and then the release.
void ask_gradle_to_unlock(std::int64_t port, const std::string& request) {
  constexpr int kPatience_ms = 1000;
  const Descriptor socket(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  const sockaddr_in daemon{AF_INET, htons(static_cast<std::uint16_t>(port)), {htonl(INADDR_LOOPBACK)}, {}};
  if (::connect(socket.get(), reinterpret_cast<const sockaddr*>(&daemon), sizeof daemon) != 0) return;
  ::send(socket.get(), request.data(), request.size(), 0);
  pollfd readable{socket.get(), POLLIN, 0};
  for (int confirmations = 0; confirmations < 2 && ::poll(&readable, 1, kPatience_ms) > 0; ++confirmations) {
    if (::recv(socket.get(), nullptr, 0, 0) < 0) return;
  }
}

}  // namespace wt::harness::process
