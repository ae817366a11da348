// The hash by which a recording remembers the response to a control command.
#pragma once

#include <cstdint>
#include <string_view>

#include "harness/core/journal/output_hash.h"

namespace wt::harness {

// From format 2 on, an error counts by its code alone, because a later release may word its message
// otherwise.
inline std::uint64_t hash_response(std::string_view response, int format) {
  const bool by_code = format >= 2 && response.starts_with(R"({"error":)");
  return hash_bytes(by_code ? response.substr(0, response.find(R"(,"message":)")) : response);
}

}  // namespace wt::harness
