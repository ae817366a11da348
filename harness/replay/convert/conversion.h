// Turns a transcript into a scenario, and runs it to see whether it reproduces the recording.
#pragma once

#include "harness/check/traffic/history.h"
#include "harness/replay/convert/transcript.h"
#include "harness/replay/scenario/scenario.h"

namespace wt::harness::convert {

// What a run of a scenario has shown.
struct Observed {
  std::vector<Trouble> troubles{};
  FiredFaults faults{};
  Incidents incidents{};
  std::vector<Place> fenced_logs{};  // The storage has fenced a leader of each since the last reset.
};

struct Conversion {
  scenario::Scenario scenario{};
  std::set<std::string> notes{};  // Each sentence names something that the scenario lacks.
  std::string difference{};       // It is empty if the scenario's steps have the recorded results.
  std::set<Detail> left_out{};
  Observed observed{};
};

// An exact scenario also has the short pauses of real clients, and their disconnections at the end.
enum class Timing : std::uint8_t { brief, exact };

// Writes the steps and expectations, and runs nothing.
Conversion write_scenario(const Transcript& transcript, const std::set<Detail>& left_out,
                          Timing timing = Timing::brief);
// Runs the scenario as its file would be read, and returns how it ends otherwise than the transcript.
std::string find_difference(const scenario::Scenario& written, const Transcript& transcript);
// The same, and `observed` gets what the run has shown.
std::string find_difference(const scenario::Scenario& written, const Transcript& transcript,
                            Observed& observed);
// Returns the troubles of the recording's diagnosis that the scenario's lacks.
std::vector<Trouble> missing_troubles(const Observed& observed, const Transcript& transcript);
// Counts the faults that fired in the recording and that the scenario leaves out or never reaches.
std::int64_t dropped_faults(const Conversion& conversion, const Transcript& transcript);
// Keeps as many details as it can.
Conversion convert(const Transcript& transcript);

// `whole` is the conversion of the transcript, and for `matches` see Question. An error says that the check
// does not fail, or that the recording cannot tell.
StatusOr<Conversion> shrink(const Transcript& transcript, const traffic::History& history,
                            const Conversion& whole, const std::string& check,
                            const std::vector<std::string>& matches);

}  // namespace wt::harness::convert
