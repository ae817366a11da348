// The way from the user's code into the library: refusals, crash points and the end of a crashed process.
#pragma once

#include <functional>
#include <string>
#include <type_traits>

#include "harness/frozen/rdkafka/scheduler.h"

namespace wt::rdkafka {

// It decides which faults a campaign is offered around a function.
enum class CallKind : std::uint8_t {
  query,   // It changes nothing, so a crash at it equals one at the next call.
  other,   // It shares one crash point with all its kind.
  poll,    // It has crash points, and a stall behind it, whenever it has brought something new.
  effect,  // It has a crash point on each side.
  write,   // It is an effect that a zombie must not have, so it also has a stall in front of it.
};

class Call {
 public:
  // `client` must be a live handle of this run, unless the function takes none.
  Call(const char* function, CallKind kind, const Worker* client, bool takes_client = true);

  // Returns `refusal` without running `body` outside a run, and to the test once the run has failed.
  template <class Result, class Body>
  Result run(Result refusal, const Body& body) {
    if (scheduler_ == nullptr) return refusal;
    try {
      if (!enter()) return refusal;
      const Result result = body();
      leave();
      return result;
    } catch (const Killed&) {
    }
    scheduler_->exit(0, {});
  }

 private:
  bool enter();
  void leave();
  void offer_crash(const char* side, const char* function);
  void offer_stall(const char* side);
  bool offer_once(const char* point);

  const char* function_;
  CallKind kind_;
  const Worker* client_;
  bool takes_client_;
  Scheduler* scheduler_;
  std::uint64_t progress_before_ = 0;
  TimeNs entered_ns_ = 0;
};

// Returns why a thread that is in no run cannot call `function`.
std::string outside_message(const char* function);

// Offers a crash at something that a client does by itself.
void offer_background_crash(const Worker& client, const char* when);
// Lets time pass for a process that keeps asking without waiting, until one of its clients has an event.
void note_empty_poll(Scheduler& scheduler);
// The user's code has met a record, a delivery report or a rebalance.
void note_progress(Scheduler& scheduler);

}  // namespace wt::rdkafka

// Ends the run because the user's code has called a function that this library lacks. The build defines all
// such functions of rdkafka.h to call this one.
extern "C" [[noreturn]] void wt_rdkafka_unimplemented(const char* function);
