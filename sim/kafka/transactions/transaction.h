// One transactional id as its coordinator has it, and what requests make of it.
//
// Pure functions: a plan looks at what is known and at what is asked, and says a code or the record that has
// to be written first. The order of the lines in a plan is the order of a broker's checks: with two things
// wrong it decides the code. Nothing changes before the record is durable.
//
// Two versions of transactions live side by side, chosen by each client for each transaction. In the older
// one a producer keeps its epoch from one transaction to the next; from version 2 on every end raises it, and
// so a late request cannot be taken for one of the next transaction.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "sim/kafka/profiles/release_profile.h"
#include "sim/kafka/wire/error_code.h"

namespace wt::kafka {

// With the numbers that the log has for them.
enum class TransactionState : std::int8_t {
  empty = 0,
  ongoing = 1,
  prepare_commit = 2,  // decided: markers are on their way
  prepare_abort = 3,
  complete_commit = 4,
  complete_abort = 5,
  dead = 6,                 // never written
  prepare_epoch_fence = 7,  // never written
};
// As Kafka's tools say it: "PrepareCommit".
std::string_view state_name(TransactionState state);
bool is_state_name(std::string_view name);
constexpr bool is_preparing(TransactionState state) noexcept {
  return state == TransactionState::prepare_commit || state == TransactionState::prepare_abort;
}

struct TransactionPartition {
  std::string topic;
  std::int32_t number = -1;
  auto operator<=>(const TransactionPartition&) const = default;
};

// A producer id at an epoch; -1: none.
struct ProducerIdentity {
  std::int64_t id = -1;
  std::int16_t epoch = -1;
  friend bool operator==(const ProducerIdentity&, const ProducerIdentity&) = default;
};

constexpr std::int16_t kMaxProducerEpoch = std::numeric_limits<std::int16_t>::max();
// The last epoch is kept for the coordinator, which must always be able to fence.
constexpr bool is_exhausted(std::int16_t epoch) noexcept {
  return epoch >= kMaxProducerEpoch - 1;
}
// Of transactions of this version.
constexpr bool end_raises_epoch(std::int16_t version) noexcept {
  return version >= 2;
}

// What the log says of one transactional id.
struct Transaction {
  ProducerIdentity producer;
  std::int64_t previous_producer_id = -1;
  std::int64_t next_producer_id = -1;     // takes over when the transaction is complete
  std::int16_t last_producer_epoch = -1;  // before the last raise; not in the log
  std::int32_t timeout_ms = 0;
  TransactionState state = TransactionState::empty;
  std::set<TransactionPartition> partitions;
  std::int64_t start_ms = -1;
  std::int64_t update_ms = -1;
  std::int16_t client_version = 0;  // the transaction's
  friend bool operator==(const Transaction&, const Transaction&) = default;
};

// … and what the coordinator knows besides.
struct TransactionEntry {
  Transaction now;
  bool pending = false;       // a record of it is being written
  bool fence_failed = false;  // its epoch was raised here, which could not be written
  bool blocked = false;       // It stays pending, because the log's format cannot hold its record.
};

struct TransactionPlan {
  ErrorCode code = ErrorCode::kNone;  // the answer; when there is a record, once that is durable
  std::string_view check;             // that decided
  std::optional<Transaction> next;    // the record
  ProducerIdentity producer;          // for the answer
  bool needs_producer_id = false;     // plan again with a new one
};

// What a plan depends on besides the transaction and the request.
struct PlanContext {
  std::int64_t now_ms = 0;
  std::int16_t cluster_version = 0;  // of transactions that the coordinator ends by itself
  std::int16_t first_epoch = 0;      // of a new producer
  Switches switches;
  std::optional<std::int64_t> new_producer_id;
};

// --- requests; the entry is null for an id that nobody has used ---

struct InitRequest {
  std::int32_t timeout_ms = 0;
  std::optional<ProducerIdentity> expected;  // of a producer that goes on after an error
};
TransactionPlan plan_init(const TransactionEntry* entry, const InitRequest& request,
                          const PlanContext& context);

struct AddRequest {
  ProducerIdentity producer;
  std::set<TransactionPartition> partitions;
  std::int16_t client_version = 0;
};
TransactionPlan plan_add(const TransactionEntry* entry, const AddRequest& request,
                         const PlanContext& context);
// Whether partitions of this producer's transaction may be looked up: those in it are those of `now`.
TransactionPlan plan_verify(const TransactionEntry* entry, const ProducerIdentity& producer);

struct EndRequest {
  ProducerIdentity producer;
  bool commit = false;
  std::int16_t client_version = 0;
};
TransactionPlan plan_end(const TransactionEntry* entry, const EndRequest& request,
                         const PlanContext& context);

// --- what the coordinator does by itself ---

// Aborts an open transaction and fences its producer. Nothing happens to one that is being changed.
TransactionPlan plan_fence(const TransactionEntry& entry, const PlanContext& context);
// All markers of a transaction in a preparing state are written.
Transaction plan_complete(const Transaction& now, std::int64_t now_ms);
bool is_timed_out(const Transaction& transaction, std::int64_t now_ms);
// Nothing is open, and nothing has happened for that long.
bool is_forgotten(const Transaction& transaction, std::int64_t now_ms, std::int64_t expiration_ms);

// For plans: the answer without a record, and the request for a producer id.
TransactionPlan refuse_plan(ErrorCode code, std::string_view check);
TransactionPlan plan_with_new_producer_id();

}  // namespace wt::kafka
