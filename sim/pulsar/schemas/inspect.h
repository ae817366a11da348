// Looks at stored schemas from outside the simulation. It leaves no mark in the trace.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/formats/records/pulsar_entry.h"
#include "sim/metadata/store.h"
#include "sim/pulsar/wire/common.h"

namespace wt::pulsar {

struct MessageSchema {
  std::int64_t version = 0;
  std::string_view type;  // It is a name such as "AVRO", or empty if the topic has no such version.
  Schema schema;
};

// Returns nothing for a message that carries no schema version. `topic` is Kafka's name of the topic.
std::optional<MessageSchema> schema_of_message(const metadata::MetadataStore& store,
                                               std::string_view cluster_id, std::string_view topic,
                                               const formats::MessageMetadata& message);

}  // namespace wt::pulsar
