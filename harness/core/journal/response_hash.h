// The hash by which a recording remembers the response to a control command.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/strings/str_replace.h"
#include "harness/core/journal/output_hash.h"

namespace wt::harness {

// From format 2 on, an error counts by its code alone, because a later release may word its message
// otherwise.
inline std::uint64_t hash_response(std::string_view response, int format) {
  if (!response.starts_with(R"({"error":)")) return hash_bytes(response);
  if (format >= 2) return hash_bytes(response.substr(0, response.find(R"(,"message":)")));
  // The releases of format 1 called a timeout a refusal.
  return hash_bytes(absl::StrReplaceAll(std::string(response),
                                        {{"The client's call timed out.", "The client was refused."}}));
}

}  // namespace wt::harness
