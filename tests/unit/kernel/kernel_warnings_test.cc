#include "sim/kernel/warnings.h"

#include <string>
#include <vector>

#include "sim/kernel/kernel.h"
#include "tests/catch.h"

namespace kernel_warnings_test {

using namespace wt;

TEST_CASE("a warning is reported once, counted each time, and leaves the trace alone") {
  Kernel kernel({});
  const std::uint64_t hash = kernel.trace().hash();
  warn(kernel, "early", "It came early.");
  std::vector<std::string> seen;
  const std::uint64_t observer =
      kernel.warnings().observe([&seen](const Warning& warning) { seen.push_back(warning.message); });
  warn(kernel, "late", "It came late.");
  CHECK(warn_or_refuse(kernel, "late", "It came again.").ok());
  kernel.warnings().forget(observer);
  warn(kernel, "unseen", "Nobody looks.");
  CHECK(seen == std::vector<std::string>{"It came early.", "It came late."});
  REQUIRE(kernel.warnings().all().size() == 3);
  CHECK(kernel.warnings().all()[1].count == 2);
  CHECK(kernel.warnings().failures() == 0);
  CHECK(kernel.trace().hash() == hash);
}

TEST_CASE("strict mode refuses what it can, and fails the run for the rest") {
  Kernel kernel({});
  kernel.warnings().set_strict(true);
  const Status refused = warn_or_refuse(kernel, "a", "A has no effect.");
  CHECK(message_of(refused) == "A has no effect. Strict mode makes this an error.");
  CHECK(kernel.warnings().failures() == 0);
  warn(kernel, "a", "A has no effect.");
  CHECK(kernel.warnings().failures() == 1);
  CHECK(kernel.warnings().last_failure() == "A has no effect.");
}

TEST_CASE("warnings are bounded in number and length") {
  Kernel kernel({});
  std::string long_text = "x";
  for (int i = 0; i < 1000; ++i) long_text += "é";
  warn(kernel, "long", long_text);
  CHECK(kernel.warnings().all().front().message == long_text.substr(0, 999) + "…");
  for (std::size_t i = 0; i < Warnings::kMaxNames + 9; ++i) warn(kernel, std::to_string(i), "One of many.");
  REQUIRE(kernel.warnings().all().size() == Warnings::kMaxNames + 1);
  CHECK(kernel.warnings().all().back().name == Warnings::kOverflowName);
  CHECK(kernel.warnings().all().back().count == 10);
}

}  // namespace kernel_warnings_test
