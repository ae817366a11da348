#include "sim/formats/records/pulsar_batch_scan.h"

#include <algorithm>
#include <cstddef>
#include <limits>

namespace wt::formats {
namespace {

// Protobuf's keys of the usual fields of SingleMessageMetadata.
constexpr std::uint8_t kPartitionKey = 2 << 3 | 2;
constexpr std::uint8_t kPayloadSize = 3 << 3;
constexpr std::uint8_t kEventTime = 5 << 3;
constexpr std::uint8_t kKeyIsBase64 = 6 << 3;
constexpr std::uint8_t kSequenceId = 8 << 3;

constexpr std::uint64_t kNoSize = std::numeric_limits<std::uint64_t>::max();
constexpr std::ptrdiff_t kSize_bytes = 4;

}  // namespace

std::optional<std::uint64_t> scan_latest_time(std::span<const std::uint8_t> content, std::int32_t count,
                                              std::uint64_t publish_time) {
  const std::uint8_t* at = content.data();
  const std::uint8_t* const end = at + content.size();
  std::uint64_t latest = 0;
  for (; count > 0; --count) {
    if (end - at < kSize_bytes) return std::nullopt;
    const std::uint32_t metadata_bytes =
        std::uint32_t{at[0]} << 24 | std::uint32_t{at[1]} << 16 | std::uint32_t{at[2]} << 8 | at[3];
    at += kSize_bytes;
    if (metadata_bytes > static_cast<std::size_t>(end - at)) return std::nullopt;
    const std::uint8_t* const metadata_end = at + metadata_bytes;
    std::uint64_t payload_bytes = kNoSize;
    std::uint64_t event_time = 0;
    while (at != metadata_end) {
      const std::uint8_t key = *at++;
      // Each of the usual fields goes on with a varint, which is either its value or its length.
      std::uint64_t number = 0;
      for (unsigned shift = 0;; shift += 7) {
        if (at == metadata_end || shift > 56) return std::nullopt;
        number |= std::uint64_t{*at & 0x7FU} << shift;
        if (*at++ < 0x80) break;
      }
      if (key == kPayloadSize) {
        payload_bytes = number;
      } else if (key == kEventTime) {
        event_time = number;
      } else if (key == kPartitionKey && number <= static_cast<std::size_t>(metadata_end - at)) {
        at += number;
      } else if (key != kSequenceId && key != kKeyIsBase64) {
        return std::nullopt;
      }
    }
    if (payload_bytes > static_cast<std::size_t>(end - at)) return std::nullopt;
    at += payload_bytes;
    latest = std::max(latest, event_time != 0 ? event_time : publish_time);
  }
  return latest;
}

}  // namespace wt::formats
