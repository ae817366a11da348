// Converts between Protobuf's binary format and JSON; see sim/registry/values/codec.h.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "sim/registry/protobuf/layout.h"
#include "sim/registry/values/codec.h"

namespace wt::registry::proto {

// A google.protobuf.Duration may be up to 10,000 years long.
inline constexpr std::int64_t kMaxDuration_s = 315'576'000'000;

StatusOr<std::string> decode_message(const MessageLayout& message, std::string_view data);
StatusOr<std::string> encode_message(const MessageLayout& message, const JsonValue& value);

// The files must be resolved, and need not outlive either codec. The data of the first one begins with the
// indexes that choose a message of the first file. That of the second is a bare message of the given type.
CodecPtr make_indexed_codec(std::span<const File* const> files);
CodecPtr make_bare_codec(std::span<const File* const> files, const std::string& full_name);

}  // namespace wt::registry::proto
