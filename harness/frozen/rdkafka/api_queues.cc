// The C API for queues and events, and the legacy consumer, which reads single partitions.
#include <cstdlib>
#include <cstring>

#include "harness/frozen/rdkafka/fetcher.h"
#include "harness/frozen/rdkafka/group.h"
#include "harness/frozen/rdkafka/polling.h"

namespace wt::rdkafka {
namespace {

template <class Select>
rd_kafka_queue_t* open_queue(const char* function, Client* client, const Select& select) {
  return call_or<rd_kafka_queue_t*>(nullptr, function, CallKind::query, client, [&]() -> rd_kafka_queue_t* {
    auto handle = std::make_unique<rd_kafka_queue_s>();
    handle->client = client;
    select(*handle);
    return handle->queue == nullptr ? nullptr : hand_over(std::move(handle));
  });
}

Cursor* cursor_of(Topic& topic, std::int32_t partition) {
  Fetcher* const fetcher = topic.client->fetcher.get();
  return fetcher == nullptr ? nullptr : fetcher->find_cursor({topic.name, partition});
}

template <class Result, class Body>
Result call_partition(Result failure, const char* function, CallKind kind, Topic* topic,
                      std::int32_t partition, const Body& body) {
  return call_or(failure, function, kind, client_of(topic), [&]() -> Result {
    if (Cursor* const cursor = cursor_of(*topic, partition)) return body(*topic->client, *cursor);
    set_last_error(RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION);
    return failure;
  });
}

int start_partition(const char* function, Topic* topic, std::int32_t partition, std::int64_t offset,
                    const rd_kafka_queue_t* queue) {
  return call_partition(-1, function, CallKind::other, topic, partition, [&](Client& client, Cursor& cursor) {
    const bool is_valid = offset == RD_KAFKA_OFFSET_STORED
                              ? client.group != nullptr
                              : offset >= RD_KAFKA_OFFSET_BEGINNING || offset <= RD_KAFKA_OFFSET_TAIL_BASE;
    if (!is_valid) return set_last_error(RD_KAFKA_RESP_ERR__INVALID_ARG);
    client.fetcher->start(cursor, offset, queue != nullptr ? queue->queue : nullptr);
    if (offset == RD_KAFKA_OFFSET_STORED) client.group->commits().add_legacy_partition(cursor.id);
    return set_last_error(kOk);
  });
}

// A rebalance, seek or pause during the call takes the partition's messages out of the batch again. Returns
// how many remain.
std::size_t drop_outdated(Client& client, std::span<rd_kafka_message_t*> batch) {
  std::size_t kept = 0;
  for (rd_kafka_message_t* const item : batch) {
    const auto* const message = static_cast<Message*>(item);
    if (message->cursor == nullptr || message->cursor->version == message->cursor_version) {
      batch[kept++] = item;
    } else {
      delete message;
    }
  }
  if (kept < batch.size()) {
    client.scheduler().port().note_event(
        client.process().name,
        "drops outdated records from a batch, after librdkafka 2.0.2 has counted them as consumed");
  }
  return kept;
}

ssize_t poll_batch(Client& client, Queue& queue, int timeout_ms, std::span<rd_kafka_message_t*> messages) {
  const TimeNs deadline_ns = client.deadline_after(timeout_ms);
  std::size_t count = 0;
  while (count < messages.size()) {
    rd_kafka_message_t* const message = poll_message(client, queue, deadline_ns);
    if (message != nullptr) messages[count++] = message;
    if (message == nullptr || count == messages.size()) count = drop_outdated(client, messages.first(count));
    if (message == nullptr) break;
  }
  set_last_error(kOk);
  return static_cast<ssize_t>(count);
}

std::pair<rd_kafka_event_type_t, const char*> type_of(const Event* event) {
  if (event == nullptr) return {RD_KAFKA_EVENT_NONE, "(NONE)"};
  switch (event->kind) {
    case Event::Kind::delivery:
      return {RD_KAFKA_EVENT_DR, "DeliveryReport"};
    case Event::Kind::record:
      return {RD_KAFKA_EVENT_FETCH, "Fetch"};
    case Event::Kind::rebalance:
      return {RD_KAFKA_EVENT_REBALANCE, "Rebalance"};
    case Event::Kind::commit:
      return {RD_KAFKA_EVENT_OFFSET_COMMIT, "OffsetCommit"};
    case Event::Kind::statistics:
      return {RD_KAFKA_EVENT_STATS, "Stats"};
    case Event::Kind::log:
      return {RD_KAFKA_EVENT_LOG, "Log"};
    default:
      return {RD_KAFKA_EVENT_ERROR, "Error"};
  }
}

}  // namespace
}  // namespace wt::rdkafka

using namespace wt::rdkafka;

