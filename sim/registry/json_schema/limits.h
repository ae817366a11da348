// The limits of a JSON Schema, besides those of its JSON text. Beyond each comes a ResourceExhausted status.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "sim/kernel/status.h"

namespace wt::registry::json_schema {

// These limits cover a schema together with the parts of other schemas that are loaded with it.
inline constexpr std::size_t kMaxSubschemas = 100'000;
inline constexpr std::size_t kMaxPatterns_bytes = 64 * 1024;  // Equal patterns count once.
inline constexpr std::size_t kMaxUri_bytes = 2048;
// A branch of a combination is read once for each combination around it.
inline constexpr std::size_t kMaxBranchText_bytes = 32 * 1024 * 1024;

// A step is about one subschema, property or value that a comparison looks at.
inline constexpr std::size_t kMaxComparisonSteps = 4'000'000;
// References let a comparison go deeper than a text is nested.
inline constexpr std::size_t kMaxComparisonDepth = 1000;
inline constexpr std::size_t kMaxReportedDifferences = 100;

inline Status limit_exceeded(std::string_view subject, std::size_t limit, std::string_view unit) {
  return make_status(StatusCode::kResourceExhausted, std::string(subject) + " exceeds the limit of " +
                                                         std::to_string(limit) + " " + std::string(unit) +
                                                         ".");
}

}  // namespace wt::registry::json_schema
