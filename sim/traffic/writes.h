// Finds which appends a log has kept.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "sim/broker/partition.h"
#include "sim/kernel/observer.h"

namespace wt::traffic {

// Where a leader has put an entry, which its log may or may not have kept. It is empty without an offset.
struct Placement {
  Uuid topic_id{};
  std::int32_t partition = 0;
  std::int32_t leader_epoch = -1;
  std::int64_t offset = -1;

  static Placement of(const broker::Partition& leader, const formats::EntryHeader& entry);
  // The log has not taken the entry if a later one gets its offset.
  bool is_displaced_by(const broker::Partition& leader, const formats::EntryHeader& later) const;
  // Whether it is one of the entries that events::AppendStored reports.
  bool is_among(const broker::Partition& leader, std::int64_t first, std::size_t entries) const;
  // The log has an entry that was not displaced if its offset belongs to its leader's epoch.
  bool is_in(const broker::Partition& log) const;

 private:
  bool belongs_to(const broker::Partition& log) const;
};

// Reports `Stored`. That costs time in each produce, so whoever needs the event attaches one of these for
// the length of a run.
class Writes final : public Observer {
 public:
  explicit Writes(Kernel& kernel) : observation_(kernel.observers(), *this) {}

  void on_append(const events::Append& append) override;
  void on_append_stored(const events::AppendStored& stored) override;
  void on_log_change(const events::LogChange& change) override;

 private:
  struct Open {
    Placement place;
    formats::Entry entry;
    std::uint64_t connection = 0;
    std::int32_t correlation_id = 0;
    bool is_superseded = false;  // A later leader has shown its log without confirming it.
  };
  struct Log {
    std::int32_t leader_epoch = -1;  // of the latest leader that has opened it
    std::vector<Open> open;
  };

  Log& log_of(const broker::Partition& leader);
  static void confirm(const broker::Partition& leader, Log& log, const auto& is_stored);

  std::map<std::pair<Uuid, std::int32_t>, Log> logs_;  // by topic id and partition
  Observation observation_;
};

}  // namespace wt::traffic
