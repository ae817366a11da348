#include "harness/core/timeline/pulsar_events.h"

#include <algorithm>
#include <optional>
#include <string_view>

#include "harness/core/text/text.h"
#include "sim/clients/request_traits.h"
#include "sim/formats/schema/protobuf.h"
#include "sim/kafka/wire/trace_text.h"
#include "sim/network/events.h"
#include "sim/pulsar/handlers/outcomes.h"
#include "sim/pulsar/handlers/response_faults.h"
#include "sim/pulsar/wire/commands_consume.h"
#include "sim/pulsar/wire/commands_publish.h"
#include "sim/pulsar/wire/commands_transaction.h"

namespace wt::harness::timeline {
namespace {

using pulsar::CommandType;
using schema::AnyMessage;

constexpr const char* kNoName = "(no name)";
// Commands stay unanswered on an open connection when a rule drops them or the broker closes a producer.
constexpr std::size_t kMostWaiting = 100'000;

// It is empty for a command that is unknown or cannot be decoded.
AnyMessage decoded(const pulsar::Frame& frame) {
  const pulsar::CommandInfo* const command = pulsar::find_command(frame.type);
  if (command == nullptr) return {};
  AnyMessage message(*command->table);
  if (!protobuf::decode_into(message.table(), message.object(), frame.command).ok()) return {};
  return message;
}

std::string details_of(const AnyMessage& message) {
  constexpr std::size_t kMost_bytes = 4096;
  return message ? shortened(kafka::trace_text(message.table(), message.object(), 0), kMost_bytes) : "";
}

// It is empty for an unknown command.
std::string_view api_of(std::int32_t type) {
  const pulsar::CommandInfo* const command = pulsar::find_command(type);
  return command == nullptr ? std::string_view() : command->name;
}

std::string command_name(std::int32_t type) {
  return api_of(type).empty() ? "command " + std::to_string(type) : std::string(api_of(type));
}

bool is_routine(CommandType type) {
  return requests::traits_of(type).has(requests::is_routine);
}

std::string place_of(std::string_view topic, std::int32_t number, std::string_view subscription) {
  if (topic.empty()) return "";
  const std::string partition = std::string(topic) + "-" + std::to_string(number);
  return subscription.empty() ? partition : partition + ", subscription " + std::string(subscription);
}

std::string transaction_of(const pulsar::CommandFields& command) {
  if (!command.txnid_most_bits || !command.txnid_least_bits) return "";
  return "transaction " + pulsar::TxnId{*command.txnid_most_bits, *command.txnid_least_bits}.text();
}

// What a request asks for, besides whom it names.
std::string content_of(const AnyMessage& message) {
  if (const auto* send = message.get<pulsar::CommandSend>()) return counted(send->num_messages, "message");
  if (const auto* subscribe = message.get<pulsar::CommandSubscribe>())
    return std::string(pulsar::name_of(subscribe->sub_type)) +
           (subscribe->read_compacted ? ", compacted" : "");
  if (const auto* flow = message.get<pulsar::CommandFlow>()) return counted(flow->message_permits, "permit");
  if (const auto* end = message.get<pulsar::CommandEndTxn>())
    return end->txn_action == pulsar::TxnAction::abort ? "abort" : "commit";
  const auto* const ack = message.get<pulsar::CommandAck>();
  if (ack == nullptr || ack->message_id.empty()) return "";
  const std::string first =
      "entry " + std::to_string(static_cast<std::int64_t>(ack->message_id.front().entry_id));
  if (ack->ack_type == pulsar::AckType::cumulative) return "up to " + first;
  return ack->message_id.size() == 1 ? first
                                     : first + " and " + std::to_string(ack->message_id.size() - 1) + " more";
}

std::string outcome_of(const AnyMessage& response, const pulsar::CommandFields& fields) {
  if (const auto* receipt = response.get<pulsar::CommandSendReceipt>();
      receipt != nullptr && receipt->message_id) {
    const auto entry = static_cast<std::int64_t>(receipt->message_id->entry_id);
    return entry < 0 ? "duplicate" : "entry " + std::to_string(entry);
  }
  if (const auto* producer = response.get<pulsar::CommandProducerSuccess>())
    return producer->producer_ready ? "ok" : "waits for exclusive access";
  return response.get<pulsar::CommandNewTxnResponse>() != nullptr ? transaction_of(fields) : "ok";
}

}  // namespace

PulsarEvents::ClientKey PulsarEvents::client_key(std::uint64_t connection,
                                                 const pulsar::CommandFields& command) {
  return {connection, command.producer_id.has_value(),
          command.producer_id.value_or(command.consumer_id.value_or(0))};
}

void PulsarEvents::on_pulsar_arrival(const events::PulsarArrival& event) {
  const pulsar::CommandSubject& subject = event.subject;
  const pulsar::CommandFields& command = subject.command;
  if (command.type == CommandType::ping || command.type == CommandType::pong) return;
  const std::string place = place_of(subject.topic, subject.partition, subject.subscription);
  if (command.type == CommandType::close_producer || command.type == CommandType::close_consumer) {
    clients_.erase(client_key(subject.connection, command));
  } else if (!place.empty() && (command.producer_id || command.consumer_id)) {
    Client& client = clients_[client_key(subject.connection, command)];
    client.name = subject.name;
    client.place = place;
    client.topic = subject.topic;
    client.partition = subject.partition;
  }
  const AnyMessage message = decoded(event.frame);
  TimelineEvent line;
  line.time_ns = cluster_.kernel().now();
  line.broker = subject.broker;
  line.who = subject.name.empty() ? kNoName : printable(subject.name);
  line.api = api_of(event.frame.type);
  line.concerns(subject.topic, subject.partition);
  line.what = command_name(event.frame.type);
  const std::string content = content_of(message);
  line.means(content, subject.subscription);
  const char* separator = " ";
  for (const std::string& part : {place, content, transaction_of(command)}) {
    if (!part.empty()) line.what += std::exchange(separator, ", ") + printable(part);
  }
  line.routine = is_routine(command.type);
  // CONNECT carries the client's credentials.
  if (in_full_ && command.type != CommandType::connect) line.request = details_of(message);
  if (!command.has_response()) line.result = "expects no response";
  if (!line.routine || in_full_) line.id = events_.add(line).id;
  if (!command.has_response()) return;
  if (waiting_.size() >= kMostWaiting) give_up(waiting_.extract(waiting_.begin()).mapped());
  waiting_.emplace(RequestKey(subject.connection, wt::traffic::exchange_id_of(command)), std::move(line));
}

void PulsarEvents::on_fault_hit(const events::FaultHit& event) {
  const FaultSite& site = event.site;
  if (!event.fault || site.point->protocol != FaultProtocol::pulsar || site.api_key < 0) return;
  const auto type = static_cast<CommandType>(site.api_key);
  const bool is_ping = type == CommandType::ping || type == CommandType::pong;
  if (!is_ping && (in_full_ || !is_routine(type))) return;
  const auto is_struck = [&site](const TimelineEvent& one) {
    return one.api == api_of(site.api_key) && one.topic == site.topic &&
           (one.topic.empty() || one.partition == site.partition);
  };
  bool is_listed = false;
  for (auto one = waiting_.lower_bound({site.connection, {}});
       one != waiting_.end() && one->first.first == site.connection &&
       std::holds_alternative<std::uint64_t>(one->first.second);
       ++one) {
    TimelineEvent& waiting = one->second;
    if (!is_struck(waiting)) continue;
    is_listed = true;
    if (waiting.id != 0) continue;
    waiting.routine = false;
    waiting.time_ns = cluster_.kernel().now();
    waiting.id = events_.add(waiting).id;
    return;
  }
  if (is_listed) return;
  const std::string name = command_name(site.api_key);
  const std::string place = place_of(site.topic, site.partition, site.group);
  TimelineEvent& line =
      events_.add(TimelineEvent::Kind::request, site.client_id.empty() ? kNoName : site.client_id,
                  place.empty() ? name : name + " " + place);
  line.api = api_of(site.api_key);
  line.concerns(site.topic, site.partition).means("", site.group);
  line.broker = site.broker;
  line.took_ns = 0;
}

void PulsarEvents::on_pulsar_response(const events::PulsarResponse& event) {
  // The first slice has the sizes and the whole command.
  const StatusOr<pulsar::Frame> parsed = pulsar::parse_frame(event.frame.front().from(sizeof(std::uint32_t)));
  if (!parsed.ok()) return;
  const auto type = static_cast<CommandType>(parsed->type);
  if (type == CommandType::ping || type == CommandType::pong) return;
  if (pulsar::is_response(type)) return complete(event.connection, *parsed);
  add_notice(event.broker, event.connection, *parsed);
}

void PulsarEvents::complete(std::uint64_t connection, const pulsar::Frame& response) {
  const pulsar::CommandFields fields = pulsar::fields_of(response);
  const RequestKey key(connection, wt::traffic::exchange_id_of(fields));
  const auto found = waiting_.lower_bound(key);
  if (found == waiting_.end() || found->first != key) return;
  TimelineEvent waiting = std::move(waiting_.extract(found).mapped());
  const AnyMessage message = decoded(response);
  const std::optional<pulsar::Refusal> error = pulsar::refusal_in(response);
  if (waiting.id == 0 && !error) return;
  const std::uint64_t id = waiting.id;
  TimelineEvent* const event = id == 0 ? &events_.add(std::move(waiting)) : events_.change(id);
  if (event == nullptr) return;
  event->by_response = id == 0;
  event->took_ns = cluster_.kernel().now() - event->time_ns;
  event->result = error ? pulsar::server_error_name(error->error) : outcome_of(message, fields);
  event->routine = event->routine && !error;
  event->client_had_left = !event->routine && !cluster_.streams().has_client(connection);
  event->failed = error || event->client_had_left;
  if (const auto* producer = message.get<pulsar::CommandProducerSuccess>())
    event->who = printable(producer->producer_name);
  if (in_full_) event->response = details_of(message);
}

// What a broker sends on its own account.
void PulsarEvents::add_notice(std::int32_t broker, std::uint64_t connection, const pulsar::Frame& notice) {
  const pulsar::CommandFields fields = pulsar::fields_of(notice);
  const auto found = clients_.find(client_key(connection, fields));
  if ((!fields.producer_id && !fields.consumer_id) || found == clients_.end()) return;
  Client& client = found->second;
  const AnyMessage message = decoded(notice);
  const auto* const delivery = message.get<pulsar::CommandMessage>();
  const std::uint64_t entry = delivery == nullptr ? 0 : delivery->message_id.entry_id;
  const bool continues = delivery != nullptr && delivery->redelivery_count == 0 &&
                         entry == client.last_entry + 1 && client.delivery_event == events_.last_notable();
  client.last_entry = entry;
  if (TimelineEvent* const same = continues ? events_.change(client.delivery_event) : nullptr) {
    same->result = "entries " + std::to_string(client.first_entry) + " to " + std::to_string(entry);
    return;
  }
  TimelineEvent& event =
      events_.add(TimelineEvent::Kind::request, client.name.empty() ? kNoName : client.name,
                  "gets " + command_name(notice.type) + " " + client.place);
  event.api = api_of(notice.type);
  event.concerns(client.topic, client.partition).means("notice", client.place);
  event.broker = broker;
  event.took_ns = 0;
  if (in_full_) event.response = details_of(message);
  client.first_entry = entry;
  client.delivery_event = delivery != nullptr && delivery->redelivery_count == 0 ? event.id : 0;
  if (delivery != nullptr) {
    event.result = "entry " + std::to_string(entry);
    if (delivery->redelivery_count > 0)
      event.result += ", redelivery " + std::to_string(delivery->redelivery_count);
  } else if (const auto* change = message.get<pulsar::CommandActiveConsumerChange>()) {
    event.result = change->is_active ? "active" : "inactive";
  } else {
    event.result =
        fields.type == CommandType::reached_end_of_topic ? "no more messages" : "closed by the broker";
  }
}

void PulsarEvents::give_up(const TimelineEvent& waiting) {
  TimelineEvent* const event = events_.change(waiting.id);
  if (event == nullptr) return;
  event->result = "no response";
  event->failed = !event->routine;
}

// Clients come and go even if nobody reads the timeline for a week.
void PulsarEvents::on_connection_end(const events::ConnectionEnd& end) {
  constexpr std::size_t kMostEnded = 1000;
  if (ended_.size() == kMostEnded) give_up_lost();
  ended_.insert(end.connection);
}

void PulsarEvents::give_up_lost() {
  for (const std::uint64_t connection : std::exchange(ended_, {})) {
    for (auto at = waiting_.lower_bound({connection, {}});
         at != waiting_.end() && at->first.first == connection; at = waiting_.erase(at))
      give_up(at->second);
    clients_.erase(clients_.lower_bound({connection, false, 0}),
                   clients_.lower_bound({connection + 1, false, 0}));
  }
}

}  // namespace wt::harness::timeline
