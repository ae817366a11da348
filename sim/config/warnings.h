// The warnings about configs that have no effect.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "sim/config/resource.h"

namespace wt::config {

enum class SetAt : std::uint8_t { start, run_time };

// Returns nothing if the config has its effect with this value.
std::optional<std::string> warning_about(ResourceType type, std::string_view name, std::string_view value,
                                         SetAt when, bool replicated);

std::string unknown_listener_warning(std::string_view key);

}  // namespace wt::config