#pragma GCC visibility push(default)
extern "C" {

rd_kafka_queue_t* rd_kafka_queue_new(rd_kafka_t* client) {
  return open_queue(__func__, client,
                    [](rd_kafka_queue_s& handle) { handle.queue = std::make_shared<Queue>(); });
}

rd_kafka_queue_t* rd_kafka_queue_get_main(rd_kafka_t* client) {
  return open_queue(__func__, client, [&](rd_kafka_queue_s& handle) { handle.queue = client->main_queue; });
}

rd_kafka_queue_t* rd_kafka_queue_get_consumer(rd_kafka_t* client) {
  return open_queue(__func__, client, [&](rd_kafka_queue_s& handle) {
    if (client->group != nullptr) handle.queue = client->consumer_queue;
  });
}

rd_kafka_queue_t* rd_kafka_queue_get_partition(rd_kafka_t* client, const char* topic, int32_t partition) {
  return open_queue(__func__, client, [&](rd_kafka_queue_s& handle) {
    if (client->fetcher == nullptr) return;
    handle.cursor = &client->fetcher->cursor({topic, partition});
    handle.queue = handle.cursor->queue;
  });
}

void rd_kafka_queue_destroy(rd_kafka_queue_t* queue) {
  delete queue;
}

// Records that were fetched into the former destination are fetched again, so that their order is kept.
void rd_kafka_queue_forward(rd_kafka_queue_t* source, rd_kafka_queue_t* destination) {
  call_or(0, __func__, CallKind::query, source->client, [&] {
    if (source->cursor != nullptr) {
      source->cursor->has_own_destination = true;
      source->client->fetcher->drop_read_ahead(*source->cursor);
      source->client->wake();
    }
    source->queue->forward_to(destination != nullptr ? destination->queue : nullptr);
    return 0;
  });
}

rd_kafka_resp_err_t rd_kafka_set_log_queue(rd_kafka_t* client, rd_kafka_queue_t* queue) {
  return call_for_code(__func__, CallKind::query, client, [&] {
    if (!client->settings.queues_logs) return RD_KAFKA_RESP_ERR__NOT_CONFIGURED;
    client->log_queue->forward_to(queue != nullptr ? queue->queue : client->main_queue);
    return kOk;
  });
}

size_t rd_kafka_queue_length(rd_kafka_queue_t* queue) {
  return call_or<size_t>(0, __func__, CallKind::query, queue->client, [&] { return queue->queue->size(); });
}

void rd_kafka_queue_yield(rd_kafka_queue_t* queue) {
  call_or(true, __func__, CallKind::query, queue->client, [&] { return queue->queue->yield_flag() = true; });
}

rd_kafka_event_t* rd_kafka_queue_poll(rd_kafka_queue_t* queue, int timeout_ms) {
  return call_or<Event*>(nullptr, __func__, CallKind::poll, queue->client, [&] {
    return poll_event(*queue->client, *queue->queue, queue->client->deadline_after(timeout_ms));
  });
}

int rd_kafka_queue_poll_callback(rd_kafka_queue_t* queue, int timeout_ms) {
  return call_or(0, __func__, CallKind::poll, queue->client, [&] {
    Client& client = *queue->client;
    return serve_callbacks(client, *queue->queue, client.deadline_after(timeout_ms),
                           client.config->callbacks.consume, client.config->callbacks.opaque);
  });
}

rd_kafka_message_t* rd_kafka_consume_queue(rd_kafka_queue_t* queue, int timeout_ms) {
  return call_or<rd_kafka_message_t*>(nullptr, __func__, CallKind::poll, queue->client, [&] {
    return poll_message(*queue->client, *queue->queue, queue->client->deadline_after(timeout_ms));
  });
}

ssize_t rd_kafka_consume_batch_queue(rd_kafka_queue_t* queue, int timeout_ms, rd_kafka_message_t** messages,
                                     size_t size) {
  return call_or<ssize_t>(-1, __func__, CallKind::poll, queue->client, [&] {
    return poll_batch(*queue->client, *queue->queue, timeout_ms, {messages, size});
  });
}

int rd_kafka_consume_callback_queue(rd_kafka_queue_t* queue, int timeout_ms, ConsumeCallback callback,
                                    void* opaque) {
  return call_or(-1, __func__, CallKind::poll, queue->client, [&] {
    return serve_callbacks(*queue->client, *queue->queue, queue->client->deadline_after(timeout_ms), callback,
                           opaque);
  });
}

rd_kafka_error_t* rd_kafka_consumer_close_queue(rd_kafka_t* client, rd_kafka_queue_t* queue) {
  return call_for_error(__func__, CallKind::other, client, [&]() -> Failure {
    if (queue == nullptr) return {RD_KAFKA_RESP_ERR__INVALID_ARG};
    if (client->group == nullptr) return {RD_KAFKA_RESP_ERR__UNKNOWN_GROUP};
    if (client->group->is_closed()) return {RD_KAFKA_RESP_ERR__DESTROY};
    if (client->fatal_error) return client->fatal_error;
    client->consumer_queue->forward_to(queue->queue);
    client->group->close();
    return {};
  });
}

// --- the legacy consumer ---

int rd_kafka_consume_start(rd_kafka_topic_t* topic, int32_t partition, int64_t offset) {
  return start_partition(__func__, topic, partition, offset, nullptr);
}

int rd_kafka_consume_start_queue(rd_kafka_topic_t* topic, int32_t partition, int64_t offset,
                                 rd_kafka_queue_t* queue) {
  return start_partition(__func__, topic, partition, offset, queue);
}

int rd_kafka_consume_stop(rd_kafka_topic_t* topic, int32_t partition) {
  return call_partition(-1, __func__, CallKind::other, topic, partition, [](Client& client, Cursor& cursor) {
    if (client.group != nullptr) client.group->commits().remove_legacy_partition(cursor.id);
    client.fetcher->stop(cursor);
    client.scheduler().wait([&] { return client.group == nullptr || client.group->commits().is_idle(); },
                            wt::kNever_ns);
    return set_last_error(kOk);
  });
}

rd_kafka_message_t* rd_kafka_consume(rd_kafka_topic_t* topic, int32_t partition, int timeout_ms) {
  return call_partition<rd_kafka_message_t*>(
      nullptr, __func__, CallKind::poll, topic, partition, [&](Client& client, Cursor& cursor) {
        return poll_message(client, *cursor.queue, client.deadline_after(timeout_ms));
      });
}

ssize_t rd_kafka_consume_batch(rd_kafka_topic_t* topic, int32_t partition, int timeout_ms,
                               rd_kafka_message_t** messages, size_t size) {
  return call_partition<ssize_t>(-1, __func__, CallKind::poll, topic, partition,
                                 [&](Client& client, Cursor& cursor) {
                                   return poll_batch(client, *cursor.queue, timeout_ms, {messages, size});
                                 });
}

int rd_kafka_consume_callback(rd_kafka_topic_t* topic, int32_t partition, int timeout_ms,
                              ConsumeCallback callback, void* opaque) {
  return call_partition(-1, __func__, CallKind::poll, topic, partition, [&](Client& client, Cursor& cursor) {
    return serve_callbacks(client, *cursor.queue, client.deadline_after(timeout_ms), callback, opaque,
                           topic->settings.max_callback_messages);
  });
}

// --- events ---

rd_kafka_event_type_t rd_kafka_event_type(const rd_kafka_event_t* event) {
  return type_of(event).first;
}

const char* rd_kafka_event_name(const rd_kafka_event_t* event) {
  return type_of(event).second;
}

void rd_kafka_event_destroy(rd_kafka_event_t* event) {
  delete event;
}

size_t rd_kafka_event_message_count(rd_kafka_event_t* event) {
  return event->kind == Event::Kind::consumer_error ? 0 : event->messages.size() - event->messages_shown;
}

const rd_kafka_message_t* rd_kafka_event_message_next(rd_kafka_event_t* event) {
  return rd_kafka_event_message_count(event) == 0 ? nullptr : event->messages[event->messages_shown++].get();
}

size_t rd_kafka_event_message_array(rd_kafka_event_t* event, const rd_kafka_message_t** messages,
                                    size_t size) {
  const size_t count = std::min(size, rd_kafka_event_message_count(event));
  for (const rd_kafka_message_t*& place : std::span(messages, count))
    place = rd_kafka_event_message_next(event);
  return count;
}

rd_kafka_resp_err_t rd_kafka_event_error(rd_kafka_event_t* event) {
  return event->error;
}

const char* rd_kafka_event_error_string(rd_kafka_event_t* event) {
  const bool has_text = type_of(event).first == RD_KAFKA_EVENT_ERROR;
  return has_text ? event->text.c_str() : rd_kafka_err2str(event->error);
}

int rd_kafka_event_error_is_fatal(rd_kafka_event_t* event) {
  return event->is_fatal ? 1 : 0;
}

void* rd_kafka_event_opaque(rd_kafka_event_t* event) {
  return event->opaque;
}

int rd_kafka_event_log(rd_kafka_event_t* event, const char** facility, const char** text, int* level) {
  if (event->kind != Event::Kind::log) return -1;
  if (facility != nullptr) *facility = event->facility;
  if (text != nullptr) *text = event->text.c_str();
  if (level != nullptr) *level = event->number;
  return 0;
}

const char* rd_kafka_event_stats(rd_kafka_event_t* event) {
  return event->text.c_str();
}

rd_kafka_topic_partition_list_t* rd_kafka_event_topic_partition_list(rd_kafka_event_t* event) {
  return event->partitions.get();
}

rd_kafka_topic_partition_t* rd_kafka_event_topic_partition(rd_kafka_event_t* event) {
  if (event->cursor == nullptr) return nullptr;
  const Message& message = *event->messages.front();
  auto* const element =
      static_cast<rd_kafka_topic_partition_t*>(std::calloc(1, sizeof(rd_kafka_topic_partition_t)));
  element->topic = ::strdup(message.topic->name.c_str());
  element->partition = message.partition;
  element->offset = message.offset;
  element->err = event->error;
  return element;
}

}  // extern "C"
#pragma GCC visibility pop
