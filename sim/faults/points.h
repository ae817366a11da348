// Finds the fault points of points.inc. Only points.cc reads that list, so a new point recompiles little.
//
// Code names its point with a literal: `at("append.wal.durable"_point)`. A name that is not in the list does
// not link, and a test finds points that no code passes.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "sim/faults/point.h"

namespace wt {

extern const std::span<const FaultPoint> kFaultPoints;

// The point of that name, or null.
const FaultPoint* find_fault_point(std::string_view name) noexcept;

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
