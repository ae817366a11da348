// Messages and their headers, for producers and consumers.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>

#include "harness/frozen/rdkafka/topic.h"

struct rd_kafka_headers_s final : wt::rdkafka::Owned {
  struct Header {
    std::string name;
    std::optional<std::string> value;
  };
  std::deque<Header> all;  // Adding one must not move the others, to which the user has pointers.
};

namespace wt::rdkafka {

struct Cursor;

// It counts a producer's messages from their acceptance until their delivery report is served.
struct Backlog {
  std::int64_t messages = 0;
  std::int64_t bytes = 0;
};

struct Message final : Owned, rd_kafka_message_t {
  Message(std::shared_ptr<Topic> of_topic, std::int32_t in_partition);
  Message(const Message&) = delete;
  ~Message() override;

  void copy_key(const void* bytes, std::size_t size);
  void copy_value(const void* bytes, std::size_t size);
  // Returns the most that the record can take in a batch.
  std::size_t max_wire_bytes() const;

  std::shared_ptr<Topic> topic;
  std::string key_copy;
  std::string value_copy;
  bool frees_payload = false;
  std::unique_ptr<rd_kafka_headers_s> headers;
  std::int64_t timestamp_ms = -1;
  rd_kafka_timestamp_type_t timestamp_type = RD_KAFKA_TIMESTAMP_NOT_AVAILABLE;
  rd_kafka_msg_status_t status = RD_KAFKA_MSG_STATUS_NOT_PERSISTED;
  std::int32_t broker = -1;
  std::int32_t leader_epoch = -1;

  // These are set when the user takes a fetched message. The cursor lives only as long as the client.
  std::shared_ptr<void> taken_from;
  const Cursor* cursor = nullptr;
  std::uint64_t cursor_version = 0;

  // Only a producer's messages have the rest.
  std::shared_ptr<Backlog> backlog;
  std::uint64_t number = 0;  // It gives the order of production.
  TimeNs enqueued_ns = -1;
  TimeNs deadline_ns = kNever_ns;
  TimeNs retry_at_ns = 0;
  std::int32_t retries = 0;
  std::int32_t sequence = -1;  // It is set when the message is first sent in an epoch.
  std::size_t batch_size =
      0;  // The first message of an idempotent batch has it, because a retry must be equal.
};
using Messages = std::deque<std::unique_ptr<Message>>;

}  // namespace wt::rdkafka
