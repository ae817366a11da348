#include "harness/core/simulation/skipped_time.h"

#include <charconv>

namespace wt::harness {
namespace {

constexpr std::string_view kSkipStart = R"({"skipped_ms":)";
constexpr std::string_view kLeadStart = R"({"clock_gained_ms":)";

std::string note_of(std::string_view start, std::int64_t time_ms) {
  return std::string(start) + std::to_string(time_ms) + "}";
}

std::optional<std::int64_t> time_ms_in(std::string_view start, std::string_view request) {
  if (!request.starts_with(start)) return std::nullopt;
  std::int64_t time_ms = 0;
  std::from_chars(request.data() + start.size(), request.data() + request.size(), time_ms);
  if (time_ms <= 0 || request != note_of(start, time_ms)) return std::nullopt;
  return time_ms;
}

}  // namespace

std::string skipped_time_note(std::int64_t skipped_ms) {
  return note_of(kSkipStart, skipped_ms);
}

std::optional<std::int64_t> skipped_ms_in(std::string_view request) {
  return time_ms_in(kSkipStart, request);
}

std::string clock_lead_note(std::int64_t gained_ms) {
  return note_of(kLeadStart, gained_ms);
}

std::optional<std::int64_t> gained_ms_in(std::string_view request) {
  return time_ms_in(kLeadStart, request);
}

}  // namespace wt::harness
