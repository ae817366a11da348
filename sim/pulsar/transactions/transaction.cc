#include "sim/pulsar/transactions/transaction.h"

#include <utility>

#include "sim/formats/schema/protobuf.h"

namespace wt::pulsar {
namespace {

// The record of a transaction must fit one batch of the log.
constexpr std::size_t kMostNames_bytes = 512 << 10;
constexpr std::size_t kNameOverhead_bytes = 16;

struct TransactionRecord {
  TxnStatus status = TxnStatus::open;
  std::string owner;
  std::int64_t start_ms = 0;
  std::int64_t timeout_ms = 0;
  std::vector<std::string> partitions;
  std::vector<TxnSubscription> subscriptions;
  WT_HAS_TABLE;
};
// clang-format off
WT_STRUCT(TransactionRecord,
    WT_FIELD(status).required(1),
    WT_FIELD(owner).maybe(2),
    WT_FIELD(start_ms).maybe(3),
    WT_FIELD(timeout_ms).maybe(4),
    WT_FIELD(partitions).maybe(5),
    WT_FIELD(subscriptions).maybe(6));
// clang-format on

TxnPlan refused_plan(ServerError error, std::string message) {
  TxnPlan plan;
  plan.refusal = Refusal{error, std::move(message)};
  return plan;
}

std::size_t size_of_names(const Transaction& transaction) {
  std::size_t size_bytes = 0;
  for (const Participant& one : transaction.participants)
    size_bytes += kNameOverhead_bytes + one.topic.size() + (one.subscription ? one.subscription->size() : 0);
  return size_bytes;
}

}  // namespace

std::string_view name_of(TxnStatus status) {
  constexpr std::string_view kNames[] = {"OPEN", "COMMITTING", "ABORTING", "COMMITTED", "ABORTED"};
  return kNames[static_cast<std::size_t>(status)];
}

Slice Transaction::encode() const {
  TransactionRecord record;
  record.status = status;
  record.owner = owner;
  record.start_ms = start_ms;
  record.timeout_ms = timeout_ms;
  for (const Participant& one : participants) {
    if (!one.subscription) {
      record.partitions.push_back(one.topic);
      continue;
    }
    TxnSubscription& named = record.subscriptions.emplace_back();
    named.topic = one.topic;
    named.subscription = *one.subscription;
  }
  return protobuf::encode(record);
}

std::optional<Transaction> Transaction::decode(const Slice& bytes) {
  const auto record = protobuf::decode<TransactionRecord>(bytes);
  if (!record.ok() || record->status < TxnStatus::open || record->status > TxnStatus::aborting)
    return std::nullopt;
  Transaction read{record->status, record->owner, record->start_ms, record->timeout_ms, {}};
  for (const std::string& topic : record->partitions) read.participants.insert({topic, std::nullopt});
  for (const TxnSubscription& one : record->subscriptions)
    read.participants.insert({one.topic, one.subscription});
  return read;
}

TxnPlan plan_change(const TxnId& id, const Transaction* now, const TxnChange& change) {
  if (now == nullptr)
    return refused_plan(ServerError::transaction_not_found,
                        "The transaction with this txdID `" + id.text() + "`not found ");
  if (change.role && *change.role != now->owner) {
    return refused_plan(ServerError::transaction_not_found, "Client (" + *change.role +
                                                                ") is neither the owner of the transaction " +
                                                                id.text() + " nor a super user");
  }
  Transaction next = *now;
  next.status = TxnStatus::open;
  if (change.end)
    next.status = *change.end == TxnAction::commit ? TxnStatus::committing : TxnStatus::aborting;
  if (now->status != TxnStatus::open && now->status != next.status) {
    return refused_plan(ServerError::invalid_transaction_status,
                        "Expect Txn `" + id.text() + "` to be in " + std::string(name_of(next.status)) +
                            " status but it is in " + std::string(name_of(now->status)) + " status");
  }
  next.participants.insert(change.added.begin(), change.added.end());
  if (size_of_names(next) > kMostNames_bytes)
    return refused_plan(ServerError::not_allowed,
                        "The transaction has too many partitions and subscriptions");
  TxnPlan plan;
  if (next != *now) plan.next = std::move(next);
  return plan;
}

}  // namespace wt::pulsar
