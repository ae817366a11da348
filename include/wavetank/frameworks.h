// What wavetank/catch2.h, wavetank/gtest.h and wavetank/rapidcheck.h need of the library. Programs include
// those headers, not this one.
#pragma once

#include <exception>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "wavetank/types.h"

namespace wavetank {
inline namespace v1 {
namespace detail {

struct Assertion {
  std::string file{};
  int line = 0;
  std::string text{};
  bool is_printed = false;  // The framework has printed it, and would do so again in every further run.
};

// They are set before the first test.
struct FrameworkHooks {
  // Calls the function of a run, and passes its failed assertions to fail_current_run().
  void (*intercept)(const std::function<void()>& run) = nullptr;
  // Recognises an exception as a failed assertion. What it throws ends the campaign.
  std::optional<Assertion> (*recognise)(const std::exception_ptr& thrown) = nullptr;
  bool prints_assertions = false;  // See Assertion::is_printed.
};
WAVETANK_API FrameworkHooks& framework_hooks();

// `fail` must fail the test for an assertion that the framework has counted only in a job's process.
WAVETANK_API bool on_assertion_of_job(void (*fail)(const Assertion& assertion));

// Returns false if this thread is in no run of a campaign.
WAVETANK_API bool fail_current_run(const Assertion& assertion);

// A failure of a campaign that an assertion has caused.
struct AssertedFailure {
  Assertion assertion{};
  std::string check{};
  std::string report{};
  bool is_checked = false;  // The test has called Result::ok().
  bool is_shown = false;    // The test has asked for the report.
};
WAVETANK_API std::vector<AssertedFailure> take_asserted_failures();
// Returns the first assertion since the last call that went to a run without the framework counting it.
WAVETANK_API std::optional<Assertion> take_uncounted_assertion();

// Under `wavetank test`, what follows does not depend on the tests before it.
WAVETANK_API void begin_test_case(const std::string& name);
// Returns why the clusters that the test has ended, or that still run, fail it. It is empty if it may pass.
WAVETANK_API std::string end_test_case();

// For the CMake target wavetank::scheduler: replaces this process with `wavetank test -- ARGUMENTS`, unless
// it is below that command or only lists its tests.
WAVETANK_API void restart_below_scheduler(char** arguments);

// Keeps the recordings of the running clusters, and of those that the test and an exception have destroyed
// last. Returns the lines to print.
WAVETANK_API std::string failure_recordings(const std::string& test);

// Returns the scenario files below a folder in order. If there is none or the folder cannot be read, the
// list has the folder itself, so that a case fails.
WAVETANK_API std::vector<std::string> scenario_files(const std::string& folder);
// Returns why a scenario fails, or nothing.
WAVETANK_API std::optional<Assertion> scenario_failure(const std::string& path);

}  // namespace detail
}  // namespace v1
}  // namespace wavetank

#define WAVETANK_DETAIL_PASTE(one, other) one##other
#define WAVETANK_DETAIL_JOIN(one, other) WAVETANK_DETAIL_PASTE(one, other)
#define WAVETANK_DETAIL_AT_START(call) \
  [[maybe_unused]] static const bool WAVETANK_DETAIL_JOIN(wavetank_at_start_, __COUNTER__) = (call)
