#include "sim/registry/formats.h"

#include <string>

#include "sim/registry/protobuf/protobuf.h"

namespace wt::registry {

StatusOr<SchemaPtr> parse_schema(SchemaType type, std::string_view text,
                                 std::span<const ResolvedReference> references) {
  if (type == SchemaType::protobuf) return parse_protobuf(text, references);
  return make_status(StatusCode::kInvalidArgument,
                     "The type " + std::string(type_name(type)) + " is not supported.");
}

}  // namespace wt::registry
