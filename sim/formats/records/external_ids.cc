#include "sim/formats/records/external_ids.h"

#include "sim/formats/byte_reader.h"
#include "sim/formats/schema/protobuf.h"

namespace wt::formats {
namespace {

// Brokers pass this part of the metadata on unread.
struct ExternalMetadata {
  Slice schema_id;
  WT_HAS_TABLE;
};
WT_STRUCT(ExternalMetadata, WT_FIELD(schema_id).maybe(32));

// A serializer may give the id without Confluent's magic byte.
std::string framed_id(std::string_view id) {
  return std::string(id.size() == sizeof(std::int32_t) ? 1 : 0, '\0').append(id);
}

}  // namespace

ExternalIds external_ids(const MessageMetadata& message) {
  constexpr std::uint8_t kMagicOfValue = 0xff;
  constexpr std::uint8_t kMagicOfPair = 0xfe;
  if (message.unknown_tags.empty()) return {};
  const auto external = protobuf::decode<ExternalMetadata>(protobuf::encode(message));
  if (!external.ok()) return {};
  ByteReader in(external->schema_id.bytes());
  const std::uint8_t magic = in.u8();
  if (magic == kMagicOfValue) return {"", framed_id(in.take_text(in.remaining()))};
  const std::string_view key = in.take_text(in.u32());
  const std::string_view value = in.take_text(in.u32());
  if (magic != kMagicOfPair || !in.ok()) return {};
  return {framed_id(key), framed_id(value)};
}

}  // namespace wt::formats
