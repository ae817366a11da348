#include "harness/check/client_warnings.h"

#include <filesystem>

#include "harness/check/oracle/habits.h"
#include "harness/check/traffic/history_reader.h"
#include "harness/core/journal/paths.h"
#include "harness/core/text/text.h"

namespace wt::harness {

std::string warnings_paragraph(const RecordingOptions& recording, const Slice& in_memory, bool is_complete) {
  const bool in_file = recording.where == RecordingOptions::Where::file;
  std::error_code error;
  const std::uintmax_t size_bytes =
      in_file ? std::filesystem::file_size(to_path(recording.path), error) : in_memory.size();
  if (error) return "";
  if (in_file && size_bytes > kMostChecked_bytes)
    return "\nThe run is too long to be checked for warnings here; use 'wavetank explore --recording "
           "FILE'.\n";
  const StatusOr<JournalReader> journal =
      in_file ? JournalReader::open_file(recording.path)
              : JournalReader::open(in_memory.sub(0, std::min(in_memory.size(), kMostChecked_bytes)));
  const StatusOr<traffic::History> history =
      journal.ok() ? traffic::read_history(*journal) : journal.status();
  if (!history.ok()) return "";
  std::string text;
  for (const std::string& warning : oracle::find_warnings(*history, oracle::infer_roles(*history)))
    text += "  " + printable(warning) + "\n";
  if (size_bytes > kMostChecked_bytes) {
    text += "  Only the beginning of the run was checked, because it is long.\n";
  } else if (!is_complete) {
    text += "  Only the beginning of the run was checked, because its recording is partial.\n";
  }
  return text.empty() ? "" : "\nWarnings about the clients:\n" + text;
}

}  // namespace wt::harness
