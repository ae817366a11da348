// Finds the Pulsar messages that a producer has stored twice or behind later ones, and those that
// deduplication has dropped.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "harness/core/timeline/event.h"
#include "harness/core/timeline/traced_texts.h"
#include "harness/core/timeline/trouble_history.h"
#include "harness/core/timeline/write_notes.h"

namespace wt::harness {

class Resends final : public Observer {
 public:
  Resends(cluster::Cluster& cluster, EventList& events, TroubleHistory& history, WriteNotes& notes)
      : cluster_(cluster), events_(events), history_(history), notes_(notes) {}

  bool on_record(const TraceRecord& record, const TracedTexts& texts);
  void forget();

  void on_append(const broker::Partition& leader, const formats::Entry& entry,
                 const broker::AdmissionOptions& sender) override;
  void on_stored(const broker::Partition& leader, std::int64_t offset, std::size_t entries) override;
  void on_fault(const FaultSite& site, const FaultDecision& fault) override;

 private:
  // The first of the two records that trace a write.
  struct Writer {
    std::string name;
    std::string partition;
    std::uint64_t sequence_id = 0;
  };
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

  void add_write(const TraceRecord& record);
  void add_drop(const TraceRecord& record);
  void note_duplicate(const Attempt& first, ErrorWord error, const broker::Partition& leader,
                      const formats::Entry& entry);
  void follow_gaps(Log& log, const broker::Partition& leader, const formats::Entry& entry);

  cluster::Cluster& cluster_;
  EventList& events_;
  TroubleHistory& history_;
  WriteNotes& notes_;
  Writer writer_;
  std::map<std::uint64_t, Log> logs_;  // by subject_key()
  // Once a receipt may have been lost or ignored, the reported entries stay too, by partition and
  // retry_key().
  bool has_met_fault_ = false;
  std::map<std::pair<std::uint64_t, std::uint64_t>, Attempt> reported_;
  // The entries of traced messages, by the hash of partition and producer, the sequence id and the content.
  std::map<std::tuple<std::uint64_t, std::uint64_t, std::uint64_t>, std::optional<std::uint64_t>> messages_;
};

}  // namespace wt::harness
