// The processes of a snapshot or a checkpoint, of which instances are forks.
#pragma once

#include <sys/types.h>

#include <functional>
#include <vector>

#include "harness/process/supervisor/channel.h"

namespace wt::harness::process {

// Returns the real processes of an instance, of which the first one leads the group. The others are its
// children, or those of a frozen process.
std::vector<pid_t> real_processes(pid_t first_process, const std::vector<pid_t>& frozen = {});

class FrozenTree {
 public:
  // The destructor calls `end`, which must kill the processes.
  FrozenTree(Channel channel, std::vector<pid_t> processes, std::function<void()> end)
      : channel_(std::move(channel)), processes_(std::move(processes)), end_(std::move(end)) {}
  FrozenTree(const FrozenTree&) = delete;
  FrozenTree& operator=(const FrozenTree&) = delete;
  ~FrozenTree();

  const std::vector<pid_t>& processes() const { return processes_; }
  bool is_broken() const { return is_broken_; }
  pid_t fork(const Descriptor& channel, bool is_debugged);
  // Kills the instance unless it has ended, and returns its wait status.
  int reap(pid_t instance);

 private:
  std::int64_t ask(const Message& command, int descriptor);

  Channel channel_;
  const std::vector<pid_t> processes_;
  const std::function<void()> end_;
  bool is_broken_ = false;
};

}  // namespace wt::harness::process
