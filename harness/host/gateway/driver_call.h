// Templates of driver.h: calls from other threads.
#pragma once

#include "harness/host/gateway/driver.h"

namespace wt::harness {

// Waits for an answer of the driver; on the thread that pumps, by pumping.
template <class Future>
void Driver::await(Future& future) {
  using namespace std::chrono_literals;
  if (options_.drive == Drive::caller && owner_.load() == std::this_thread::get_id()) {
    while (future.wait_for(0s) != std::future_status::ready && pump(kMillisecond_ns)) {
    }
    if (future.wait_for(0s) != std::future_status::ready) mailbox_.close();
  }
  future.wait();
}

template <class Work>
auto Driver::call(Work work) {
  using Result = std::invoke_result_t<Work&>;
  constexpr bool kVoid = std::is_void_v<Result>;
  using Answer = std::conditional_t<kVoid, Status, StatusOr<std::conditional_t<kVoid, int, Result>>>;
  const auto run = [](auto&& invoke) -> Answer {
    if constexpr (kVoid) {
      invoke();
      return ok_status();
    } else {
      return Answer(invoke());
    }
  };
  if (inside()) return run(work);
  auto task = std::make_shared<std::packaged_task<Result()>>(std::move(work));
  std::future<Result> future = task->get_future();
  if (!post([task] { (*task)(); })) return Answer(stopped_status());
  task.reset();
  await(future);
  try {
    return run([&future] { return future.get(); });
  } catch (const std::future_error&) {
    return Answer(stopped_status());
  }
}

template <class Result>
void Driver::begin(Operation<Result> operation, Callback<Result> done) {
  post([operation = std::move(operation), done = exactly_once(std::move(done))] { operation(done); });
}

template <class Result>
Result Driver::complete(Operation<Result> operation) {
  if (inside())
    return make_status(StatusCode::kFailedPrecondition, "a call from inside a call would never end");
  const auto result = std::make_shared<std::promise<Result>>();
  std::future<Result> future = result->get_future();
  begin<Result>(std::move(operation), [result](Result value) { result->set_value(std::move(value)); });
  await(future);
  return future.get();
}

}  // namespace wt::harness
