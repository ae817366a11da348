#include "harness/core/secrets/messages.h"

#include <algorithm>
#include <bitset>

#include "harness/core/secrets/names.h"
#include "sim/formats/schema/protobuf.h"
#include "sim/kafka/security/sasl/scram.h"
#include "sim/kafka/wire/frame.h"
#include "sim/pulsar/wire/commands_auth.h"
#include "sim/pulsar/wire/frame.h"

namespace wt::harness::secrets {
namespace {

using schema::Field;
using schema::Secret;
using schema::Table;

constexpr std::size_t kMostRequestKinds = 128;
constexpr std::size_t kKafkaPrefix_bytes = 8;
using RequestKinds = std::bitset<kMostRequestKinds>;

bool has_secret_field(const Table& table) {
  return std::ranges::any_of(table.all(), [](const Field& field) {
    return field.secret != Secret::none || (field.element != nullptr && has_secret_field(*field.element));
  });
}

const Table* table_of_command(std::int32_t type) {
  if (static_cast<pulsar::CommandType>(type) == pulsar::kAuthResponse) return &pulsar::CommandAuth::kTable;
  const pulsar::CommandInfo* const command = pulsar::find_command(type);
  return command == nullptr ? nullptr : command->table;
}

template <class Value>
const Value& neighbour(const Table& table, const void* object, std::string_view name) {
  return schema::as<Value>(schema::value_of(*std::ranges::find(table.all(), name, &Field::name), object));
}

std::string stand_in_for(const Logins& logins, Secret secret, std::string_view text, const Table& table,
                         const void* object) {
  if (secret == Secret::sasl_message) return logins.sasl_message(text);
  if (secret == Secret::credential) return logins.credential(text);
  if (secret == Secret::config_value)
    return in_config(neighbour<std::string>(table, object, "name"), std::string(text));
  if (secret != Secret::salted_password) return kHidden;
  const auto mechanism = kafka::sasl::scram_from_type(neighbour<std::int8_t>(table, object, "mechanism"));
  return mechanism ? kafka::sasl::stand_in_for_salted(*mechanism, text) : kHidden;
}

// Returns whether it has changed a field.
bool replace_fields(const Logins& logins, const Table& table, void* object) {
  bool has_changed = false;
  for (const Field& field : table.all()) {
    void* value = schema::member_of(field, object);
    if (field.optional != nullptr) value = field.optional->get(value);
    if (value == nullptr) continue;
    if (field.element != nullptr) {
      const std::size_t count = field.array == nullptr ? 1 : field.array->size(value);
      auto* element = static_cast<std::uint8_t*>(field.array == nullptr ? value : field.array->data(value));
      for (std::size_t i = 0; i < count; ++i)
        has_changed |=
            replace_fields(logins, *field.element, element + (i == 0 ? 0 : i * field.array->stride_bytes));
    }
    if (field.secret == Secret::none) continue;
    const bool is_text = field.type == schema::FieldType::kString;
    const std::string_view text = is_text ? schema::as<std::string>(value) : schema::as<Slice>(value).text();
    const std::string stand_in = text.empty() ? "" : stand_in_for(logins, field.secret, text, table, object);
    if (stand_in == text) continue;
    has_changed = true;
    if (is_text) schema::as<std::string>(value) = stand_in;
    if (!is_text) schema::as<Slice>(value) = Slice::copy_of(stand_in);
  }
  return has_changed;
}

Slice unreadable_frame(const Slice& frame, std::size_t kept_bytes) {
  std::string bytes(frame.text().substr(0, kept_bytes));
  bytes.resize(frame.size(), kUnreadable);
  return as_frame(bytes);
}

}  // namespace

Slice as_frame(std::string_view bytes) {
  ByteWriter out(sizeof(std::uint32_t) + bytes.size());
  out.u32(static_cast<std::uint32_t>(bytes.size()));
  out.text(bytes);
  return out.to_slice();
}

bool kafka_request_has_secrets(std::int16_t api_key) {
  static const RequestKinds kWithSecrets = [] {
    RequestKinds kinds;
    for (const kafka::ApiSpec& api : kafka::all_apis())
      kinds.set(static_cast<std::size_t>(api.key), has_secret_field(*api.request));
    return kinds;
  }();
  return static_cast<std::size_t>(api_key) < kMostRequestKinds &&
         kWithSecrets[static_cast<std::size_t>(api_key)];
}

bool pulsar_command_has_secrets(std::int32_t type) {
  static const RequestKinds kWithSecrets = [] {
    RequestKinds kinds;
    for (std::size_t number = 0; number < kMostRequestKinds; ++number) {
      const Table* const table = table_of_command(static_cast<std::int32_t>(number));
      kinds[number] = table != nullptr && has_secret_field(*table);
    }
    return kinds;
  }();
  return static_cast<std::size_t>(type) < kMostRequestKinds && kWithSecrets[static_cast<std::size_t>(type)];
}

std::optional<Slice> in_kafka_request(const Logins& logins, const Slice& frame) {
  const std::optional<kafka::RequestPrefix> prefix = kafka::read_request_prefix(frame.bytes());
  if (!prefix || !kafka_request_has_secrets(prefix->api_key)) return std::nullopt;
  StatusOr<kafka::Request> request = kafka::decode_request(frame);
  if (!request.ok()) return unreadable_frame(frame, kKafkaPrefix_bytes);
  if (!replace_fields(logins, request->body.table(), request->body.object())) return std::nullopt;
  const StatusOr<SliceList> encoded =
      kafka::encode_request(*request->api, request->header, request->body.object());
  return encoded.ok() ? flatten(*encoded) : unreadable_frame(frame, kKafkaPrefix_bytes);
}

std::optional<Slice> in_pulsar_command(const Logins& logins, const Slice& frame) {
  const StatusOr<pulsar::Frame> parsed = pulsar::parse_frame(frame);
  if (!parsed.ok()) return unreadable_frame(frame, 0);
  if (!pulsar_command_has_secrets(parsed->type)) return std::nullopt;
  schema::AnyMessage command(*table_of_command(parsed->type));
  if (!protobuf::decode_into(command.table(), command.object(), parsed->command).ok())
    return unreadable_frame(frame, 0);
  if (!replace_fields(logins, command.table(), command.object())) return std::nullopt;
  SliceList encoded;
  pulsar::append_frame(encoded, static_cast<pulsar::CommandType>(parsed->type), command.table(),
                       command.object());
  return flatten(encoded);
}

}  // namespace wt::harness::secrets
