// Partitions with offsets, as the library keeps them and as the C API shows them.
#pragma once

#include <compare>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/frozen/rdkafka/errors.h"

namespace wt::rdkafka {

struct PartitionId {
  std::string topic;
  std::int32_t number = 0;

  friend std::strong_ordering operator<=>(const PartitionId&, const PartitionId&) = default;
};

struct PartitionOffset {
  PartitionId id;
  std::int64_t offset = RD_KAFKA_OFFSET_INVALID;
  std::optional<std::string> metadata;
  void* opaque = nullptr;
  Code error = kOk;
};
using PartitionOffsets = std::vector<PartitionOffset>;

// The user may replace the metadata of an element with memory from malloc().
struct PartitionList final : Owned, rd_kafka_topic_partition_list_t {
  explicit PartitionList(const PartitionOffsets& offsets = {});
  PartitionList(const PartitionList&) = delete;
  ~PartitionList() override;

  // In librdkafka, the elements of some lists refer to a consumer's partitions, and so keep it alive.
  std::shared_ptr<void> consumer;
};

// Returns nothing for null.
PartitionOffsets offsets_in(const rd_kafka_topic_partition_list_t* list);
// Copies the offset, the metadata and the error.
void assign_element(rd_kafka_topic_partition_t& element, const PartitionOffset& from);
PartitionOffset* find_offset(PartitionOffsets& offsets, const std::string& topic, std::int32_t number);

// Returns the entry of a request for a topic, which it adds if necessary.
template <class Entry>
Entry& entry_for(std::vector<Entry>& entries, const std::string& topic) {
  for (Entry& entry : entries) {
    if (entry.name == topic) return entry;
  }
  entries.emplace_back().name = topic;
  return entries.back();
}

}  // namespace wt::rdkafka
