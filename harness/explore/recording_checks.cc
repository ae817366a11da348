#include "harness/explore/recording_checks.h"

#include <filesystem>

#include "harness/explore/checks.h"
#include "harness/explore/history_reader.h"
#include "harness/explore/summary.h"
#include "harness/timeline/text.h"

namespace wt::harness::explore {

StatusOr<RecordingCheck> check_recording(const std::string& path, const RoleOverrides& overrides) {
  const StatusOr<JournalReader> journal = JournalReader::open_file(path);
  if (!journal.ok()) return journal.status();
  const StatusOr<History> history = read_history(*journal);
  if (!history.ok()) return history.status();
  const Roles roles = infer_roles(*history, overrides);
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
    check.text += label + printable(anomaly->sentence) + "\n";
    check.has_anomaly = true;
  }
  if (summary.warnings.empty() && !check.has_anomaly) check.text += "There are no warnings.\n";
  return check;
}

std::string warnings_paragraph(Session& session) {
  // A failed test should not have to wait long for its report.
  constexpr std::uintmax_t kMostReplayed_bytes = std::uintmax_t{8} << 20;
  const RecordingOptions& recording = session.recording();
  if (recording.where == RecordingOptions::Where::off) return "";
  const bool complete = session.flush_recording().ok();
  const bool in_file = recording.where == RecordingOptions::Where::file;
  const Slice in_memory = session.recorded();
  std::error_code error;
  const std::uintmax_t size_bytes =
      in_file ? std::filesystem::file_size(recording.path, error) : in_memory.size();
  if (error) return "";
  if (in_file && size_bytes > kMostReplayed_bytes)
    return "\nThe run is too long to be checked for warnings here; use 'wavetank explore --recording "
           "FILE'.\n";
  const StatusOr<JournalReader> journal =
      in_file ? JournalReader::open_file(recording.path) : JournalReader::open(in_memory);
  const StatusOr<History> history = journal.ok() ? read_history(*journal) : journal.status();
  if (!history.ok()) return "";
  std::string text;
  for (const std::string& warning : find_warnings(*history, infer_roles(*history)))
    text += "  " + printable(warning) + "\n";
  if (!complete) text += "  Only the beginning of the run was checked, because its recording is partial.\n";
  return text.empty() ? "" : "\nWarnings about the clients:\n" + text;
}

}  // namespace wt::harness::explore
