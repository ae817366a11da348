// The recording of a session up to this moment, for a test that has failed.
#pragma once

#include <string>

#include "harness/host/session/session.h"

namespace wt::harness {

// Without a recording, all members are empty.
struct RecordingSnapshot {
  std::string bytes;    // A recording in memory is copied, with an end.
  std::string path;     // A recording in a file stays there.
  std::string problem;  // It says why the recording is partial.
};
// The session may have stopped.
RecordingSnapshot snapshot_of(Session& session);

// Saves the snapshot unless it is a file already, and returns the JSON response of `keep_recording`.
std::string keep_snapshot(const RecordingSnapshot& snapshot, const std::string& name);

}  // namespace wt::harness
