// Runs scenario files from a C++ test (docs/replay/scenarios.md).
//
//   const wavetank::ScenarioResult result = wavetank::run_scenario("scenarios/zombie.textproto");
//   EXPECT_TRUE(result.ok()) << result.report;
//
// wavetank/gtest.h and wavetank/catch2.h have WAVETANK_SCENARIOS("folder"), which makes a case of each file.
#pragma once

#include <string>

#include "wavetank/types.h"

namespace wavetank {
inline namespace v1 {

// Its operator<< prints the report.
struct ScenarioResult {
  std::string name{};
  std::string check{};      // It names what has failed, such as "history.lost".
  int line = 0;             // The scenario has failed at the step in this line.
  std::string report{};     // It has the timeline of a failure, and the checks that were left out.
  std::string recording{};  // Only a failure has this file.

  [[nodiscard]] bool ok() const { return check.empty(); }
};

// Starts `wavetank run`, because the library has no Protobuf runtime that could clash with the test's own.
// The program is the one that WAVETANK_PROGRAM names, the one installed with the library, or the one on PATH.
// Throws Error if the file or the program is missing, or if the file is no valid scenario.
[[nodiscard]] WAVETANK_API ScenarioResult run_scenario(const std::string& path);

}  // namespace v1
}  // namespace wavetank

#include "wavetank/compat/scenario.h"
