// The C API of producers, with partitioners and transactions.
#include <zlib.h>

#include <cstdarg>

#include "harness/frozen/rdkafka/polling.h"
#include "harness/frozen/rdkafka/producer.h"
#include "sim/formats/murmur2.h"

namespace wt::rdkafka {
namespace {

// The arguments of any of the functions that produce.
struct Order {
  const char* topic_name = nullptr;
  Topic* topic = nullptr;
  std::int32_t partition = RD_KAFKA_PARTITION_UA;
  int flags = 0;
  void* value = nullptr;
  std::size_t value_bytes = 0;
  const void* key = nullptr;
  std::size_t key_bytes = 0;
  void* opaque = nullptr;
  std::int64_t timestamp_ms = 0;
  rd_kafka_headers_t* given_headers = nullptr;  // The message takes them over only if it is accepted.
  std::unique_ptr<rd_kafka_headers_s> own_headers;
};

std::unique_ptr<Message> message_for(Topic& topic, Order& order) {
  auto message = std::make_unique<Message>(topic.shared_from_this(), order.partition);
  if (order.key != nullptr) message->copy_key(order.key, order.key_bytes);
  message->payload = order.value;
  message->len = order.value != nullptr ? order.value_bytes : 0;
  if (order.value != nullptr && (order.flags & RD_KAFKA_MSG_F_COPY) != 0)
    message->copy_value(order.value, order.value_bytes);
  message->_private = order.opaque;
  message->timestamp_ms = order.timestamp_ms;
  message->headers = order.given_headers != nullptr
                         ? std::make_unique<rd_kafka_headers_s>(*order.given_headers)
                         : std::move(order.own_headers);
  return message;
}

Code produce(Client& client, Order& order) {
  if (client.producer == nullptr) return RD_KAFKA_RESP_ERR__INVALID_ARG;
  Producer& producer = *client.producer;
  if (const Code refusal = producer.refusal(); refusal != kOk) return refusal;
  if (order.topic == nullptr && order.topic_name == nullptr) return RD_KAFKA_RESP_ERR__INVALID_ARG;
  std::unique_ptr<Message> message =
      message_for(order.topic != nullptr ? *order.topic : client.topology.topic(order.topic_name), order);
  if (message->max_wire_bytes() > client.settings.max_message_bytes)
    return RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE;
  Message& accepted = *message;
  const auto has_room = [&] { return producer.has_room(accepted.len); };
  if ((order.flags & RD_KAFKA_MSG_F_BLOCK) != 0) client.scheduler().wait(has_room, kNever_ns);
  if (!has_room()) {
    note_empty_poll(client.scheduler());
    return RD_KAFKA_RESP_ERR__QUEUE_FULL;
  }
  if (const Code code = producer.enqueue(message); code != kOk) return code;
  accepted.frees_payload = (order.flags & (RD_KAFKA_MSG_F_FREE | RD_KAFKA_MSG_F_COPY)) == RD_KAFKA_MSG_F_FREE;
  if (order.given_headers != nullptr) accepted.headers = take_over(order.given_headers);
  note_progress(client.scheduler());
  if (client.settings.producer.linger_ns == 0) client.work_now();
  return kOk;
}

Code take_argument(Order& order, const rd_kafka_vu_t& argument) {
  switch (argument.vtype) {
    case RD_KAFKA_VTYPE_TOPIC:
      order.topic_name = argument.u.cstr;
      return kOk;
    case RD_KAFKA_VTYPE_RKT:
      order.topic = argument.u.rkt;
      return kOk;
    case RD_KAFKA_VTYPE_PARTITION:
      order.partition = argument.u.i32;
      return kOk;
    case RD_KAFKA_VTYPE_VALUE:
      order.value = argument.u.mem.ptr;
      order.value_bytes = argument.u.mem.size;
      return kOk;
    case RD_KAFKA_VTYPE_KEY:
      order.key = argument.u.mem.ptr;
      order.key_bytes = argument.u.mem.size;
      return kOk;
    case RD_KAFKA_VTYPE_OPAQUE:
      order.opaque = argument.u.ptr;
      return kOk;
    case RD_KAFKA_VTYPE_MSGFLAGS:
      order.flags = argument.u.i;
      return kOk;
    case RD_KAFKA_VTYPE_TIMESTAMP:
      order.timestamp_ms = argument.u.i64;
      return kOk;
    case RD_KAFKA_VTYPE_HEADER:
      if (order.given_headers != nullptr) return RD_KAFKA_RESP_ERR__CONFLICT;
      if (order.own_headers == nullptr) order.own_headers = std::make_unique<rd_kafka_headers_s>();
      return rd_kafka_header_add(order.own_headers.get(), argument.u.header.name, -1, argument.u.header.val,
                                 argument.u.header.size);
    case RD_KAFKA_VTYPE_HEADERS:
      order.given_headers = argument.u.headers;
      return order.own_headers == nullptr ? kOk : RD_KAFKA_RESP_ERR__CONFLICT;
    default:
      return RD_KAFKA_RESP_ERR__INVALID_ARG;
  }
}

rd_kafka_vu_t read_argument(va_list* arguments) {
  rd_kafka_vu_t argument{};
  argument.vtype = static_cast<rd_kafka_vtype_t>(va_arg(*arguments, int));
  switch (argument.vtype) {
    case RD_KAFKA_VTYPE_TOPIC:
      argument.u.cstr = va_arg(*arguments, const char*);
      break;
    case RD_KAFKA_VTYPE_RKT:
      argument.u.rkt = va_arg(*arguments, rd_kafka_topic_t*);
      break;
    case RD_KAFKA_VTYPE_PARTITION:
      argument.u.i32 = va_arg(*arguments, std::int32_t);
      break;
    case RD_KAFKA_VTYPE_VALUE:
    case RD_KAFKA_VTYPE_KEY:
      argument.u.mem = {va_arg(*arguments, void*), va_arg(*arguments, size_t)};
      break;
    case RD_KAFKA_VTYPE_OPAQUE:
      argument.u.ptr = va_arg(*arguments, void*);
      break;
    case RD_KAFKA_VTYPE_MSGFLAGS:
      argument.u.i = va_arg(*arguments, int);
      break;
    case RD_KAFKA_VTYPE_TIMESTAMP:
      argument.u.i64 = va_arg(*arguments, std::int64_t);
      break;
    case RD_KAFKA_VTYPE_HEADER:
      argument.u.header = {va_arg(*arguments, const char*), va_arg(*arguments, const void*),
                           va_arg(*arguments, ssize_t)};
      break;
    case RD_KAFKA_VTYPE_HEADERS:
      argument.u.headers = va_arg(*arguments, rd_kafka_headers_t*);
      break;
    default:
      break;
  }
  return argument;
}

template <class Body>
rd_kafka_error_t* call_transactions(const char* function, CallKind kind, Client* client, const Body& body) {
  return call_for_error(function, kind, client, [&]() -> Failure {
    if (client->producer == nullptr)
      return {RD_KAFKA_RESP_ERR__INVALID_ARG, "Only a producer has transactions"};
    if (client->producer->transactions() == nullptr)
      return {RD_KAFKA_RESP_ERR__NOT_CONFIGURED, "Transactions need a transactional.id"};
    return body(*client->producer->transactions());
  });
}

std::string_view key_text(const void* key, size_t size) {
  return size == 0 ? "" : std::string_view(static_cast<const char*>(key), size);
}

std::int32_t partition_of(std::uint32_t hash, std::int32_t count) {
  return static_cast<std::int32_t>(hash % static_cast<std::uint32_t>(count));
}

}  // namespace
}  // namespace wt::rdkafka

