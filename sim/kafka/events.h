// The events of Kafka's requests and coordinators. See sim/kernel/observer.h.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

#include "sim/kafka/wire/error_code.h"
#include "sim/kernel/events.h"

namespace wt::broker {
class Partition;
struct PartitionIdentity;
}  // namespace wt::broker
namespace wt::kafka {
class TransactionShard;
enum class GroupKind : std::uint8_t;
struct Confirmation;
struct Reply;
struct RequestContext;
struct TransactionEntry;
}  // namespace wt::kafka

namespace wt::events {

// --- requests ---

// A request passes the next five events in their order, as far as it comes. No rule has seen it yet.
struct KafkaArrival {
  const kafka::RequestContext& request;
};

// Its handler is about to run. A rule may have taken some of its partitions away.
struct KafkaRequest {
  const kafka::RequestContext& request;
};

struct KafkaHandled {
  const kafka::RequestContext& request;
  const kafka::Reply& reply;
};

// The broker has a response, with the errors that a rule has put in the handler's place. A rule may still
// lose or change it.
struct KafkaResult {
  const kafka::RequestContext& request;
  const kafka::Reply& reply;
};

// The response leaves over an open connection, as the rules have left it.
struct KafkaResponse {
  const kafka::RequestContext& request;
  const kafka::Reply& reply;
};

// A Produce on the fast path has this event instead of those five. See Observer::needs_every_request().
struct FastProduce {
  std::uint64_t connection = 0;
};

// The broker closes the connection for this request.
struct UnsupportedVersion {
  std::int16_t api_key = 0;
  std::int16_t api_version = 0;
};

// A batch with acks=0 is stored.
struct OneWayWrite {
  std::string_view client;
  std::string_view topic;
  std::int32_t partition = 0;
  std::int64_t offset = 0;
  std::int64_t records = 0;
};

// --- consumers ---

// The response to a consumer's Fetch covers the offsets in [offset, end) of one partition.
struct FetchedRange {
  std::string_view client;
  std::uint64_t connection = 0;
  bool is_read_committed = false;
  std::string_view topic;
  std::int32_t partition = 0;
  std::int64_t offset = 0;
  std::int64_t end = 0;
  bool is_out_of_range = false;
  bool is_in_response = true;  // A fetch session leaves out the partitions without news.
  const broker::Partition* log = nullptr;
};

// An OffsetFetch returns this committed offset, or -1.
struct OffsetLookup {
  std::string_view client;
  std::string_view group;
  std::string_view topic;
  std::int32_t partition = 0;
  std::int64_t offset = 0;
};

// A coordinator is about to delete a committed offset, because its retention is over.
struct OffsetExpiry {
  std::string_view group;
  std::string_view topic;
  std::int32_t partition = 0;
  std::int64_t offset = 0;
};

// It is also reported while a new coordinator replays the group.
struct GroupChange {
  enum class Kind : std::uint8_t {
    joined,      // The consumer protocol has `reconciled` instead.
    reconciled,  // The member has a new epoch or assignment.
    left,        // A classic member that has timed out is reported with this too.
    timed_out,
    replaced,  // `member` is the successor of a static member.
    // Only a classic group has the next three states, and only the others have `new_epoch`.
    rebalancing,
    stable,
    empty,
    new_epoch,
  };
  Kind kind = Kind::joined;
  kafka::GroupKind group_kind{};
  std::string_view group;
  std::string_view member{};
  std::int32_t epoch = 0;  // the generation, or the epoch of the member or else of the group
};

// A response tells a consumer which partitions it has.
struct Assignment {
  std::string_view client;
  std::uint64_t connection = 0;
  std::string_view group;
  std::string_view member;
  std::span<const std::uint64_t> partitions{};  // by subject_key()
};

// A share group has tried to copy these records to its dead letter topic.
struct DeadLetters {
  std::string_view group;
  const broker::PartitionIdentity& source;
  std::int64_t offset = 0;
  std::int64_t records = 0;
  std::string_view topic;
  kafka::ErrorCode error = kafka::ErrorCode::kNone;

  bool is_in_doubt() const {
    return error == kafka::ErrorCode::kRequestTimedOut ||
           error == kafka::ErrorCode::kNotEnoughReplicasAfterAppend;
  }
};

// --- transactions ---

struct TransactionWrite {
  const kafka::TransactionShard& shard;
  std::string_view transactional_id;
};

struct TransactionConfirmed {
  const kafka::TransactionShard& shard;
  const kafka::Confirmation& confirmation;
};

// A coordinator has applied a record of its log, which is no news while that log is being loaded.
struct TransactionChange {
  const kafka::TransactionShard& shard;
  std::string_view transactional_id;
  const kafka::TransactionEntry& entry;
};

// A coordinator is about to write a higher epoch that the producer has not asked for.
struct ProducerFence {
  enum class Cause : std::uint8_t { newer_instance, command, timeout };
  Cause cause = Cause::newer_instance;
  std::string_view transactional_id;
  std::int16_t epoch = 0;  // the last one that becomes invalid
};

// A handler has refused a request for its producer epoch.
struct StaleProducer {
  const kafka::RequestContext& request;
  std::string_view transactional_id;
  std::int16_t epoch = 0;
  kafka::ErrorCode error = kafka::ErrorCode::kNone;
};

}  // namespace wt::events
