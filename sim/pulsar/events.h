// The events of Pulsar's connections, topics and subscriptions. See sim/kernel/observer.h.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/broker/events.h"
#include "sim/formats/slice.h"

namespace wt::formats {
struct PulsarView;
}
namespace wt::pulsar {
class Subscription;
enum class TxnStatus : std::int32_t;
struct CommandSubject;
struct Frame;
struct TxnId;
}  // namespace wt::pulsar

namespace wt::events {

// --- commands ---

// A command has arrived, and no rule has seen it yet. Its subject is costly to find.
struct PulsarArrival {
  const pulsar::CommandSubject& subject;
  const pulsar::Frame& frame;
};

// The same, but only for real clients, and without the frequent SEND, ACK and FLOW.
struct PulsarSetup {
  const pulsar::CommandSubject& subject;
  const pulsar::Frame& frame;
};

// A command is about to be handled.
struct PulsarRequest {
  std::uint64_t connection = 0;
  const pulsar::Frame& frame;
};

// The broker has made a frame, which a rule may still lose or change.
struct PulsarResult {
  std::uint64_t connection = 0;
  const Slice& head;  // its sizes and its command
};

// One whole frame leaves the broker, as a response or unasked.
struct PulsarResponse {
  std::int32_t broker = -1;
  std::uint64_t connection = 0;
  const SliceList& frame;
};

// --- producers ---

struct PulsarFence {
  enum class Cause : std::uint8_t {
    evicted,
    evicted_by_zombie,  // The successor is refused for its own old epoch, so this producer will return.
    old_epoch,
    refused_waiter,  // It was waiting for exclusive access, and has never had the topic.
  };
  Cause cause = Cause::evicted;
  const broker::Partition& leader;
  std::string_view producer;
  std::string_view successor;  // It is empty if the producer has come back with an old topic epoch.
  std::optional<std::uint64_t> producer_epoch;  // the topic epoch in which it had the topic
  std::optional<std::uint64_t> topic_epoch;
};

// A Pulsar producer writes what Kafka's consumers cannot read, or where only Kafka's producers should.
struct FormatConflict {
  enum class Kind : std::uint8_t { kafka_format, undecodable, chunked };
  Kind kind = Kind::kafka_format;
  const broker::Partition& leader;
};

// A message is stored without deduplication, and its producer may have missed an earlier receipt or may miss
// this one.
struct DoubtfulPublish {
  const broker::Partition& leader;
  std::string_view producer;
  std::uint64_t sequence_id = 0;
  std::int64_t ordinal = 0;
  const formats::Entry& entry;
};

// Deduplication drops a message.
struct DeduplicatedPublish {
  const broker::Partition& leader;
  std::string_view producer;
  std::uint64_t sequence_id = 0;
  std::int64_t stored_sequence_id = 0;
  bool has_reconnected = false;
};

// A non-persistent topic has taken entries.
struct UnkeptPublish {
  std::string_view topic;
  std::size_t entries = 0;
  std::size_t subscriptions = 0;
};

// --- consumers ---

// A client has listed the topics of a namespace.
struct TopicListing {
  std::string_view name_space;
  std::string_view pattern;  // It is empty if the client applies it itself.
  std::size_t topics = 0;
};

// A consumer is about to create the subscription.
struct SubscriptionStart {
  const broker::Partition& leader;
  std::string_view subscription;
  std::int64_t ordinal = 0;
  std::int64_t earliest_ordinal = 0;
};

// The subscription is about to be reset, or to be created by an administrator.
struct SubscriptionSeek {
  const broker::Partition& leader;
  std::string_view subscription;
  std::int64_t ordinal = 0;
};

struct Unsubscription {
  const broker::Partition& leader;
  std::string_view subscription;
  std::int64_t backlog = 0;
};

// A backlog quota has evicted entries.
struct BacklogEviction {
  const broker::Partition& leader;
  std::string_view subscription;
  std::int64_t entries = 0;
  std::int64_t limit_bytes = -1;  // It is -1 if the limit on the age was exceeded instead.
  std::int64_t limit_s = 0;
};

// Something other than an acknowledgement is about to change where a subscription goes on, or where it would
// go on after a crash.
struct CursorMove {
  enum class Cause : std::uint8_t {
    seek,  // of one of its consumers
    admin_reset,
    admin_skip,
    admin_expiry,
    time_to_live,
    trim,        // The start of the log has passed it.
    inactivity,  // The subscription itself expires, so `to` means nothing.
    // The entry `to`, or all up to it, is acknowledged, and that waits for the cursor's next_write().
    unstored_ack,
    unstored_cumulative_ack,
    stored,  // The writes up to the number `to` are durable.
    closed,  // The owner has given up the topic, and begins no further write. `to` means nothing.
  };
  const broker::Partition& leader;
  const pulsar::Subscription& subscription;
  Cause cause = Cause::seek;
  std::int64_t to = 0;  // an ordinal

  bool is_about_storing() const noexcept {
    return cause == Cause::unstored_ack || cause == Cause::unstored_cumulative_ack ||
           cause == Cause::stored || cause == Cause::closed;
  }
};

// A consumer attaches with a schema that decodes a structure.
struct ConsumerSchema {
  const broker::Partition& leader;
  std::string_view subscription;
  std::string_view consumer;
  std::string_view type;  // "AVRO"
};

// A consumer has closed or lost its connection, and is about to be detached.
struct ConsumerDeparture {
  const broker::Partition& leader;
  std::string_view subscription;
  std::uint64_t consumer_key = 0;
};

// An entry of a persistent topic leaves for a consumer.
struct Dispatch {
  const broker::Partition& leader;
  const pulsar::Subscription& subscription;
  std::int64_t ordinal = 0;
  std::uint32_t redeliveries = 0;
  std::uint64_t consumer_key = 0;
  std::string_view consumer;
  const formats::PulsarView& view;
  std::int32_t messages = 0;     // Those of the batch that are acknowledged already do not count.
  std::uint64_t connection = 0;  // Its client may have left, while its last commands are still being handled.
  std::uint64_t consumer_id = 0;
  bool is_held = false;  // It waits behind a response on which a rule acts, and leaves with a PulsarResponse.
};

// --- transactions, compaction and schemas ---

struct PulsarTransactionChange {
  enum class Kind : std::uint8_t {
    new_status,
    loaded_decision,  // A new coordinator has found it in the log, and its writer may not have seen it there.
    timed_out,
    stray,  // Its coordinator does not know it, so a topic aborts its part.
  };
  Kind kind = Kind::new_status;
  const pulsar::TxnId& id;
  pulsar::TxnStatus status{};
};

// A topic has a new compacted copy, or cannot read the one that it has.
struct PulsarCompaction {
  ProcessId server = 0;
  std::string_view topic;
  std::int64_t end_ordinal = 0;
  bool is_unreadable = false;
};

struct PulsarSchemaChange {
  enum class Kind : std::uint8_t {
    registered,
    rejected_of_producer,
    rejected_of_consumer,
    rejected_upload,
    deleted,
    deleted_by_force,
  };
  Kind kind = Kind::registered;
  ProcessId server = 0;
  std::string_view topic;
  std::int64_t version = 0;
  std::string_view type{};
  std::string_view reason{};
};

}  // namespace wt::events
