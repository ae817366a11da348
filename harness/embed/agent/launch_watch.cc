#include "harness/embed/agent/launch_watch.h"

#include <signal.h>

#include <algorithm>

#include "harness/host/system/shared_clock.h"

namespace wt::harness {
namespace {

// An interpreter or a virtual machine needs longer than this to reach the first line of a service.
constexpr std::chrono::milliseconds kLookInterval(5);
// A wrapper such as `env` or a shell script replaces itself with the service within this time.
constexpr std::chrono::seconds kWrapperLifetime(2);
constexpr int kMaxNewPids = 256;
constexpr std::size_t kMaxDescendants = 256;

}  // namespace

LaunchWatch::LaunchWatch(int root) : root_(root), newest_pid_(newest_pid()) {
  // The thread inherits this mask, so it never takes a signal that the embedding program waits for.
  sigset_t all;
  sigset_t usual;
  sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &usual);
  thread_ = std::thread([this] { run(); });
  ::pthread_sigmask(SIG_SETMASK, &usual, nullptr);
}

LaunchWatch::~LaunchWatch() {
  {
    const std::lock_guard lock(mutex_);
    stopped_ = true;
  }
  stopping_.notify_all();
  thread_.join();
}

std::optional<Launch> LaunchWatch::first_launch_of(int pid) {
  const std::optional<ProcessState> state = state_of_process(pid);
  const std::lock_guard lock(mutex_);
  const auto known = descendants_.find(pid);
  if (!state || known == descendants_.end() || known->second.start_ticks != state->start_ticks)
    return launch_of(pid);
  refresh(pid, *state, known->second);
  return known->second.launch ? known->second.launch : launch_of(pid);
}

void LaunchWatch::run() {
  const RealTimeWaits real_time;
  std::unique_lock lock(mutex_);
  while (!stopping_.wait_for(lock, kLookInterval, [this] { return stopped_; })) {
    add_new_processes();
    const Clock::time_point now = Clock::now();
    for (auto at = descendants_.begin(); at != descendants_.end();) {
      const bool is_young = now - at->second.seen_at < kWrapperLifetime;
      const std::optional<ProcessState> state = is_young ? state_of_process(at->first) : std::nullopt;
      if (state) refresh(at->first, *state, at->second);
      at = is_young && !state ? descendants_.erase(at) : std::next(at);
    }
  }
}

void LaunchWatch::add_new_processes() {
  const int newest = newest_pid();
  // After the ids have wrapped around, the new ones are just below the newest.
  const int first = std::max(newest < newest_pid_ ? 1 : newest_pid_ + 1, newest - kMaxNewPids);
  newest_pid_ = newest;
  for (int pid = first; pid <= newest; ++pid) {
    const std::optional<ProcessState> state = state_of_process(pid);
    if (!state || state->is_thread || !descends_from(pid, root_)) continue;
    if (descendants_.size() >= kMaxDescendants)
      std::erase_if(descendants_, [](const auto& known) { return !state_of_process(known.first); });
    if (descendants_.size() < kMaxDescendants) descendants_[pid] = {state->start_ticks, Clock::now(), 0, {}};
  }
}

void LaunchWatch::refresh(int pid, const ProcessState& state, Descendant& descendant) {
  if (state.forked || state.stack_address == 0 || state.stack_address == descendant.stack_address) return;
  std::optional<Launch> launch = launch_of(pid);
  if (!launch) return;
  descendant.launch = std::move(launch);
  descendant.stack_address = state.stack_address;
}

}  // namespace wt::harness
