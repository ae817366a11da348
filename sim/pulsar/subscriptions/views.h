// What Pulsar clients get of a partition's entries.
#pragma once

#include <memory>
#include <vector>

#include "sim/broker/partition.h"
#include "sim/formats/records/pulsar_view.h"

namespace wt::pulsar {

// Of one entry, in ascending order of their ordinals: nothing of markers, and nothing that an aborted
// transaction wrote.
struct EntryViews {
  formats::Entry entry;
  std::vector<formats::PulsarView> views;
};

// To convert a large Kafka batch takes as long as to send it. Whoever is still busy with one keeps what it
// got, and all others get the same.
class Views {
 public:
  explicit Views(std::shared_ptr<const broker::Partition> partition) : partition_(std::move(partition)) {}

  // The entry must lie below shown_before().
  std::shared_ptr<const EntryViews> of(const formats::Entry& entry);

 private:
  std::shared_ptr<const broker::Partition> partition_;
  std::weak_ptr<const EntryViews> latest_;
};

// Whether it was written in an aborted transaction that Pulsar clients respect.
bool is_aborted(const broker::Partition& partition, const formats::EntryHeader& header);
// Entries that begin before this offset belong to no open transaction that they respect.
std::int64_t shown_before(const broker::Partition& partition);

}  // namespace wt::pulsar
