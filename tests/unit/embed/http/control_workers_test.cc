#include "harness/embed/http/workers.h"

#include <unistd.h>

#include <atomic>
#include <fstream>
#include <set>

#include "tests/catch.h"

using wt::harness::Workers;

TEST_CASE("work is done by as many threads as it takes at once, and no more than allowed") {
  std::mutex mutex;
  std::set<std::thread::id> seen;
  std::atomic<int> busy = 0;
  std::atomic<bool> go_on = false;
  Workers workers(3);
  const auto hold = [&] {
    const std::lock_guard<std::mutex> lock(mutex);
    seen.insert(std::this_thread::get_id());
  };
  for (int i = 0; i < 10; ++i) {
    workers.post([&] {
      hold();
      ++busy;
      while (!go_on) std::this_thread::yield();
    });
  }
  while (busy < 3) std::this_thread::yield();
  CHECK(busy == 3);
  go_on = true;
  workers.join();
  CHECK(busy == 10);
  CHECK(seen.size() == 3);

#ifdef __linux__
  const auto is_asleep = [](pid_t thread) {
    std::string status;
    std::getline(std::ifstream("/proc/self/task/" + std::to_string(thread) + "/stat"), status);
    return status.find(") S ") != std::string::npos;
  };
  // One after the other needs one thread, also after an end.
  seen.clear();
  for (int i = 0; i < 5; ++i) {
    std::atomic<pid_t> worker = 0;
    workers.post([&] {
      hold();
      worker = ::gettid();
    });
    while (worker == 0) std::this_thread::yield();
    while (!is_asleep(worker)) std::this_thread::yield();
  }
  workers.join();
  CHECK(seen.size() == 1);
#endif
}
