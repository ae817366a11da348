// The input is two JSON Schemas, separated by a line break. The second may import the first as "first.json".
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>
#include <vector>

#include "sim/registry/json/value.h"
#include "sim/registry/json_schema/json_schema.h"

namespace {

using namespace wt;
using namespace wt::registry;

void require(bool condition) {
  if (!condition) std::abort();
}

// Returns nullptr for a text that is refused.
SchemaPtr parse_and_check(std::string_view text, const std::vector<ResolvedReference>& references) {
  if (const StatusOr<JsonValue> tree = parse_json(text, {.allow_comments = true}); tree.ok()) {
    require(parse_json(print_json(*tree)).value() == *tree);
  }
  const StatusOr<SchemaPtr> parsed = parse_json_schema(text, references);
  if (!parsed.ok()) {
    const StatusCode code = parsed.status().code();
    require(code == StatusCode::kInvalidArgument || code == StatusCode::kResourceExhausted);
    return nullptr;
  }
  const Schema& schema = **parsed;
  const StatusOr<SchemaPtr> stored = parse_json_schema(schema.text(), references);
  require(stored.ok() && (*stored)->text() == schema.text());
  const StatusOr<std::vector<Incompatibility>> differences = schema.check_reads(**stored);
  require(!differences.ok() || differences->empty());
  return *parsed;
}

void compare(const Schema& writer, const Schema& reader) {
  const StatusOr<std::vector<Incompatibility>> differences = reader.check_reads(writer);
  if (!differences.ok()) return require(differences.status().code() == StatusCode::kResourceExhausted);
  // A message goes into a JSON response, so it must be valid UTF-8.
  for (const Incompatibility& difference : *differences)
    require(parse_json(quote_json(difference.message)).ok());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size_bytes) {
  const std::string_view input(reinterpret_cast<const char*>(data), size_bytes);
  const std::size_t line_break = input.find('\n');
  const SchemaPtr first = parse_and_check(input.substr(0, line_break), {});
  if (first == nullptr || line_break == std::string_view::npos) return 0;
  if (const SchemaPtr second = parse_and_check(input.substr(line_break + 1), {{"first.json", first}})) {
    compare(*first, *second);
    compare(*second, *first);
  }
  return 0;
}
