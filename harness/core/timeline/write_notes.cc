#include "harness/core/timeline/write_notes.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

namespace wt::harness {

void WriteNotes::keep(std::deque<Kept>& notes, Kept kept) {
  constexpr std::size_t kMostNotes = 256;
  // A writer that keeps causing notes must not push out those about others, nor its own first one.
  const auto is_alike = [&kept](const Kept& one) {
    return one.note.kind == kept.note.kind && one.note.writer == kept.note.writer &&
           one.partition == kept.partition;
  };
  if (notes.size() == kMostNotes) {
    if (std::ranges::any_of(notes, is_alike)) return;
    notes.pop_front();
  }
  notes.push_back(std::move(kept));
}

void WriteNotes::add(const broker::Partition& leader, const formats::EntryHeader& entry, Note note) {
  keep(open_, {std::move(note), leader.identity().name(), Placement::of(leader, entry)});
}

void WriteNotes::add_certain(const std::string& partition, Note note) {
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

void WriteNotes::on_append(const broker::Partition& leader, const formats::Entry& entry,
                           const broker::AdmissionOptions&) {
  if (open_.empty()) return;
  std::erase_if(open_, [&](const Kept& one) { return one.place.is_displaced_by(leader, entry.header); });
}

void WriteNotes::on_stored(const broker::Partition& leader, std::int64_t offset, std::size_t entries) {
  for (auto at = open_.begin(); at != open_.end();) {
    if (!at->place.is_among(leader, offset, entries)) {
      ++at;
      continue;
    }
    keep(stored_, std::move(*at));
    at = open_.erase(at);
  }
}

void WriteNotes::examine(Findings& found) const {
  std::set<std::tuple<Trouble::Kind, std::string, std::string>> named;
  const auto name = [&](const Kept& kept, ErrorWord error) {
    const Note& note = kept.note;
    if (!named.emplace(note.kind, note.writer, kept.partition).second) return;
    Trouble& trouble = found.affect(
        note.kind, note.writer + "\n" + error.text, kept.partition, [&note] { return note.text; },
        note.time_ns, error.text);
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

}  // namespace wt::harness
