// Runs scenario files from a C++ test, and makes them from recordings (docs/replay/scenarios.md).
//
//   const wavetank::ScenarioResult result = wavetank::run_scenario("scenarios/zombie.textproto");
//   EXPECT_TRUE(result.ok()) << result.report;
//
// wavetank/gtest.h and wavetank/catch2.h have WAVETANK_SCENARIOS("folder"), which makes a case of each file.
#pragma once

#include <ostream>
#include <string>
#include <vector>

#include "wavetank/types.h"

namespace wavetank {
inline namespace v1 {

struct ScenarioResult {
  std::string name{};
  std::string check{};      // It names what has failed, such as "history.lost".
  int line = 0;             // The scenario has failed at the step in this line.
  std::string report{};     // It has the timeline of a failure, and the checks that were left out.
  std::string recording{};  // Only a failure has this file.

  [[nodiscard]] bool ok() const { return check.empty(); }
  friend std::ostream& operator<<(std::ostream& out, const ScenarioResult& result) {
    return out << result.report;
  }
};

// Starts `wavetank run`, because the library has no Protobuf runtime that could clash with the test's own.
// The program is the one that WAVETANK_PROGRAM names, the one installed with the library, or the one on PATH.
// Throws Error if the file or the program is missing, or if the file is no valid scenario.
[[nodiscard]] WAVETANK_API ScenarioResult run_scenario(const std::string& path);

// These are the flags --shrink and --match of `wavetank convert` (docs/replay/convert.md).
struct ConversionOptions {
  std::string shrink{};  // An example is "lost:orders".
  std::vector<std::string> matches{};
};

struct ConversionResult {
  int exit_code = -1;                // It is that of `wavetank convert`.
  bool reproduces = false;           // It is false for a scenario that reproduces its recording only in part.
  std::vector<std::string> notes{};  // They say what the scenario leaves out.
  std::vector<std::string> missing{};  // The scenario lacks these problems of the recording's diagnosis.
  std::string report{};

  [[nodiscard]] bool ok() const { return exit_code == 0 && reproduces; }
  friend std::ostream& operator<<(std::ostream& out, const ConversionResult& result) {
    return out << result.report;
  }
};

// Starts `wavetank convert` as run_scenario() starts `wavetank run`, and writes the file `scenario`. Throws
// Error if the recording or the program is missing, or if no scenario was written.
[[nodiscard]] WAVETANK_API ConversionResult convert_recording(const std::string& recording,
                                                              const std::string& scenario,
                                                              const ConversionOptions& options = {});

}  // namespace v1
}  // namespace wavetank
