#include "harness/check/traffic/pulsar_tap.h"

#include <algorithm>
#include <set>

#include "harness/check/traffic/stored_records.h"
#include "sim/cluster/subscriptions.h"
#include "sim/cluster/topic_records.h"
#include "sim/controller/names.h"
#include "sim/pulsar/handlers/outcomes.h"
#include "sim/pulsar/wire/commands_connect.h"
#include "sim/pulsar/wire/commands_consume.h"
#include "sim/pulsar/wire/commands_publish.h"
#include "sim/traffic/retry_keys.h"

namespace wt::harness::traffic {
namespace {

using wt::traffic::command_in;

}  // namespace

PulsarTap::Endpoint PulsarTap::open(ClientRequest& request, const std::string& topic) const {
  const std::string name = controller::kafka_topic_name(topic);
  const std::optional<controller::PartitionName> split = controller::split_partition_name(name);
  request.topics = {split ? std::string(split->topic) : name};
  return {history_.requests.size(), split ? split->partition : 0};
}

void PulsarTap::on_pulsar_arrival(const events::PulsarArrival& event) {
  const std::uint64_t connection = event.subject.connection;
  if (!links_.contains(connection) && !simulated_.streams().is_external(connection)) return;
  Link& link = links_[connection];
  const pulsar::Frame& frame = event.frame;
  const pulsar::CommandFields& fields = event.subject.command;
  ClientRequest request;
  request.time_ns = simulated_.kernel().now() - simulated_.kernel().epoch();
  request.connection = connection;
  request.pulsar = request.handled = true;
  const pulsar::CommandInfo* const info = pulsar::find_command(frame.type);
  request.api = info == nullptr ? "UNKNOWN" : info->name;
  // Returns the partition of the producer or consumer.
  const auto copy_names = [&](const std::map<std::uint64_t, Endpoint>& endpoints, std::uint64_t id) {
    const auto found = endpoints.find(id);
    if (found == endpoints.end()) return 0;
    const ClientRequest& opening = history_.requests[found->second.request];
    request.topics = opening.topics;
    request.client_id = opening.client_id;
    request.group = opening.group;
    return found->second.partition;
  };
  if (const auto connect = command_in<pulsar::CommandConnect>(frame)) {
    history_.software[connection] = connect->client_version;
  } else if (const auto producer = command_in<pulsar::CommandProducer>(frame)) {
    if (producer->user_provided_producer_name) request.client_id = fields.client_name;
    link.producers[producer->producer_id] = open(request, fields.topic);
  } else if (const auto subscribe = command_in<pulsar::CommandSubscribe>(frame)) {
    request.client_id = fields.client_name;
    request.group = fields.subscription;
    request.is_reader = !subscribe->durable;
    request.is_exclusive = subscribe->durable && subscribe->sub_type == pulsar::SubscriptionType::exclusive;
    request.unordered = subscribe->sub_type == pulsar::SubscriptionType::shared;
    link.consumers[subscribe->consumer_id] = open(request, fields.topic);
  } else if (const auto send = wt::traffic::send_in(frame)) {
    take_send(*send, frame.message, copy_names(link.producers, send->id.first), request);
  } else if (const auto end = wt::traffic::transaction_end_in(frame)) {
    request.details = end->commits ? ": commit" : ": abort";
  } else if (const auto seek = command_in<pulsar::CommandSeek>(frame)) {
    copy_names(link.consumers, seek->consumer_id);
    request.wants_earliest = seek->message_id ? static_cast<std::int64_t>(seek->message_id->ledger_id) < 0
                                              : seek->message_publish_time == 0U;
  } else if (const auto flow = command_in<pulsar::CommandFlow>(frame)) {
    copy_names(link.consumers, flow->consumer_id);
  } else if (const auto ack = command_in<pulsar::CommandAck>(frame)) {
    copy_names(link.consumers, ack->consumer_id);
    request.in_pulsar_transaction = ack->txnid_most_bits.has_value();
    request.wants_receipt = ack->request_id.has_value();
    if (!ack->message_id.empty())
      request.details =
          ", entry " + std::to_string(static_cast<std::int64_t>(ack->message_id.back().entry_id));
  }
  history_.requests.push_back(std::move(request));
}

void PulsarTap::take_send(const wt::traffic::PulsarSend& send, const Slice& message, std::int32_t partition,
                          ClientRequest& request) {
  request.fingerprint = wt::traffic::retry_key(send.id);
  if (request.topics.empty()) return;
  sends_[history_.requests.size()] = {partition, message};
  request.in_pulsar_transaction = !send.transaction.empty();
  if (!request.in_pulsar_transaction) return;
  const std::string& topic = request.topics.front();
  transactional_topics_.insert(topic);
  request.resent = !transactional_sends_.emplace(send.transaction, topic, partition, send.id.second).second;
}

std::vector<WrittenRecord> PulsarTap::records_of(std::size_t send) const {
  const auto found = sends_.find(send);
  const auto entry = found == sends_.end() ? std::nullopt : wt::traffic::entry_in(found->second.second);
  std::vector<WrittenRecord> records;
  if (!entry) return records;
  for (wt::traffic::Record& one :
       wt::traffic::records_in(*entry, {history_.requests[send].topics.front(), found->second.first})) {
    one.offset = 0;
    records.emplace_back(written_record(std::move(one))).request = send;
  }
  return records;
}

void PulsarTap::on_hit() {
  for (WrittenRecord& record : records_of(history_.requests.size() - 1))
    history_.hit_records.push_back(std::move(record));
}

void PulsarTap::on_pulsar_response(const events::PulsarResponse& event) {
  const auto link = links_.find(event.connection);
  if (link == links_.end() || !simulated_.streams().exists(event.connection)) return;
  const std::optional<pulsar::Frame> frame = wt::traffic::frame_in(event);
  if (!frame) return;
  std::vector<ClientRequest>& requests = history_.requests;
  if (const auto outcome = wt::traffic::outcome_in(*frame); outcome && outcome->error) {
    const auto send = std::find_if(requests.rbegin(), requests.rend(), [&](const ClientRequest& request) {
      return request.connection == event.connection &&
             request.fingerprint == wt::traffic::retry_key(outcome->id);
    });
    if (send == requests.rend()) return;
    send->error = pulsar::server_error_name(*outcome->error);
    send->handled = true;
  } else if (const auto message = command_in<pulsar::CommandMessage>(*frame)) {
    const auto consumer = link->second.consumers.find(message->consumer_id);
    if (consumer == link->second.consumers.end() || !simulated_.streams().has_client(event.connection))
      return;
    Delivery& delivery = history_.deliveries.emplace_back();
    delivery.request = consumer->second.request;
    const std::string& topic = requests[delivery.request].topics.front();
    const std::int32_t partition = consumer->second.partition;
    const pulsar::Ledgers ledgers = cluster::stored_ledgers(simulated_.cluster(), topic, partition);
    delivery.at = {
        topic, partition,
        ledgers.find(message->message_id).value_or(static_cast<std::int64_t>(message->message_id.entry_id))};
    delivery.time_ns = simulated_.kernel().now() - simulated_.kernel().epoch();
    delivery.next_request = requests.size();
  }
}

void PulsarTap::add_messages(const std::string& topic, StoredEntries& entries) {
  StoredRecords stored = read_stored_records(simulated_, topic);
  entries.add_unread(stored.records, topic);
  const controller::ImagePtr image = simulated_.cluster().image();
  const bool is_deleted = image != nullptr && image->topic(topic) == nullptr;
  if (!stored.complete && !is_deleted)
    history_.problem = "the messages of the Pulsar topic " + topic + " could not all be read at the end";
  std::erase_if(history_.records, [&](const WrittenRecord& record) { return record.at.topic == topic; });
  // A stored message does not name its SEND, so equal ones are matched from the end.
  std::map<std::pair<std::optional<std::string>, std::optional<std::string>>, std::vector<std::size_t>> sends;
  for (const auto& [index, message] : sends_) {
    const ClientRequest& send = history_.requests[index];
    if (!send.handled || !send.error.empty() || send.topics != std::vector{topic}) continue;
    for (const WrittenRecord& sent : records_of(index)) sends[{sent.key, sent.value}].push_back(index);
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

void PulsarTap::finish(StoredEntries& entries) {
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
  for (const std::string& topic : written) add_messages(topic, entries);
  for (const auto& [transaction, topic, partition, sequence_id] : transactional_sends_) {
    const std::optional<cluster::PartitionView> view = simulated_.cluster().partition(topic, partition);
    if (view && view->decided < view->hw) history_.blocked_topics.insert(topic);
  }
}

}  // namespace wt::harness::traffic
