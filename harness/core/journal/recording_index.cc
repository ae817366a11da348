#include "harness/core/journal/recording_index.h"

#include <algorithm>

#include "harness/core/journal/payloads.h"
#include "harness/core/journal/response_hash.h"

namespace wt::harness {
namespace {

// Ids rise in the order of the accepts, but have gaps: clients inside the simulation take ids as well, and a
// connection that stays silent never shows its id. `accepts_before` says for each id how many accepts precede
// its first appearance. A gap is attributed to silent connections as far as there are accepts for them.
std::map<std::uint64_t, ConnectionId> match_accepts(const std::vector<std::uint64_t>& accepts,
                                                    std::map<ConnectionId, std::uint64_t> accepts_before) {
  // Each id must leave an accept to every higher one.
  std::uint64_t latest = accepts.size();
  for (auto at = accepts_before.rbegin(); at != accepts_before.rend(); ++at) {
    at->second = std::min(at->second, latest);
    latest = at->second > 0 ? at->second - 1 : 0;
  }
  std::map<std::uint64_t, ConnectionId> accepted;
  std::uint64_t used = 0;
  ConnectionId previous = 0;
  for (const auto& [id, most] : accepts_before) {
    if (most <= used) continue;  // Only a damaged recording has more connections than accepts.
    used += std::min(id - previous, most - used);
    accepted[accepts[used - 1]] = id;
    previous = id;
  }
  return accepted;
}

// A recording holds only the hash of a response, so the rejection is recognised by writing it out again. From
// format 2 on, the hash covers the code alone, and an invalid rule never has an effect whatever its defect
// is.
void note_unknown_point(const Entry& call, const Entry& executed, int format, RecordingIndex& index) {
  constexpr std::string_view kField = R"("point":")";
  const std::string_view text = call.payload.text();
  const std::size_t field = text.find(kField);
  ExecutedPayload payload;
  if (field == std::string_view::npos || text.find(R"("do":"add_rule")") == std::string_view::npos ||
      !decode(executed.payload.bytes(), payload))
    return;
  const std::size_t begin = field + kField.size();
  const std::size_t end = std::min(text.find('"', begin), text.size());
  const std::string rejection =
      R"({"error":{"code":"invalid_argument","message":"there is no fault point ')" +
      std::string(text.substr(begin, end - begin)) + R"('"}})";
  if (hash_response(rejection, format) != payload.result_hash) return;
  index.unknown_points[call.sequence] = {std::string(text).insert(end, " (rejected when recorded)"),
                                         payload.result_hash};
}

}  // namespace

RecordingIndex index_recording(JournalReader journal) {
  RecordingIndex index;
  std::vector<std::uint64_t> accepts;
  std::map<ConnectionId, std::uint64_t> accepts_before;
  std::vector<std::uint64_t> releases;  // the park_expired entries of the latest batch
  Entry entry;
  Entry call;
  OutputPayload output;
  while (journal.next(entry)) {
    if (entry.kind == EntryKind::execute) call = entry;
    if (entry.kind == EntryKind::executed) note_unknown_point(call, entry, journal.head().format, index);
    if (entry.first_of_batch) releases.clear();
    if (entry.connection != 0) accepts_before.try_emplace(entry.connection, accepts.size());
    if (entry.kind == EntryKind::accept) accepts.push_back(entry.sequence);
    if (entry.kind == EntryKind::park_expired) releases.push_back(entry.sequence);
    if (entry.kind != EntryKind::output || !decode(entry.payload.bytes(), output)) continue;
    for (std::size_t i = 0; i < output.marks.size(); ++i) {
      const OutputMark& mark = output.marks[i];
      if (mark.connection != 0) accepts_before.try_emplace(mark.connection, accepts.size());
      index.outputs[mark.connection].push_back({entry.time_ns, mark.size_bytes, mark.hash_low});
      // The releases of a batch happen together, so it does not matter which of them takes which connection.
      if (!releases.empty()) index.woken[releases[i % releases.size()]].push_back(mark.connection);
    }
  }
  index.accepted = match_accepts(accepts, std::move(accepts_before));
  return index;
}

}  // namespace wt::harness
