#include "tests/conformance/pulsar/commands.h"

#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/dynamic_message.h>
#include <google/protobuf/text_format.h>

#include <cstdlib>
#include <fstream>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "sim/formats/byte_reader.h"
#include "sim/formats/byte_writer.h"
#include "sim/formats/crc32c.h"
#include "tests/conformance/runner/step_fields.h"

namespace wt::conformance {
namespace {

namespace pb = google::protobuf;

constexpr std::uint16_t kChecksumFollows = 0x0e01;

class Schema {
 public:
  Schema() {
    std::ifstream descriptors(WT_PULSAR_COMMANDS, std::ios::binary);
    pb::FileDescriptorSet files;
    if (files.ParseFromIstream(&descriptors) && files.file_size() == 1)
      file_ = pool_.BuildFile(files.file(0));
    if (file_ == nullptr) std::abort();  // a part of the program: it is right, or nothing works
  }
  std::unique_ptr<pb::Message> create(const std::string& type) {
    return std::unique_ptr<pb::Message>(messages_.GetPrototype(file_->FindMessageTypeByName(type))->New());
  }

 private:
  pb::DescriptorPool pool_;
  pb::DynamicMessageFactory messages_;
  const pb::FileDescriptor* file_ = nullptr;
};

Schema& schema() {
  static Schema* const kSchema = new Schema();
  return *kSchema;
}

// --- from JSON, through protobuf's own text ---

std::string scalar_text(const pb::FieldDescriptor& field, const json::value* value) {
  switch (field.cpp_type()) {
    case pb::FieldDescriptor::CPPTYPE_STRING:
      return absl::StrCat("\"", value == nullptr ? "" : absl::CEscape(absl_view(view(value->as_string()))),
                          "\"");
    case pb::FieldDescriptor::CPPTYPE_ENUM:
      return value == nullptr ? std::string(field.enum_type()->value(0)->name())
                              : std::string(view(value->as_string()));
    case pb::FieldDescriptor::CPPTYPE_BOOL:
      return value == nullptr ? "false" : json::serialize(*value);
    case pb::FieldDescriptor::CPPTYPE_UINT64:
      return value == nullptr ? "0" : std::to_string(static_cast<std::uint64_t>(value->as_int64()));
    default:
      return value == nullptr ? "0" : json::serialize(*value);
  }
}

absl::Status append_fields(const json::object& from, const pb::Descriptor& type, std::string& out);

absl::Status append_field(const pb::FieldDescriptor& field, const json::value* value, std::string& out) {
  if (field.cpp_type() != pb::FieldDescriptor::CPPTYPE_MESSAGE) {
    absl::StrAppend(&out, field.name(), ": ", scalar_text(field, value), " ");
    return absl::OkStatus();
  }
  absl::StrAppend(&out, field.name(), " { ");
  const absl::Status inside =
      append_fields(value == nullptr ? json::object() : value->as_object(), *field.message_type(), out);
  out += "} ";
  return inside;
}

absl::Status append_fields(const json::object& from, const pb::Descriptor& type, std::string& out) {
  std::size_t known = 0;
  absl::Status status;
  for (int i = 0; i < type.field_count(); ++i) {
    const pb::FieldDescriptor& field = *type.field(i);
    const json::value* value = from.if_contains(field.name());
    if (value != nullptr) ++known;
    if (value != nullptr && field.is_repeated()) {
      for (const json::value& item : value->as_array()) status.Update(append_field(field, &item, out));
    } else if (value != nullptr || field.is_required()) {
      status.Update(append_field(field, value, out));
    }
  }
  if (known == from.size()) return status;
  return absl::InvalidArgumentError(absl::StrCat(type.name(), " has not all of ", json::serialize(from)));
}

absl::StatusOr<std::string> encode(const std::string& type, const json::object& fields) {
  const std::unique_ptr<pb::Message> message = schema().create(type);
  std::string text;
  const absl::Status status = append_fields(fields, *message->GetDescriptor(), text);
  if (!status.ok()) return status;
  if (!pb::TextFormat::ParseFromString(text, message.get()))
    return absl::InvalidArgumentError(absl::StrCat("no ", type, ": ", text));
  return message->SerializeAsString();
}

// --- to JSON ---

json::object to_json(const pb::Message& message);

// `index`: of a repeated field; -1: the only value.
json::value value_of(const pb::Message& message, const pb::FieldDescriptor& field, int index) {
  const pb::Reflection& read = *message.GetReflection();
  const bool one = index < 0;
  switch (field.cpp_type()) {
    case pb::FieldDescriptor::CPPTYPE_INT32:
      return one ? read.GetInt32(message, &field) : read.GetRepeatedInt32(message, &field, index);
    case pb::FieldDescriptor::CPPTYPE_INT64:
      return one ? read.GetInt64(message, &field) : read.GetRepeatedInt64(message, &field, index);
    case pb::FieldDescriptor::CPPTYPE_UINT32:
      return std::int64_t{read.GetUInt32(message, &field)};
    case pb::FieldDescriptor::CPPTYPE_UINT64:
      return static_cast<std::int64_t>(read.GetUInt64(message, &field));
    case pb::FieldDescriptor::CPPTYPE_DOUBLE:
      return read.GetDouble(message, &field);
    case pb::FieldDescriptor::CPPTYPE_BOOL:
      return read.GetBool(message, &field);
    case pb::FieldDescriptor::CPPTYPE_ENUM:
      return json::string(read.GetEnum(message, &field)->name());
    case pb::FieldDescriptor::CPPTYPE_MESSAGE:
      return to_json(one ? read.GetMessage(message, &field)
                         : read.GetRepeatedMessage(message, &field, index));
    default:
      return json::string(one ? read.GetString(message, &field)
                              : read.GetRepeatedString(message, &field, index));
  }
}

// A required field that has its default. An optional one is never blank, so that its presence is compared.
bool is_blank(const pb::Message& message, const pb::FieldDescriptor& field, const json::value& value) {
  if (!field.is_required()) return false;
  if (field.has_default_value()) {
    const std::unique_ptr<pb::Message> blank(message.New());
    return value == value_of(*blank, field, -1);
  }
  if (field.cpp_type() == pb::FieldDescriptor::CPPTYPE_ENUM)
    return value.get_string() == json_view(field.enum_type()->value(0)->name());
  return value == json::value(0) || value == json::value("");
}

json::object to_json(const pb::Message& message) {
  const pb::Reflection& read = *message.GetReflection();
  std::vector<const pb::FieldDescriptor*> fields;
  read.ListFields(message, &fields);
  json::object out;
  for (const pb::FieldDescriptor* field : fields) {
    if (field->is_repeated()) {
      json::array items;
      for (int i = 0; i < read.FieldSize(message, field); ++i) items.push_back(value_of(message, *field, i));
      out[field->name()] = std::move(items);
    } else if (json::value value = value_of(message, *field, -1); !is_blank(message, *field, value)) {
      out[field->name()] = std::move(value);
    }
  }
  for (int i = 0; i < message.GetDescriptor()->field_count(); ++i) {
    const pb::FieldDescriptor* const field = message.GetDescriptor()->field(i);
    if (field->is_required() && !read.HasField(message, field)) out[field->name()] = "(absent)";
  }
  const pb::UnknownFieldSet& unknown = read.GetUnknownFields(message);
  if (!unknown.empty()) out["(unknown field)"] = unknown.field(0).number();
  return out;
}

absl::StatusOr<json::object> decode(const std::string& type, std::string_view bytes) {
  const std::unique_ptr<pb::Message> message = schema().create(type);
  if (!message->ParsePartialFromArray(bytes.data(), static_cast<int>(bytes.size())))
    return absl::DataLossError(absl::StrCat("no ", type));
  return to_json(*message);
}

// --- what a command carries ---

absl::StatusOr<std::string> batch_payload(const json::array& batch) {
  ByteWriter out;
  for (const json::value& one : batch) {
    json::object metadata = one.is_object() ? one.get_object() : json::object{{"payload", one}};
    const std::string payload(text(metadata, "payload"));
    metadata.erase("payload");
    metadata["payload_size"] = payload.size();
    const absl::StatusOr<std::string> encoded = encode("SingleMetadata", metadata);
    if (!encoded.ok()) return encoded.status();
    out.u32(static_cast<std::uint32_t>(encoded->size()));
    out.text(*encoded);
    out.text(payload);
  }
  return std::string(out.to_slice().text());
}

absl::StatusOr<std::string> encode_message(const json::object& step) {
  const json::value* given = field(step, "metadata");
  json::object metadata = given == nullptr ? json::object() : given->as_object();
  absl::StatusOr<std::string> payload = std::string(text(step, "payload"));
  if (const json::value* batch = field(step, "batch")) {
    metadata["num_messages_in_batch"] = batch->as_array().size();
    payload = batch_payload(batch->get_array());
  }
  const absl::StatusOr<std::string> encoded = encode("Metadata", metadata);
  if (!payload.ok()) return payload.status();
  if (!encoded.ok()) return encoded.status();
  ByteWriter covered;
  covered.u32(static_cast<std::uint32_t>(encoded->size()));
  covered.text(*encoded);
  for (std::int64_t i = 0; i < number(step, "repeat", 1); ++i) covered.text(*payload);
  ByteWriter out;
  out.u16(kChecksumFollows);
  out.u32(static_cast<std::uint32_t>(number(step, "checksum", formats::crc32c(covered.view()))));
  out.bytes(covered.view());
  return std::string(out.to_slice().text());
}

absl::StatusOr<json::array> read_batch(std::string_view payload) {
  ByteReader in({reinterpret_cast<const std::uint8_t*>(payload.data()), payload.size()});
  json::array out;
  while (in.remaining() > 0) {
    absl::StatusOr<json::object> one = decode("SingleMetadata", in.take_text(in.u32()));
    if (!one.ok()) return one.status();
    const std::string_view content = in.take_text(static_cast<std::size_t>(number(*one, "payload_size", 0)));
    if (!in.ok()) return absl::DataLossError("a torn batch");
    one->erase("payload_size");
    (*one)["payload"] = json_view(content);
    out.push_back(one->size() == 1 ? (*one)["payload"] : json::value(*std::move(one)));
  }
  return out;
}

absl::Status read_message(std::span<const std::uint8_t> bytes, json::object& out) {
  ByteReader in(bytes);
  if (in.u16() != kChecksumFollows) return absl::DataLossError("a message without its checksum");
  if (in.u32() != formats::crc32c(bytes.subspan(in.position())))
    return absl::DataLossError("a wrong checksum");
  absl::StatusOr<json::object> metadata = decode("Metadata", in.take_text(in.u32()));
  if (!metadata.ok()) return metadata.status();
  const std::string_view payload = in.take_text(in.remaining());
  if (field(*metadata, "num_messages_in_batch") != nullptr) {
    absl::StatusOr<json::array> batch = read_batch(payload);
    if (!batch.ok()) return batch.status();
    out["batch"] = *std::move(batch);
    metadata->erase("num_messages_in_batch");
  } else {
    out["payload"] = json_view(payload);
  }
  if (!metadata->empty()) out["metadata"] = *std::move(metadata);
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<Slice> encode_command(const json::object& step) {
  json::object command = step.at("send").as_object();
  const pb::FieldDescriptor* const field_of_type =
      schema().create("Command")->GetDescriptor()->FindFieldByName(command.begin()->key());
  if (field_of_type == nullptr)
    return absl::NotFoundError(absl::StrCat("no command ", json::serialize(command)));
  command["type"] = field_of_type->number();
  const absl::StatusOr<std::string> head = encode("Command", command);
  if (!head.ok()) return head.status();
  absl::StatusOr<std::string> message = std::string();
  if (command.contains("send")) message = encode_message(step);
  if (!message.ok()) return message.status();
  ByteWriter out;
  out.u32(static_cast<std::uint32_t>(4 + head->size() + message->size()));
  out.u32(static_cast<std::uint32_t>(head->size()));
  out.text(*head);
  out.text(*message);
  return out.to_slice();
}

absl::StatusOr<json::object> decode_command(const Slice& frame) {
  ByteReader in(frame.bytes());
  absl::StatusOr<json::object> command = decode("Command", in.take_text(in.u32()));
  if (!command.ok() || !in.ok()) return absl::DataLossError("a torn frame");
  command->erase("type");
  if (in.remaining() > 0) {
    const absl::Status status = read_message(frame.bytes().subspan(in.position()), *command);
    if (!status.ok()) return status;
  }
  return command;
}

}  // namespace wt::conformance
