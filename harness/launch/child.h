// The command behind `serve -- COMMAND`: a test suite, say, that runs while the cluster does.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/kernel/status.h"

namespace wt::harness::launch {

// Returns the path of this program.
std::string own_program();

class Child {
 public:
  // With the program's own environment and these variables, NAME=VALUE. It is looked for as a shell does.
  static StatusOr<Child> start(const std::vector<std::string>& command,
                               const std::vector<std::string>& variables);

  // Executes the command in place of this program. It returns only if that fails.
  static Status replace_this_process(std::vector<std::string> command);

  // Its exit code once it has ended, 128 and the signal's number when that ended it.
  std::optional<int> exit_code();
  // Asks it to end and gives it some seconds for that.
  int end();
  // Whom to send a signal that ends it: the argument of kill().
  int target() const noexcept { return target_; }

 private:
  Child(int process, int target) : process_(process), target_(target) {}

  int process_;
  int target_;
  std::optional<int> code_;
};

}  // namespace wt::harness::launch
