// What becomes of the files that a run has written.
#pragma once

#include <filesystem>
#include <string>

#include "harness/test_command/run_facts.h"
#include "harness/test_command/test_run.h"

namespace wt::harness::launch {

// Moves what an isolated simulation has written to TestRun::private_files(). Its recordings go to the real
// folder `recordings`, because its output names them there.
void collect_private_files(const TestRun& run, const std::filesystem::path& simulation,
                           const std::string& recordings);
// Gives the private files of a failed run a lasting folder, and names that.
void keep_private_files(const TestRun& run);

// Returns a few lines, each behind a line break, for the changes that a later run can see.
std::string list_real_files(const RealFiles& files);
// Takes such lists for a failed run and for the seeds before it.
void name_real_files(const std::string& own, const std::string& earlier);

}  // namespace wt::harness::launch
