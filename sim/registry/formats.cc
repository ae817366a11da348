#include "sim/registry/formats.h"

#include "sim/registry/avro/avro.h"
#include "sim/registry/json_schema/json_schema.h"
#include "sim/registry/protobuf/protobuf.h"

namespace wt::registry {

StatusOr<SchemaPtr> parse_schema(SchemaType type, std::string_view text,
                                 std::span<const ResolvedReference> references) {
  switch (type) {
    case SchemaType::avro:
      return parse_avro(text, references);
    case SchemaType::json:
      return parse_json_schema(text, references);
    case SchemaType::protobuf:
      break;
  }
  return parse_protobuf(text, references);
}

CodecPtr make_codec(const SchemaPtr& schema) {
  switch (schema->type()) {
    case SchemaType::avro:
      return avro_codec(schema);
    case SchemaType::json:
      return json_schema_codec(schema);
    case SchemaType::protobuf:
      break;
  }
  return protobuf_codec(schema);
}

}  // namespace wt::registry