using namespace wt::rdkafka;

#pragma GCC visibility push(default)
extern "C" {

int rd_kafka_produce(rd_kafka_topic_t* topic, int32_t partition, int flags, void* value, size_t value_size,
                     const void* key, size_t key_size, void* opaque) {
  return set_last_error(call_for_code(__func__, CallKind::write, client_of(topic), [&] {
    Order order{nullptr, topic, partition, flags, value, value_size, key, key_size, opaque};
    return produce(*topic->client, order);
  }));
}

rd_kafka_resp_err_t rd_kafka_producev(rd_kafka_t* client, ...) {
  va_list arguments;
  va_start(arguments, client);
  const Code result = call_for_code(__func__, CallKind::write, client, [&] {
    Order order;
    for (;;) {
      const rd_kafka_vu_t argument = read_argument(&arguments);
      if (argument.vtype == RD_KAFKA_VTYPE_END) return produce(*client, order);
      if (const Code code = take_argument(order, argument); code != kOk) return code;
    }
  });
  va_end(arguments);
  return result;
}

rd_kafka_error_t* rd_kafka_produceva(rd_kafka_t* client, const rd_kafka_vu_t* arguments, size_t count) {
  return call_for_error(__func__, CallKind::write, client, [&]() -> Failure {
    if (client->fatal_error) return client->fatal_error;
    Order order;
    for (const rd_kafka_vu_t& argument : std::span(arguments, count)) {
      if (const Code code = take_argument(order, argument); code != kOk) return {code};
    }
    return {produce(*client, order)};
  });
}

int rd_kafka_produce_batch(rd_kafka_topic_t* topic, int32_t partition, int flags,
                           rd_kafka_message_t* messages, int count) {
  return call_or(0, __func__, CallKind::write, client_of(topic), [&] {
    int accepted = 0;
    bool is_full = false;
    for (rd_kafka_message_t& message : std::span(messages, static_cast<std::size_t>(count))) {
      const int32_t chosen = (flags & RD_KAFKA_MSG_F_PARTITION) != 0 ? message.partition : partition;
      Order order{nullptr,     topic,       chosen,          flags,           message.payload,
                  message.len, message.key, message.key_len, message._private};
      message.err = is_full ? RD_KAFKA_RESP_ERR__QUEUE_FULL : produce(*topic->client, order);
      is_full = message.err == RD_KAFKA_RESP_ERR__QUEUE_FULL;
      accepted += message.err == kOk ? 1 : 0;
    }
    return accepted;
  });
}

rd_kafka_resp_err_t rd_kafka_flush(rd_kafka_t* client, int timeout_ms) {
  return call_for_code(__func__, CallKind::poll, client, [&] {
    if (client->producer == nullptr) return RD_KAFKA_RESP_ERR__NOT_IMPLEMENTED;
    if (client->producer->backlog().messages > 0) note_progress(client->scheduler());
    return flush(*client, client->deadline_after(timeout_ms)) ? kOk : RD_KAFKA_RESP_ERR__TIMED_OUT;
  });
}

rd_kafka_resp_err_t rd_kafka_purge(rd_kafka_t* client, int flags) {
  return call_for_code(__func__, CallKind::other, client, [&] {
    if (client->producer == nullptr) return RD_KAFKA_RESP_ERR__NOT_IMPLEMENTED;
    if ((flags & ~(RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT | RD_KAFKA_PURGE_F_NON_BLOCKING)) != 0)
      return RD_KAFKA_RESP_ERR__INVALID_ARG;
    client->producer->purge((flags & RD_KAFKA_PURGE_F_QUEUE) != 0, (flags & RD_KAFKA_PURGE_F_INFLIGHT) != 0);
    return kOk;
  });
}

// --- transactions ---

rd_kafka_error_t* rd_kafka_init_transactions(rd_kafka_t* client, int timeout_ms) {
  return call_transactions(__func__, CallKind::other, client,
                           [&](Transactions& transactions) { return transactions.init(timeout_ms); });
}

rd_kafka_error_t* rd_kafka_begin_transaction(rd_kafka_t* client) {
  return call_transactions(__func__, CallKind::other, client,
                           [](Transactions& transactions) { return transactions.begin(); });
}

rd_kafka_error_t* rd_kafka_send_offsets_to_transaction(rd_kafka_t* client,
                                                       const rd_kafka_topic_partition_list_t* offsets,
                                                       const rd_kafka_consumer_group_metadata_t* group,
                                                       int timeout_ms) {
  if (offsets == nullptr || group == nullptr) return to_error({RD_KAFKA_RESP_ERR__INVALID_ARG});
  return call_transactions(__func__, CallKind::write, client, [&](Transactions& transactions) {
    return transactions.send_offsets(offsets_in(offsets), *group, timeout_ms);
  });
}

rd_kafka_error_t* rd_kafka_commit_transaction(rd_kafka_t* client, int timeout_ms) {
  return call_transactions(__func__, CallKind::write, client,
                           [&](Transactions& transactions) { return transactions.commit(timeout_ms); });
}

rd_kafka_error_t* rd_kafka_abort_transaction(rd_kafka_t* client, int timeout_ms) {
  return call_transactions(__func__, CallKind::effect, client,
                           [&](Transactions& transactions) { return transactions.abort(timeout_ms); });
}

// --- partitioners ---

// It tries once more if the partition has no leader.
int32_t rd_kafka_msg_partitioner_random(const rd_kafka_topic_t* topic, const void*, size_t, int32_t count,
                                        void*, void*) {
  const auto draw = [&] {
    return static_cast<int32_t>(topic->client->random.below(static_cast<std::uint64_t>(count)));
  };
  const int32_t partition = draw();
  return topic->leader_of(partition) >= 0 ? partition : draw();
}

int32_t rd_kafka_msg_partitioner_consistent(const rd_kafka_topic_t*, const void* key, size_t size,
                                            int32_t count, void*, void*) {
  return partition_of(static_cast<std::uint32_t>(::crc32_z(0, static_cast<const Bytef*>(key), size)), count);
}

int32_t rd_kafka_msg_partitioner_murmur2(const rd_kafka_topic_t*, const void* key, size_t size, int32_t count,
                                         void*, void*) {
  return partition_of(wt::formats::murmur2(key_text(key, size)) & 0x7FFFFFFFU, count);
}

// Like Sarama, it takes the absolute value of the hash as a signed number.
int32_t rd_kafka_msg_partitioner_fnv1a(const rd_kafka_topic_t*, const void* key, size_t size, int32_t count,
                                       void*, void*) {
  std::uint32_t hash = 0x811C9DC5;
  for (const char byte : key_text(key, size)) hash = (hash ^ static_cast<std::uint8_t>(byte)) * 0x01000193;
  return partition_of(hash > 0x7FFFFFFF ? 0 - hash : hash, count);
}

int32_t rd_kafka_msg_partitioner_consistent_random(const rd_kafka_topic_t* topic, const void* key,
                                                   size_t size, int32_t count, void*, void*) {
  const Partitioner chosen =
      size == 0 ? rd_kafka_msg_partitioner_random : rd_kafka_msg_partitioner_consistent;
  return chosen(topic, key, size, count, nullptr, nullptr);
}

int32_t rd_kafka_msg_partitioner_murmur2_random(const rd_kafka_topic_t* topic, const void* key, size_t size,
                                                int32_t count, void*, void*) {
  const Partitioner chosen =
      key == nullptr ? rd_kafka_msg_partitioner_random : rd_kafka_msg_partitioner_murmur2;
  return chosen(topic, key, size, count, nullptr, nullptr);
}

int32_t rd_kafka_msg_partitioner_fnv1a_random(const rd_kafka_topic_t* topic, const void* key, size_t size,
                                              int32_t count, void*, void*) {
  const Partitioner chosen =
      key == nullptr ? rd_kafka_msg_partitioner_random : rd_kafka_msg_partitioner_fnv1a;
  return chosen(topic, key, size, count, nullptr, nullptr);
}

}  // extern "C"
#pragma GCC visibility pop
