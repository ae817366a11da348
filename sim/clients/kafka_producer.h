// A Kafka producer inside the simulation: plain, idempotent or transactional.
//
// The batches of one send are in flight together. What it makes of an error is what the Java client makes of
// it (docs/replay/scenarios.md): it retries until its delivery time-out, takes a new epoch for a lost
// sequence, must abort a transaction that cannot be whole any more, and is of no use once it was fenced.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/clients/kafka_client.h"
#include "sim/clients/record_headers.h"
#include "sim/formats/compression/compression.h"
#include "sim/kafka/wire/messages/produce.h"

namespace wt::clients {

struct ProducerOptions {
  std::string client_id;
  bool idempotent = true;
  std::int16_t acks = -1;
  std::string transactional_id;  // empty: no transactions
  std::int32_t transaction_timeout_ms = 60'000;
  DurationNs request_timeout_ns = kDefaultRequestTimeout_ns;
  DurationNs delivery_timeout_ns = 2 * kMinute_ns;
  formats::Codec compression = formats::Codec::kNone;
};

// One batch.
struct Outgoing {
  std::string topic;
  std::int32_t partition = 0;
  std::optional<std::string> key;
  std::vector<std::string> values;
  RecordHeaders headers{};                     // Each record gets all of them.
  std::optional<std::int64_t> timestamp_ms{};  // The first record's. Each further one is a millisecond later.
  bool has_tombstones = false;                 // An empty value is sent as null.
  std::uint32_t send = 0;                      // The Write::send of the first record, or 0 without a history.

  bool is_null(std::size_t index) const { return has_tombstones && values[index].empty(); }
  std::int64_t timestamp_of(std::size_t index, std::int64_t default_ms) const {
    return timestamp_ms ? *timestamp_ms + static_cast<std::int64_t>(index) : default_ms;
  }
};

struct Sent {
  Result result;
  std::int64_t base_offset = -1;  // also -1 when the broker knew the batch and not its offset any more
  std::int64_t entry = -1;        // the same for Pulsar's clients, which know no offsets
  std::int64_t built_ms = -1;     // The clock when the batch was built.
  std::optional<std::int64_t> schema_version{};
};

// An offset for a transaction. With a member id, the group refuses it once that member has been replaced.
struct GroupOffset {
  std::string group;
  std::string topic;
  std::int32_t partition = 0;
  std::int64_t offset = 0;
  std::int32_t leader_epoch = -1;
  std::string member_id{};
  std::int32_t generation = -1;
};

class KafkaProducer {
 public:
  KafkaProducer(Process& process, const Surroundings& surroundings, const ProducerOptions& options);

  // Gets a producer id. A transactional producer must do it once before anything else: whoever had its
  // transactional id before is fenced, and what it left open is aborted.
  Task<Result> initialise();
  // The batches must have one partition. The result has an item for each.
  Task<std::vector<Sent>> send(const std::vector<Outgoing>& batches);

  Result begin_transaction();
  Task<Result> end_transaction(bool commit);
  // Commits an offset of a group as part of the transaction.
  Task<Result> send_offset(const GroupOffset& offset);
  // The open transaction can only be aborted from now on.
  void spoil(kafka::ErrorCode error) {
    if (state_ == State::open) doom(error);
  }
  bool can_add_to_transaction() const noexcept { return state_ == State::open; }

  bool transactional() const noexcept { return !options_.transactional_id.empty(); }
  std::int64_t producer_id() const noexcept { return identity_.id; }
  std::int16_t epoch() const noexcept { return identity_.epoch; }
  bool uses_version_2() const noexcept { return raising_.value_or(false); }
  // No other call will succeed any more …
  bool useless() const noexcept { return state_ == State::useless; }
  // … and why, or why the transaction can only be aborted.
  kafka::ErrorCode failure() const noexcept { return failure_; }

 private:
  enum class State : std::uint8_t {
    ready,
    open,     // a transaction is
    doomed,   // … and can only be aborted
    useless,  // fenced, or refused for good
  };
  using Place = std::pair<std::string, std::int32_t>;
  struct Identity {
    std::int64_t id = -1;
    std::int16_t epoch = -1;
  };
  struct Attempt {
    bool answered = false;
    kafka::ErrorCode error = kafka::ErrorCode::kNone;
    std::int64_t base_offset = -1;
  };

  Result refused() const { return {failure_, false}; }
  // Nothing will succeed any more. `unknown`: what failed may have been carried out all the same.
  Result fail(kafka::ErrorCode error, bool unknown = false);
  // The transaction can only be aborted.
  void doom(kafka::ErrorCode error);
  Task<Result> prepare(const Place& place);
  Task<Result> add_partition(const Place& place);
  Task<Result> learn_version();
  kafka::ProduceRequest request_of(const Outgoing& batch, std::int32_t sequence);
  Task<std::vector<Attempt>> try_to_send(const Place& place, const std::vector<const void*>& requests,
                                         const std::vector<std::uint32_t>& sends);
  // Returns whether the batch is stored. Only the first of those in flight can be refused for good.
  static bool take_attempt(const Attempt& attempt, bool is_first, Sent& sent);
  void lose_sequence(kafka::ErrorCode error);

  KafkaClient client_;
  ProducerOptions options_;
  State state_ = State::ready;
  kafka::ErrorCode failure_ = kafka::ErrorCode::kNone;  // why it is doomed or useless
  Identity identity_;
  std::map<Place, std::int32_t> sequences_;  // of the next batch
  std::set<Place> in_transaction_;           // partitions, and groups with the partition -1
  // Version 2 of transactions: a produce adds its partition, and each end raises the epoch.
  std::optional<bool> raising_;
  bool needs_epoch_ = false;  // after the abort, because a sequence was lost
};

}  // namespace wt::clients
