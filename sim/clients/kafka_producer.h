// A Kafka producer inside the simulation: plain, idempotent or transactional.
//
// One batch is on its way at a time. What it makes of an error is what the Java client makes of it
// (docs/replay/scenarios.md): it retries until its delivery time-out, takes a new epoch for a lost sequence,
// must abort a transaction that cannot be whole any more, and is of no use once it was fenced.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/clients/kafka_client.h"
#include "sim/clients/record_headers.h"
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
};

// One batch.
struct Outgoing {
  std::string topic;
  std::int32_t partition = 0;
  std::optional<std::string> key;
  std::vector<std::string> values;
  RecordHeaders headers{};  // Each record gets all of them.
};

struct Sent {
  Result result;
  std::int64_t base_offset = -1;  // also -1 when the broker knew the batch and not its offset any more
  std::int64_t entry = -1;        // the same for Pulsar's clients, which know no offsets
};

class KafkaProducer {
 public:
  KafkaProducer(Process& process, const Surroundings& surroundings, const ProducerOptions& options);

  // Gets a producer id. A transactional producer must do it once before anything else: whoever had its
  // transactional id before is fenced, and what it left open is aborted.
  Task<Result> initialise();
  Task<Sent> send(const Outgoing& batch);

  Result begin_transaction();
  Task<Result> end_transaction(bool commit);
  // Commits an offset of a group as part of the transaction.
  Task<Result> send_offset(const std::string& group, const std::string& topic, std::int32_t partition,
                           std::int64_t offset);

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
  kafka::ProduceRequest request_of(const Outgoing& batch);
  Task<Attempt> try_to_send(const Outgoing& batch, const kafka::ProduceRequest& request);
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
