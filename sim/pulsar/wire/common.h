// Structures that several commands share.
#pragma once

#include "sim/formats/records/pulsar_entry.h"
#include "sim/pulsar/wire/server_error.h"

namespace wt::pulsar {

using KeyValue = formats::PulsarProperty;

// First chunk of a message in chunks: an id inside an id.
struct ChunkId {
  std::uint64_t ledger_id = 0;
  std::uint64_t entry_id = 0;
  std::int32_t partition = -1;
  std::int32_t batch_index = -1;
  WT_HAS_TABLE;
};

struct MessageId {
  std::uint64_t ledger_id = 0;
  std::uint64_t entry_id = 0;
  std::int32_t partition = -1;
  std::int32_t batch_index = -1;
  std::vector<std::int64_t> ack_set;  // a set bit: not acknowledged
  std::optional<std::int32_t> batch_size;
  std::optional<ChunkId> first_chunk;
  WT_HAS_TABLE;
};

// The numbers 5 to 14 and 16 to 19 are primitive types, which sim/pulsar/schemas/types.h knows by name.
enum class SchemaType : std::int32_t {
  none = 0,
  string = 1,
  json = 2,
  protobuf = 3,
  avro = 4,
  key_value = 15,
  protobuf_native = 20,
  auto_consume = 21,
  external = 22,
};

struct Schema {
  std::string name;
  Slice schema_data;
  SchemaType type = SchemaType::none;
  std::vector<KeyValue> properties;
  WT_HAS_TABLE;
};

}  // namespace wt::pulsar
