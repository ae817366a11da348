#include "harness/core/diagnosis/flow_notes.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "harness/core/diagnosis/trouble_history.h"

namespace wt::harness::diagnosis {

std::string consumer_text(const std::string& group, const std::string& client) {
  return group.empty() ? client_text(client) : "The group " + group;
}

std::string entries_text(std::int64_t first, std::int64_t count) {
  return count <= 1 ? absl::StrCat("entry ", first)
                    : absl::StrCat("entries ", first, " to ", first + count - 1);
}

void FlowNotes::add_skip(const std::string& who, const TroubledPartition& partition, const Lapse& skip) {
  add(who, {Trouble::Kind::silent,
            absl::StrCat(who, " has skipped ", range_text_(skip.from, skip.end - skip.from), " of ",
                         partition.name(), ": ", skip.cause, "."),
            {partition},
            skip.time_ns,
            absl::StrCat("flow.skipped.", skip.word)});
}

void FlowNotes::add_repeat(const std::string& who, const TroubledPartition& partition,
                           std::optional<Lapse>& repeat, std::int64_t from, std::int64_t end) {
  if (!repeat) return;
  if (std::max(from, repeat->from) < std::min(end, repeat->end)) {
    add(who, {Trouble::Kind::repeated,
              absl::StrCat(who, " has received ",
                           range_text_(repeat->from, std::min(end, repeat->end) - repeat->from), " of ",
                           partition.name(), " again: ", repeat->cause, "."),
              {partition},
              repeat->time_ns,
              absl::StrCat("flow.repeated.", repeat->word)});
  }
  if (end >= repeat->end) repeat.reset();
}

void FlowNotes::add(const std::string& who, Trouble trouble) {
  Note& note = remembered(notes_, {who, trouble.error, trouble.partitions.front()});
  if (note.events == 0 || note.trouble.time_ns != trouble.time_ns) ++note.events;
  note.trouble = std::move(trouble);
}

void FlowNotes::examine(Findings& found) const {
  for (const auto& [key, note] : notes_) {
    const Trouble& trouble = note.trouble;
    const std::string others =
        note.events == 1 ? "" : absl::StrCat(" That is the latest of ", note.events, " such events.");
    Trouble& named = found.affect(
        trouble.kind, std::get<0>(key) + "\n" + trouble.error, trouble.partitions.front(),
        [&] { return trouble.text + others; }, trouble.time_ns, trouble.error);
    named.is_flow = true;
  }
}

}  // namespace wt::harness::diagnosis
