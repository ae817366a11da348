// Finds a program, recognises its runtime, and adds to its environment what the shim and the runtime need.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/process/supervisor/channel.h"

namespace wt::harness::process {

using Variables = std::map<std::string, std::string>;

inline constexpr const char* kScratchPath = WT_RUN_FOLDER "/" WT_SCRATCH_FOLDER;

struct Program {
  std::string path;  // That of a dynamic program.
  std::vector<std::string> arguments;
  std::vector<std::string> environment;
  ShimTraits traits{};
  std::string static_program;  // See ShimPaths.
  std::string settings;        // It lists the variables that were set for the runtime.

  // Returns `path`, or that of the loader, for which `path` ends the environment.
  std::string path_for_exec() const;
};

// It sees each program that a test command starts, and may change what runs.
class ProgramAdapter {
 public:
  virtual ~ProgramAdapter() = default;
  // `name` is the program's path inside the simulation, and `folder` its working folder.
  virtual void adapt(Program& program, const std::string& name, const std::string& folder,
                     Variables& variables) = 0;
};

// Returns the variables of this process that a service needs to find its code.
Variables inherited_variables();
// Returns an absolute path, found as a shell in `folder` would find it.
std::string find_program(const std::string& name, const std::string& folder, const Variables& variables);
// Takes the command of a service, whose first word is an absolute path.
Program prepare_program(const std::vector<std::string>& command, Variables variables, ShimLoad load,
                        ProgramAdapter* adapter = nullptr);
// Responds to a ShimExec, and returns the program that takes over unless the exec fails. `folder` is the real
// folder of the run.
std::optional<Program> answer_exec(Channel& channel, const Message& request, const std::string& folder,
                                   ShimLoad load, ProgramAdapter* adapter);

}  // namespace wt::harness::process
