#include "harness/cli/launch/signal_scope.h"

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>

#include "harness/host/system/linux/process_tree.h"

namespace wt::harness::launch {
namespace {

constexpr std::array kInterrupts = {SIGINT, SIGTERM, SIGHUP};

sigset_t end_of_child() {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGCHLD);
  return signals;
}

// Returns whether any child is left.
bool collect_children() {
  for (;;) {
    const int pid = ::waitpid(-1, nullptr, WNOHANG);
    if (pid <= 0) return pid == 0;
  }
}

}  // namespace

SignalScope::SignalScope() {
  sigset_t signals = end_of_child();
  for (const int signal : kInterrupts) sigaddset(&signals, signal);
  ::sigprocmask(SIG_BLOCK, &signals, nullptr);
  (void)::signal(SIGPIPE, SIG_IGN);
  // If a job's process is killed, what it has started becomes a child of this one.
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
}

// This process adopts orphans, so it has no descendant left once it has no child.
SignalScope::~SignalScope() {
  while (collect_children()) {
    for (const int pid : descendants_of(::getpid())) ::kill(pid, SIGKILL);
    await_end_of_child(5 * kMillisecond_ns);
  }
}

bool is_interrupt_pending() {
  sigset_t pending;
  ::sigpending(&pending);
  return std::ranges::any_of(kInterrupts,
                             [&pending](int signal) { return sigismember(&pending, signal) == 1; });
}

void await_end_of_child(DurationNs most_ns) {
  const sigset_t signals = end_of_child();
  const timespec limit{0, most_ns};
  ::sigtimedwait(&signals, nullptr, &limit);
}

}  // namespace wt::harness::launch
