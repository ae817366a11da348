// What a Pulsar client gets of a stored entry.
//
// An entry that a Pulsar client wrote is delivered byte for byte. A Kafka batch is converted, as the entry's
// format says: `pulsar` to one batch of messages, `pulsar_non_batched` to one entry a record, `kafka` to one
// opaque entry that holds the batch itself. Control batches show nothing.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/formats/records/entry.h"
#include "sim/formats/slice.h"

namespace wt::formats {

struct PulsarView {
  std::int64_t ordinal = 0;        // the entry id that clients see
  std::int64_t base_offset = 0;    // Kafka's offset of its first message
  std::int32_t message_count = 1;  // slots, with those that compaction has emptied
  // One bit for each slot that still has a message, in words of 64; none when all have.
  std::vector<std::int64_t> filled;
  bool is_batch = false;
  bool is_chunk = false;
  std::uint32_t crc = 0;
  Slice payload;  // metadata size, metadata, messages
  // Key_Shared routes a converted Kafka batch by this, because the batch's own metadata has no key.
  std::optional<Slice> first_key;
};

// In ascending order of their ordinals; empty when there is nothing to show.
std::vector<PulsarView> project_pulsar(const Entry& entry);
// Returns whether the entry is a Kafka batch that shows nothing because it unpacks to more than 64 MiB.
bool is_too_large_for_pulsar(const Entry& entry);

// The place of the last message among those, found without converting them.
struct PulsarPlace {
  std::int64_t ordinal = 0;
  std::int32_t slot = -1;  // in a batch
};
std::optional<PulsarPlace> last_place(const Entry& entry);

}  // namespace wt::formats
