#include "sim/pulsar/wire/commands_transaction.h"

#include <charconv>

namespace wt::pulsar {

std::string TxnId::text() const {
  return "(" + std::to_string(coordinator) + "," + std::to_string(sequence) + ")";
}

std::optional<TxnId> TxnId::parse(std::string_view text) {
  const std::size_t comma = text.find(',');
  if (!text.starts_with('(') || comma == std::string_view::npos) return std::nullopt;
  TxnId id;
  std::from_chars(text.data() + 1, text.data() + comma, id.coordinator);
  std::from_chars(text.data() + comma + 1, text.data() + text.size(), id.sequence);
  if (id.text() != text) return std::nullopt;
  return id;
}

// clang-format off
WT_STRUCT(CommandTcClientConnect,
    WT_FIELD(request_id).required(1),
    WT_FIELD(tc_id).required(2));
WT_STRUCT(CommandTcClientConnectResponse,
    WT_FIELD(request_id).required(1),
    WT_FIELD(error).maybe(2),
    WT_FIELD(message).maybe(3));
WT_STRUCT(CommandNewTxn,
    WT_FIELD(request_id).required(1),
    WT_FIELD(txn_ttl_millis).maybe(2),
    WT_FIELD(tc_id).maybe(3));
WT_STRUCT(CommandAddPartitionToTxn,
    WT_FIELD(request_id).required(1),
    WT_FIELD(txnid_least_bits).maybe(2),
    WT_FIELD(txnid_most_bits).maybe(3),
    WT_FIELD(partitions).maybe(4));
WT_STRUCT(TxnSubscription,
    WT_FIELD(topic).required(1),
    WT_FIELD(subscription).required(2));
WT_STRUCT(CommandAddSubscriptionToTxn,
    WT_FIELD(request_id).required(1),
    WT_FIELD(txnid_least_bits).maybe(2),
    WT_FIELD(txnid_most_bits).maybe(3),
    WT_FIELD(subscription).maybe(4));
WT_STRUCT(CommandEndTxn,
    WT_FIELD(request_id).required(1),
    WT_FIELD(txnid_least_bits).maybe(2),
    WT_FIELD(txnid_most_bits).maybe(3),
    WT_FIELD(txn_action).maybe(4));
WT_STRUCT(CommandNewTxnResponse,
    WT_FIELD(request_id).required(1),
    WT_FIELD(txnid_least_bits).maybe(2),
    WT_FIELD(txnid_most_bits).maybe(3),
    WT_FIELD(error).maybe(4),
    WT_FIELD(message).maybe(5));
WT_STRUCT(CommandAddPartitionToTxnResponse,
    WT_FIELD(request_id).required(1),
    WT_FIELD(txnid_least_bits).maybe(2),
    WT_FIELD(txnid_most_bits).maybe(3),
    WT_FIELD(error).maybe(4),
    WT_FIELD(message).maybe(5));
WT_STRUCT(CommandAddSubscriptionToTxnResponse,
    WT_FIELD(request_id).required(1),
    WT_FIELD(txnid_least_bits).maybe(2),
    WT_FIELD(txnid_most_bits).maybe(3),
    WT_FIELD(error).maybe(4),
    WT_FIELD(message).maybe(5));
WT_STRUCT(CommandEndTxnResponse,
    WT_FIELD(request_id).required(1),
    WT_FIELD(txnid_least_bits).maybe(2),
    WT_FIELD(txnid_most_bits).maybe(3),
    WT_FIELD(error).maybe(4),
    WT_FIELD(message).maybe(5));
// clang-format on

}  // namespace wt::pulsar
