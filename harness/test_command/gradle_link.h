// The connection from a test worker of Gradle, which runs inside, to its daemon outside.
//
// The daemon sends all test classes and then `stop`, without waiting for the worker. The worker gets those
// bytes at once and at a fixed virtual time, so the daemon's speed changes nothing. After that the daemon
// only responds to the end of the worker's stream.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/process/supervisor/outside_peer.h"
#include "sim/kernel/time.h"

namespace wt::harness::launch {

bool is_gradle_worker(const std::vector<std::string>& command);

class GradleLink {
 public:
  // Returns false unless the port is that of the daemon, which is the parent of this process.
  bool connect(std::int64_t port, TimeNs now_ns);
  void send(std::string_view bytes, TimeNs now_ns);
  TimeNs due_ns() const { return due_ns_; }
  // Waits in real time for what the worker must get at due_ns().
  std::string receive();
  bool has_ended() const { return daemon_ && daemon_->has_ended(); }
  // Whether the daemon has fallen silent without a `stop`, so that real time decides when the rest arrives.
  bool lacks_stop() const { return lacks_stop_; }

 private:
  std::string receive_tests(process::OutsidePeer& daemon);

  std::optional<process::OutsidePeer> daemon_;
  TimeNs due_ns_ = kNever_ns;
  bool has_tests_ = false;
  bool lacks_stop_ = false;
  bool may_await_end_ = false;
};

}  // namespace wt::harness::launch
