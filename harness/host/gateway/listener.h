// A port on the loopback address that can stop and start listening without being given up: while a
// simulated broker is down, its port refuses connections and stays reserved. Where the system cannot do that,
// the port goes on listening, and the driver resets each new connection.
#pragma once

#include <memory>
#include <string>

#include "harness/host/system/poller.h"

namespace wt::harness {

class Listener final : public PollSource {
 public:
  // Binds; does not listen yet. Port 0: any free one.
  static StatusOr<std::unique_ptr<Listener>> bind(Poller& poller, std::size_t index, const std::string& host,
                                                  std::uint16_t port);
  Listener(const Listener&) = delete;
  Listener& operator=(const Listener&) = delete;
  ~Listener();

  std::size_t index() const noexcept { return index_; }
  std::uint16_t port() const noexcept { return port_; }
  int descriptor() const noexcept { return descriptor_; }
  bool listening() const noexcept { return listening_; }

  Status listen();
  // Refuses from now on. Connections that nobody has accepted yet are reset.
  void stop();
  // A port that is stopped but still watched refuses its connections through this.
  void reset_waiting() const;

 private:
  Listener(Poller& poller, std::size_t index, int descriptor, std::uint16_t port)
      : PollSource(Kind::listener), poller_(poller), index_(index), descriptor_(descriptor), port_(port) {}

  Poller& poller_;
  std::size_t index_;
  int descriptor_;
  std::uint16_t port_;
  bool listening_ = false;
  bool is_watched_ = false;
};

}  // namespace wt::harness
