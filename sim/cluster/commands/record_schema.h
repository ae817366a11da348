// Finds the schema that a stored record names.
#pragma once

#include "sim/cluster/commands/command.h"
#include "sim/formats/records/entry.h"
#include "sim/formats/records/record_batch.h"

namespace wt::cluster::commands {

struct RecordSchema {
  std::string registry;
  std::string type;
  std::int64_t version = 0;
  std::optional<std::int32_t> id;
  std::optional<std::string> subject;
  void describe(Table& table);
};

// Returns the schema of the Kafka schema registry that Confluent's framing names, in the first bytes of
// `data` or in a header. `part` is "key" or "value".
std::optional<RecordSchema> registry_schema(const Cluster& cluster, const std::string& topic,
                                            const std::string& part,
                                            const std::optional<std::span<const std::uint8_t>>& data,
                                            const formats::RecordView& record);

// Returns the Pulsar schema of all records of an entry, if the entry names a version that its topic has.
std::optional<RecordSchema> pulsar_schema(Cluster& cluster, const std::string& topic,
                                          const formats::Entry& entry);

}  // namespace wt::cluster::commands
