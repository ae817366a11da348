#include "harness/host/system/thread.h"

#include <absl/cleanup/cleanup.h>
#include <pthread.h>

#include <csignal>
#include <system_error>

namespace wt::harness {

struct Thread::State {
  std::function<void()> work;
  pthread_t id{};

  static void* run(void* state) {
    static_cast<State*>(state)->work();
    return nullptr;
  }
};

Thread::Thread(std::function<void()> work) : state_(new State{std::move(work)}) {
#ifndef _WIN32
  // The new thread inherits this mask. The signals that its own faults raise stay deliverable.
  sigset_t blocked;
  sigset_t before;
  sigfillset(&blocked);
  for (const int signal : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGTRAP, SIGSYS})
    sigdelset(&blocked, signal);
  ::pthread_sigmask(SIG_SETMASK, &blocked, &before);
  const absl::Cleanup unblock = [&before] { ::pthread_sigmask(SIG_SETMASK, &before, nullptr); };
#endif
  pthread_attr_t attributes;
  ::pthread_attr_init(&attributes);
#ifndef WT_LINUX_FEATURES
  ::pthread_attr_setstacksize(&attributes, std::size_t{8} << 20);  // The default of macOS is 512 KiB.
#endif
  const int error = ::pthread_create(&state_->id, &attributes, &State::run, state_.get());
  ::pthread_attr_destroy(&attributes);
  if (error != 0) throw std::system_error(error, std::generic_category());
}

Thread::~Thread() {
  ::pthread_join(state_->id, nullptr);
}

}  // namespace wt::harness
