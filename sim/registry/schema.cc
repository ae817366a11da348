#include "sim/registry/schema.h"

#include <array>

namespace wt::registry {
namespace {
constexpr std::array<std::string_view, 3> kTypeNames = {"AVRO", "JSON", "PROTOBUF"};
}  // namespace

std::string_view type_name(SchemaType type) {
  return kTypeNames[static_cast<std::size_t>(type)];
}

std::optional<SchemaType> type_from_name(std::string_view name) {
  for (std::size_t index = 0; index < kTypeNames.size(); ++index) {
    if (kTypeNames[index] == name) return static_cast<SchemaType>(index);
  }
  return std::nullopt;
}

}  // namespace wt::registry
