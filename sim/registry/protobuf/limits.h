// The limits on a Protobuf schema. Going beyond one gives the status ResourceExhausted.
#pragma once

#include <cstddef>
#include <string>

#include "sim/kernel/status.h"
#include "sim/registry/schema.h"

namespace wt::registry::proto {

// This applies to the input, the stored text and the normalized text.
inline constexpr std::size_t kMaxText_bytes = 4 * kMaxSchema_bytes;
// This applies to nested messages and, separately, to nested option values. protoc stops at 32 messages.
inline constexpr int kMaxDepth = 64;
inline constexpr std::size_t kMaxFullName_bytes = 1024;
// This is the total length of all names that name resolution declares, imports and tries.
inline constexpr std::size_t kMaxResolution_bytes = 64 * kMaxSchema_bytes;
// A step is one message, oneof or field of either schema.
inline constexpr std::size_t kMaxComparisonSteps = 2'000'000;
inline constexpr std::size_t kMaxReportedDifferences = 100;

inline Status nested_too_deeply() {
  return make_status(StatusCode::kResourceExhausted,
                     "The schema is nested more than " + std::to_string(kMaxDepth) + " levels deep.");
}

}  // namespace wt::registry::proto
