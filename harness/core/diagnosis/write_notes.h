// The duplicates and reorderings that retries have caused. Each is noted when a leader appends it, so it
// outlasts its topic, and counts once the log is known to have taken that entry.
#pragma once

#include <cstdint>
#include <deque>
#include <string>

#include "harness/core/diagnosis/log_facts.h"
#include "harness/core/diagnosis/trouble.h"
#include "sim/broker/events.h"

namespace wt::harness::diagnosis {

// The `error` and `is_flow` of a note's Trouble.
struct ErrorWord {
  constexpr ErrorWord(const char* error = "") : text(error) {}
  static constexpr ErrorWord of_flow(const char* text) {
    ErrorWord word(text);
    word.is_flow = true;
    return word;
  }

  const char* text;
  bool is_flow = false;
};

// `convert` fails if a scenario lacks a duplicate that is no flow, so these are flows: those with another
// timestamp, after a response that has left the broker, or in a topic that is gone.
inline constexpr ErrorWord kDuplicateWord = ErrorWord::of_flow("flow.duplicate");
inline constexpr ErrorWord kReorderedWord = ErrorWord::of_flow("flow.reordered");

class WriteNotes final : public Observer {
 public:
  struct Note {
    Trouble::Kind kind = Trouble::Kind::duplicate;
    std::string writer;
    std::string text;
    ErrorWord error{};
    TimeNs time_ns = 0;
    std::uint64_t doubt = 0;  // the number of the first request, if it has one
  };

  explicit WriteNotes(cluster::Cluster& cluster) : cluster_(cluster) {}

  // The note is about the entry that the leader is appending.
  void add(const broker::Partition& leader, const formats::EntryHeader& entry, Note note);
  // The note is certain, and replaces the others of its kind about that writer in that partition.
  void add_certain(const TroubledPartition& partition, Note note);
  // These concern the notes about a request whose successful response has come after all.
  void mark_answered(std::uint64_t doubt);
  void withdraw(std::uint64_t doubt);
  void examine(Findings& found) const;
  void forget();

  void on_append(const events::Append& event) override;
  void on_append_stored(const events::AppendStored& event) override;

 private:
  struct Kept {
    Note note;
    TroubledPartition partition;
    Placement place{};  // It is empty for a note that was certain from the start.

    bool is_like(const Kept& other) const {
      return note.kind == other.note.kind && note.writer == other.note.writer && partition == other.partition;
    }
  };

  static void keep(std::deque<Kept>& notes, Kept kept);
  // Returns a sentence about the other notes that are like this one, or nothing.
  std::string later_ones(const Kept& first) const;

  cluster::Cluster& cluster_;
  std::deque<Kept> stored_;
  std::deque<Kept> open_;  // No leader has said that their entries are stored.
};

}  // namespace wt::harness::diagnosis
