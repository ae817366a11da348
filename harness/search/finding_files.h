// The recording, the log and the page of a finding, and the log of a run that --only has asked for.
#pragma once

#include "harness/search/player.h"

namespace wt::harness::search {

// Writes the files of a failure under `stem`, in the scratch folder. Outcome::log then holds the data of both
// the log and the page.
void write_run_files(const Job& job, const Played& played, const Baseline* baseline, const Settings& settings,
                     const std::string& stem, Outcome& outcome);
// Makes the files of each finding in the folder of the settings. A page's diagnosis leaves out what also
// holds in `usual_recording`, which may be empty.
void keep_files(Summary& summary, const Settings& settings, const std::string& usual_recording);

}  // namespace wt::harness::search
