#include "harness/process/supervisor/frozen_tree.h"

#include <absl/strings/str_cat.h>
#include <unistd.h>

#include <fstream>
#include <utility>

#include "harness/process/supervisor/problem.h"

namespace wt::harness::process {

std::vector<pid_t> real_processes(pid_t first_process, const std::vector<pid_t>& frozen) {
  std::vector<pid_t> processes = {first_process};
  for (std::size_t index = 0; index < std::max<std::size_t>(1, frozen.size()); ++index) {
    const pid_t parent = index == 0 ? first_process : frozen[index];
    std::ifstream children(absl::StrCat("/proc/", parent, "/task/", parent, "/children"));
    for (pid_t child = 0; children >> child;) {
      if (::getpgid(child) == first_process) processes.push_back(child);
    }
  }
  return processes;
}

FrozenTree::~FrozenTree() {
  try {
    end_();
  } catch (const Problem&) {  // Its parent has been killed, and has taken it along.
  }
}

std::int64_t FrozenTree::ask(const Message& command, int descriptor) {
  std::optional<Message> response;
  if (!std::exchange(is_broken_, true)) {
    channel_.send(command, descriptor);
    response = channel_.receive();
  }
  if (!response) throw Problem{"process.crashed", "was killed from outside the simulation."};
  is_broken_ = false;
  return std::get<ShimResult>(response->body).value;
}

pid_t FrozenTree::fork(const Descriptor& channel, bool is_debugged) {
  const auto child = static_cast<pid_t>(ask({ShimFork{is_debugged ? ::getpid() : 0}}, channel.get()));
  if (child <= 0) throw_system_problem("fork", -child);
  return child;
}

int FrozenTree::reap(pid_t instance) {
  return static_cast<int>(ask({ShimReap{instance}}, -1));
}

}  // namespace wt::harness::process
