// A real connection to a server on loopback. Virtual time stands still while its calls wait.
#pragma once

#include "harness/process/supervisor/channel.h"

namespace wt::harness::process {

// Commands inside get this port for the control API, which exists only outside, so a refusal shows their
// need.
inline constexpr std::int64_t kAbsentControlPort = 1;

// Whether a server of the machine listens on the port. It is not contacted.
bool has_real_listener(std::int64_t port);

class OutsidePeer {
 public:
  // Throws a Problem if nothing listens there.
  OutsidePeer(std::uint16_t port, DurationNs timeout_ns);

  void write(std::string_view bytes);
  void shut_down();
  // Returns what has arrived. After a write it waits for the response, until the timeout.
  std::string read();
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
