// The commands that clients send to a transaction coordinator, and its responses.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/pulsar/wire/common.h"

namespace wt::pulsar {

struct TxnId {
  std::uint64_t coordinator = 0;  // The protocol calls it the most significant bits.
  std::uint64_t sequence = 0;
  auto operator<=>(const TxnId&) const = default;

  // Returns "(0,5)", as Pulsar's clients and tools print an id.
  std::string text() const;
  static std::optional<TxnId> parse(std::string_view text);
};

// The first transaction is (0,0), so both halves of an id are always written.
template <class Command>
void set_txn_id(Command& command, const TxnId& id) {
  command.txnid_most_bits = id.coordinator;
  command.txnid_least_bits = id.sequence;
}
template <class Command>
TxnId txn_id_of(const Command& command) {
  return {command.txnid_most_bits.value_or(0), command.txnid_least_bits.value_or(0)};
}

struct CommandTcClientConnect {
  std::uint64_t request_id = 0;
  std::uint64_t tc_id = 0;
  WT_HAS_TABLE;
};

struct CommandTcClientConnectResponse {
  std::uint64_t request_id = 0;
  std::optional<ServerError> error;
  std::optional<std::string> message;
  WT_HAS_TABLE;
};

struct CommandNewTxn {
  std::uint64_t request_id = 0;
  std::uint64_t txn_ttl_millis = 0;
  std::uint64_t tc_id = 0;
  WT_HAS_TABLE;
};

struct CommandAddPartitionToTxn {
  std::uint64_t request_id = 0;
  std::optional<std::uint64_t> txnid_least_bits;
  std::optional<std::uint64_t> txnid_most_bits;
  std::vector<std::string> partitions;
  WT_HAS_TABLE;
};

struct TxnSubscription {
  std::string topic;
  std::string subscription;
  WT_HAS_TABLE;
};

struct CommandAddSubscriptionToTxn {
  std::uint64_t request_id = 0;
  std::optional<std::uint64_t> txnid_least_bits;
  std::optional<std::uint64_t> txnid_most_bits;
  std::vector<TxnSubscription> subscription;
  WT_HAS_TABLE;
};

enum class TxnAction : std::int32_t { commit = 0, abort = 1 };

struct CommandEndTxn {
  std::uint64_t request_id = 0;
  std::optional<std::uint64_t> txnid_least_bits;
  std::optional<std::uint64_t> txnid_most_bits;
  std::optional<TxnAction> txn_action;
  WT_HAS_TABLE;
};

struct CommandNewTxnResponse {
  std::uint64_t request_id = 0;
  std::optional<std::uint64_t> txnid_least_bits;
  std::optional<std::uint64_t> txnid_most_bits;
  std::optional<ServerError> error;
  std::optional<std::string> message;
  WT_HAS_TABLE;
};

struct CommandAddPartitionToTxnResponse {
  std::uint64_t request_id = 0;
  std::optional<std::uint64_t> txnid_least_bits;
  std::optional<std::uint64_t> txnid_most_bits;
  std::optional<ServerError> error;
  std::optional<std::string> message;
  WT_HAS_TABLE;
};

struct CommandAddSubscriptionToTxnResponse {
  std::uint64_t request_id = 0;
  std::optional<std::uint64_t> txnid_least_bits;
  std::optional<std::uint64_t> txnid_most_bits;
  std::optional<ServerError> error;
  std::optional<std::string> message;
  WT_HAS_TABLE;
};

struct CommandEndTxnResponse {
  std::uint64_t request_id = 0;
  std::optional<std::uint64_t> txnid_least_bits;
  std::optional<std::uint64_t> txnid_most_bits;
  std::optional<ServerError> error;
  std::optional<std::string> message;
  WT_HAS_TABLE;
};

}  // namespace wt::pulsar
