#include "harness/replay/convert/request_traits.h"

namespace wt::harness::convert {

RequestTraits traits_of(KafkaApi api) {
  using Addressee = RequestTraits::Addressee;
  switch (api) {
    case KafkaApi::Produce:
    case KafkaApi::DeleteRecords:
    case KafkaApi::OffsetForLeaderEpoch:
      return {Purpose::change, Addressee::leader};
    case KafkaApi::AddOffsetsToTxn:
      return {Purpose::change, Addressee::transaction_coordinator};
    case KafkaApi::ShareFetch:
    case KafkaApi::ShareAcknowledge:
    case KafkaApi::AlterConfigs:
    case KafkaApi::IncrementalAlterConfigs:
      return {Purpose::change, Addressee::same_broker};
    case KafkaApi::CreateTopics:
    case KafkaApi::DeleteTopics:
      return {Purpose::topic_change};
    case KafkaApi::Heartbeat:
    case KafkaApi::ConsumerGroupHeartbeat:
    case KafkaApi::ShareGroupHeartbeat:
    case KafkaApi::StreamsGroupHeartbeat:
      return {Purpose::heartbeat};
    case KafkaApi::OffsetCommit:
    case KafkaApi::OffsetFetch:
      return {Purpose::position};
    case KafkaApi::ListOffsets:
      return {Purpose::position, Addressee::leader};
    case KafkaApi::Fetch:
      return {Purpose::fetch, Addressee::leader};
    case KafkaApi::FindCoordinator:
    case KafkaApi::DescribeConfigs:
      return {Purpose::lookup, Addressee::same_broker};
    case KafkaApi::ApiVersions:
    case KafkaApi::Metadata:
    case KafkaApi::DescribeGroups:
    case KafkaApi::ListGroups:
    case KafkaApi::DescribeAcls:
    case KafkaApi::DescribeLogDirs:
    case KafkaApi::ListPartitionReassignments:
    case KafkaApi::DescribeClientQuotas:
    case KafkaApi::DescribeQuorum:
    case KafkaApi::DescribeCluster:
    case KafkaApi::DescribeProducers:
    case KafkaApi::DescribeTransactions:
    case KafkaApi::ListTransactions:
    case KafkaApi::ConsumerGroupDescribe:
    case KafkaApi::ListConfigResources:
    case KafkaApi::DescribeTopicPartitions:
    case KafkaApi::ShareGroupDescribe:
    case KafkaApi::StreamsGroupDescribe:
    case KafkaApi::DescribeShareGroupOffsets:
      return {Purpose::lookup};
    case KafkaApi::SaslHandshake:
    case KafkaApi::SaslAuthenticate:
    case KafkaApi::GetTelemetrySubscriptions:
    case KafkaApi::PushTelemetry:
      return {Purpose::session};
    case KafkaApi::DescribeUserScramCredentials:
    case KafkaApi::AlterUserScramCredentials:
    case KafkaApi::CreateDelegationToken:
    case KafkaApi::RenewDelegationToken:
    case KafkaApi::ExpireDelegationToken:
    case KafkaApi::DescribeDelegationToken:
      return {Purpose::secret};
    default:
      return {};
  }
}

RequestTraits traits_of(pulsar::CommandType command) {
  using Addressee = RequestTraits::Addressee;
  using pulsar::CommandType;
  switch (command) {
    case CommandType::new_txn:
    case CommandType::add_partition_to_txn:
    case CommandType::add_subscription_to_txn:
    case CommandType::end_txn:
      return {Purpose::change, Addressee::transaction_coordinator};
    case CommandType::producer:
    case CommandType::subscribe:
      return {Purpose::topic_change};
    case CommandType::flow:
      return {Purpose::permits};
    case CommandType::lookup:
    case CommandType::partitioned_metadata:
    case CommandType::get_schema:
    case CommandType::get_topics_of_namespace:
    case CommandType::watch_topic_list:
    case CommandType::watch_topic_list_close:
    case CommandType::consumer_stats:
    case CommandType::tc_client_connect_request:
      return {Purpose::lookup};
    case CommandType::connect:
    case CommandType::ping:
    case CommandType::pong:
      return {Purpose::session};
    default:
      return {};
  }
}

}  // namespace wt::harness::convert
