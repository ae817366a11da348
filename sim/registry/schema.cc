#include "sim/registry/schema.h"

#include <array>
#include <set>

namespace wt::registry {
namespace {
constexpr std::array<std::string_view, 3> kTypeNames = {"AVRO", "JSON", "PROTOBUF"};
// A syntax tree of the shortest tokens takes about this many times the size of its text.
constexpr std::size_t kTreeBytesPerTextByte = 40;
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

std::size_t Schema::memory_bytes() const {
  return kTreeBytesPerTextByte * text().size();
}

std::vector<const ResolvedReference*> reachable_references(std::span<const ResolvedReference> references) {
  std::vector<const ResolvedReference*> reached;
  std::set<std::string_view> names;
  for (std::size_t next = 0;; ++next) {
    for (const ResolvedReference& reference : references) {
      if (names.insert(reference.name).second) reached.push_back(&reference);
    }
    if (next == reached.size()) return reached;
    references = reached[next]->schema->references();
  }
}

}  // namespace wt::registry
