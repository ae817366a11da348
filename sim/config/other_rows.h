// The rows without a symbol, for catalog.cc.
#pragma once

#include <span>
#include <string_view>

#include "sim/config/def.h"
#include "sim/config/resource.h"

namespace wt::config {

struct RowsWithoutEffect {
  ResourceType type = ResourceType::broker;
  std::string_view title;
  std::string_view
      patterns;  // The manual prints these, such as "ssl.*", in place of the names that they cover.
  std::span<const Def> rows;
};
std::span<const RowsWithoutEffect> rows_without_effect();

// Returns the forms that configs with a symbol had in earlier releases.
std::span<const Def> earlier_rows(ResourceType type);

// Returns the names and patterns of the broker configs that no release with a profile has any more.
std::span<const std::string_view> removed_broker_configs();

}  // namespace wt::config
