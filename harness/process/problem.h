// What keeps a process from running inside the simulation, in sentences that name the remedy.
#pragma once

#include <cstdint>
#include <string>

namespace wt::harness::process {

// It is thrown inside this directory, and becomes the failure of the run.
struct Problem {
  std::string check;  // It is empty for a warning.
  std::string what;   // It continues a sentence that begins with the name of the service.
};

// Explains the fields of a shim_problem.
Problem describe_problem(std::int64_t problem, std::int64_t number, const std::string& text);
[[noreturn]] void throw_system_problem(const std::string& action, int error);
// Returns a phrase such as "exit code 1" for a wait status.
std::string describe_status(int status);

}  // namespace wt::harness::process
