#include "sim/cluster/operations.h"

#include "tests/catch.h"

namespace operations_test {

using namespace wt;
using cluster::Operations;

TEST_CASE("an answer waits for whoever comes late, however many others are fetched meanwhile") {
  Kernel kernel{KernelOptions()};
  Operations operations(kernel);
  const std::uint64_t late = operations.begin();
  operations.finish(late, "late");
  for (int i = 0; i < 3000; ++i) {
    const std::uint64_t one = operations.begin();
    operations.finish(one, "one");
    REQUIRE(operations.settle(one) == "one");
  }
  CHECK(operations.look(late) == "late");
}

TEST_CASE("answers that nobody fetches are let go, oldest first, and never a call that waits") {
  Kernel kernel{KernelOptions()};
  Operations operations(kernel);
  const std::uint64_t waits = operations.begin();
  const std::uint64_t oldest = operations.begin();
  operations.finish(oldest, "oldest");
  for (int i = 0; i < 3000; ++i) operations.finish(operations.begin(), "one");
  CHECK(operations.look(oldest) != "oldest");
  CHECK_FALSE(operations.done(waits));
}

}  // namespace operations_test
