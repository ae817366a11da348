#include "sim/pulsar/wire/command_types.h"

#include "sim/pulsar/wire/commands_connect.h"
#include "sim/pulsar/wire/commands_consume.h"
#include "sim/pulsar/wire/commands_lookup.h"
#include "sim/pulsar/wire/commands_publish.h"
#include "sim/pulsar/wire/commands_schema.h"
#include "sim/pulsar/wire/commands_transaction.h"

namespace wt::pulsar {
namespace {

constexpr CommandInfo kCommands[] = {
    {CommandType::connect, "CONNECT", &CommandConnect::kTable},
    {CommandType::connected, "CONNECTED", &CommandConnected::kTable},
    {CommandType::subscribe, "SUBSCRIBE", &CommandSubscribe::kTable},
    {CommandType::producer, "PRODUCER", &CommandProducer::kTable},
    {CommandType::send, "SEND", &CommandSend::kTable},
    {CommandType::send_receipt, "SEND_RECEIPT", &CommandSendReceipt::kTable},
    {CommandType::send_error, "SEND_ERROR", &CommandSendError::kTable},
    {CommandType::message, "MESSAGE", &CommandMessage::kTable},
    {CommandType::ack, "ACK", &CommandAck::kTable},
    {CommandType::flow, "FLOW", &CommandFlow::kTable},
    {CommandType::unsubscribe, "UNSUBSCRIBE", &CommandUnsubscribe::kTable},
    {CommandType::success, "SUCCESS", &CommandSuccess::kTable},
    {CommandType::error, "ERROR", &CommandError::kTable},
    {CommandType::close_producer, "CLOSE_PRODUCER", &CommandCloseProducer::kTable},
    {CommandType::close_consumer, "CLOSE_CONSUMER", &CommandCloseConsumer::kTable},
    {CommandType::producer_success, "PRODUCER_SUCCESS", &CommandProducerSuccess::kTable},
    {CommandType::ping, "PING", &CommandPing::kTable},
    {CommandType::pong, "PONG", &CommandPong::kTable},
    {CommandType::redeliver_unacknowledged_messages, "REDELIVER_UNACKNOWLEDGED_MESSAGES",
     &CommandRedeliverUnacknowledgedMessages::kTable},
    {CommandType::partitioned_metadata, "PARTITIONED_METADATA", &CommandPartitionedTopicMetadata::kTable},
    {CommandType::partitioned_metadata_response, "PARTITIONED_METADATA_RESPONSE",
     &CommandPartitionedTopicMetadataResponse::kTable},
    {CommandType::lookup, "LOOKUP", &CommandLookupTopic::kTable},
    {CommandType::lookup_response, "LOOKUP_RESPONSE", &CommandLookupTopicResponse::kTable},
    {CommandType::consumer_stats, "CONSUMER_STATS", &CommandConsumerStats::kTable},
    {CommandType::consumer_stats_response, "CONSUMER_STATS_RESPONSE", &CommandConsumerStatsResponse::kTable},
    {CommandType::reached_end_of_topic, "REACHED_END_OF_TOPIC", &CommandReachedEndOfTopic::kTable},
    {CommandType::seek, "SEEK", &CommandSeek::kTable},
    {CommandType::get_last_message_id, "GET_LAST_MESSAGE_ID", &CommandGetLastMessageId::kTable},
    {CommandType::get_last_message_id_response, "GET_LAST_MESSAGE_ID_RESPONSE",
     &CommandGetLastMessageIdResponse::kTable},
    {CommandType::active_consumer_change, "ACTIVE_CONSUMER_CHANGE", &CommandActiveConsumerChange::kTable},
    {CommandType::get_topics_of_namespace, "GET_TOPICS_OF_NAMESPACE", &CommandGetTopicsOfNamespace::kTable},
    {CommandType::get_topics_of_namespace_response, "GET_TOPICS_OF_NAMESPACE_RESPONSE",
     &CommandGetTopicsOfNamespaceResponse::kTable},
    {CommandType::get_schema, "GET_SCHEMA", &CommandGetSchema::kTable},
    {CommandType::get_schema_response, "GET_SCHEMA_RESPONSE", &CommandGetSchemaResponse::kTable},
    {CommandType::ack_response, "ACK_RESPONSE", &CommandAckResponse::kTable},
    {CommandType::get_or_create_schema, "GET_OR_CREATE_SCHEMA", &CommandGetOrCreateSchema::kTable},
    {CommandType::get_or_create_schema_response, "GET_OR_CREATE_SCHEMA_RESPONSE",
     &CommandGetOrCreateSchemaResponse::kTable},
    {CommandType::new_txn, "NEW_TXN", &CommandNewTxn::kTable},
    {CommandType::new_txn_response, "NEW_TXN_RESPONSE", &CommandNewTxnResponse::kTable},
    {CommandType::add_partition_to_txn, "ADD_PARTITION_TO_TXN", &CommandAddPartitionToTxn::kTable},
    {CommandType::add_partition_to_txn_response, "ADD_PARTITION_TO_TXN_RESPONSE",
     &CommandAddPartitionToTxnResponse::kTable},
    {CommandType::add_subscription_to_txn, "ADD_SUBSCRIPTION_TO_TXN", &CommandAddSubscriptionToTxn::kTable},
    {CommandType::add_subscription_to_txn_response, "ADD_SUBSCRIPTION_TO_TXN_RESPONSE",
     &CommandAddSubscriptionToTxnResponse::kTable},
    {CommandType::end_txn, "END_TXN", &CommandEndTxn::kTable},
    {CommandType::end_txn_response, "END_TXN_RESPONSE", &CommandEndTxnResponse::kTable},
    {CommandType::tc_client_connect_request, "TC_CLIENT_CONNECT_REQUEST", &CommandTcClientConnect::kTable},
    {CommandType::tc_client_connect_response, "TC_CLIENT_CONNECT_RESPONSE",
     &CommandTcClientConnectResponse::kTable},
    {CommandType::watch_topic_list, "WATCH_TOPIC_LIST", &CommandWatchTopicList::kTable},
    {CommandType::watch_topic_list_success, "WATCH_TOPIC_LIST_SUCCESS",
     &CommandWatchTopicListSuccess::kTable},
    {CommandType::watch_topic_update, "WATCH_TOPIC_UPDATE", &CommandWatchTopicUpdate::kTable},
    {CommandType::watch_topic_list_close, "WATCH_TOPIC_LIST_CLOSE", &CommandWatchTopicListClose::kTable},
};

}  // namespace

std::span<const CommandInfo> all_commands() {
  return kCommands;
}

const CommandInfo* find_command(std::int32_t type) {
  for (const CommandInfo& command : kCommands) {
    if (static_cast<std::int32_t>(command.type) == type) return &command;
  }
  return nullptr;
}

}  // namespace wt::pulsar
