// How the schemas of a topic are kept in the metadata store. `topic` is Kafka's name, which has no partition.
//
//   <cluster>/s/<topic>/h           the head, which every change replaces with a compare-and-set
//   <cluster>/s/<topic>/v<number>   one version that has not been deleted; it never changes
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "sim/pulsar/wire/common.h"

namespace wt::pulsar {

struct SchemaHead {
  // The schemas end with the topic of this id. It is empty for schemas that were uploaded before their topic
  // existed, and for those of a non-persistent topic.
  std::string topic_id;
  // The writer knew the cluster's metadata up to here. A broker that knows less cannot judge `topic_id`.
  std::int64_t metadata_offset = 0;
  std::int64_t next_version = 0;
  WT_HAS_TABLE;
};

struct SchemaRecord {
  std::int64_t version = 0;
  std::int64_t timestamp_ms = 0;
  Schema schema;
  WT_HAS_TABLE;
};

std::string schema_prefix(std::string_view cluster_id, std::string_view topic);
// In the order of keys, the head comes first and the versions follow in ascending order.
std::string schema_head_key(const std::string& prefix);
std::string schema_version_key(const std::string& prefix, std::int64_t version);

}  // namespace wt::pulsar
