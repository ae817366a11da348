// Every command that Wavetank can read or write, ascending by its number in command_types.h.
//
//   WT_COMMAND(type, name, Struct, traits)
//
// `traits` are those of sim/network/request_traits.h. What only a broker sends has kUnknown.

WT_COMMAND(connect, "CONNECT", CommandConnect,
           row(Role::other, Purpose::session, Addressee::coordinator, is_routine | finds_way))
WT_COMMAND(connected, "CONNECTED", CommandConnected, kUnknown)
WT_COMMAND(subscribe, "SUBSCRIBE", CommandSubscribe,
           row(Role::other, Purpose::topic_change, Addressee::coordinator, asks_for_records))
WT_COMMAND(producer, "PRODUCER", CommandProducer,
           row(Role::other, Purpose::topic_change, Addressee::coordinator, starts_producer))
WT_COMMAND(send, "SEND", CommandSend, row(Role::write, Purpose::change, Addressee::coordinator, has_effect))
WT_COMMAND(send_receipt, "SEND_RECEIPT", CommandSendReceipt, kUnknown)
WT_COMMAND(send_error, "SEND_ERROR", CommandSendError, kUnknown)
WT_COMMAND(message, "MESSAGE", CommandMessage, kUnknown)
WT_COMMAND(ack, "ACK", CommandAck, row(Role::commit, Purpose::change, Addressee::coordinator, has_effect))
WT_COMMAND(flow, "FLOW", CommandFlow,
           row(Role::other, Purpose::permits, Addressee::coordinator, is_routine | asks_for_records))
WT_COMMAND(unsubscribe, "UNSUBSCRIBE", CommandUnsubscribe,
           row(Role::other, Purpose::change, Addressee::coordinator, has_effect))
WT_COMMAND(success, "SUCCESS", CommandSuccess, kUnknown)
WT_COMMAND(error, "ERROR", CommandError, kUnknown)
WT_COMMAND(close_producer, "CLOSE_PRODUCER", CommandCloseProducer,
           row(Role::other, Purpose::change, Addressee::coordinator, 0))
WT_COMMAND(close_consumer, "CLOSE_CONSUMER", CommandCloseConsumer,
           row(Role::other, Purpose::change, Addressee::coordinator, gives_up))
WT_COMMAND(producer_success, "PRODUCER_SUCCESS", CommandProducerSuccess, kUnknown)
WT_COMMAND(ping, "PING", CommandPing, row(Role::other, Purpose::session, Addressee::coordinator, 0))
WT_COMMAND(pong, "PONG", CommandPong, row(Role::other, Purpose::session, Addressee::coordinator, 0))
WT_COMMAND(redeliver_unacknowledged_messages, "REDELIVER_UNACKNOWLEDGED_MESSAGES", CommandRedeliverUnacknowledgedMessages,
           row(Role::other, Purpose::change, Addressee::coordinator, gives_up))
WT_COMMAND(partitioned_metadata, "PARTITIONED_METADATA", CommandPartitionedTopicMetadata,
           row(Role::other, Purpose::lookup, Addressee::coordinator, is_routine | finds_way))
WT_COMMAND(partitioned_metadata_response, "PARTITIONED_METADATA_RESPONSE", CommandPartitionedTopicMetadataResponse,
           kUnknown)
WT_COMMAND(lookup, "LOOKUP", CommandLookupTopic,
           row(Role::other, Purpose::lookup, Addressee::coordinator, is_routine | finds_way))
WT_COMMAND(lookup_response, "LOOKUP_RESPONSE", CommandLookupTopicResponse, kUnknown)
WT_COMMAND(consumer_stats, "CONSUMER_STATS", CommandConsumerStats,
           row(Role::other, Purpose::lookup, Addressee::coordinator, 0))
WT_COMMAND(consumer_stats_response, "CONSUMER_STATS_RESPONSE", CommandConsumerStatsResponse, kUnknown)
WT_COMMAND(reached_end_of_topic, "REACHED_END_OF_TOPIC", CommandReachedEndOfTopic, kUnknown)
WT_COMMAND(seek, "SEEK", CommandSeek, row(Role::other, Purpose::change, Addressee::coordinator, has_effect))
WT_COMMAND(get_last_message_id, "GET_LAST_MESSAGE_ID", CommandGetLastMessageId,
           row(Role::other, Purpose::change, Addressee::coordinator, is_routine))
