// Finds the Pulsar messages that a producer has stored twice or behind later ones, and those that
// deduplication has dropped.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "harness/core/diagnosis/trouble_history.h"
#include "harness/core/diagnosis/write_notes.h"
#include "sim/faults/events.h"
#include "sim/pulsar/events.h"

namespace wt::harness::diagnosis {

class Resends final : public Observer, Context {
 public:
  Resends(const Context& context, WriteNotes& notes) : Context(context), notes_(notes) {}

  void forget();

  void on_doubtful_publish(const events::DoubtfulPublish& publish) override;
  void on_deduplicated_publish(const events::DeduplicatedPublish& publish) override;
  void on_append(const events::Append& event) override;
  void on_append_stored(const events::AppendStored& event) override;
  void on_fault_hit(const events::FaultHit& event) override;

 private:
  struct Attempt {
    std::uint64_t retry_key = 0;
    Placement place;
    TimeNs time_ns = 0;
  };
  // A producer whose SEND a rule has swallowed, and the first of its messages that was stored afterwards.
  struct Gap {
    TimeNs time_ns = 0;
    std::int64_t ordinal = -1;
    std::int64_t end = 0;
    std::uint64_t sequence_id = 0;
    std::uint64_t publish_time = 0;
  };
  struct Log {
    std::vector<Attempt> appending;  // the entries of the latest append, until their leader reports them
    std::uint64_t step = 0;          // of that append
    // By retry_key(), the entries whose leader crashed, was replaced or timed out before it reported them.
    std::map<std::uint64_t, Attempt> unreported;
    std::map<std::string, Gap> gaps;  // by producer
  };

  void note_duplicate(const Attempt& first, ErrorWord error, const broker::Partition& leader,
                      const formats::Entry& entry);
  void follow_gaps(Log& log, const broker::Partition& leader, const formats::Entry& entry);

  WriteNotes& notes_;
  std::map<std::uint64_t, Log> logs_;  // by subject_key()
  // Once a receipt may have been lost or ignored, the reported entries stay too, by partition and
  // retry_key().
  bool has_met_fault_ = false;
  std::map<std::pair<std::uint64_t, std::uint64_t>, Attempt> reported_;
  // The entries of doubtful messages, by the hash of partition and producer, the sequence id and the content.
  std::map<std::tuple<std::uint64_t, std::uint64_t, std::uint64_t>, std::optional<std::int64_t>> messages_;
};

}  // namespace wt::harness::diagnosis
