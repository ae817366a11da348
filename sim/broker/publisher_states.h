// What a partition leader remembers of Pulsar producers whose messages are deduplicated: the last sequence id
// of each name.
//
// Whether a message counts is written beside it, so that this follows from the log alone, whoever replays it.
// A message that was taken while deduplication was off ends all that was known before it.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "sim/formats/byte_reader.h"
#include "sim/formats/byte_writer.h"
#include "sim/formats/records/entry.h"

namespace wt::broker {

// Says in the header of a Pulsar entry that it counts.
inline void count_for_deduplication(formats::EntryHeader& header) {
  header.base_sequence = 0;
}

class PublisherStates {
 public:
  // Takes in an appended or replayed entry of a Pulsar client.
  void apply(const formats::Entry& entry);
  std::optional<std::int64_t> last_sequence(std::string_view producer) const;
  // Forgets names that wrote nothing for `expiration_ms` and are not in use.
  using InUse = std::function<bool(const std::string&)>;
  void expire(std::int64_t now_ms, std::int64_t expiration_ms, const InUse& in_use);

  void encode(ByteWriter& out) const;
  // Into empty states. False when the bytes are something else.
  bool decode(ByteReader& in);

 private:
  struct Publisher {
    std::int64_t last_sequence = -1;
    std::int64_t last_seen_ms = 0;
  };
  void forget_oldest();

  std::map<std::string, Publisher, std::less<>> publishers_;
};

}  // namespace wt::broker
