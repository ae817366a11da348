// Some build tools report an earlier result in place of running a test. Under `wavetank test` they must not,
// whether the user has named them or a script starts them.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/host/system/clock_link.h"
#include "harness/process/supervisor/program.h"

namespace wt::harness::process {

// An init script, and where a test command finds it.
extern const char* const kGradleRerunScript;
inline constexpr const char* kGradleRerunPath = WT_TEST_PATH "/rerun.gradle";
inline constexpr const char* kNoMavenCache = "-Dmaven.build.cache.enabled=false";

// Returns the first index at which `go test` takes another flag, or 0 for any other command.
std::ptrdiff_t place_of_go_test_flags(const std::vector<std::string>& command);
// Adds to the arguments of a tool that starts inside the simulation.
void disable_result_cache(Program& program);

}  // namespace wt::harness::process
