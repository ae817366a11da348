#include "harness/host/gateway/listener.h"

#include "harness/host/system/sockets.h"

namespace wt::harness {

StatusOr<std::unique_ptr<Listener>> Listener::bind(Poller& poller, std::size_t index, const std::string& host,
                                                   std::uint16_t port) {
  const StatusOr<int> socket = bind_socket(host, port);
  if (!socket.ok()) return socket.status();
  return std::unique_ptr<Listener>(new Listener(poller, index, *socket, port_of_socket(*socket)));
}

Listener::~Listener() {
  if (is_watched_) poller_.remove(descriptor_);
  close_socket(descriptor_);
}

Status Listener::listen() {
  if (!is_watched_) {
    if (Status started = start_listening(descriptor_); !started.ok()) return started;
    if (Status watched = poller_.add(descriptor_, Poller::kIn, *this); !watched.ok()) return watched;
  }
  listening_ = is_watched_ = true;
  return ok_status();
}

void Listener::stop() {
  listening_ = false;
  if (!is_watched_ || !can_stop_listening()) return;
  is_watched_ = false;
  poller_.remove(descriptor_);
  stop_listening(descriptor_);
}

void Listener::reset_waiting() const {
  for (int socket = 0; !listening_ && (socket = accept_socket(descriptor_)) >= 0;) reset_socket(socket);
}

}  // namespace wt::harness
