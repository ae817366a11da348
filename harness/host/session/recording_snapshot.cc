#include "harness/host/session/recording_snapshot.h"

#include "harness/host/system/kept_recordings.h"
#include "sim/cluster/json_fields.h"
#include "sim/formats/text/utf8.h"

namespace wt::harness {

RecordingSnapshot snapshot_of(Session& session) {
  RecordingSnapshot snapshot;
  if (session.recording().where == RecordingOptions::Where::off || session.driver().in_forked_child())
    return snapshot;
  if (session.recording().where == RecordingOptions::Where::file) {
    (void)session.flush_recording();
    snapshot.path = session.recording().path;
  } else {
    const Status copied = session.driver().call([&] {
      const std::string ending = session.core().runner().recorder()->ending_for_copy();
      snapshot.bytes.assign(session.recorded().text()).append(ending);
    });
    if (!copied.ok()) snapshot.bytes = session.recorded().text();
  }
  snapshot.problem = message_of(session.recording_problem());
  return snapshot;
}

std::string keep_snapshot(const RecordingSnapshot& snapshot, const std::string& name) {
  if (snapshot.bytes.empty() && snapshot.path.empty())
    return cluster::error_answer("not_found", "This cluster is not recorded.");
  const StatusOr<std::string> path =
      snapshot.path.empty() ? save_recording(snapshot.bytes, name) : snapshot.path;
  if (!path.ok())
    return cluster::error_answer(
        "unavailable", "Check WAVETANK_RECORDINGS, because " + std::string(message_of(path.status())) + ".");
  const std::string caveat =
      snapshot.problem.empty() ? "" : "The end of the run is missing: " + snapshot.problem + ".\n";
  cluster::json::object fields;
  fields["path"] = as_utf8(*path);
  fields["text"] = as_utf8(caveat + recording_commands(*path));
  return cluster::ok_answer(fields);
}

}  // namespace wt::harness
