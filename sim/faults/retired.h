// The fault point of an earlier release that no code passes. A rule may still name it, and never acts.
#pragma once

#include <string_view>

namespace wt {

inline constexpr std::string_view kRetiredFaultPoint = "metadata.session";

}  // namespace wt
