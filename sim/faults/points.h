// Finds the fault points of points.inc. Only points.cc reads that list, so a new point recompiles little.
//
// Code names its point with a literal: `at("append.wal.durable"_point)`. A name that is not in the list does
// not link, and a test finds points that no code passes.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string_view>

#include "sim/faults/point.h"

namespace wt {

extern const std::span<const FaultPoint> kFaultPoints;

// The point of that name, or null.
const FaultPoint* find_fault_point(std::string_view name) noexcept;

// Whether all points that a rule names have the property. A pattern or a misspelt name stands for the points
// that begin with its whole words, so "kafka.req*" stands for "kafka.*".
bool holds_at(std::string_view pattern, const std::function<bool(const FaultPoint&)>& property);
bool point_speaks(std::string_view pattern, FaultProtocol protocol);
bool point_serves(std::string_view pattern, FaultProtocol protocol, FaultRequest request);
bool point_needs(std::string_view pattern, FaultNeed need);
bool point_lies_in(std::string_view pattern, FaultComponent component);

namespace fault_point_detail {
struct Name {
  template <std::size_t kSize>
  consteval Name(const char (&literal)[kSize]) : hash(hash_text({literal, kSize - 1})) {}
  std::uint64_t hash;
};

template <std::uint64_t kNameHash>
[[gnu::const]] const FaultPoint& row_in_points_inc() noexcept;
}  // namespace fault_point_detail

template <fault_point_detail::Name kName>
const FaultPoint& operator""_point() noexcept {
  return fault_point_detail::row_in_points_inc<kName.hash>();
}

}  // namespace wt
