#include "harness/frozen/rdkafka/call.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <thread>

#include "absl/strings/str_cat.h"

namespace wt::rdkafka {
namespace {

constexpr int kCallsPerMillisecond = 1000;
constexpr int kFreeEmptyPolls = 8;
constexpr DurationNs kShortestPollPause_ns = 100 * kMicrosecond_ns;
constexpr int kMaxPollPauseDoublings = 10;
constexpr std::uint64_t kMaxCalls = 10'000'000;
constexpr std::uint64_t kMaxCallsAfterFailure = 100'000;
constexpr DurationNs kMaxFruitlessWait_ns = kHour_ns;

void refuse_outside(const char* function) {
  static std::atomic<bool> printed = false;
  const std::string message = outside_message(function);
  if (!printed.exchange(true)) std::fprintf(stderr, "wavetank: %s\n", message.c_str());
  // A thread that polls in a loop should not take a whole core.
  if (Scheduler::report_foreign_call(function)) std::this_thread::sleep_for(std::chrono::milliseconds(1));
}

}  // namespace

std::string outside_message(const char* function) {
  return absl::StrCat(
      function,
      " was called outside a run of wavetank::sim::Campaign, or from a second thread. This "
      "program is linked with wavetank::rdkafka, whose clients exist only on the thread of a run.");
}

Call::Call(const char* function, CallKind kind, const Worker* client, bool takes_client)
    : function_(function),
      kind_(kind),
      client_(client),
      takes_client_(takes_client),
      scheduler_(Scheduler::of_thread()) {
  if (scheduler_ == nullptr) refuse_outside(function);
}

bool Call::enter() {
  Scheduler& scheduler = *scheduler_;
  Process& process = scheduler.current();
  scheduler.watchdog().note_progress();
  const std::vector<Worker*>& clients = scheduler.workers();
  if (takes_client_ && std::find(clients.begin(), clients.end(), client_) == clients.end()) {
    scheduler.port().note_failure(
        "rdkafka.handle",
        absl::StrCat(process.name, " called ", function_,
                     " with a handle that was destroyed, or that belongs to a crashed instance or to another "
                     "run. Global and static variables survive a crash."));
  }
  if (++process.calls == kMaxCalls) {
    scheduler.port().note_failure("liveness.program",
                                  absl::StrCat(process.name, " has made ", kMaxCalls,
                                               " calls in one run, the last of ", function_, "."));
  }
  scheduler.obey_signals();
  if (scheduler.has_failed()) {
    // An exception is the only way out of an endless loop in the test's own function.
    if (++process.refused_calls > kMaxCallsAfterFailure && std::uncaught_exceptions() == 0) {
      process.refused_calls = 0;
      scheduler.port().end_program();
    }
    return false;
  }
  if (++process.calls_without_wait >= kCallsPerMillisecond)
    scheduler.sleep_until(scheduler.now() + kMillisecond_ns);
  if (kind_ == CallKind::other) {
    if (takes_client_) offer_crash("before", "another call");
  } else if (kind_ == CallKind::poll ? offer_once(function_) : kind_ != CallKind::query) {
    offer_crash("before", function_);
  }
  if (kind_ == CallKind::write) offer_stall("before");
  progress_before_ = process.progress;
  entered_ns_ = scheduler.now();
  return true;
}

void Call::leave() {
  Scheduler& scheduler = *scheduler_;
  Process& process = scheduler.current();
  scheduler.obey_signals();
  const bool brought_something = process.progress != progress_before_;
  if (kind_ == CallKind::poll ? brought_something : kind_ == CallKind::effect || kind_ == CallKind::write)
    offer_crash("after", function_);
  if (kind_ == CallKind::poll && brought_something) offer_stall("after");
  if (scheduler.in_service() || !takes_client_) return;
  process.fruitless_wait_ns =
      brought_something ? 0 : process.fruitless_wait_ns + scheduler.now() - entered_ns_;
  if (process.fruitless_wait_ns >= kMaxFruitlessWait_ns) {
    scheduler.port().note_failure(
        "liveness.program", absl::StrCat("The function has waited in vain for an hour, last in ", function_,
                                         ". Code that never returns belongs into a Service."));
  }
}

// An idle loop passes a point any number of times, and only its first pass after some progress is of
// interest.
bool Call::offer_once(const char* point) {
  Process& process = scheduler_->current();
  return std::exchange(process.progress_at_fault[point], process.progress) != process.progress;
}

void Call::offer_crash(const char* side, const char* function) {
  Scheduler& scheduler = *scheduler_;
  Process& process = scheduler.current();
  if (!scheduler.in_service() || scheduler.in_background() || !process.service->options.crashes) return;
  if (!scheduler.port().fault(absl::StrCat(process.name, ": crash ", side, " ", function))) return;
  scheduler.crash(process, absl::StrCat("a crash ", side, " ", function_));
  throw Killed();
}

void Call::offer_stall(const char* side) {
  Scheduler& scheduler = *scheduler_;
  Process& process = scheduler.current();
  if (!scheduler.in_service() || scheduler.in_background() || !process.service->options.stalls) return;
  const auto fenceable = [&process](const Worker* client) {
    return &client->process() == &process && client->can_be_fenced();
  };
  if (std::none_of(scheduler.workers().begin(), scheduler.workers().end(), fenceable)) return;
  if (scheduler.port().fault(absl::StrCat(process.name, ": stall ", side, " ", function_))) scheduler.stall();
}

void offer_background_crash(const Worker& client, const char* when) {
  Process& process = client.process();
  if (process.service == nullptr || !process.service->options.crashes) return;
  if (client.scheduler().port().fault(absl::StrCat(process.name, ": crash ", when)))
    client.scheduler().crash(process, absl::StrCat("a crash ", when));
}

void note_empty_poll(Scheduler& scheduler) {
  Process& process = scheduler.current();
  process.empty_polls = std::min(process.empty_polls + 1, kFreeEmptyPolls + kMaxPollPauseDoublings);
  if (process.empty_polls < kFreeEmptyPolls) return;
  const std::uint64_t events = process.events;
  const DurationNs pause_ns = kShortestPollPause_ns << (process.empty_polls - kFreeEmptyPolls);
  if (scheduler.wait([&] { return process.events != events; }, scheduler.now() + pause_ns))
    process.empty_polls = 0;
}

void note_progress(Scheduler& scheduler) {
  Process& process = scheduler.current();
  ++process.progress;
  process.empty_polls = 0;
  scheduler.note_activity();
}

}  // namespace wt::rdkafka

// No value would be right to return. A service is abandoned, and the test's own function is left by an
// exception.
void wt_rdkafka_unimplemented(const char* function) {
  using wt::rdkafka::Scheduler;
  Scheduler* const scheduler = Scheduler::of_thread();
  if (scheduler == nullptr) {
    std::fprintf(stderr, "wavetank: wavetank::rdkafka does not implement %s.\n", function);
    std::abort();
  }
  scheduler->port().note_failure("rdkafka.unimplemented",
                                 absl::StrCat("wavetank::rdkafka does not implement ", function, "."));
  if (scheduler->in_service()) scheduler->exit(0, {});
  scheduler->port().end_program();
  std::abort();  // g++ ignores [[noreturn]] on a virtual call.
}
