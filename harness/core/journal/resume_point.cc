#include "harness/core/journal/resume_point.h"

#include "absl/strings/str_cat.h"
#include "harness/core/journal/json_access.h"
#include "harness/core/journal/payloads.h"

namespace wt::harness {
namespace {

// It spares parsing the parts of a load.
constexpr std::size_t kMaxDumpCommand_bytes = 256;

// `serve --data` ends with a dump that removes the faults and closes the ports. `shutdown` is the point
// before such a dump, as long as no other command has followed it.
void track_shutdown(const Entry& command, std::optional<ResumePoint>& shutdown) {
  cluster::json::object request;
  if (command.payload.size() <= kMaxDumpCommand_bytes)
    request = cluster::parse_object(command.payload.text()).value_or(cluster::json::object());
  if (json_access::text_at(request, "do") != "dump") {
    shutdown.reset();
  } else if (json_access::flag_at(request, "shut_down")) {
    shutdown = ResumePoint{command.sequence, command.time_ns, "", ""};
  }
}

}  // namespace

StatusOr<ResumePoint> find_resume_point(JournalReader journal, const ResumeLimit& limit) {
  const TimeNs epoch_ns = journal.head().epoch_ns;
  const TimeNs until_ns = limit.time_ns ? saturating_add(epoch_ns, *limit.time_ns) : kNever_ns;
  ResumePoint end{0, epoch_ns, "", ""};
  ResumePoint last_batch{0, -1, "", ""};
  std::uint64_t first_of_instant = 0;
  std::optional<ResumePoint> shutdown;
  Entry entry;
  while (journal.next(entry)) {
    if (entry.time_ns > until_ns) return ResumePoint{entry.sequence, until_ns, "", ""};
    if (is_input(entry.kind) && entry.first_of_batch) {
      last_batch = {entry.sequence, entry.time_ns, "", ""};
      if (limit.entry && entry.sequence >= *limit.entry) return last_batch;
    }
    if (entry.kind == EntryKind::execute) track_shutdown(entry, shutdown);
    if (entry.time_ns > end.time_ns) first_of_instant = entry.sequence;
    end.end_sequence = entry.sequence + 1;
    end.time_ns = entry.time_ns;
    EndPayload payload;
    if (entry.kind == EntryKind::end && decode(entry.payload.bytes(), payload)) end.finding = payload.finding;
  }
  if ((limit.time_ns && until_ns > end.time_ns) || (limit.entry && *limit.entry >= end.end_sequence)) {
    const std::int64_t end_ms = to_ms(end.time_ns - epoch_ns);
    return make_status(
        StatusCode::kInvalidArgument,
        absl::StrCat("It ends earlier, after ", end_ms / 1000, ".", absl::Dec(end_ms % 1000, absl::kZeroPad3),
                     " s and ", end.end_sequence, " entries."));
  }
  end.problem = journal.problem();
  if (end.finding.empty()) return shutdown.value_or(end);
  // Either the last inputs have caused the violation, or a timer has.
  if (last_batch.time_ns == end.time_ns)
    return ResumePoint{last_batch.end_sequence, end.time_ns, end.finding, ""};
  return ResumePoint{first_of_instant, end.time_ns - 1, end.finding, ""};
}

}  // namespace wt::harness
