// How the core returns a result that takes time, since it has no thread that could wait.
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include "sim/kernel/status.h"

namespace wt::harness {

template <class Result>
using Callback = std::function<void(Result)>;

inline Status stopped_status() {
  return make_status(StatusCode::kUnavailable, "the driver has stopped");
}

// Returns a callback that passes stopped_status() to `callback` if its last copy is destroyed without a call.
// Work can thus be dropped anywhere, and nobody waits for it for ever. `Result` is a Status or a StatusOr.
template <class Result>
Callback<Result> exactly_once(Callback<Result> callback) {
  class Guard {
   public:
    explicit Guard(Callback<Result> guarded) : guarded_(std::move(guarded)) {}
    Guard(const Guard&) = delete;
    Guard& operator=(const Guard&) = delete;
    ~Guard() { call(stopped_status()); }
    void call(Result result) {
      if (guarded_) std::exchange(guarded_, nullptr)(std::move(result));
    }

   private:
    Callback<Result> guarded_;
  };
  return [guard = std::make_shared<Guard>(std::move(callback))](Result result) {
    guard->call(std::move(result));
  };
}

}  // namespace wt::harness
