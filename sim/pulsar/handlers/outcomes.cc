#include "sim/pulsar/handlers/outcomes.h"

#include <string>
#include <utility>

#include "sim/formats/schema/protobuf.h"
#include "sim/kernel/refusals.h"
#include "sim/pulsar/subscriptions/client_link.h"

namespace wt::pulsar {
namespace {

// Returns nothing for an error that only answers a question.
std::optional<Persistence> persistence_of(CommandType command, ServerError error) {
  switch (error) {
    case ServerError::topic_not_found:
      if (command == CommandType::get_schema) return std::nullopt;
      return Persistence::standing;
    case ServerError::metadata:
    case ServerError::persistence:
    case ServerError::service_not_ready:
    case ServerError::consumer_not_found:
    case ServerError::too_many_requests:
    case ServerError::coordinator_not_found:
      return Persistence::transient;
    case ServerError::consumer_busy:
    case ServerError::producer_busy:
    case ServerError::producer_blocked_quota_error:
    case ServerError::producer_blocked_quota_exception:
    case ServerError::subscription_not_found:
      return Persistence::standing;
    default:
      return Persistence::permanent;
  }
}

}  // namespace

std::optional<Refusal> refusal_in(const Frame& response) {
  const CommandInfo* const command = find_command(response.type);
  if (command == nullptr) return std::nullopt;
  schema::AnyMessage message(*command->table);
  if (!protobuf::decode_into(message.table(), message.object(), response.command).ok()) return std::nullopt;
  std::optional<ServerError> error;
  std::string text;
  for (const schema::Field& field : message.table().all()) {
    const void* const value = schema::value_of(field, message.object());
    if (value == nullptr) continue;
    const std::string_view name = field.name;
    if (name == "error" || name == "error_code") error = static_cast<ServerError>(schema::load_32(value));
    if (field.type == schema::FieldType::kString && (name == "message" || name == "error_message"))
      text = schema::as<std::string>(value);
  }
  if (!error) return std::nullopt;
  return Refusal{*error, std::move(text)};
}

std::string server_error_name(ServerError error) {
  const auto code = static_cast<std::uint32_t>(error);
  return code < kErrorNames.size() ? std::string(kErrorNames[code]) : std::to_string(code);
}

bool CommandOutcomes::is_remembered(CommandType type) {
  return type != CommandType::send && type != CommandType::ack && type != CommandType::flow &&
         type != CommandType::ping && type != CommandType::pong &&
         type != CommandType::redeliver_unacknowledged_messages;
}

std::optional<Frame> CommandOutcomes::response_in(const SliceList& frame) {
  // The two sizes and the tag of the type come first.
  constexpr std::size_t kTypeAt = 9;
  if (frame.empty() || frame.front().size() <= kTypeAt) return std::nullopt;
  const auto type = static_cast<CommandType>(frame.front().bytes()[kTypeAt]);
  if (type == CommandType::message || type == CommandType::send_receipt || type == CommandType::pong ||
      !is_response(type))
    return std::nullopt;
  const StatusOr<Frame> parsed = parse_frame(frame.front().from(sizeof(std::uint32_t)));
  return parsed.ok() ? std::optional(*parsed) : std::nullopt;
}

void CommandOutcomes::expect(CommandSubject subject) {
  // A rule can drop commands, which then never get a response.
  constexpr std::size_t kMostExpected = 10'000;
  if (!subject.command.has_response()) return;
  if (expected_.size() >= kMostExpected) expected_.erase(expected_.begin());
  const std::uint64_t id = subject.command.request_id.value_or(kNoRequest);
  expected_.insert_or_assign(id, std::move(subject));
}

void CommandOutcomes::trace(Process& process, const Frame& response, CommandSubject named) {
  CommandType type = named.command.producer_id ? CommandType::send : CommandType::ack;
  const auto kind = static_cast<CommandType>(response.type);
  if (kind != CommandType::send_error && kind != CommandType::ack_response) {
    auto found = expected_.extract(named.command.request_id.value_or(kNoRequest));
    if (found.empty()) return;
    named = std::move(found.mapped());
    type = named.command.type;
  }
  const CommandInfo* const command = find_command(static_cast<std::int32_t>(type));
  if (command == nullptr) return;
  std::string operation = command->name;
  if (!named.subscription.empty()) operation += " of subscription " + named.subscription + " to";
  const bool starts_client = type == CommandType::producer || type == CommandType::subscribe;
  const ClientCall call{named.name, operation, named.topic, named.partition, starts_client, command->name};
  const std::optional<Refusal> refusal = refusal_in(response);
  if (!refusal) {
    trace_served(process, call);
    // A producer whose messages have failed starts again.
    if (type == CommandType::producer)
      trace_served(process, {named.name, "SEND", named.topic, named.partition});
  } else if (const std::optional<Persistence> persistence = persistence_of(type, refusal->error)) {
    const std::string error = server_error_name(refusal->error);
    const bool is_absent = refusal->error == ServerError::topic_not_found;
    trace_refusal(process, call, {error, *persistence, refusal->message, is_absent ? call.subject : ""});
  }
}

}  // namespace wt::pulsar
