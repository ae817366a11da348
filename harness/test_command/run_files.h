// What becomes of the files that a run has written.
#pragma once

#include <filesystem>
#include <string>

#include "harness/test_command/run_facts.h"
#include "harness/test_command/test_run.h"

namespace wt::harness::launch {

// Moves what a simulation has written to TestRun::private_files(), and lists it in the facts. Reports become
// real. So do the recordings in the folder `recordings`, because the run's output names them there.
void collect_private_files(const TestRun& run, const std::filesystem::path& simulation,
                           const std::string& recordings, RunFacts& facts);
// Gives the private files of a run a lasting folder, and names them and that. After a pass it does so only if
// the run has changed more than caches and its temporary folder.
void keep_private_files(const TestRun& run, const RunFacts& facts, bool has_failed);

// Returns a few lines, each behind a line break, for the changes that a later run can see.
std::string list_real_files(const RealFiles& files);
// Takes such lists for a failed run and for the seeds before it.
void name_real_files(const std::string& own, const std::string& earlier);

}  // namespace wt::harness::launch
