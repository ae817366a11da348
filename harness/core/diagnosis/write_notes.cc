#include "harness/core/diagnosis/write_notes.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace wt::harness::diagnosis {

void WriteNotes::keep(std::deque<Kept>& notes, Kept kept) {
  constexpr std::size_t kMostNotes = 256;
  // A writer that keeps causing notes must not push out those about others, nor its own first one.
  const auto is_alike = [&kept](const Kept& one) { return one.is_like(kept); };
  if (notes.size() == kMostNotes) {
    if (std::ranges::any_of(notes, is_alike)) return;
    notes.pop_front();
  }
  notes.push_back(std::move(kept));
}

void WriteNotes::add(const broker::Partition& leader, const formats::EntryHeader& entry, Note note) {
  keep(open_, {std::move(note), leader.identity(), Placement::of(leader, entry)});
}

void WriteNotes::add_certain(const TroubledPartition& partition, Note note) {
  std::erase_if(stored_, [&](const Kept& one) {
    return one.note.kind == note.kind && one.note.writer == note.writer && one.partition == partition;
  });
  keep(stored_, {std::move(note), partition});
}

void WriteNotes::mark_answered(std::uint64_t doubt) {
  for (std::deque<Kept>* const notes : {&stored_, &open_}) {
    for (Kept& one : *notes) {
      if (one.note.doubt == doubt && one.note.kind == Trouble::Kind::duplicate)
        one.note.error = kDuplicateWord;
    }
  }
}

void WriteNotes::withdraw(std::uint64_t doubt) {
  for (std::deque<Kept>* const notes : {&stored_, &open_})
    std::erase_if(*notes, [doubt](const Kept& one) { return one.note.doubt == doubt; });
}

void WriteNotes::on_append(const events::Append& event) {
  if (open_.empty()) return;
  std::erase_if(open_,
                [&](const Kept& one) { return one.place.is_displaced_by(event.leader, event.entry.header); });
}

void WriteNotes::on_append_stored(const events::AppendStored& event) {
  for (auto at = open_.begin(); at != open_.end();) {
    if (!at->place.is_among(event.leader, event.offset, event.entries)) {
      ++at;
      continue;
    }
    keep(stored_, std::move(*at));
    at = open_.erase(at);
  }
}

std::string WriteNotes::later_ones(const Kept& first) const {
  constexpr std::size_t kMostOffsets = 8;
  std::vector<std::int64_t> offsets;
  for (const Kept& one : stored_) {
    if (&one != &first && one.is_like(first) && one.place.offset >= 0) offsets.push_back(one.place.offset);
  }
  if (offsets.empty()) return "";
  const bool is_cut = offsets.size() > kMostOffsets;
  if (is_cut) offsets.resize(kMostOffsets);
  return absl::StrCat(
      offsets.size() == 1 ? " Another such retry is at offset " : " Further such retries are at the offsets ",
      absl::StrJoin(offsets, ", "), is_cut ? " and later ones." : ".");
}

void WriteNotes::examine(Findings& found) const {
  std::set<std::tuple<Trouble::Kind, std::string, TroubledPartition>> named;
  const auto name = [&](const Kept& kept, ErrorWord error) {
    const Note& note = kept.note;
    if (!named.emplace(note.kind, note.writer, kept.partition).second) return;
    Trouble& trouble = found.affect(
        note.kind, note.writer + "\n" + error.text, kept.partition,
        [&] { return note.text + later_ones(kept); }, note.time_ns, error.text);
    trouble.is_flow = error.is_flow;
  };
  const controller::ImagePtr image = cluster_.image();
  const auto topic_of = [&image](const Kept& kept) { return image->topic(kept.place.topic_id); };
  for (const Kept& kept : stored_) {
    const bool outlasts_topic = kept.place.offset >= 0 && topic_of(kept) == nullptr;
    name(kept, outlasts_topic && *kept.note.error.text == '\0' ? kDuplicateWord : kept.note.error);
  }
  for (const Kept& kept : open_) {
    const controller::TopicState* const topic = topic_of(kept);
    const broker::Partition* const log =
        topic == nullptr ? nullptr : leader_log(cluster_, *topic, kept.place.partition);
    if (log != nullptr && kept.place.offset < log->high_watermark() && kept.place.is_in(*log))
      name(kept, kept.note.error);
  }
}

void WriteNotes::forget() {
  stored_.clear();
  open_.clear();
}

}  // namespace wt::harness::diagnosis
