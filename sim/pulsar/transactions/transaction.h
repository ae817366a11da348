// A Pulsar transaction as its coordinator knows it, and the rules by which it changes. There is no I/O here.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/broker/transactions.h"
#include "sim/pulsar/wire/commands_transaction.h"

namespace wt::pulsar {

enum class TxnStatus : std::int32_t { open, committing, aborting, committed, aborted };
// Returns the name that Pulsar's tools print, such as "OPEN".
std::string_view name_of(TxnStatus status);

// A partition to which a transaction writes, or a subscription in which it acknowledges.
struct Participant {
  std::string topic;
  std::optional<std::string> subscription;
  auto operator<=>(const Participant&) const = default;
};

struct Transaction {
  TxnStatus status = TxnStatus::open;
  std::string owner;  // The role that has opened it.
  std::int64_t start_ms = 0;
  std::int64_t timeout_ms = 0;
  std::set<Participant> participants;
  friend bool operator==(const Transaction&, const Transaction&) = default;

  std::int64_t deadline_ms() const noexcept { return start_ms + timeout_ms; }
  // The value of its record in the coordinator's log.
  Slice encode() const;
  static std::optional<Transaction> decode(const Slice& bytes);
};

// A request to add participants, or else to end the transaction.
struct TxnChange {
  std::optional<std::string> role;  // Without one, the change is the broker's own or a superuser's.
  std::vector<Participant> added;
  std::optional<TxnAction> end;
};

// With neither member set, the change has been made before.
struct TxnPlan {
  std::optional<Refusal> refusal;
  std::optional<Transaction> next;
};

// `now` is null for a transaction that is complete or has never existed.
TxnPlan plan_change(const TxnId& id, const Transaction* now, const TxnChange& change);

inline broker::TransactionOwner log_owner(const TxnId& id) {
  return {broker::TransactionKind::pulsar, id.sequence, id.coordinator};
}

}  // namespace wt::pulsar
