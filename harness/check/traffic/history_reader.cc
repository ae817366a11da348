#include "harness/check/traffic/history_reader.h"

#include "harness/check/traffic/json_access.h"
#include "harness/check/traffic/taps.h"
#include "harness/core/simulation/replay_session.h"

namespace wt::harness::traffic {

StatusOr<History> read_history(const JournalReader& journal, const CommandWatcher& on_command) {
  const StatusOr<cluster::ClusterOptions> options = recorded_options(journal.head());
  if (!options.ok()) return options.status();
  SimulatedCluster simulated(*options);
  Taps taps(simulated, 0);
  bool has_overflow = false;
  JournalReader ahead = journal;
  for (Entry entry; !has_overflow && ahead.next(entry);) has_overflow = entry.kind == EntryKind::overflow;
  ReplayOptions watching;
  watching.on_input = [&](const Entry& input) {
    if (on_command && input.kind == EntryKind::execute)
      on_command(text_at(parse_or_null(std::string(input.payload.text())), "do"), taps);
  };
  const ReplayResult result = replay_on(simulated, journal, watching);
  History& history = taps.stop();
  if (result.difference && !result.equal)
    history.problem = "the replay differs from the recording: " + result.difference->text;
  if (has_overflow) history.problem = "the recording has reached its size limit";
  return taps.finish();
}

}  // namespace wt::harness::traffic
