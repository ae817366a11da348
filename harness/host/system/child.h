// The command behind `serve -- COMMAND`: a test suite, say, that runs while the cluster does.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <map>
#include "sim/kernel/status.h"

namespace wt::harness {

class Child {
 public:
  // With the program's own environment and these variables, NAME=VALUE. It is looked for as a shell does.
  // Except on Windows, `streams` gives it other descriptors than this program's standard ones.
  static StatusOr<Child> start(const std::vector<std::string>& command,
                               const std::vector<std::string>& variables,
                               const std::map<int, int>& streams = {});

  // Its exit code once it has ended, 128 and the signal's number when that ended it.
  std::optional<int> exit_code();
  // Asks it to end and gives it some seconds for that. Windows cannot ask, and ends it at once.
  int end();
  // From now on, Ctrl-C or SIGTERM ends the latest child together with this process.
  static void end_all_on_signal();
  // Whom to send a signal that ends it: the argument of kill().
  int target() const noexcept { return target_; }

 private:
  Child(int process, int target) : process_(process), target_(target) {}

  // On Windows these are the handles of the process and of its job, which stay open until the program ends.
  int process_;
  int target_;
  std::optional<int> code_;
};

// Runs the command to its end, and returns all that it has printed. An error says why it cannot start, as a
// clause.
StatusOr<std::string> output_of_command(const std::vector<std::string>& command);

inline Status cannot_run(const std::string& program, std::string_view reason) {
  return make_status(StatusCode::kNotFound, "Cannot run '" + program + "': " + std::string(reason) + ".");
}

}  // namespace wt::harness
