// What a campaign tells about a run that has failed.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "wavetank/campaign.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

// Saves the recording of a run that has been played with run_recording() in `folder`, and fills in the
// failure's timeline and recording. If that is not possible, the timeline says why. The diagnosis leaves out
// what also holds in `usual_recording`, which may be empty.
void explain_run(RunImpl& run, const std::string& folder, const std::string& usual_recording,
                 Failure& failure);
// Returns nothing unless the whole run is recorded.
std::string whole_recording_of(RunImpl& run);
Recording run_recording();

// Deletes the recording of this thread's previous call if `failure` is a simpler case of the same program. A
// property that shrinks its faults therefore leaves only the recording of the last step.
void delete_superseded_recording(const std::function<void(Run&)>& program, const Failure& failure);

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
