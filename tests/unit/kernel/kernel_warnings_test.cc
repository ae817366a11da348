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
  warn(kernel, WarningKind::ignored_setting, "early", "It came early.");
  std::vector<std::string> seen;
  const std::uint64_t observer =
      kernel.warnings().observe([&seen](const Warning& warning) { seen.push_back(warning.message); });
  warn(kernel, WarningKind::ignored_setting, "late", "It came late.");
  CHECK(warn_or_refuse(kernel, WarningKind::ignored_setting, "late", "It came again.").ok());
  kernel.warnings().forget(observer);
  warn(kernel, WarningKind::ignored_setting, "unseen", "Nobody looks.");
  CHECK(seen == std::vector<std::string>{"It came early.", "It came late."});
  REQUIRE(kernel.warnings().all().size() == 3);
  CHECK(kernel.warnings().all()[1].count == 2);
  CHECK(kernel.warnings().failures() == 0);
  CHECK(kernel.trace().hash() == hash);
}

TEST_CASE("strict mode refuses what it can, and fails the run for the rest") {
  Kernel kernel({});
  kernel.warnings().set_strict(true);
  const Status refused = warn_or_refuse(kernel, WarningKind::ignored_setting, "a", "A has no effect.");
  CHECK(message_of(refused) == "A has no effect. Strict mode makes this an error.");
  CHECK(kernel.warnings().failures() == 0);
  warn(kernel, WarningKind::ignored_setting, "a", "A has no effect.");
  CHECK(kernel.warnings().failures() == 1);
  CHECK(kernel.warnings().last_failure() == "A has no effect. Strict mode makes this an error.");
}

TEST_CASE("an error fails every run, and a note fails none") {
  Kernel kernel({});
  kernel.warnings().set_strict(GENERATE(false, true));
  warn(kernel, WarningKind::machine, "port", "Another server has the port.");
  CHECK(warn_or_refuse(kernel, WarningKind::restart, "topic", "The file has another topic.").ok());
  CHECK(kernel.warnings().failures() == 0);
  CHECK(message_of(warn_or_refuse(kernel, WarningKind::idle_rule, "a", "It misses.")) == "It misses.");
  warn(kernel, WarningKind::idle_rule, "b", "It has no action.");
  CHECK(kernel.warnings().failures() == 1);
  CHECK(kernel.warnings().last_failure() == "It has no action.");
}

TEST_CASE("warnings are bounded in number and length") {
  Kernel kernel({});
  std::string long_text = "x";
  for (int i = 0; i < 1000; ++i) long_text += "é";
  warn(kernel, WarningKind::ignored_setting, "long", long_text);
  CHECK(kernel.warnings().all().front().message == long_text.substr(0, 999) + "…");
  for (std::size_t i = 0; i < Warnings::kMaxNames + 9; ++i)
    warn(kernel, WarningKind::ignored_setting, std::to_string(i), "One of many.");
  REQUIRE(kernel.warnings().all().size() == Warnings::kMaxNames + 1);
  CHECK(kernel.warnings().all().back().name == Warnings::kOverflowName);
  CHECK(kernel.warnings().all().back().count == 10);
}

}  // namespace kernel_warnings_test
