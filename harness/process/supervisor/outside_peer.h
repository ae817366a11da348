// A real connection to a server on loopback. Virtual time stands still while its calls wait.
#pragma once

#include <vector>

#include "harness/process/supervisor/channel.h"

namespace wt::harness::process {

// Commands inside get this port for the control API, which exists only outside, so a refusal shows their
// need.
inline constexpr std::int64_t kAbsentControlPort = 1;

// Returns the inodes of the machine's sockets that listen on the port. Their servers are not contacted.
std::vector<std::uint64_t> real_listeners(std::int64_t port);
inline bool has_real_listener(std::int64_t port) {
  return !real_listeners(port).empty();
}

class OutsidePeer {
 public:
  // Throws a Problem if nothing listens there.
  OutsidePeer(std::uint16_t port, DurationNs timeout_ns);

  void write(std::string_view bytes);
  void shut_down();
  // Returns what has arrived. After a write it waits for the response, until the timeout.
  std::string read();
  // Returns the first bytes that arrive within this time.
  std::string read_within(DurationNs wait_ns);
  bool has_ended() const { return has_ended_; }
  // Returns whether a response has come after read() gave up waiting for it.
  bool was_late() const { return was_late_; }

 private:
  bool receive_within(DurationNs wait_ns);

  Descriptor socket_;
  DurationNs timeout_ns_;
  DurationNs next_wait_ns_;
  std::string received_;
  bool has_ended_ = false;
  bool was_late_ = false;
};

}  // namespace wt::harness::process
