// The traits of each API of apis.inc. An API without a row here does not compile.
#pragma once

#include <array>
#include <string_view>

#include "sim/network/request_traits.h"

namespace wt::requests {

namespace of_kafka {

inline constexpr Traits kProduce = row(Role::write, Purpose::change, Addressee::leader, has_effect);
inline constexpr Traits kFetch =
    row(Role::other, Purpose::fetch, Addressee::leader, is_routine | asks_for_records);
inline constexpr Traits kListOffsets = row(Role::other, Purpose::position, Addressee::leader, is_routine);
inline constexpr Traits kMetadata =
    row(Role::lookup, Purpose::lookup, Addressee::coordinator, is_routine | finds_way);
inline constexpr Traits kOffsetCommit = row(Role::commit, Purpose::position, Addressee::coordinator, 0);
inline constexpr Traits kOffsetFetch =
    row(Role::other, Purpose::position, Addressee::coordinator, is_routine);
inline constexpr Traits kFindCoordinator =
    row(Role::lookup, Purpose::lookup, Addressee::same_broker, is_routine | finds_way);
inline constexpr Traits kJoinGroup = row(Role::other, Purpose::change, Addressee::coordinator, 0);
inline constexpr Traits kHeartbeat =
    row(Role::heartbeat, Purpose::heartbeat, Addressee::coordinator, is_routine);
inline constexpr Traits kLeaveGroup =
    row(Role::other, Purpose::change, Addressee::coordinator, gives_up | may_fail_unnoticed);
inline constexpr Traits kSyncGroup = row(Role::other, Purpose::change, Addressee::coordinator, 0);
inline constexpr Traits kDescribeGroups =
    row(Role::other, Purpose::lookup, Addressee::coordinator, is_routine | describes_groups);
inline constexpr Traits kListGroups = row(Role::other, Purpose::lookup, Addressee::coordinator, is_routine);
inline constexpr Traits kSaslHandshake = row(Role::other, Purpose::session, Addressee::coordinator, 0);
inline constexpr Traits kApiVersions =
    row(Role::other, Purpose::lookup, Addressee::coordinator, is_routine | finds_way);
inline constexpr Traits kCreateTopics =
    row(Role::other, Purpose::topic_change, Addressee::coordinator, has_effect | acts_on_topic);
inline constexpr Traits kDeleteTopics =
    row(Role::other, Purpose::topic_change, Addressee::coordinator, has_effect | acts_on_topic);
inline constexpr Traits kDeleteRecords =
    row(Role::other, Purpose::change, Addressee::leader, has_effect | is_repeatable);
inline constexpr Traits kInitProducerId =
    row(Role::other, Purpose::change, Addressee::coordinator, starts_producer);
inline constexpr Traits kOffsetForLeaderEpoch = row(Role::other, Purpose::change, Addressee::leader, 0);
inline constexpr Traits kAddPartitionsToTxn =
    row(Role::other, Purpose::change, Addressee::coordinator, steps_transaction);
inline constexpr Traits kAddOffsetsToTxn =
    row(Role::other, Purpose::change, Addressee::transaction_coordinator, steps_transaction);
inline constexpr Traits kEndTxn = row(Role::transaction_end, Purpose::change, Addressee::coordinator,
                                      has_effect | starts_producer | steps_transaction);
inline constexpr Traits kWriteTxnMarkers =
    row(Role::other, Purpose::change, Addressee::coordinator, writes_markers | needs_raw_step);
inline constexpr Traits kTxnOffsetCommit =
    row(Role::commit, Purpose::change, Addressee::coordinator, has_effect | commits_in_transaction);
inline constexpr Traits kDescribeAcls =
    row(Role::other, Purpose::lookup, Addressee::coordinator, is_routine | acts_on_topic | names_prefixes);
inline constexpr Traits kCreateAcls = row(Role::other, Purpose::change, Addressee::coordinator,
                                          has_effect | acts_on_topic | names_prefixes | needs_raw_step);
inline constexpr Traits kDeleteAcls = row(Role::other, Purpose::change, Addressee::coordinator,
                                          has_effect | acts_on_topic | names_prefixes | needs_raw_step);
inline constexpr Traits kDescribeConfigs =
    row(Role::other, Purpose::lookup, Addressee::same_broker, is_routine | acts_on_topic);
inline constexpr Traits kAlterConfigs =
    row(Role::other, Purpose::change, Addressee::same_broker, has_effect | acts_on_topic | is_repeatable);
inline constexpr Traits kAlterReplicaLogDirs =
    row(Role::other, Purpose::change, Addressee::coordinator, has_effect | needs_raw_step);
inline constexpr Traits kDescribeLogDirs =
    row(Role::other, Purpose::lookup, Addressee::coordinator, is_routine);
inline constexpr Traits kSaslAuthenticate = row(Role::other, Purpose::session, Addressee::coordinator, 0);
inline constexpr Traits kCreatePartitions =
    row(Role::other, Purpose::change, Addressee::coordinator, has_effect | acts_on_topic | is_repeatable);
inline constexpr Traits kCreateDelegationToken =
    row(Role::other, Purpose::secret, Addressee::coordinator, has_effect | needs_raw_step);
inline constexpr Traits kRenewDelegationToken = row(Role::other, Purpose::secret, Addressee::coordinator, 0);
inline constexpr Traits kExpireDelegationToken = row(Role::other, Purpose::secret, Addressee::coordinator, 0);
inline constexpr Traits kDescribeDelegationToken =
    row(Role::other, Purpose::secret, Addressee::coordinator, is_routine);
inline constexpr Traits kDeleteGroups =
    row(Role::other, Purpose::change, Addressee::coordinator,
        has_effect | deletes_offsets | changes_share_group | is_repeatable);
inline constexpr Traits kElectLeaders =
    row(Role::other, Purpose::change, Addressee::coordinator, is_repeatable);
inline constexpr Traits kIncrementalAlterConfigs =
    row(Role::other, Purpose::change, Addressee::same_broker, has_effect | acts_on_topic | is_repeatable);
inline constexpr Traits kAlterPartitionReassignments =
    row(Role::other, Purpose::change, Addressee::coordinator, has_effect | is_repeatable);
inline constexpr Traits kListPartitionReassignments =
    row(Role::other, Purpose::lookup, Addressee::coordinator, is_routine);
inline constexpr Traits kOffsetDelete =
    row(Role::other, Purpose::change, Addressee::coordinator, has_effect | deletes_offsets | is_repeatable);
inline constexpr Traits kDescribeClientQuotas =
    row(Role::other, Purpose::lookup, Addressee::coordinator, is_routine);
inline constexpr Traits kAlterClientQuotas =
    row(Role::other, Purpose::change, Addressee::coordinator, has_effect | needs_raw_step);
inline constexpr Traits kDescribeUserScramCredentials =
    row(Role::other, Purpose::secret, Addressee::coordinator, is_routine);
inline constexpr Traits kAlterUserScramCredentials =
    row(Role::other, Purpose::secret, Addressee::coordinator, has_effect | needs_raw_step);
inline constexpr Traits kDescribeQuorum =
    row(Role::other, Purpose::lookup, Addressee::coordinator, is_routine);
inline constexpr Traits kUpdateFeatures =
    row(Role::other, Purpose::change, Addressee::coordinator, changes_features | is_repeatable);
inline constexpr Traits kDescribeCluster =
    row(Role::other, Purpose::lookup, Addressee::coordinator, is_routine);
inline constexpr Traits kDescribeProducers =
    row(Role::other, Purpose::lookup, Addressee::coordinator, is_routine);
inline constexpr Traits kUnregisterBroker =
    row(Role::other, Purpose::change, Addressee::coordinator, needs_raw_step);
inline constexpr Traits kDescribeTransactions =
    row(Role::other, Purpose::lookup, Addressee::coordinator, is_routine | describes_transactions);
inline constexpr Traits kListTransactions =
    row(Role::other, Purpose::lookup, Addressee::coordinator, is_routine | describes_transactions);
inline constexpr Traits kConsumerGroupHeartbeat =
    row(Role::heartbeat, Purpose::heartbeat, Addressee::coordinator, is_routine | acts_on_topic);
inline constexpr Traits kConsumerGroupDescribe =
    row(Role::other, Purpose::lookup, Addressee::coordinator, is_routine | describes_groups);
inline constexpr Traits kGetTelemetrySubscriptions =
    row(Role::other, Purpose::session, Addressee::coordinator, is_routine | may_fail_unnoticed);
inline constexpr Traits kPushTelemetry =
    row(Role::other, Purpose::session, Addressee::coordinator, is_routine | may_fail_unnoticed);
inline constexpr Traits kListConfigResources =
    row(Role::other, Purpose::lookup, Addressee::coordinator, is_routine);
inline constexpr Traits kDescribeTopicPartitions =
    row(Role::other, Purpose::lookup, Addressee::coordinator, is_routine | acts_on_topic);
inline constexpr Traits kShareGroupHeartbeat =
    row(Role::heartbeat, Purpose::heartbeat, Addressee::coordinator,
        is_routine | changes_share_group | acts_on_topic);
inline constexpr Traits kShareGroupDescribe =
    row(Role::other, Purpose::lookup, Addressee::coordinator, is_routine | describes_groups);
inline constexpr Traits kShareFetch =
    row(Role::other, Purpose::change, Addressee::same_broker, in_share_session | changes_share_group);
inline constexpr Traits kShareAcknowledge = row(Role::commit, Purpose::change, Addressee::same_broker,
                                                in_share_session | has_effect | changes_share_group);
inline constexpr Traits kAddRaftVoter = row(Role::other, Purpose::change, Addressee::coordinator, 0);
inline constexpr Traits kRemoveRaftVoter = row(Role::other, Purpose::change, Addressee::coordinator, 0);
inline constexpr Traits kInitializeShareGroupState =
    row(Role::other, Purpose::change, Addressee::coordinator, changes_share_group);
inline constexpr Traits kReadShareGroupState =
    row(Role::other, Purpose::change, Addressee::coordinator, loads_share_state);
inline constexpr Traits kWriteShareGroupState =
    row(Role::other, Purpose::change, Addressee::coordinator, changes_share_group | needs_raw_step);
inline constexpr Traits kDeleteShareGroupState = row(Role::other, Purpose::change, Addressee::coordinator,
                                                     has_effect | changes_share_group | needs_raw_step);
inline constexpr Traits kReadShareGroupStateSummary =
    row(Role::other, Purpose::change, Addressee::coordinator, loads_share_state);
inline constexpr Traits kStreamsGroupHeartbeat = row(
    Role::heartbeat, Purpose::heartbeat, Addressee::coordinator, is_routine | acts_on_topic | needs_raw_step);
inline constexpr Traits kStreamsGroupDescribe =
    row(Role::other, Purpose::lookup, Addressee::coordinator, is_routine | describes_groups | needs_raw_step);
inline constexpr Traits kDescribeShareGroupOffsets =
    row(Role::other, Purpose::lookup, Addressee::coordinator, is_routine);
inline constexpr Traits kAlterShareGroupOffsets = row(Role::other, Purpose::change, Addressee::coordinator,
                                                      has_effect | changes_share_group | needs_raw_step);
inline constexpr Traits kDeleteShareGroupOffsets = row(Role::other, Purpose::change, Addressee::coordinator,
                                                       has_effect | changes_share_group | needs_raw_step);
inline constexpr Traits kStreamsGroupTopologyDescriptionUpdate =
    row(Role::other, Purpose::change, Addressee::coordinator, needs_raw_step);
inline constexpr Traits kUnregisterController =
    row(Role::other, Purpose::change, Addressee::coordinator, needs_raw_step);

}  // namespace of_kafka

// The C API has a macro of the same name.
#pragma push_macro("WT_API")
#undef WT_API
inline constexpr auto kKafkaRows = std::to_array<Row>({
#define WT_API(key, name, ...) {key, #name, of_kafka::k##name},
#define WT_API_WITHOUT_HANDLER WT_API
#include "sim/kafka/apis.inc"
});
#pragma pop_macro("WT_API")

constexpr const Traits& of_kafka_api(std::string_view name) {
  for (const Row& one : kKafkaRows) {
    if (one.name == name) return one.traits;
  }
  return kUnknown;
}

}  // namespace wt::requests
