#include "sim/registry/avro/values.h"

#include <utility>

#include "sim/registry/values/scalars.h"

namespace wt::registry::avro {
namespace {

class AvroCodec final : public Codec {
 public:
  explicit AvroCodec(std::shared_ptr<const Definition> definition) : definition_(std::move(definition)) {}

  StatusOr<DecodedValue> decode(std::string_view data) override {
    StatusOr<std::string> json = omits_length()
                                     ? decode_value(*definition_, zigzag_bytes(std::ssize(data)).append(data))
                                     : decode_value(*definition_, data);
    if (!json.ok()) return json.status();
    return DecodedValue{*std::move(json), ""};
  }

  StatusOr<std::string> encode(const JsonValue& value, std::string_view) override {
    StatusOr<std::string> data = encode_value(*definition_, value);
    if (!data.ok() || !omits_length()) return data;
    std::string_view rest = *data;
    take_varint(rest);
    return std::string(rest);
  }

 private:
  // Confluent's serializers write a value of the schema "bytes" as it is.
  bool omits_length() const { return (*definition_)[definition_->root].kind == Kind::bytes; }

  std::shared_ptr<const Definition> definition_;
};

}  // namespace

CodecPtr make_codec(std::shared_ptr<const Definition> definition) {
  return std::make_unique<AvroCodec>(std::move(definition));
}

}  // namespace wt::registry::avro
