#include "harness/search/recording_checks.h"

#include "harness/check/oracle/anomalies.h"
#include "harness/check/oracle/habits.h"
#include "harness/check/traffic/history_reader.h"
#include "harness/core/text/text.h"
#include "harness/search/summary.h"

namespace wt::harness::search {

StatusOr<RecordingCheck> check_recording(const std::string& path, const oracle::RoleOverrides& overrides) {
  const StatusOr<JournalReader> journal = JournalReader::open_file(path);
  if (!journal.ok()) return journal.status();
  const StatusOr<History> history = read_history(*journal);
  if (!history.ok()) return history.status();
  const oracle::Roles roles = oracle::infer_roles(*history, overrides);
  Summary summary;
  summary.roles = describe_roles(roles);
  summary.warnings = find_warnings(*history, roles);
  RecordingCheck check{introduction_text(summary), false, history->problem};
  JournalReader rest = *journal;
  for (Entry entry; rest.next(entry);) {
  }
  if (check.problem.empty()) check.problem = rest.problem();
  for (const auto& [label, anomaly] : {std::pair("ABORTED-READ  ", find_aborted_read(*history, roles, true)),
                                       std::pair("FOREIGN-COMMIT  ", find_foreign_commit(*history, roles))}) {
    if (!anomaly) continue;
    check.text += label + printable(anomaly->what) + "\n";
    check.has_anomaly = true;
  }
  if (summary.warnings.empty() && !check.has_anomaly) check.text += "There are no warnings.\n";
  return check;
}

}  // namespace wt::harness::search
