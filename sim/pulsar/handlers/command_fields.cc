#include "sim/pulsar/handlers/command_fields.h"

#include <algorithm>

#include "absl/strings/match.h"
#include "sim/formats/schema/protobuf.h"
#include "sim/pulsar/subscriptions/client_link.h"
#include "sim/pulsar/wire/commands_lookup.h"

namespace wt::pulsar {
namespace {

constexpr FaultActions kErrors(FaultAction::answer, FaultAction::answer_after);
constexpr FaultActions kOnResponse = kErrors | FaultActions(FaultAction::drop_answer);

const schema::Field* find_field(const schema::Table& table, std::string_view name, schema::FieldType type) {
  for (const schema::Field& field : table.all()) {
    if (name == field.name && field.type == type && field.array == nullptr) return &field;
  }
  return nullptr;
}

template <class T>
std::optional<T> read(const schema::AnyMessage& message, std::string_view name, schema::FieldType type) {
  const schema::Field* const field = find_field(message.table(), name, type);
  const void* const value = field == nullptr ? nullptr : schema::value_of(*field, message.object());
  return value == nullptr ? std::nullopt : std::optional(schema::as<T>(value));
}

// Returns the place of the field's value, or null if the message has no such field.
void* place_of(schema::AnyMessage& message, std::string_view name, schema::FieldType type) {
  const schema::Field* const field = find_field(message.table(), name, type);
  if (field == nullptr) return nullptr;
  void* const member = schema::member_of(*field, message.object());
  return field->optional == nullptr ? member : field->optional->emplace(member);
}

// A request that has a response of its own gets its errors there, and all others get ERROR.
const CommandInfo& error_command(CommandType request) {
  const CommandInfo* const own = find_command(static_cast<std::int32_t>(request));
  const std::string prefix = own == nullptr ? std::string() : own->name;
  const std::string name = prefix + (request == CommandType::send ? "_ERROR" : "_RESPONSE");
  for (const CommandInfo& command : all_commands()) {
    if (name == command.name && find_field(*command.table, "error", schema::FieldType::kInt32) != nullptr)
      return command;
  }
  return *find_command(static_cast<std::int32_t>(CommandType::error));
}

}  // namespace

std::optional<ServerError> error_from_name(std::string_view name) {
  for (std::size_t number = 0; number < kErrorNames.size(); ++number) {
    const std::string_view known = kErrorNames[number];
    if (absl::EqualsIgnoreCase({known.data(), known.size()}, {name.data(), name.size()}))
      return static_cast<ServerError>(number);
  }
  return std::nullopt;
}

bool is_response(CommandType type) {
  const CommandInfo* const command = find_command(static_cast<std::int32_t>(type));
  if (command == nullptr) return false;
  const std::string_view name = command->name;
  return name.ends_with("_RESPONSE") || name.ends_with("SUCCESS") || name.ends_with("ERROR") ||
         type == CommandType::send_receipt || type == CommandType::connected || type == CommandType::pong;
}

CommandTraits traits_of(const CommandInfo& command) {
  const auto has = [&command](std::string_view name) {
    return std::ranges::any_of(command.table->all(),
                               [name](const schema::Field& field) { return name == field.name; });
  };
  const CommandType type = command.type;
  const bool is_notice = type == CommandType::message || type == CommandType::reached_end_of_topic ||
                         type == CommandType::active_consumer_change ||
                         type == CommandType::watch_topic_update;
  CommandTraits traits;
  traits.is_request = type == CommandType::pong || (!is_notice && !is_response(type));
  traits.names_client = has("producer_id") || has("consumer_id");
  traits.names_topic = traits.names_client || has("topic");
  traits.names_subscription =
      has("consumer_id") || find_field(*command.table, "subscription", schema::FieldType::kString) != nullptr;
  traits.names_transaction = has("txnid_most_bits");
  CommandFields fullest;
  if (traits.names_transaction) fullest.txnid_most_bits = fullest.txnid_least_bits = 0;
  fullest.type = type;
  if (has("request_id")) fullest.request_id = 0;
  traits.impossible = fullest.impossible_actions();
  return traits;
}

bool CommandFields::has_response() const {
  return request_id || type == CommandType::send || type == CommandType::connect || type == CommandType::ping;
}

FaultActions CommandFields::impossible_actions() const {
  const FaultActions on_transaction =
      txnid_most_bits && txnid_least_bits ? FaultActions() : FaultActions(FaultAction::abort_transaction);
  if (!has_response()) return on_transaction | kOnResponse;
  return type == CommandType::ping ? on_transaction | kErrors : on_transaction;
}

CommandFields fields_of(const Frame& frame) {
  CommandFields fields;
  fields.type = static_cast<CommandType>(frame.type);
  const CommandInfo* const command = find_command(frame.type);
  if (command == nullptr) return fields;
  schema::AnyMessage message(*command->table);
  if (!protobuf::decode_into(message.table(), message.object(), frame.command).ok()) return fields;
  const auto number = [&message](std::string_view name) {
    return read<std::uint64_t>(message, name, schema::FieldType::kUint64);
  };
  const auto text = [&message](std::string_view name) {
    return read<std::string>(message, name, schema::FieldType::kString).value_or("");
  };
  fields.request_id = number("request_id");
  fields.producer_id = number("producer_id");
  fields.consumer_id = number("consumer_id");
  fields.txnid_most_bits = number("txnid_most_bits");
  fields.txnid_least_bits = number("txnid_least_bits");
  fields.sequence_id = number("sequence_id").value_or(0);
  fields.highest_sequence_id = number("highest_sequence_id").value_or(0);
  fields.topic = text("topic");
  fields.subscription = text("subscription");
  fields.client_name = text(fields.producer_id ? "producer_name" : "consumer_name");
  return fields;
}

SliceList error_response(const CommandFields& request, ServerError error) {
  const CommandInfo& command = error_command(request.type);
  schema::AnyMessage response(*command.table);
  const auto set_number = [&response](std::string_view name, std::optional<std::uint64_t> value) {
    void* const place = value ? place_of(response, name, schema::FieldType::kUint64) : nullptr;
    if (place != nullptr) schema::as<std::uint64_t>(place) = *value;
  };
  set_number("request_id", request.request_id.value_or(kNoRequest));
  set_number("producer_id", request.producer_id);
  set_number("consumer_id", request.consumer_id);
  set_number("txnid_most_bits", request.txnid_most_bits);
  set_number("txnid_least_bits", request.txnid_least_bits);
  set_number("sequence_id", std::max(request.sequence_id, request.highest_sequence_id));
  if (void* const place = place_of(response, "error", schema::FieldType::kInt32))
    schema::store_32(place, static_cast<std::uint32_t>(error));
  if (void* const place = place_of(response, "message", schema::FieldType::kString))
    schema::as<std::string>(place) = "Injected by a fault rule";
  if (auto* const lookup = response.get<CommandLookupTopicResponse>())
    lookup->response = LookupOutcome::failed;
  if (auto* const metadata = response.get<CommandPartitionedTopicMetadataResponse>())
    metadata->response = MetadataOutcome::failed;
  SliceList frames;
  append_frame(frames, command.type, response.table(), response.object());
  return frames;
}

}  // namespace wt::pulsar
