#include "harness/core/simulation/skipped_time.h"

#include <charconv>

namespace wt::harness {
namespace {

constexpr std::string_view kNoteStart = R"({"skipped_ms":)";

}  // namespace

std::string skipped_time_note(std::int64_t skipped_ms) {
  return std::string(kNoteStart) + std::to_string(skipped_ms) + "}";
}

std::optional<std::int64_t> skipped_ms_in(std::string_view request) {
  if (!request.starts_with(kNoteStart)) return std::nullopt;
  std::int64_t skipped_ms = 0;
  std::from_chars(request.data() + kNoteStart.size(), request.data() + request.size(), skipped_ms);
  if (skipped_ms <= 0 || request != skipped_time_note(skipped_ms)) return std::nullopt;
  return skipped_ms;
}

}  // namespace wt::harness
