#include "sim/kernel/queue.h"

#include <algorithm>
#include <deque>
#include <memory>

#include "sim/kernel/random.h"
#include "tests/catch.h"

namespace wt {
namespace {

TEST_CASE("a queue holds what a deque would, and lets go at once of what was taken") {
  RandomStream random(1);
  Queue<std::shared_ptr<int>> queue;
  std::deque<std::shared_ptr<int>> model;
  for (int step = 0; step < 20'000; ++step) {
    const bool grows = step / 500 % 2 == 0;
    if (random.below(300) == 0) {
      const auto is_odd = [](const std::shared_ptr<int>& item) { return *item % 2 == 1; };
      queue.erase_if(is_odd);
      std::erase_if(model, is_odd);
    } else if (model.empty() || random.below(3) < (grows ? 2U : 1U)) {
      queue.push_back(model.emplace_back(std::make_shared<int>(step)));
    } else {
      queue.pop_front();
      REQUIRE(model.front().use_count() == 1);
      model.pop_front();
    }
    REQUIRE((queue.empty() == model.empty() && queue.size() == model.size()));
    REQUIRE(std::equal(queue.begin(), queue.end(), model.begin(), model.end()));
  }
}

}  // namespace
}  // namespace wt
