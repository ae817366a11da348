#include "harness/frozen/rdkafka/producer.h"

#include "absl/strings/str_cat.h"
#include "sim/formats/records/batch_builder.h"

namespace wt::rdkafka {
namespace {

// librdkafka compares the number of messages in flight with the limit that brokers have for batches.
constexpr std::size_t kMaxIdempotentUnanswered = 5;

std::optional<std::string_view> view_of(const void* bytes, std::size_t size) {
  if (bytes == nullptr) return std::nullopt;
  return std::string_view(static_cast<const char*>(bytes), size);
}

formats::NewRecord record_of(const Message& message) {
  formats::NewRecord record{message.timestamp_ms, view_of(message.key, message.key_len),
                            view_of(message.payload, message.len)};
  if (message.headers == nullptr) return record;
  for (const auto& [name, value] : message.headers->all) record.headers.emplace_back(name, value);
  return record;
}

bool is_sticky(const Message& message) {
  const Partitioner partitioner = message.topic->settings.partitioner;
  if (partitioner == rd_kafka_msg_partitioner_consistent_random) return message.key_len == 0;
  return message.key == nullptr && partitioner != rd_kafka_msg_partitioner_consistent &&
         partitioner != rd_kafka_msg_partitioner_murmur2 && partitioner != rd_kafka_msg_partitioner_fnv1a;
}

}  // namespace

Producer::Producer(Client& client) : client_(client), settings_(client.settings.producer), id_(client) {
  if (settings_.transactional_id) transactions_ = std::make_unique<Transactions>(client, *this);
}

Code Producer::refusal() const {
  if (client_.fatal_error) return RD_KAFKA_RESP_ERR__FATAL;
  return transactions_ == nullptr || transactions_->is_open() ? kOk : RD_KAFKA_RESP_ERR__STATE;
}

bool Producer::has_room(std::size_t value_bytes) const {
  return (settings_.max_queued_messages == 0 || backlog_->messages < settings_.max_queued_messages) &&
         backlog_->bytes + static_cast<std::int64_t>(value_bytes) <= settings_.max_queued_bytes;
}

Code Producer::enqueue(std::unique_ptr<Message>& message) {
  Message& accepted = *message;
  accepted.number = next_number_++;
  accepted.enqueued_ns = client_.now();
  accepted.deadline_ns = saturating_add(client_.now(), accepted.topic->settings.message_timeout_ns);
  if (accepted.timestamp_ms == 0) accepted.timestamp_ms = to_ms(client_.now());
  accepted.timestamp_type = RD_KAFKA_TIMESTAMP_CREATE_TIME;
  if (accepted.topic->state == Topic::State::unknown || waiting_.contains(accepted.topic->name)) {
    waiting_[accepted.topic->name].push_back(std::move(message));
  } else if (const Code code = route(message); code != kOk) {
    return code;
  }
  accepted.backlog = backlog_;
  ++backlog_->messages;
  backlog_->bytes += static_cast<std::int64_t>(accepted.len);
  client_.wake();
  return kOk;
}

Code Producer::route(std::unique_ptr<Message>& message) {
  Topic& topic = *message->topic;
  if (topic.state == Topic::State::missing) return RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC;
  if (topic.state == Topic::State::failed) return topic.error;
  const std::int32_t partition =
      message->partition == RD_KAFKA_PARTITION_UA ? choose_partition(*message) : message->partition;
  if (partition < 0 || partition >= topic.partition_count()) return RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION;
  message->partition = partition;
  const PartitionId id{topic.name, partition};
  Outbox& outbox = outboxes_[id];
  outbox.topic = &topic;
  outbox.partition = partition;
  outbox.queue.push_back(std::move(message));
  if (transactions_ != nullptr) transactions_->add_partition(id);
  return kOk;
}

std::int32_t Producer::choose_partition(const Message& message) {
  Topic& topic = *message.topic;
  const Scheduler::Background background(client_.scheduler());
  if (settings_.sticky_ns == 0 || !is_sticky(message)) {
    return topic.settings.partitioner(&topic, message.key, message.key_len, topic.partition_count(),
                                      topic.opaque, message._private);
  }
  if (client_.now() >= topic.sticky_until_ns || topic.leader_of(topic.sticky_partition) < 0) {
    topic.sticky_partition =
        rd_kafka_msg_partitioner_random(&topic, nullptr, 0, topic.partition_count(), nullptr, nullptr);
    topic.sticky_until_ns = client_.now() + settings_.sticky_ns;
  }
  return topic.sticky_partition;
}

void Producer::route_waiting_messages() {
  for (auto entry = waiting_.begin(); entry != waiting_.end();) {
    const Topic& topic = client_.topology.topic(entry->first);
    expire(entry->second);
    if (topic.state == Topic::State::unknown && !entry->second.empty()) {
      ++entry;
      continue;
    }
    Messages failed;
    for (std::unique_ptr<Message>& message : entry->second) {
      if (route(message) != kOk) failed.push_back(std::move(message));
    }
    entry = waiting_.erase(entry);
    report(std::move(failed),
           topic.state == Topic::State::exists ? RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION : topic.error);
  }
}

void Producer::report(Messages messages, Code code) {
  if (messages.empty()) return;
  client_.scheduler().note_activity();
  ++client_.process().events;
  if (code != kOk && transactions_ != nullptr) transactions_->note_failed_delivery();
  if ((client_.settings.events & RD_KAFKA_EVENT_DR) == 0 || (code == kOk && settings_.reports_only_errors))
    return;
  for (const std::unique_ptr<Message>& message : messages) message->err = code;
  auto event = std::make_unique<Event>(Event::Kind::delivery, client_);
  event->error = code;
  event->messages = std::move(messages);
  client_.push(*client_.main_queue, std::move(event));
}

// The messages of one queue have one timeout, so the oldest are due first.
std::size_t Producer::expire(Messages& messages) {
  Messages expired;
  while (!messages.empty() && client_.is_due(messages.front()->deadline_ns)) {
    expired.push_back(std::move(messages.front()));
    messages.pop_front();
  }
  const std::size_t count = expired.size();
  report(std::move(expired), RD_KAFKA_RESP_ERR__MSG_TIMED_OUT);
  return count;
}

void Producer::purge(bool queued, bool in_flight) {
  for (auto entry = batches_.begin(); entry != batches_.end();) {
    Batch& batch = **entry;
    if (batch.is_sent ? !in_flight : !queued) {
      ++entry;
      continue;
    }
    for (const std::unique_ptr<Message>& message : batch.messages) {
      if (batch.is_sent) message->status = RD_KAFKA_MSG_STATUS_POSSIBLY_PERSISTED;
    }
    batch.outbox->unanswered -= batch.messages.size();
    report(std::exchange(batch.messages, {}),
           batch.is_sent ? RD_KAFKA_RESP_ERR__PURGE_INFLIGHT : RD_KAFKA_RESP_ERR__PURGE_QUEUE);
    if (settings_.is_idempotent) id_.note_gap();
    entry = batches_.erase(entry);
  }
  if (!queued) return;
  for (auto& [id, outbox] : outboxes_) {
    if (!outbox.queue.empty() && outbox.queue.front()->sequence >= 0) id_.note_gap();
    report(std::exchange(outbox.queue, {}), RD_KAFKA_RESP_ERR__PURGE_QUEUE);
  }
  for (auto& [topic, messages] : waiting_)
    report(std::exchange(messages, {}), RD_KAFKA_RESP_ERR__PURGE_QUEUE);
}

void Producer::begin_flush() {
  ++flushes_;
  client_.wake();
}

std::string Producer::unfinished_work() const {
  std::size_t messages = 0;
  for (const auto& [topic, waiting] : waiting_) messages += waiting.size();
  for (const auto& [id, outbox] : outboxes_) messages += outbox.queue.size() + outbox.unanswered;
  if (messages > 0) return absl::StrCat("has ", messages, " messages that no broker has acknowledged");
  return transactions_ != nullptr ? transactions_->unfinished_work() : std::string();
}

void Producer::work() {
  if (transactions_ != nullptr) transactions_->receive();
  if (client_.fatal_error) return purge(true, false);
  route_waiting_messages();
  if (settings_.is_idempotent) id_.work(*this);
  send_built_batches();
  for (auto& [id, outbox] : outboxes_) serve(outbox);
  if (transactions_ != nullptr) transactions_->work();
}

void Producer::serve(Outbox& outbox) {
  Topic& topic = *outbox.topic;
  if (topic.state != Topic::State::exists) {
    return report(std::exchange(outbox.queue, {}),
                  topic.state == Topic::State::failed ? topic.error : RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION);
  }
  if (expire(outbox.queue) > 0 && settings_.is_idempotent)
    id_.bump(*this, RD_KAFKA_RESP_ERR__TIMED_OUT, "A message has timed out");
  while (!outbox.queue.empty() && may_send(outbox)) {
    const std::size_t size = ready_batch_size(outbox);
    if (size == 0) return;
    const std::int32_t broker = topic.leader_of(outbox.partition);
    const auto is_built = [broker](const BatchPtr& batch) {
      return batch->broker == broker && !batch->is_sent;
    };
    if (Connection* const connection = client_.topology.leader(topic, outbox.partition)) {
      send(take_batch(outbox, size, broker), *connection);
    } else if (!settings_.is_idempotent && client_.topology.is_connected(broker) &&
               std::none_of(batches_.begin(), batches_.end(), is_built)) {
      take_batch(outbox, size, broker);
    } else {
      return;
    }
  }
}

bool Producer::may_send(Outbox& outbox) {
  if (!settings_.is_idempotent) return true;
  if (!id_.is_usable()) return false;
  if (transactions_ != nullptr && !transactions_->may_send({outbox.topic->name, outbox.partition}))
    return false;
  if (outbox.unanswered > 0)
    return !outbox.drains && outbox.id == id_.value() && outbox.unanswered < kMaxIdempotentUnanswered;
  outbox.drains = false;
  if (outbox.id == id_.value()) return true;
  outbox.id = id_.value();
  outbox.next_sequence = outbox.next_acknowledged = outbox.next_answered = 0;
  for (const std::unique_ptr<Message>& message : outbox.queue) {
    message->sequence = -1;
    message->batch_size = 0;
  }
  return true;
}

// Returns 0 while the first message waits for its retry or for linger.ms.
std::size_t Producer::ready_batch_size(const Outbox& outbox) {
  const Message& first = *outbox.queue.front();
  if (!client_.is_due(first.retry_at_ns)) return 0;
  if (first.batch_size > 0) return std::min(first.batch_size, outbox.queue.size());
  std::size_t size = 0;
  std::size_t bytes = 0;
  for (const std::unique_ptr<Message>& message : outbox.queue) {
    bytes += message->max_wire_bytes();
    if (size > 0 && (bytes > settings_.batch_bytes || message->retry_at_ns > client_.now())) return size;
    if (++size == settings_.batch_messages) return size;
  }
  return flushes_ > 0 || client_.is_due(first.enqueued_ns + settings_.linger_ns) ? size : 0;
}

Producer::BatchPtr Producer::take_batch(Outbox& outbox, std::size_t size, std::int32_t broker) {
  BatchPtr batch = batches_.emplace_back(std::make_shared<Batch>());
  batch->outbox = &outbox;
  batch->broker = broker;
  outbox.unanswered += size;
  for (; size > 0; --size) {
    Message& message = *batch->messages.emplace_back(std::move(outbox.queue.front()));
    outbox.queue.pop_front();
    if (!settings_.is_idempotent || message.sequence >= 0) continue;
    message.sequence =
        std::exchange(outbox.next_sequence, formats::increment_sequence(outbox.next_sequence, 1));
  }
  batch->first_sequence = batch->messages.front()->sequence;
  if (settings_.is_idempotent) batch->messages.front()->batch_size = batch->messages.size();
  return batch;
}

// librdkafka builds one request ahead of a full connection. That request overtakes a retry, so even
// max.in.flight=1 does not keep the order.
void Producer::send_built_batches() {
  for (auto entry = batches_.begin(); entry != batches_.end();) {
    const BatchPtr batch = *entry++;
    if (batch->is_sent) continue;
    if (!client_.topology.is_connected(batch->broker)) {
      complete(batch, RD_KAFKA_RESP_ERR__TRANSPORT, {});
    } else if (Connection* const connection = client_.topology.broker(batch->broker)) {
      send(batch, *connection);
    }
  }
}

void Producer::send(const BatchPtr& batch, Connection& connection) {
  const Outbox& outbox = *batch->outbox;
  const TopicSettings& topic = outbox.topic->settings;
  formats::BatchOptions options;
  options.codec = topic.codec;
  options.producer_id = outbox.id.id;
  options.producer_epoch = outbox.id.epoch;
  options.base_sequence = batch->first_sequence;
  options.transactional = transactions_ != nullptr;
  formats::BatchBuilder builder(options);
  for (const std::unique_ptr<Message>& message : batch->messages) builder.add(record_of(*message));

  kafka::ProduceRequest request;
  request.transactional_id = settings_.transactional_id;
  request.acks = topic.acks;
  request.timeout_ms = topic.request_timeout_ms;
  entry_for(request.topic_data, outbox.topic->name)
      .partition_data.push_back({outbox.partition, SliceList{builder.build()}});
  batch->is_sent = true;
  if (topic.acks == 0) {
    connection.send_without_response(kProduce, &request);
    return complete(batch, kOk, {});
  }
  const DurationNs left_ns = batch->messages.front()->deadline_ns - client_.now();
  connection.send<kafka::ProduceResponse>(
      kProduce, &request,
      [this, batch](Code code, const kafka::ProduceResponse& response) { complete(batch, code, response); },
      std::clamp(left_ns, kMillisecond_ns, client_.settings.socket_timeout_ns));
}

}  // namespace wt::rdkafka
