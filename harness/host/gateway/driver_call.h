// Templates of driver.h: calls from other threads.
#pragma once

#include <exception>

#include "harness/host/gateway/driver.h"

namespace wt::harness {

template <class Work>
auto Driver::call(Work work) {
  using Result = std::invoke_result_t<Work&>;
  constexpr bool kVoid = std::is_void_v<Result>;
  using Answer = std::conditional_t<kVoid, Status, StatusOr<std::conditional_t<kVoid, int, Result>>>;
  const auto run = [&work]() -> Answer {
    if constexpr (kVoid) {
      work();
      return ok_status();
    } else {
      return Answer(work());
    }
  };
  if (inside()) return run();
  std::optional<Answer> answer;
  std::exception_ptr thrown;
  auto status = complete<Status>([&](const Callback<Status>& done) {
    try {
      answer.emplace(run());
    } catch (...) {
      thrown = std::current_exception();
    }
    done(ok_status());
  });
  if (thrown) std::rethrow_exception(thrown);
  return answer ? *std::move(answer) : Answer(std::move(status));
}

template <class Result>
void Driver::begin(Operation<Result> operation, Callback<Result> done) {
  post([operation = std::move(operation), done = exactly_once(std::move(done))] { operation(done); });
}

template <class Result>
Result Driver::complete(Operation<Result> operation) {
  if (inside())
    return make_status(StatusCode::kFailedPrecondition, "a call from inside a call would never end");
  struct Pending {
    std::optional<Result> result;
    Completion completion;
  };
  // If a turn throws, the driver still has the callback, so `pending` gets its owner only after the wait.
  auto* const pending = new Pending;
  begin<Result>(std::move(operation), [pending](Result value) {
    pending->result.emplace(unshared(std::move(value)));
    pending->completion.set_done();
  });
  await(pending->completion);
  const std::unique_ptr<Pending> done(pending);
  return *std::move(done->result);
}

}  // namespace wt::harness
