#include "harness/check/traffic/pulsar_tap.h"

#include <absl/strings/escaping.h>

#include <algorithm>
#include <set>

#include "harness/check/traffic/stored_records.h"
#include "sim/cluster/subscriptions.h"
#include "sim/controller/names.h"
#include "sim/formats/records/pulsar_entry.h"
#include "sim/formats/schema/protobuf.h"
#include "sim/kernel/hash.h"
#include "sim/pulsar/handlers/command_fields.h"
#include "sim/pulsar/wire/commands_connect.h"
#include "sim/pulsar/wire/commands_consume.h"
#include "sim/pulsar/wire/commands_publish.h"
#include "sim/pulsar/wire/frame.h"

namespace wt::harness::traffic {
namespace {

using pulsar::CommandType;

template <class Command>
Command decoded(const pulsar::Frame& frame) {
  return protobuf::decode<Command>(frame.command).value_or(Command{});
}

template <class Metadata>
WrittenRecord record_of(const Metadata& metadata, const Slice& payload) {
  WrittenRecord record;
  record.key = metadata.partition_key;
  if (record.key && metadata.partition_key_b64_encoded)
    absl::Base64Unescape(*metadata.partition_key, &*record.key);
  if (metadata.ordering_key) record.key = std::string(metadata.ordering_key->text());
  if (!metadata.null_value) record.value = std::string(payload.text());
  for (const formats::PulsarProperty& property : metadata.properties)
    record.headers.push_back({property.key, property.value});
  return record;
}

// Returns nothing for bytes that a broker would reject.
std::vector<WrittenRecord> messages_of(const Slice& sent) {
  const auto message = pulsar::parse_message(sent);
  if (!message.ok()) return {};
  const auto entry = formats::read_pulsar_payload(message->entry);
  if (!entry.ok() || formats::pulsar_fault(entry->metadata)) return {};
  const formats::MessageMetadata& metadata = entry->metadata;
  const auto content =
      formats::decompress_pulsar(metadata.compression, entry->payload, metadata.uncompressed_size);
  if (!content.ok()) return {};
  if (!metadata.is_batch()) return {record_of(metadata, *content)};
  const auto batch = formats::split_pulsar_batch(*content, metadata.message_count());
  if (!batch.ok()) return {};
  std::vector<WrittenRecord> records;
  for (const formats::BatchedMessage& one : *batch) records.push_back(record_of(one.metadata, one.payload));
  return records;
}

template <class Command>
std::uint64_t fingerprint_of_send(const Command& command) {
  return fold64(mix64(command.producer_id + 1), command.sequence_id);
}

void note_refusal(std::uint64_t connection, const pulsar::CommandSendError& refusal,
                  std::vector<ClientRequest>& requests) {
  const auto send = std::find_if(requests.rbegin(), requests.rend(), [&](const ClientRequest& request) {
    return request.connection == connection && request.fingerprint == fingerprint_of_send(refusal);
  });
  const auto code = static_cast<std::size_t>(refusal.error);
  if (send == requests.rend() || code >= pulsar::kErrorNames.size()) return;
  send->error = pulsar::kErrorNames[code];
  send->handled = true;
}

}  // namespace

PulsarTap::Endpoint PulsarTap::open(ClientRequest& request, const std::string& topic) const {
  const std::string name = controller::kafka_topic_name(topic);
  const std::optional<controller::PartitionName> split = controller::split_partition_name(name);
  request.topics = {split ? std::string(split->topic) : name};
  return {history_.requests.size(), split ? split->partition : 0};
}

void PulsarTap::copy_names(const std::map<std::uint64_t, Endpoint>& endpoints, std::uint64_t id,
                           ClientRequest& to) const {
  const auto found = endpoints.find(id);
  if (found == endpoints.end()) return;
  const ClientRequest& opening = history_.requests[found->second.request];
  to.topics = opening.topics;
  to.client_id = opening.client_id;
  to.group = opening.group;
}

void PulsarTap::on_command(std::uint64_t connection) {
  Link& link = links_[connection];
  link.is_pulsar = true;
  for (const Slice& bytes : std::exchange(link.sent, {})) link.inbound.feed(bytes);
  if (link.inbound.state() != FrameBuffer::State::ready) return;
  const absl::StatusOr<pulsar::Frame> frame = pulsar::parse_frame(link.inbound.pop());
  if (!frame.ok()) return;
  ClientRequest request;
  request.time_ns = simulated_.kernel().now() - simulated_.kernel().epoch();
  request.connection = connection;
  request.pulsar = request.handled = true;
  const pulsar::CommandInfo* const info = pulsar::find_command(frame->type);
  request.api = info == nullptr ? "UNKNOWN" : info->name;
  const auto type = static_cast<CommandType>(frame->type);
  if (type == CommandType::connect) {
    history_.software[connection] = decoded<pulsar::CommandConnect>(*frame).client_version;
  } else if (type == CommandType::producer) {
    const auto command = decoded<pulsar::CommandProducer>(*frame);
    if (command.user_provided_producer_name) request.client_id = command.producer_name.value_or("");
    link.producers[command.producer_id] = open(request, command.topic);
  } else if (type == CommandType::subscribe) {
    const auto command = decoded<pulsar::CommandSubscribe>(*frame);
    request.client_id = command.consumer_name.value_or("");
    request.group = command.subscription;
    request.is_reader = !command.durable;
    request.is_exclusive = command.durable && command.sub_type == pulsar::SubscriptionType::exclusive;
    request.unordered = command.sub_type == pulsar::SubscriptionType::shared;
    link.consumers[command.consumer_id] = open(request, command.topic);
  } else if (type == CommandType::send) {
    const auto command = decoded<pulsar::CommandSend>(*frame);
    copy_names(link.producers, command.producer_id, request);
    last_message_ = frame->message;
    sends_[history_.requests.size()] = frame->message;
    last_partition_ = request.topics.empty() ? 0 : link.producers.at(command.producer_id).partition;
    request.fingerprint = fingerprint_of_send(command);
    request.in_pulsar_transaction = command.txnid_most_bits.has_value() && !request.topics.empty();
    if (request.in_pulsar_transaction) {
      const std::string& topic = request.topics.front();
      transactional_topics_.insert(topic);
      request.resent = !transactional_sends_
                            .emplace(pulsar::txn_id_of(command), topic, last_partition_, command.sequence_id)
                            .second;
    }
  } else if (type == CommandType::end_txn) {
    const bool aborts = decoded<pulsar::CommandEndTxn>(*frame).txn_action == pulsar::TxnAction::abort;
    request.details = aborts ? ": abort" : ": commit";
  } else if (type == CommandType::seek) {
    const auto command = decoded<pulsar::CommandSeek>(*frame);
    copy_names(link.consumers, command.consumer_id, request);
    request.wants_earliest = command.message_id ? static_cast<std::int64_t>(command.message_id->ledger_id) < 0
                                                : command.message_publish_time == 0U;
  } else if (type == CommandType::flow) {
    copy_names(link.consumers, decoded<pulsar::CommandFlow>(*frame).consumer_id, request);
  } else if (type == CommandType::ack) {
    const auto command = decoded<pulsar::CommandAck>(*frame);
    copy_names(link.consumers, command.consumer_id, request);
    request.in_pulsar_transaction = command.txnid_most_bits.has_value();
    request.wants_receipt = command.request_id.has_value();
    if (!command.message_id.empty())
      request.details = ", entry " + std::to_string(command.message_id.back().entry_id);
  }
  history_.requests.push_back(std::move(request));
}

void PulsarTap::on_hit() {
  const std::vector<std::string>& topics = history_.requests.back().topics;
  if (topics.empty()) return;
  for (WrittenRecord& record : messages_of(last_message_)) {
    record.at = {topics.front(), last_partition_, 0};
    record.request = history_.requests.size() - 1;
    history_.hit_records.push_back(std::move(record));
  }
}

void PulsarTap::on_outputs(std::vector<Output>& outputs) {
  for (const Output& output : outputs) {
    Link& link = links_[output.connection];
    if (!link.is_pulsar) continue;
    for (const Slice& bytes : output.bytes) link.outbound.feed(bytes);
    while (link.outbound.state() == FrameBuffer::State::ready) {
      const absl::StatusOr<pulsar::Frame> frame = pulsar::parse_frame(link.outbound.pop());
      if (frame.ok() && static_cast<CommandType>(frame->type) == CommandType::send_error)
        note_refusal(output.connection, decoded<pulsar::CommandSendError>(*frame), history_.requests);
      if (!frame.ok() || static_cast<CommandType>(frame->type) != CommandType::message) continue;
      const auto message = decoded<pulsar::CommandMessage>(*frame);
      const auto consumer = link.consumers.find(message.consumer_id);
      if (consumer == link.consumers.end()) continue;
      Delivery& delivery = history_.deliveries.emplace_back();
      delivery.request = consumer->second.request;
      delivery.at = {history_.requests[delivery.request].topics.front(), consumer->second.partition,
                     static_cast<std::int64_t>(message.message_id.entry_id)};
      delivery.time_ns = simulated_.kernel().now() - simulated_.kernel().epoch();
      delivery.next_request = history_.requests.size();
    }
  }
}

void PulsarTap::add_messages(const std::string& topic) {
  StoredRecords stored = read_stored_records(simulated_, topic);
  if (!stored.complete)
    history_.problem = "the messages of the Pulsar topic " + topic + " could not all be read at the end";
  std::erase_if(history_.records, [&](const WrittenRecord& record) { return record.at.topic == topic; });
  // A stored message does not name its SEND, so equal ones are matched from the end.
  std::map<std::pair<std::optional<std::string>, std::optional<std::string>>, std::vector<std::size_t>> sends;
  for (const auto& [index, bytes] : sends_) {
    const ClientRequest& send = history_.requests[index];
    if (!send.handled || !send.error.empty() || send.topics != std::vector{topic}) continue;
    for (const WrittenRecord& sent : messages_of(bytes)) sends[{sent.key, sent.value}].push_back(index);
  }
  for (auto message = stored.records.rbegin(); message != stored.records.rend(); ++message) {
    std::vector<std::size_t>& equal = sends[{message->key, message->value}];
    if (equal.empty()) continue;
    message->pulsar_send = equal.back();
    equal.pop_back();
  }
  for (WrittenRecord& message : stored.records) {
    message.transactional = transactional_topics_.contains(topic);
    history_.records.push_back(std::move(message));
  }
}

void PulsarTap::finish() {
  std::set<std::string> written;
  std::set<std::string> read;
  for (const ClientRequest& request : history_.requests) {
    if (!request.pulsar || request.topics.empty()) continue;
    if (request.writes()) written.insert(request.topics.front());
    if (request.reads()) read.insert(request.topics.front());
  }
  for (const std::string& topic : read) {
    const auto subscriptions = cluster::subscriptions_of(simulated_.cluster(), topic);
    if (!subscriptions) continue;
    for (const cluster::SubscriptionView& view : cluster::taken_together(*subscriptions))
      history_.backlogs[{topic, view.name}] = view.backlog;
  }
  for (const std::string& topic : written) add_messages(topic);
  for (const auto& [transaction, topic, partition, sequence_id] : transactional_sends_) {
    const std::optional<cluster::PartitionView> view = simulated_.cluster().partition(topic, partition);
    if (view && view->decided < view->hw) history_.blocked_topics.insert(topic);
  }
}

}  // namespace wt::harness::traffic
