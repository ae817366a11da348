// Replay: gives a recording's inputs to a fresh simulation, without sockets, and compares what comes of them.
//
// A recording of this release must come out exactly, event by event, and the replay stops at the first
// difference. A recording of another release is followed exactly for as long as that is possible. From then
// on its inputs are fed at their recorded virtual times up to its end, and only the responses are compared.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/core/journal/reader.h"
#include "harness/core/journal/recorder.h"
#include "harness/core/journal/resume_point.h"
#include "harness/core/journal/simulated.h"
#include "harness/core/journal/translator.h"

namespace wt::harness {

enum class DifferenceKind : std::uint8_t {
  output,    // a connection was sent something else
  answer,    // a call that changes the simulation was answered differently
  inside,    // the simulation took another course between two steps
  end,       // only the end differs: finding, trace hash or totals
  unusable,  // the recording does not fit this simulation at all
};

struct Difference {
  DifferenceKind kind = DifferenceKind::inside;
  std::uint64_t sequence = 0;  // of the entry at which it was seen
  TimeNs time_ns = 0;
  // Of an output: the connection, and where in the bytes sent to it the difference is: in the
  // `size_bytes` from `offset_bytes` on; a size of 1 is the exact byte.
  ConnectionId connection = 0;
  std::uint64_t offset_bytes = 0;
  std::uint64_t size_bytes = 0;
  // The events that can be to blame: after `from_step`, at which all was equal, up to `to_step`.
  std::uint64_t from_step = 0;
  std::uint64_t to_step = 0;
  std::string text;  // a sentence with the numbers, after who made the recording when it was another version
};

// A response that is not what another release recorded.
struct ResponseDifference {
  TimeNs time_ns = 0;
  // For example "connection 3 to kafka:1: the Metadata response has 97 bytes instead of 95".
  std::string text;
};

// How the responses compare with those that another release recorded. Whatever a connection is sent at one
// instant counts as one response, and so does the response to a control call.
struct ResponseSummary {
  static constexpr std::size_t kMostListed = 100;

  std::uint64_t same = 0;
  std::uint64_t retimed = 0;         // of the same ones, those that came at another virtual time
  std::uint64_t same_size = 0;       // The recording does not allow their bytes to be compared.
  std::uint64_t different = 0;       // changed, missing or additional
  std::uint64_t translated_ids = 0;  // that the recorded requests name and this release assigns differently
  std::uint64_t undelivered_inputs = 0;    // Their connection or listener does not exist in this run.
  std::vector<ResponseDifference> listed;  // the earliest of the different ones
};

struct ReplayResult {
  // Everything that was recorded came out again. Of another release that means that no response is known to
  // differ, and that the run ended with the same finding or none.
  bool equal = false;
  bool exact = false;       // The internal events were the same as well.
  bool complete = false;    // the recording reaches its end
  std::string problem;      // why it does not
  bool is_damaged = false;  // See JournalReader.
  std::string finding;      // the invariant that was violated at the end of the run; else empty
  std::uint64_t trace_hash = 0;
  std::uint64_t steps = 0;
  std::uint64_t entries = 0;
  std::optional<Difference> difference;  // the first one; present unless the replay is exact
  std::string made_by;                   // the version that made the recording, if that is another one
  ResponseSummary responses;             // of a recording of another release
};

struct ReplayOptions {
  // Sees every output as it is taken, before it is compared.
  OutputReceiver* outputs = nullptr;
  // Sees every trace record, so that the events of a window can be kept (trace_window.h).
  TraceObserver* trace = nullptr;
  // Adapts the requests of another release's recording to this run. Without one they are fed unchanged.
  Translator* translator = nullptr;
  // Sees every input just before it is fed.
  std::function<void(const Entry& input)> on_input;
  // The replay stops here and resets the recorded connections, so that the run can go on with new inputs.
  std::optional<ResumePoint> resume_at;
  // It records the replay as a run of its own. That requires a recording of this release.
  Recorder* recorder = nullptr;
};

// A replay is exact only for the same code and libraries. Only then does a difference say something about the
// run.
bool is_of_another_release(const JournalHead& head);

// The simulation must be as it was when the recording began: same options, nothing run yet.
ReplayResult replay(JournalReader journal, Simulated& simulated, const ReplayOptions& options = {});

// One sentence, such as "2 of 57 responses differ, and 3 could be compared by size only".
std::string to_text(const ResponseSummary& summary);
// What users must know about the replay of another release's recording: who made it, and how faithful the
// replay is. Empty for a recording of this release.
std::string other_release_notice(const ReplayResult& result);

}  // namespace wt::harness
