#include "sim/registry/protobuf/protobuf.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/formats/text/base64.h"
#include "sim/registry/protobuf/compatibility.h"
#include "sim/registry/protobuf/descriptor.h"
#include "sim/registry/protobuf/limits.h"
#include "sim/registry/protobuf/normalizer.h"
#include "sim/registry/protobuf/parser.h"
#include "sim/registry/protobuf/printer.h"
#include "sim/registry/protobuf/resolver.h"
#include "sim/registry/protobuf/values.h"

namespace wt::registry {
namespace {

// A descriptor is printed and parsed again, so that the schema is exactly what its stored text gives later.
StatusOr<proto::File> file_from_descriptor(const std::vector<std::uint8_t>& bytes) {
  const StatusOr<proto::File> described =
      proto::read_descriptor({reinterpret_cast<const char*>(bytes.data()), bytes.size()});
  if (!described.ok()) return described.status();
  if (described->syntax == "editions") {
    return make_status(
        StatusCode::kInvalidArgument,
        "The descriptor uses editions, which are not supported; use the syntax proto2 or proto3.");
  }
  const StatusOr<std::string> text = proto::print_file(*described);
  if (!text.ok()) return text.status();
  StatusOr<proto::File> file = proto::parse_file(*text);
  if (file.ok()) return file;
  return make_status(file.status().code(), "The descriptor does not describe a valid .proto file. " +
                                               std::string(message_of(file.status())));
}

StatusOr<proto::File> file_from_either_form(std::string_view text) {
  StatusOr<proto::File> file = proto::parse_file(text);
  if (file.ok()) return file;
  const std::optional<std::vector<std::uint8_t>> bytes = base64_decode(text, Base64Alphabet::kStandard);
  if (!bytes) return file;
  file = file_from_descriptor(*bytes);
  if (file.ok()) return file;
  return make_status(file.status().code(),
                     "The schema is not .proto text, so it was read as a descriptor in base64. " +
                         std::string(message_of(file.status())));
}

class ProtobufSchema final : public Schema {
 public:
  ProtobufSchema(proto::File file, std::span<const ResolvedReference> references)
      : Schema(references), file_(std::move(file)) {}

  // Resolves and prints the file. This is apart from the constructor because it can fail.
  Status complete(std::string_view source) {
    proto::Resolver resolver;
    resolver.declare(file_);
    names_bytes_ = resolver.work_bytes();
    for (const ResolvedReference* reference : reachable_references(references()))
      resolver.add_reference(static_cast<const ProtobufSchema&>(*reference->schema).file_);
    const std::size_t before_bytes = resolver.work_bytes();
    resolver.resolve(file_);
    names_bytes_ += resolver.work_bytes() - before_bytes;
    if (!resolver.status().ok()) return resolver.status();
    StatusOr<std::string> stored = proto::print_file(file_);
    if (!stored.ok()) return stored.status();
    StatusOr<std::string> normalized = proto::print_file(proto::normalized_copy(file_));
    if (!normalized.ok()) return normalized.status();
    // The layout puts `default` and `json_name` last, whereas normalization sorts them among the other
    // options. A text that was stored normalized must not change when it is loaded again.
    text_ = std::move(*stored);
    if (source == *normalized) text_ = source;
    normalized_text_ = std::move(*normalized);
    return ok_status();
  }

  const proto::File& file() const { return file_; }

  SchemaType type() const override { return SchemaType::protobuf; }
  const std::string& text() const override { return text_; }
  std::string normalized_text() const override { return normalized_text_; }

  std::optional<std::string> formatted_text(std::string_view format) const override {
    if (format != "serialized") return std::nullopt;
    return base64_encode(proto::write_descriptor(file_), Base64Alphabet::kStandard);
  }

  StatusOr<std::vector<Incompatibility>> check_reads(const Schema& writer) const override {
    if (writer.type() != SchemaType::protobuf) {
      return make_status(StatusCode::kInvalidArgument,
                         "A Protobuf schema can be compared only with another one.");
    }
    return proto::find_incompatibilities(file_, static_cast<const ProtobufSchema&>(writer).file_);
  }

  std::size_t memory_bytes() const override { return Schema::memory_bytes() + names_bytes_; }

 private:
  proto::File file_;
  std::size_t names_bytes_ = 0;  // Full names repeat their package, so they can be longer than the text.
  std::string text_;
  std::string normalized_text_;
};

}  // namespace

StatusOr<SchemaPtr> parse_protobuf(std::string_view text, std::span<const ResolvedReference> references) {
  if (text.size() > proto::kMaxText_bytes) {
    return make_status(StatusCode::kResourceExhausted,
                       "The schema is longer than " + std::to_string(proto::kMaxText_bytes) + " bytes.");
  }
  for (const ResolvedReference& reference : references) {
    if (reference.schema->type() == SchemaType::protobuf) continue;
    return make_status(StatusCode::kInvalidArgument,
                       "The reference " + reference.name + " is not a Protobuf schema.");
  }
  StatusOr<proto::File> file = file_from_either_form(text);
  if (!file.ok()) return file.status();
  auto schema = std::make_shared<ProtobufSchema>(std::move(*file), references);
  if (Status status = schema->complete(text); !status.ok()) return status;
  return SchemaPtr(std::move(schema));
}

CodecPtr protobuf_codec(const SchemaPtr& schema) {
  std::vector<const proto::File*> files = {&static_cast<const ProtobufSchema&>(*schema).file()};
  for (const ResolvedReference* reference : reachable_references(schema->references()))
    files.push_back(&static_cast<const ProtobufSchema&>(*reference->schema).file());
  return proto::make_indexed_codec(files);
}

}  // namespace wt::registry
