// What a campaign tells about a run that has failed.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "wavetank/campaign.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

// Plays `failure.injected` again with a recording in `folder`, and fills in the timeline and the recording.
// If that is not possible, the timeline says why.
void explain_failure(const std::function<void(Run&)>& program, Options options, const std::string& folder,
                     SharedProcesses& shared, Failure& failure);

// Does the same for a run that has been played with run_recording().
void explain_run(RunImpl& run, const std::string& folder, Failure& failure);
Recording run_recording();

// Deletes the recording of this thread's previous call if `failure` is a simpler case of the same program. A
// property that shrinks its faults therefore leaves only the recording of the last step.
void delete_superseded_recording(const std::function<void(Run&)>& program, const Failure& failure);

// Returns the faults to give to a run whose passes nobody counts. Without any, it would arm the counters.
std::vector<Fault> without_counters(std::vector<Fault> faults);

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
