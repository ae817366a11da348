#include "harness/host/system/signals.h"

#include <csignal>

namespace wt::harness {
namespace {

sigset_t held_signals() {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGTERM);
  sigaddset(&signals, SIGINT);
  sigaddset(&signals, SIGCHLD);  // The end of a command or of the parent need not wait for the next look.
  // Closing the terminal must not cost the data of --data. Under nohup the signal stays ignored.
  struct sigaction hangup = {};
  if (::sigaction(SIGHUP, nullptr, &hangup) == 0 && hangup.sa_handler != SIG_IGN) sigaddset(&signals, SIGHUP);
  return signals;
}

}  // namespace

void hold_ending_signals() {
  const sigset_t signals = held_signals();
  ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
}

bool await_ending_signal(std::chrono::milliseconds limit) {
  const sigset_t signals = held_signals();
  const timespec timeout{limit.count() / 1000, limit.count() % 1000 * 1'000'000};
  const int signal = ::sigtimedwait(&signals, nullptr, &timeout);
  return signal > 0 && signal != SIGCHLD;
}

bool is_interrupted_by_signal() {
  sigset_t pending;
  return ::sigpending(&pending) == 0 &&
         (sigismember(&pending, SIGINT) == 1 || sigismember(&pending, SIGTERM) == 1);
}

void ignore_broken_pipes() {
  std::signal(SIGPIPE, SIG_IGN);
}

}  // namespace wt::harness
