// Reads any bytes as .proto text, as a FileDescriptorProto and as a FileDescriptorSet.
// The stored and normalized texts of an accepted schema must parse again and stay as they are.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "sim/formats/text/base64.h"
#include "sim/formats/text/utf8.h"
#include "sim/registry/protobuf/descriptor_fields.h"
#include "sim/registry/protobuf/descriptor_set.h"
#include "sim/registry/protobuf/protobuf.h"
#include "sim/registry/protobuf/wire.h"

namespace {

using namespace wt;
using namespace wt::registry;

void require(bool condition) {
  if (!condition) std::abort();
}

void check_schema(std::string_view text) {
  static const std::vector<ResolvedReference> references = {
      {"a", parse_protobuf("package r; message R { optional R next = 1; } message M {}", {}).value()}};
  static const SchemaPtr other =
      parse_protobuf("message M { map<bool, M> m = 1; oneof o { r.R r = 2; } required bool e = 3; }",
                     references)
          .value();
  const StatusOr<SchemaPtr> parsed = parse_protobuf(text, references);
  require(is_utf8(message_of(parsed.status())));
  if (!parsed.ok()) return;
  const Schema& schema = **parsed;
  require(is_utf8(schema.text()));
  const SchemaPtr stored = parse_protobuf(schema.text(), references).value();
  require(stored->text() == schema.text());
  require(parse_protobuf(schema.normalized_text(), references).value()->text() == schema.normalized_text());
  require(stored->formatted_text("serialized").value() == schema.formatted_text("serialized"));
  require(schema.check_reads(*other).ok() && other->check_reads(schema).ok());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size_bytes) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size_bytes);
  check_schema(bytes);
  check_schema(base64_encode({data, size_bytes}, Base64Alphabet::kStandard));
  proto::WireWriter set;
  set.text(proto::FileSetProto::kFile, bytes);
  const std::string set_bytes(set.bytes().begin(), set.bytes().end());
  require(is_utf8(message_of(check_descriptor_set(set_bytes, "m.proto", "a.b.M"))));
  return 0;
}
