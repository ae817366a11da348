#include "sim/cluster/pulsar_json.h"

#include <absl/strings/escaping.h>

#include "sim/cluster/json_bytes.h"
#include "sim/formats/crc32c.h"
#include "sim/formats/records/pulsar_entry.h"
#include "sim/formats/schema/protobuf.h"
#include "sim/formats/schema/schema_text.h"
#include "sim/kafka/wire/json/from_json.h"
#include "sim/pulsar/handlers/outcomes.h"

namespace wt::cluster {
namespace {

json::object fields_to_json(const schema::Table& table, const void* object) {
  return parse_answer(schema::to_text(table, object, 0));
}

void put_payload(json::object& to, const Slice& payload) {
  put_text_or_base64(to, "payload", BytesIn::raw_body, std::string(payload.text()));
}

void put_entry(json::object& to, formats::PulsarPayload entry) {
  formats::MessageMetadata& metadata = entry.metadata;
  const bool is_whole = !metadata.chunk_id && metadata.encryption_keys.empty();
  if (is_whole && metadata.compression != formats::PulsarCodec::none) {
    if (auto content =
            formats::decompress_pulsar(metadata.compression, entry.payload, metadata.uncompressed_size);
        content.ok()) {
      entry.payload = *std::move(content);
      metadata.compression = formats::PulsarCodec::none;
    }
  }
  const bool is_plain = is_whole && metadata.compression == formats::PulsarCodec::none;
  // The sizes follow from the payloads, so that these can be edited.
  if (is_plain) metadata.uncompressed_size.reset();
  to["metadata"] = fields_to_json(formats::MessageMetadata::kTable, &metadata);
  if (!is_plain || !metadata.is_batch() || formats::pulsar_fault(metadata))
    return put_payload(to, entry.payload);
  const auto batch = formats::split_pulsar_batch(entry.payload, metadata.message_count());
  if (!batch.ok()) return put_payload(to, entry.payload);
  to.at("metadata").as_object().erase("numMessagesInBatch");
  json::array& list = to["batch"].emplace_array();
  for (const formats::BatchedMessage& one : *batch) {
    json::object& message = list.emplace_back(json::object()).as_object();
    json::object own = fields_to_json(formats::SingleMessageMetadata::kTable, &one.metadata);
    own.erase("payloadSize");
    if (!own.empty()) message["metadata"] = std::move(own);
    put_payload(message, one.payload);
  }
}

// Reads "metadata" into `metadata`, and returns the payload.
template <class Metadata>
std::string read_message(Fields& fields, Metadata& metadata) {
  if (const json::object* const given = fields.object("metadata")) {
    if (const Status read = kafka::from_json(Metadata::kTable, &metadata, json::serialize(*given));
        !read.ok())
      fields.fail(std::string(message_of(read)));
  }
  std::string payload = fields.text("payload", "");
  if (fields.has("payloadBase64") && !absl::Base64Unescape(fields.text("payloadBase64"), &payload))
    fields.fail("'payloadBase64' is not in base64");
  return payload;
}

StatusOr<Slice> entry_from_json(const json::object& message) {
  Fields fields(message);
  formats::MessageMetadata metadata;
  Slice payload = Slice::copy_of(read_message(fields, metadata));
  if (const json::array* const batch = fields.array("batch")) {
    ByteWriter content;
    for (const json::value& one : *batch) {
      if (!one.is_object()) return make_status(StatusCode::kInvalidArgument, "a batch is a list of objects");
      Fields own(one.get_object());
      formats::SingleMessageMetadata single;
      const Slice bytes = Slice::copy_of(read_message(own, single));
      own.finish();
      if (!own.ok()) fields.fail(own.error());
      single.payload_size = static_cast<std::int32_t>(bytes.size());
      formats::append_batched_message(content, single, bytes.bytes());
    }
    metadata.num_messages_in_batch = static_cast<std::int32_t>(batch->size());
    payload = content.to_slice();
  }
  if (!fields.ok()) return make_status(StatusCode::kInvalidArgument, fields.error());
  if (!metadata.uncompressed_size) metadata.uncompressed_size = static_cast<std::uint32_t>(payload.size());
  return formats::make_pulsar_payload(metadata, payload);
}

}  // namespace

json::object frame_to_json(const pulsar::Frame& frame) {
  const pulsar::CommandInfo* const info = pulsar::find_command(frame.type);
  if (info == nullptr) return {};
  json::object out{{"command", info->name}};
  schema::AnyMessage command(*info->table);
  if (!protobuf::decode_into(*info->table, command.object(), frame.command).ok()) return out;
  for (auto& field : fields_to_json(*info->table, command.object()))
    out[field.key()] = std::move(field.value());
  if (json::value* const error = out.if_contains("error"); error != nullptr && error->is_int64())
    *error = pulsar::server_error_name(static_cast<pulsar::ServerError>(error->get_int64()));
  if (const auto message = pulsar::parse_message(frame.message); !frame.message.empty() && message.ok()) {
    if (auto entry = formats::read_pulsar_payload(message->entry); entry.ok())
      put_entry(out, *std::move(entry));
  }
  return out;
}

StatusOr<SliceList> frame_from_json(const pulsar::CommandInfo& info, json::object fields) {
  const bool has_message = info.type == pulsar::CommandType::send;
  json::object message;
  for (const char* const name : {"metadata", "payload", "payloadBase64", "batch"}) {
    if (!has_message || !fields.contains(name)) continue;
    message[name] = std::move(fields.at(name));
    fields.erase(name);
  }
  schema::AnyMessage command(*info.table);
  if (Status read = kafka::from_json(*info.table, command.object(), json::serialize(fields)); !read.ok())
    return read;
  SliceList frame;
  if (!has_message) {
    pulsar::append_frame(frame, info.type, *info.table, command.object());
    return frame;
  }
  const StatusOr<Slice> entry = entry_from_json(message);
  if (!entry.ok()) return entry.status();
  pulsar::append_message_frame(frame, info.type, *info.table, command.object(),
                               formats::crc32c(entry->bytes()), *entry);
  return frame;
}

}  // namespace wt::cluster
