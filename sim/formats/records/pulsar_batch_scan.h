// Reads the timestamps of a Pulsar batch without decoding it. Every published batch passes through here, and
// decoding each message would triple the instructions that the broker spends on it.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

namespace wt::formats {

// Returns the latest event time of `count` messages, where one without an event time has `publish_time`.
// Returns nothing for a batch that is malformed or uses rare fields, which the caller must then decode.
std::optional<std::uint64_t> scan_latest_time(std::span<const std::uint8_t> content, std::int32_t count,
                                              std::uint64_t publish_time);

}  // namespace wt::formats
