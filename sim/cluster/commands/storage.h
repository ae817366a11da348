// What the commands that inspect and damage the storage have in common.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/cluster/commands/command.h"
#include "sim/stream/inspect.h"

namespace wt::cluster::commands {

struct StoredPartition {
  std::string topic;
  std::int32_t partition = 0;

  void describe(Table& table) {
    table.name("StoredPartition");
    table.field("topic", topic, "The name of the topic.").required();
    table.field("partition", partition, "The number of the partition.").between(0, kMaxId);
  }
  // Returns nothing if the metadata has no such partition.
  std::optional<stream::PartitionKey> key(const Cluster& cluster) const;
  Failure unknown() const;
  // Returns null while the partition has no running leader.
  std::shared_ptr<broker::Partition> leader(const Cluster& cluster) const;
};

Command storage_query();
Command partition_storage_query();

}  // namespace wt::cluster::commands
