#include "harness/frozen/rdkafka/message.h"

#include <cstdlib>
#include <cstring>

#include "harness/frozen/rdkafka/scheduler.h"

namespace wt::rdkafka {
namespace {

const Message& message_of(const rd_kafka_message_t* message) {
  return *static_cast<const Message*>(message);
}

Code show_value(const rd_kafka_headers_s::Header& header, const void** value, size_t* size) {
  *value = header.value ? header.value->c_str() : nullptr;
  *size = header.value ? header.value->size() : 0;
  return kOk;
}

std::string text_of_size(const void* bytes, ssize_t size) {
  const char* const text = static_cast<const char*>(bytes);
  return size < 0 ? std::string(text) : std::string(text, static_cast<std::size_t>(size));
}

std::size_t varint_bytes(std::size_t value) {
  std::size_t bytes = 1;
  for (value *= 2; value >= 0x80; value >>= 7) ++bytes;
  return bytes;
}

}  // namespace

Message::Message(std::shared_ptr<Topic> of_topic, std::int32_t in_partition)
    : rd_kafka_message_t{}, topic(std::move(of_topic)) {
  rkt = topic.get();
  partition = in_partition;
  offset = RD_KAFKA_OFFSET_INVALID;
}

Message::~Message() {
  if (frees_payload) std::free(payload);
  if (backlog == nullptr) return;
  --backlog->messages;
  backlog->bytes -= static_cast<std::int64_t>(len);
}

void Message::copy_key(const void* bytes, std::size_t size) {
  if (size > 0) key_copy.assign(static_cast<const char*>(bytes), size);
  key = key_copy.data();
  key_len = size;
}

void Message::copy_value(const void* bytes, std::size_t size) {
  if (size > 0) value_copy.assign(static_cast<const char*>(bytes), size);
  payload = value_copy.data();
  len = size;
}

std::size_t Message::max_wire_bytes() const {
  constexpr std::size_t kMaxRecordOverhead_bytes = 36;
  std::size_t bytes = kMaxRecordOverhead_bytes + key_len + len;
  if (headers == nullptr) return bytes;
  for (const auto& [name, value] : headers->all) {
    const std::size_t value_bytes = value ? value->size() : 0;
    bytes += varint_bytes(name.size()) + name.size() + varint_bytes(value_bytes) + value_bytes;
  }
  return bytes;
}

}  // namespace wt::rdkafka

using namespace wt::rdkafka;

#pragma GCC visibility push(default)
extern "C" {

void rd_kafka_message_destroy(rd_kafka_message_t* message) {
  delete static_cast<Message*>(message);
}

// A consumer's error has its text in place of a value.
const char* rd_kafka_message_errstr(const rd_kafka_message_t* message) {
  if (message->err == kOk) return nullptr;
  const bool has_text = message->payload != nullptr && message_of(message).backlog == nullptr;
  return has_text ? static_cast<const char*>(message->payload) : rd_kafka_err2str(message->err);
}

int64_t rd_kafka_message_timestamp(const rd_kafka_message_t* message, rd_kafka_timestamp_type_t* type) {
  const bool has_one = message->err == kOk;
  if (type != nullptr)
    *type = has_one ? message_of(message).timestamp_type : RD_KAFKA_TIMESTAMP_NOT_AVAILABLE;
  return has_one ? message_of(message).timestamp_ms : -1;
}

int64_t rd_kafka_message_latency(const rd_kafka_message_t* message) {
  const Scheduler* const scheduler = Scheduler::existing();
  if (message_of(message).enqueued_ns < 0 || scheduler == nullptr) return -1;
  return (scheduler->now() - message_of(message).enqueued_ns) / wt::kMicrosecond_ns;
}

int32_t rd_kafka_message_broker_id(const rd_kafka_message_t* message) {
  return message_of(message).broker;
}

// Later headers declare it.
int32_t rd_kafka_message_leader_epoch(const rd_kafka_message_t* message) {
  return message_of(message).leader_epoch;
}

rd_kafka_msg_status_t rd_kafka_message_status(const rd_kafka_message_t* message) {
  return message_of(message).status;
}

rd_kafka_resp_err_t rd_kafka_message_headers(const rd_kafka_message_t* message,
                                             rd_kafka_headers_t** headers) {
  if (message_of(message).headers == nullptr) return RD_KAFKA_RESP_ERR__NOENT;
  *headers = message_of(message).headers.get();
  return kOk;
}

rd_kafka_resp_err_t rd_kafka_message_detach_headers(rd_kafka_message_t* message,
                                                    rd_kafka_headers_t** headers) {
  if (message_of(message).headers == nullptr) return RD_KAFKA_RESP_ERR__NOENT;
  *headers = hand_over(std::move(static_cast<Message*>(message)->headers));
  return kOk;
}

void rd_kafka_message_set_headers(rd_kafka_message_t* message, rd_kafka_headers_t* headers) {
  static_cast<Message*>(message)->headers = take_over(headers);
}

// --- headers ---

rd_kafka_headers_t* rd_kafka_headers_new(size_t /*expected_count*/) {
  return hand_over(std::make_unique<rd_kafka_headers_s>());
}

void rd_kafka_headers_destroy(rd_kafka_headers_t* headers) {
  delete headers;
}

rd_kafka_headers_t* rd_kafka_headers_copy(const rd_kafka_headers_t* headers) {
  return hand_over(std::make_unique<rd_kafka_headers_s>(*headers));
}

size_t rd_kafka_header_cnt(const rd_kafka_headers_t* headers) {
  return headers->all.size();
}

rd_kafka_resp_err_t rd_kafka_header_add(rd_kafka_headers_t* headers, const char* name, ssize_t name_size,
                                        const void* value, ssize_t value_size) {
  headers->all.push_back({text_of_size(name, name_size), {}});
  if (value != nullptr) headers->all.back().value = text_of_size(value, value_size);
  return kOk;
}

rd_kafka_resp_err_t rd_kafka_header_remove(rd_kafka_headers_t* headers, const char* name) {
  const auto has_name = [wanted = std::string(name)](const auto& header) { return header.name == wanted; };
  return std::erase_if(headers->all, has_name) > 0 ? kOk : RD_KAFKA_RESP_ERR__NOENT;
}

rd_kafka_resp_err_t rd_kafka_header_get_last(const rd_kafka_headers_t* headers, const char* name,
                                             const void** value, size_t* size) {
  for (auto header = headers->all.rbegin(); header != headers->all.rend(); ++header) {
    if (header->name == name) return show_value(*header, value, size);
  }
  return RD_KAFKA_RESP_ERR__NOENT;
}

rd_kafka_resp_err_t rd_kafka_header_get(const rd_kafka_headers_t* headers, size_t index, const char* name,
                                        const void** value, size_t* size) {
  for (const rd_kafka_headers_s::Header& header : headers->all) {
    if (header.name == name && index-- == 0) return show_value(header, value, size);
  }
  return RD_KAFKA_RESP_ERR__NOENT;
}

rd_kafka_resp_err_t rd_kafka_header_get_all(const rd_kafka_headers_t* headers, size_t index,
                                            const char** name, const void** value, size_t* size) {
  if (index >= headers->all.size()) return RD_KAFKA_RESP_ERR__NOENT;
  *name = headers->all[index].name.c_str();
  return show_value(headers->all[index], value, size);
}

}  // extern "C"
#pragma GCC visibility pop
