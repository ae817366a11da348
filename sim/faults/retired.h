// The fault points of earlier releases that no process passes. A rule may still name them, and never acts.
#pragma once

#include <string_view>

namespace wt {

inline constexpr std::string_view kRetiredFaultPoint = "metadata.session";
// The object store's client has this point in a call that no broker makes.
inline constexpr std::string_view kUnusedFaultPoint = "objects.head";

}  // namespace wt
