// Finds the duplicates of the last entries that a log had before the cluster was restarted. Nobody knows
// which of those were acknowledged.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "harness/core/timeline/traced_texts.h"
#include "harness/core/timeline/write_notes.h"

namespace wt::harness {

class RestoredTails final : public Observer {
 public:
  RestoredTails(cluster::Cluster& cluster, WriteNotes& notes) : cluster_(cluster), notes_(notes) {}

  bool on_record(const TraceRecord& record, const TracedTexts& texts);
  void forget() { tails_.clear(); }

  void on_append(const broker::Partition& leader, const formats::Entry& entry,
                 const broker::AdmissionOptions& sender) override;

 private:
  struct Tail {
    Uuid topic_id;
    std::int64_t end = 0;
    std::map<std::uint64_t, std::int64_t> offsets{};  // by retry_key()
  };

  cluster::Cluster& cluster_;
  WriteNotes& notes_;
  std::map<std::uint64_t, Tail> tails_;  // by subject_key()
};

}  // namespace wt::harness
