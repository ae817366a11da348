// What keeps a process from running inside the simulation, and what the user can do about it.
#pragma once

#include <cstdint>
#include <string>

#include "harness/process/services/run_settings.h"
#include "harness/process/shim/protocol.h"

namespace wt::harness::process {

// The advice that depends on the front end.
enum class Remedy : std::uint8_t {
  none,
  other_feature,
  other_machine,
  peer,
  spin_limit,
  outside_path,
  memory_limit,
  file_limit,
  real_time_limit
};

// It is thrown inside this directory, and becomes the failure of the run.
struct Problem {
  std::string check;  // It is empty for a warning.
  std::string what;   // It continues a sentence that begins with the name of the service.
  Remedy remedy = Remedy::none;
  Cut cut = Cut::none;
  int exec_error = 0;             // Linux has the same problem, and fails an exec with this error.
  bool is_machine_limit = false;  // Real time decides at which step it is seen.

  // Returns `what` and the advice.
  std::string text(FrontEnd front_end) const;
};

inline constexpr const char* kDeadlockCheck = "process.deadlock";
inline constexpr const char* kDockerProblem =
    "connects to Docker, whose containers would run outside the simulation. Start their servers with "
    "--postgres or --peer, or run this test without 'wavetank test'.";

// Returns the advice as a sentence behind a space, or nothing.
const char* advice_for(Remedy remedy, FrontEnd front_end);
Problem describe_problem(const ShimProblem& problem, const std::string& text);
[[noreturn]] void throw_system_problem(const std::string& action, int error);
// Throws a Problem with its `cut` once the limit is reached.
void enforce(const RealTimeLimit& limit);
// Throws if the end shows a defect that a restart would hide. `subject` begins the sentence.
void judge_end(const ShimEnded& end, const std::string& subject, const std::string& last_words);
// Returns a phrase such as "exit code 1" for a wait status.
std::string describe_status(int status);

}  // namespace wt::harness::process
