#include "sim/registry/values/codec.h"

namespace wt::registry {

StatusOr<JsonValue> parse_value(std::string_view json) {
  // The innermost array or object is at the greatest depth itself if it is empty.
  return parse_json(json, {.max_size_bytes = kMaxValue_bytes, .max_depth = kMaxValueDepth + 1});
}

StatusOr<std::string> compact_json(std::string_view json) {
  const StatusOr<JsonValue> value = parse_value(json);
  if (!value.ok()) return value.status();
  return print_json(*value);
}

}  // namespace wt::registry
