// The group configs that have an effect, by subject and in the manual's order.
// clang-format off

WT_SUBJECT(always, "Consumer groups")
WT_CONFIG(kConsumerAssignmentIntervalMs,
          inherited_def("consumer.assignment.interval.ms", broker::kGroupConsumerAssignmentIntervalMs).since(3)
              .not_below(broker::kGroupConsumerMinAssignmentIntervalMs).not_above(broker::kGroupConsumerMaxAssignmentIntervalMs))
WT_CONFIG(kConsumerHeartbeatIntervalMs,
          inherited_def("consumer.heartbeat.interval.ms", broker::kGroupConsumerHeartbeatIntervalMs)
              .not_below(broker::kGroupConsumerMinHeartbeatIntervalMs).not_above(broker::kGroupConsumerMaxHeartbeatIntervalMs))
WT_CONFIG(kConsumerSessionTimeoutMs,
          inherited_def("consumer.session.timeout.ms", broker::kGroupConsumerSessionTimeoutMs)
              .not_below(broker::kGroupConsumerMinSessionTimeoutMs).not_above(broker::kGroupConsumerMaxSessionTimeoutMs))

WT_SUBJECT(always, "Share groups")
WT_CONFIG(kErrorsDeadletterqueueCopyRecordEnable,
          own_def(Type::boolean, "errors.deadletterqueue.copy.record.enable", "false").default_is_synonym().since(4))
WT_CONFIG(kErrorsDeadletterqueueTopicName, own_def(Type::string, "errors.deadletterqueue.topic.name", "").default_is_synonym().since(4))
WT_CONFIG(kShareAutoOffsetReset, own_def(Type::string, "share.auto.offset.reset", "latest").default_is_synonym())
WT_CONFIG(kShareDeliveryCountLimit,
          inherited_def("share.delivery.count.limit", broker::kGroupShareDeliveryCountLimit).at_least(2).since(3)
              .not_below(broker::kGroupShareMinDeliveryCountLimit).not_above(broker::kGroupShareMaxDeliveryCountLimit))
WT_CONFIG(kShareHeartbeatIntervalMs,
          inherited_def("share.heartbeat.interval.ms", broker::kGroupShareHeartbeatIntervalMs)
              .not_below(broker::kGroupShareMinHeartbeatIntervalMs).not_above(broker::kGroupShareMaxHeartbeatIntervalMs))
WT_CONFIG(kShareIsolationLevel,
          own_def(Type::string, "share.isolation.level", "read_uncommitted").one_of("read_committed, read_uncommitted").default_is_synonym()
              .since(1))
WT_CONFIG(kSharePartitionMaxRecordLocks,
          inherited_def("share.partition.max.record.locks", broker::kGroupSharePartitionMaxRecordLocks).at_least(100).since(3)
              .not_below(broker::kGroupShareMinPartitionMaxRecordLocks).not_above(broker::kGroupShareMaxPartitionMaxRecordLocks))
WT_CONFIG(kShareRecordLockDurationMs,
          inherited_def("share.record.lock.duration.ms", broker::kGroupShareRecordLockDurationMs).at_least(1000)
              .not_below(broker::kGroupShareMinRecordLockDurationMs).not_above(broker::kGroupShareMaxRecordLockDurationMs))
WT_CONFIG(kShareRenewAcknowledgeEnable, own_def(Type::boolean, "share.renew.acknowledge.enable", "true").default_is_synonym().since(3))
WT_CONFIG(kShareSessionTimeoutMs,
          inherited_def("share.session.timeout.ms", broker::kGroupShareSessionTimeoutMs).not_below(broker::kGroupShareMinSessionTimeoutMs)
              .not_above(broker::kGroupShareMaxSessionTimeoutMs))
WT_CONFIG(kShareAssignmentIntervalMs,
          inherited_def("share.assignment.interval.ms", broker::kGroupShareAssignmentIntervalMs).since(3)
              .not_below(broker::kGroupShareMinAssignmentIntervalMs).not_above(broker::kGroupShareMaxAssignmentIntervalMs))

WT_SUBJECT(always, "Streams groups")
WT_CONFIG(kStreamsAssignmentIntervalMs,
          inherited_def("streams.assignment.interval.ms", broker::kGroupStreamsAssignmentIntervalMs).since(3)
              .not_below(broker::kGroupStreamsMinAssignmentIntervalMs).not_above(broker::kGroupStreamsMaxAssignmentIntervalMs))
WT_CONFIG(kStreamsAssignorName,
          own_def(Type::string, "streams.assignor.name", "sticky").falls_back_to(broker::kGroupStreamsAssignors.name).since(4))
WT_CONFIG(kStreamsHeartbeatIntervalMs,
          inherited_def("streams.heartbeat.interval.ms", broker::kGroupStreamsHeartbeatIntervalMs).since(1)
              .not_below(broker::kGroupStreamsMinHeartbeatIntervalMs).not_above(broker::kGroupStreamsMaxHeartbeatIntervalMs))
WT_CONFIG(kStreamsInitialRebalanceDelayMs,
          inherited_def("streams.initial.rebalance.delay.ms", broker::kGroupStreamsInitialRebalanceDelayMs).since(2))
WT_CONFIG(kStreamsNumStandbyReplicas,
          inherited_def("streams.num.standby.replicas", broker::kGroupStreamsNumStandbyReplicas).since(1)
              .not_above(broker::kGroupStreamsMaxStandbyReplicas))
WT_CONFIG(kStreamsSessionTimeoutMs,
          inherited_def("streams.session.timeout.ms", broker::kGroupStreamsSessionTimeoutMs).since(1)
              .not_below(broker::kGroupStreamsMinSessionTimeoutMs).not_above(broker::kGroupStreamsMaxSessionTimeoutMs))