WT_COMMAND(get_last_message_id_response, "GET_LAST_MESSAGE_ID_RESPONSE", CommandGetLastMessageIdResponse,
           kUnknown)
WT_COMMAND(active_consumer_change, "ACTIVE_CONSUMER_CHANGE", CommandActiveConsumerChange, kUnknown)
WT_COMMAND(get_topics_of_namespace, "GET_TOPICS_OF_NAMESPACE", CommandGetTopicsOfNamespace,
           row(Role::other, Purpose::lookup, Addressee::coordinator, is_routine))
WT_COMMAND(get_topics_of_namespace_response, "GET_TOPICS_OF_NAMESPACE_RESPONSE", CommandGetTopicsOfNamespaceResponse,
           kUnknown)
WT_COMMAND(get_schema, "GET_SCHEMA", CommandGetSchema,
           row(Role::other, Purpose::lookup, Addressee::coordinator, 0))
WT_COMMAND(get_schema_response, "GET_SCHEMA_RESPONSE", CommandGetSchemaResponse, kUnknown)
WT_COMMAND(ack_response, "ACK_RESPONSE", CommandAckResponse, kUnknown)
WT_COMMAND(get_or_create_schema, "GET_OR_CREATE_SCHEMA", CommandGetOrCreateSchema,
           row(Role::other, Purpose::change, Addressee::coordinator, 0))
WT_COMMAND(get_or_create_schema_response, "GET_OR_CREATE_SCHEMA_RESPONSE", CommandGetOrCreateSchemaResponse,
           kUnknown)
WT_COMMAND(new_txn, "NEW_TXN", CommandNewTxn,
           row(Role::other, Purpose::change, Addressee::transaction_coordinator, steps_transaction))
WT_COMMAND(new_txn_response, "NEW_TXN_RESPONSE", CommandNewTxnResponse, kUnknown)
WT_COMMAND(add_partition_to_txn, "ADD_PARTITION_TO_TXN", CommandAddPartitionToTxn,
           row(Role::lookup, Purpose::change, Addressee::transaction_coordinator, steps_transaction))
WT_COMMAND(add_partition_to_txn_response, "ADD_PARTITION_TO_TXN_RESPONSE", CommandAddPartitionToTxnResponse,
           kUnknown)
WT_COMMAND(add_subscription_to_txn, "ADD_SUBSCRIPTION_TO_TXN", CommandAddSubscriptionToTxn,
           row(Role::lookup, Purpose::change, Addressee::transaction_coordinator, steps_transaction))
WT_COMMAND(add_subscription_to_txn_response, "ADD_SUBSCRIPTION_TO_TXN_RESPONSE", CommandAddSubscriptionToTxnResponse,
           kUnknown)
WT_COMMAND(end_txn, "END_TXN", CommandEndTxn,
           row(Role::transaction_end, Purpose::change, Addressee::transaction_coordinator, has_effect | steps_transaction))
WT_COMMAND(end_txn_response, "END_TXN_RESPONSE", CommandEndTxnResponse, kUnknown)
WT_COMMAND(tc_client_connect_request, "TC_CLIENT_CONNECT_REQUEST", CommandTcClientConnect,
           row(Role::other, Purpose::lookup, Addressee::coordinator, 0))
WT_COMMAND(tc_client_connect_response, "TC_CLIENT_CONNECT_RESPONSE", CommandTcClientConnectResponse,
           kUnknown)
WT_COMMAND(watch_topic_list, "WATCH_TOPIC_LIST", CommandWatchTopicList,
           row(Role::other, Purpose::lookup, Addressee::coordinator, 0))
WT_COMMAND(watch_topic_list_success, "WATCH_TOPIC_LIST_SUCCESS", CommandWatchTopicListSuccess, kUnknown)
WT_COMMAND(watch_topic_update, "WATCH_TOPIC_UPDATE", CommandWatchTopicUpdate, kUnknown)
WT_COMMAND(watch_topic_list_close, "WATCH_TOPIC_LIST_CLOSE", CommandWatchTopicListClose,
           row(Role::other, Purpose::lookup, Addressee::coordinator, 0))

#undef WT_COMMAND
