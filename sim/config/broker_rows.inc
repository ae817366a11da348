// The broker configs that have an effect, by subject and in the manual's order. docs/development/contributing.md says how to add one.
//
// ClusterOptions::group_configs keeps the rows with of_coordinators() as numbers, also the two whose values are words. A new row does
// not need it.
// clang-format off

WT_SUBJECT(always, "Topics")
WT_CONFIG(kAutoCreateTopicsEnable, broker_def(Type::boolean, "auto.create.topics.enable", "true").read_only())
WT_CONFIG(kDefaultReplicationFactor, broker_def(Type::integer, "default.replication.factor", "1").read_only().own_default(-1))
WT_CONFIG(kDeleteTopicEnable, broker_def(Type::boolean, "delete.topic.enable", "true").read_only())
WT_CONFIG(kNumPartitions, broker_def(Type::integer, "num.partitions", "1").at_least(1).read_only())

WT_SUBJECT(always, "Shared storage")
WT_CONFIG(kNereusKafkaStorageProfile, broker_def(Type::string, "nereus.kafka.storage.profile").listed_as(Listing::internal))

WT_SUBJECT(always, "Defaults of topics")
WT_CONFIG(kCompressionGzipLevel, broker_def(Type::integer, "compression.gzip.level", "-1").with_rule(Rule::gzip_level))
WT_CONFIG(kCompressionLz4Level, broker_def(Type::integer, "compression.lz4.level", "9").between(1, 17))
WT_CONFIG(kCompressionType,
          broker_def(Type::string, "compression.type", "producer").one_of("uncompressed, zstd, lz4, snappy, gzip, producer"))
WT_CONFIG(kCompressionZstdLevel, broker_def(Type::integer, "compression.zstd.level", "3").between(-131072, 22))
WT_CONFIG(kLogCleanupPolicy, broker_def(Type::list, "log.cleanup.policy", "delete").list_of("compact, delete"))
WT_CONFIG(kLogMessageTimestampAfterMaxMs, broker_def(Type::long_integer, "log.message.timestamp.after.max.ms", "3600000").at_least(0))
WT_CONFIG(kLogMessageTimestampBeforeMaxMs,
          broker_def(Type::long_integer, "log.message.timestamp.before.max.ms", "9223372036854775807").at_least(0))
WT_CONFIG(kLogMessageTimestampType,
          broker_def(Type::string, "log.message.timestamp.type", "CreateTime").one_of("CreateTime, LogAppendTime"))
WT_CONFIG(kMaxDecompressedMessageBytes,
          broker_def(Type::integer, "max.decompressed.message.bytes", "2147483639").at_least(1).since(2).not_in(3))
WT_CONFIG(kMessageMaxBytes, broker_def(Type::integer, "message.max.bytes", "1048588").at_least(0))
WT_CONFIG(kMinInsyncReplicas, broker_def(Type::integer, "min.insync.replicas", "1").at_least(1))

WT_SUBJECT(always, "Retention")
WT_CONFIG(kLogInitialTaskDelayMs,
          broker_def(Type::long_integer, "log.initial.task.delay.ms", "30000").at_least(0).read_only().listed_as(Listing::internal))
WT_CONFIG(kLogRetentionBytes, broker_def(Type::long_integer, "log.retention.bytes", "-1"))
WT_CONFIG(kLogRetentionCheckIntervalMs, broker_def(Type::long_integer, "log.retention.check.interval.ms", "300000").at_least(1).read_only())
WT_CONFIG(kLogRetentionHours, broker_def(Type::integer, "log.retention.hours", "168").read_only())
WT_CONFIG(kLogRetentionMinutes, broker_def(Type::integer, "log.retention.minutes").read_only())
WT_CONFIG(kLogRetentionMs, broker_def(Type::long_integer, "log.retention.ms"))
WT_CONFIG(kLogRollHours, broker_def(Type::integer, "log.roll.hours", "168").at_least(1).read_only())
WT_CONFIG(kLogRollJitterHours, broker_def(Type::integer, "log.roll.jitter.hours", "0").at_least(0).read_only())
WT_CONFIG(kLogRollJitterMs, broker_def(Type::long_integer, "log.roll.jitter.ms"))
WT_CONFIG(kLogRollMs, broker_def(Type::long_integer, "log.roll.ms"))
WT_CONFIG(kLogSegmentBytes, broker_def(Type::integer, "log.segment.bytes", "1073741824").at_least(1048576))

WT_SUBJECT(always, "Compaction")
WT_CONFIG(kLogCleanerBackoffMs, broker_def(Type::long_integer, "log.cleaner.backoff.ms", "15000").at_least(0))
WT_CONFIG(kLogCleanerDeleteRetentionMs, broker_def(Type::long_integer, "log.cleaner.delete.retention.ms", "86400000").at_least(0))
WT_CONFIG(kLogCleanerEnable, broker_def(Type::boolean, "log.cleaner.enable", "true").read_only())
WT_CONFIG(kLogCleanerMaxCompactionLagMs,
          broker_def(Type::long_integer, "log.cleaner.max.compaction.lag.ms", "9223372036854775807").at_least(1))
WT_CONFIG(kLogCleanerMinCleanableRatio, broker_def(Type::floating, "log.cleaner.min.cleanable.ratio", "0.5").between(0, 1))
WT_CONFIG(kLogCleanerMinCompactionLagMs, broker_def(Type::long_integer, "log.cleaner.min.compaction.lag.ms", "0").at_least(0))

WT_SUBJECT(always, "Brokers and leaders")
WT_CONFIG(kAutoLeaderRebalanceEnable, broker_def(Type::boolean, "auto.leader.rebalance.enable", "true").read_only())
WT_CONFIG(kBrokerHeartbeatIntervalMs, broker_def(Type::integer, "broker.heartbeat.interval.ms", "2000").read_only())
WT_CONFIG(kBrokerId, broker_def(Type::integer, "broker.id", "-1").read_only())
WT_CONFIG(kBrokerRack, broker_def(Type::string, "broker.rack").read_only())
WT_CONFIG(kBrokerSessionTimeoutMs, broker_def(Type::integer, "broker.session.timeout.ms", "9000").read_only())
WT_CONFIG(kControlledShutdownEnable, broker_def(Type::boolean, "controlled.shutdown.enable", "true").read_only())
WT_CONFIG(kLeaderImbalanceCheckIntervalSeconds,
          broker_def(Type::long_integer, "leader.imbalance.check.interval.seconds", "300").at_least(1).read_only())
WT_CONFIG(kNodeId, broker_def(Type::integer, "node.id").at_least(0).read_only())

WT_SUBJECT(always, "Connections and requests")
WT_CONFIG(kConnectionFailedAuthenticationDelayMs,
          broker_def(Type::integer, "connection.failed.authentication.delay.ms", "100").at_least(0).read_only().own_default(0))
WT_CONFIG(kConnectionsMaxIdleMs, broker_def(Type::long_integer, "connections.max.idle.ms", "600000").read_only())
WT_CONFIG(kConnectionsMaxReauthMs, broker_def(Type::long_integer, "connections.max.reauth.ms", "0").read_only())
WT_CONFIG(kFetchMaxBytes, broker_def(Type::integer, "fetch.max.bytes", "57671680").at_least(1024).read_only())
WT_CONFIG(kMaxConnectionCreationRate, broker_def(Type::integer, "max.connection.creation.rate", "2147483647").at_least(0))
WT_CONFIG(kMaxConnections, broker_def(Type::integer, "max.connections", "2147483647").at_least(0).own_default(10'000))
WT_CONFIG(kMaxConnectionsPerIp, broker_def(Type::integer, "max.connections.per.ip", "2147483647").at_least(0))
WT_CONFIG(kMaxConnectionsPerIpOverrides, broker_def(Type::string, "max.connections.per.ip.overrides", ""))
WT_CONFIG(kMaxIncrementalFetchSessionCacheSlots,
          broker_def(Type::integer, "max.incremental.fetch.session.cache.slots", "1000").at_least(0).read_only())
WT_CONFIG(kMaxRequestPartitionSizeLimit, broker_def(Type::integer, "max.request.partition.size.limit", "2000").at_least(1).read_only())
WT_CONFIG(kSaslServerMaxReceiveSize, broker_def(Type::integer, "sasl.server.max.receive.size", "524288").read_only())
WT_CONFIG(kSocketRequestMaxBytes, broker_def(Type::integer, "socket.request.max.bytes", "104857600").at_least(1).read_only())
WT_CONFIG(kTelemetryMaxBytes, broker_def(Type::integer, "telemetry.max.bytes", "1048576").at_least(1).read_only())

WT_SUBJECT(always, "Groups")
WT_CONFIG(kGroupConsumerAssignmentIntervalMs,
          broker_def(Type::integer, "group.consumer.assignment.interval.ms", "1000").at_least(0).since(3).of_coordinators())
WT_CONFIG(kGroupConsumerAssignors,
          broker_def(Type::list, "group.consumer.assignors", "uniform,range").with_rule(Rule::not_empty).read_only())
WT_CONFIG(kGroupConsumerHeartbeatIntervalMs,
          broker_def(Type::integer, "group.consumer.heartbeat.interval.ms", "5000").at_least(1).read_only().of_coordinators())
WT_CONFIG(kGroupConsumerMaxAssignmentIntervalMs,
          broker_def(Type::integer, "group.consumer.max.assignment.interval.ms", "15000").at_least(0).read_only().since(3)
              .of_coordinators())
WT_CONFIG(kGroupConsumerMaxHeartbeatIntervalMs,
          broker_def(Type::integer, "group.consumer.max.heartbeat.interval.ms", "15000").at_least(1).read_only().of_coordinators())
WT_CONFIG(kGroupConsumerMaxSessionTimeoutMs,
          broker_def(Type::integer, "group.consumer.max.session.timeout.ms", "60000").at_least(1).read_only().of_coordinators())
WT_CONFIG(kGroupConsumerMaxSize,
          broker_def(Type::integer, "group.consumer.max.size", "2147483647").at_least(1).read_only().of_coordinators())
WT_CONFIG(kGroupConsumerMigrationPolicy,
          broker_def(Type::string, "group.consumer.migration.policy", "bidirectional")
              .one_of_any_case("DISABLED, DOWNGRADE, UPGRADE, BIDIRECTIONAL").read_only().of_coordinators().own_limits(0, 3))
WT_CONFIG(kGroupConsumerMinAssignmentIntervalMs,
          broker_def(Type::integer, "group.consumer.min.assignment.interval.ms", "0").at_least(0).read_only().since(3).of_coordinators())
WT_CONFIG(kGroupConsumerMinHeartbeatIntervalMs,
          broker_def(Type::integer, "group.consumer.min.heartbeat.interval.ms", "5000").at_least(1).read_only().of_coordinators())
WT_CONFIG(kGroupConsumerMinSessionTimeoutMs,
          broker_def(Type::integer, "group.consumer.min.session.timeout.ms", "45000").at_least(1).read_only().of_coordinators())
WT_CONFIG(kGroupConsumerRegexRefreshIntervalMs,
          broker_def(Type::integer, "group.consumer.regex.refresh.interval.ms", "600000").at_least(10000).read_only()
              .listed_as(Listing::internal).of_coordinators())
WT_CONFIG(kGroupConsumerSessionTimeoutMs,
          broker_def(Type::integer, "group.consumer.session.timeout.ms", "45000").at_least(1).read_only().of_coordinators())
WT_CONFIG(kGroupCoordinatorRebalanceProtocols,
          broker_def(Type::list, "group.coordinator.rebalance.protocols", "classic,consumer,streams")
              .list_of("consumer, classic, share, streams").read_only().since(1).of_coordinators().own_limits(1, 15))
WT_CONFIG(kGroupInitialRebalanceDelayMs,
          broker_def(Type::integer, "group.initial.rebalance.delay.ms", "3000").read_only().of_coordinators().own_limits(0))
WT_CONFIG(kGroupMaxSessionTimeoutMs,
          broker_def(Type::integer, "group.max.session.timeout.ms", "1800000").read_only().of_coordinators().own_limits(1))
WT_CONFIG(kGroupMaxSize, broker_def(Type::integer, "group.max.size", "2147483647").at_least(1).read_only().of_coordinators())
WT_CONFIG(kGroupMinSessionTimeoutMs,
          broker_def(Type::integer, "group.min.session.timeout.ms", "6000").read_only().of_coordinators().own_limits(1))

WT_SUBJECT(always, "Streams groups")
WT_CONFIG(kGroupStreamsAssignmentIntervalMs,
          broker_def(Type::integer, "group.streams.assignment.interval.ms", "1000").at_least(0).since(3).of_coordinators())
WT_CONFIG(kGroupStreamsHeartbeatIntervalMs,
          broker_def(Type::integer, "group.streams.heartbeat.interval.ms", "5000").at_least(1).read_only().since(1).of_coordinators())
WT_CONFIG(kGroupStreamsInitialRebalanceDelayMs,
          broker_def(Type::integer, "group.streams.initial.rebalance.delay.ms", "3000").at_least(0).read_only().since(2).of_coordinators())
WT_CONFIG(kGroupStreamsMaxAssignmentIntervalMs,
          broker_def(Type::integer, "group.streams.max.assignment.interval.ms", "15000").at_least(0).read_only().since(3).of_coordinators())
WT_CONFIG(kGroupStreamsMaxHeartbeatIntervalMs,
          broker_def(Type::integer, "group.streams.max.heartbeat.interval.ms", "15000").at_least(1).read_only().since(1).of_coordinators())
WT_CONFIG(kGroupStreamsMaxSessionTimeoutMs,
          broker_def(Type::integer, "group.streams.max.session.timeout.ms", "60000").at_least(1).read_only().since(1).of_coordinators())
WT_CONFIG(kGroupStreamsMaxSize,
          broker_def(Type::integer, "group.streams.max.size", "2147483647").at_least(1).read_only().since(1).of_coordinators())
WT_CONFIG(kGroupStreamsMaxStandbyReplicas,
          broker_def(Type::integer, "group.streams.max.standby.replicas", "2").at_least(0).read_only().since(1).of_coordinators())
WT_CONFIG(kGroupStreamsMinAssignmentIntervalMs,
          broker_def(Type::integer, "group.streams.min.assignment.interval.ms", "0").at_least(0).read_only().since(3).of_coordinators())
WT_CONFIG(kGroupStreamsMinHeartbeatIntervalMs,
          broker_def(Type::integer, "group.streams.min.heartbeat.interval.ms", "5000").at_least(1).read_only().since(1).of_coordinators())
WT_CONFIG(kGroupStreamsMinSessionTimeoutMs,
          broker_def(Type::integer, "group.streams.min.session.timeout.ms", "45000").at_least(1).read_only().since(1).of_coordinators())
WT_CONFIG(kGroupStreamsNumStandbyReplicas,
          broker_def(Type::integer, "group.streams.num.standby.replicas", "0").at_least(0).read_only().since(1).of_coordinators())
WT_CONFIG(kGroupStreamsSessionTimeoutMs,
          broker_def(Type::integer, "group.streams.session.timeout.ms", "45000").at_least(1).read_only().since(1).of_coordinators())
WT_CONFIG(kGroupStreamsAssignors,
          broker_def(Type::list, "group.streams.assignors", "sticky").with_rule(Rule::not_empty).read_only().since(4))

WT_SUBJECT(always, "Offsets")
WT_CONFIG(kOffsetMetadataMaxBytes,
          broker_def(Type::integer, "offset.metadata.max.bytes", "4096").read_only().of_coordinators().own_limits(0))
WT_CONFIG(kOffsetsRetentionCheckIntervalMs,
          broker_def(Type::long_integer, "offsets.retention.check.interval.ms", "600000").at_least(1).read_only().of_coordinators())
WT_CONFIG(kOffsetsRetentionMinutes,
          broker_def(Type::integer, "offsets.retention.minutes", "10080").at_least(1).read_only().of_coordinators())
WT_CONFIG(kOffsetsTopicNumPartitions,
          broker_def(Type::integer, "offsets.topic.num.partitions", "50").at_least(1).read_only().of_coordinators().own_limits(1, 1000))
WT_CONFIG(kOffsetsTopicReplicationFactor,
          broker_def(Type::short_integer, "offsets.topic.replication.factor", "3").at_least(1).read_only().of_coordinators()
              .own_limits(1, 64))
WT_CONFIG(kOffsetsTopicSegmentBytes,
          broker_def(Type::integer, "offsets.topic.segment.bytes", "104857600").at_least(1).read_only().of_coordinators())

WT_SUBJECT(always, "Compression of internal topics")
WT_CONFIG(kOffsetsTopicCompressionCodec, broker_def(Type::integer, "offsets.topic.compression.codec", "0").read_only())
WT_CONFIG(kShareCoordinatorStateTopicCompressionCodec,
          broker_def(Type::integer, "share.coordinator.state.topic.compression.codec", "0").read_only())

WT_SUBJECT(always, "Producers and transactions")
WT_CONFIG(kAddPartitionsToTxnRetryBackoffMaxMs,
          broker_def(Type::integer, "add.partitions.to.txn.retry.backoff.max.ms", "100").at_least(0).read_only())
WT_CONFIG(kAddPartitionsToTxnRetryBackoffMs,
          broker_def(Type::integer, "add.partitions.to.txn.retry.backoff.ms", "20").at_least(1).read_only())
WT_CONFIG(kProducerIdExpirationCheckIntervalMs,
          broker_def(Type::integer, "producer.id.expiration.check.interval.ms", "600000").at_least(1).read_only()
              .listed_as(Listing::internal))
WT_CONFIG(kProducerIdExpirationMs, broker_def(Type::integer, "producer.id.expiration.ms", "86400000").at_least(1))
WT_CONFIG(kTransactionAbortTimedOutTransactionCleanupIntervalMs,
          broker_def(Type::integer, "transaction.abort.timed.out.transaction.cleanup.interval.ms", "10000").at_least(1).read_only()
              .of_coordinators())
WT_CONFIG(kTransactionMaxTimeoutMs,
          broker_def(Type::integer, "transaction.max.timeout.ms", "900000").at_least(1).read_only().of_coordinators())
WT_CONFIG(kTransactionPartitionVerificationEnable, broker_def(Type::boolean, "transaction.partition.verification.enable", "true"))
WT_CONFIG(kTransactionRemoveExpiredTransactionCleanupIntervalMs,
          broker_def(Type::integer, "transaction.remove.expired.transaction.cleanup.interval.ms", "3600000").at_least(1).read_only()
              .of_coordinators())
WT_CONFIG(kTransactionStateLogMinIsr,
          broker_def(Type::integer, "transaction.state.log.min.isr", "2").at_least(1).read_only().of_coordinators().own_limits(1, 64))
WT_CONFIG(kTransactionStateLogNumPartitions,
          broker_def(Type::integer, "transaction.state.log.num.partitions", "50").at_least(1).read_only().of_coordinators()
              .own_limits(1, 1000))
WT_CONFIG(kTransactionStateLogReplicationFactor,
          broker_def(Type::short_integer, "transaction.state.log.replication.factor", "3").at_least(1).read_only().of_coordinators()
              .own_limits(1, 64))
WT_CONFIG(kTransactionStateLogSegmentBytes,
          broker_def(Type::integer, "transaction.state.log.segment.bytes", "104857600").at_least(1).read_only().of_coordinators())
WT_CONFIG(kTransactionalIdExpirationMs,
          broker_def(Type::integer, "transactional.id.expiration.ms", "604800000").at_least(1).read_only().of_coordinators())

WT_SUBJECT(always, "Authorization, OAuth and quotas")
WT_CONFIG(kAllowEveryoneIfNoAclFound, broker_def(Type::boolean, "allow.everyone.if.no.acl.found", "false").listed_as(Listing::plug_in))
WT_CONFIG(kAuthorizerClassName, broker_def(Type::string, "authorizer.class.name", "").read_only())
WT_CONFIG(kControllerQuotaWindowNum,
          broker_def(Type::integer, "controller.quota.window.num", "11").at_least(1).read_only().own_limits(1, 1000))
WT_CONFIG(kControllerQuotaWindowSizeSeconds,
          broker_def(Type::integer, "controller.quota.window.size.seconds", "1").at_least(1).read_only().own_limits(1, 3600))
WT_CONFIG(kQuotaWindowNum, broker_def(Type::integer, "quota.window.num", "11").at_least(1).read_only().own_limits(1, 1000))
WT_CONFIG(kQuotaWindowSizeSeconds, broker_def(Type::integer, "quota.window.size.seconds", "1").at_least(1).read_only().own_limits(1, 3600))
WT_CONFIG(kSaslOauthbearerExpectedAudience, broker_def(Type::list, "sasl.oauthbearer.expected.audience", "").read_only().since(2))
WT_CONFIG(kSaslOauthbearerExpectedIssuer, broker_def(Type::string, "sasl.oauthbearer.expected.issuer").read_only())
WT_CONFIG(kSaslOauthbearerSubClaimName, broker_def(Type::string, "sasl.oauthbearer.sub.claim.name", "sub").read_only())
WT_CONFIG(kSuperUsers, broker_def(Type::string, "super.users").listed_as(Listing::plug_in))

WT_SUBJECT(always, "What share groups may choose")
WT_CONFIG(kGroupShareAssignors, broker_def(Type::list, "group.share.assignors", "simple").with_rule(Rule::not_empty).read_only().since(1))
WT_CONFIG(kGroupShareMaxAssignmentIntervalMs,
          broker_def(Type::integer, "group.share.max.assignment.interval.ms", "15000").at_least(0).read_only().since(3))
WT_CONFIG(kGroupShareMaxDeliveryCountLimit,
          broker_def(Type::integer, "group.share.max.delivery.count.limit", "10").between(5, 25).read_only().since(3))
WT_CONFIG(kGroupShareMaxHeartbeatIntervalMs,
          broker_def(Type::integer, "group.share.max.heartbeat.interval.ms", "15000").at_least(1).read_only())
WT_CONFIG(kGroupShareMaxPartitionMaxRecordLocks,
          broker_def(Type::integer, "group.share.max.partition.max.record.locks", "4000").between(2000, 10000).read_only().since(3))
WT_CONFIG(kGroupShareMaxRecordLockDurationMs,
          broker_def(Type::integer, "group.share.max.record.lock.duration.ms", "60000").between(30000, 3600000).read_only())
WT_CONFIG(kGroupShareMaxSessionTimeoutMs, broker_def(Type::integer, "group.share.max.session.timeout.ms", "60000").at_least(1).read_only())
WT_CONFIG(kGroupShareMinAssignmentIntervalMs,
          broker_def(Type::integer, "group.share.min.assignment.interval.ms", "0").at_least(0).read_only().since(3))
WT_CONFIG(kGroupShareMinDeliveryCountLimit,
          broker_def(Type::integer, "group.share.min.delivery.count.limit", "2").between(2, 5).read_only().since(3))
WT_CONFIG(kGroupShareMinHeartbeatIntervalMs,
          broker_def(Type::integer, "group.share.min.heartbeat.interval.ms", "5000").at_least(1).read_only())
WT_CONFIG(kGroupShareMinPartitionMaxRecordLocks,
          broker_def(Type::integer, "group.share.min.partition.max.record.locks", "100").between(100, 2000).read_only().since(3))
WT_CONFIG(kGroupShareMinRecordLockDurationMs,
          broker_def(Type::integer, "group.share.min.record.lock.duration.ms", "15000").between(1000, 30000).read_only())
WT_CONFIG(kGroupShareMinSessionTimeoutMs, broker_def(Type::integer, "group.share.min.session.timeout.ms", "45000").at_least(1).read_only())

WT_SUBJECT(always, "Share groups")
WT_CONFIG(kErrorsDeadletterqueueAutoCreateTopicsEnable,
          broker_def(Type::boolean, "errors.deadletterqueue.auto.create.topics.enable", "false").since(4))
WT_CONFIG(kErrorsDeadletterqueueTopicNamePrefix, broker_def(Type::string, "errors.deadletterqueue.topic.name.prefix", "dlq.").since(4))
WT_CONFIG(kGroupShareDeliveryCountLimit, broker_def(Type::integer, "group.share.delivery.count.limit", "5").between(2, 10).read_only())
WT_CONFIG(kGroupShareHeartbeatIntervalMs, broker_def(Type::integer, "group.share.heartbeat.interval.ms", "5000").at_least(1).read_only())
WT_CONFIG(kGroupShareMaxShareSessions, broker_def(Type::integer, "group.share.max.share.sessions", "2000").at_least(1).read_only().since(1))
WT_CONFIG(kGroupShareMaxSize, broker_def(Type::integer, "group.share.max.size", "200").between(1, 1000).read_only())
WT_CONFIG(kGroupSharePartitionMaxRecordLocks,
          broker_def(Type::integer, "group.share.partition.max.record.locks", "2000").between(100, 10000).read_only().since(1))
WT_CONFIG(kGroupShareRecordLockDurationMs,
          broker_def(Type::integer, "group.share.record.lock.duration.ms", "30000").between(1000, 3600000).read_only())
WT_CONFIG(kGroupShareSessionTimeoutMs, broker_def(Type::integer, "group.share.session.timeout.ms", "45000").at_least(1).read_only())
WT_CONFIG(kGroupShareAssignmentIntervalMs, broker_def(Type::integer, "group.share.assignment.interval.ms", "1000").at_least(0).since(3))
WT_CONFIG(kShareCoordinatorStateTopicMinIsr,
          broker_def(Type::short_integer, "share.coordinator.state.topic.min.isr", "2").at_least(1).read_only())
WT_CONFIG(kShareCoordinatorStateTopicNumPartitions,
          broker_def(Type::integer, "share.coordinator.state.topic.num.partitions", "50").at_least(1).read_only())
WT_CONFIG(kShareCoordinatorStateTopicReplicationFactor,
          broker_def(Type::short_integer, "share.coordinator.state.topic.replication.factor", "3").at_least(1).read_only())
WT_CONFIG(kShareCoordinatorStateTopicSegmentBytes,
          broker_def(Type::integer, "share.coordinator.state.topic.segment.bytes", "104857600").at_least(1).read_only())

WT_SUBJECT(at_start, "Listeners")
WT_CONFIG(kAdvertisedListeners, broker_def(Type::list, "advertised.listeners").with_rule(Rule::not_empty).read_only().since(2))
WT_CONFIG(kControllerListenerNames, broker_def(Type::list, "controller.listener.names").with_rule(Rule::not_empty).read_only().since(2))
WT_CONFIG(kListenerSecurityProtocolMap,
          broker_def(Type::string, "listener.security.protocol.map", "SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT"))
WT_CONFIG(kListeners, broker_def(Type::list, "listeners", "PLAINTEXT://:9092").with_rule(Rule::not_empty).since(2))

WT_SUBJECT(at_start, "Connections and security")
WT_CONFIG(kMetricReporters, broker_def(Type::list, "metric.reporters", "org.apache.kafka.common.metrics.JmxReporter"))
WT_CONFIG(kSaslEnabledMechanisms, broker_def(Type::list, "sasl.enabled.mechanisms", "GSSAPI"))
WT_CONFIG(kSaslJaasConfig, broker_def(Type::password, "sasl.jaas.config"))
WT_CONFIG(kSslCipherSuites, broker_def(Type::list, "ssl.cipher.suites", ""))
WT_CONFIG(kSslClientAuth, broker_def(Type::string, "ssl.client.auth", "none").one_of("required, requested, none"))
WT_CONFIG(kSslEnabledProtocols, broker_def(Type::list, "ssl.enabled.protocols", "TLSv1.2,TLSv1.3"))
WT_CONFIG(kSslPrincipalMappingRules, broker_def(Type::string, "ssl.principal.mapping.rules", "DEFAULT").read_only())

WT_SUBJECT(at_start, "Keys and certificates")
WT_CONFIG(kSaslOauthbearerJwksEndpointUrl, broker_def(Type::string, "sasl.oauthbearer.jwks.endpoint.url").read_only())
WT_CONFIG(kSslKeyPassword, broker_def(Type::password, "ssl.key.password"))
WT_CONFIG(kSslKeystoreCertificateChain, broker_def(Type::password, "ssl.keystore.certificate.chain"))
WT_CONFIG(kSslKeystoreKey, broker_def(Type::password, "ssl.keystore.key"))
WT_CONFIG(kSslKeystoreLocation, broker_def(Type::string, "ssl.keystore.location"))
WT_CONFIG(kSslKeystorePassword, broker_def(Type::password, "ssl.keystore.password"))
WT_CONFIG(kSslKeystoreType, broker_def(Type::string, "ssl.keystore.type", "JKS"))
WT_CONFIG(kSslTruststoreCertificates, broker_def(Type::password, "ssl.truststore.certificates"))
WT_CONFIG(kSslTruststoreLocation, broker_def(Type::string, "ssl.truststore.location"))
WT_CONFIG(kSslTruststorePassword, broker_def(Type::password, "ssl.truststore.password"))
WT_CONFIG(kSslTruststoreType, broker_def(Type::string, "ssl.truststore.type", "JKS"))

WT_SUBJECT(replicated_log, "Coordinators")
WT_CONFIG(kOffsetsCommitTimeoutMs, broker_def(Type::integer, "offsets.commit.timeout.ms", "5000").at_least(1).read_only())
WT_CONFIG(kShareCoordinatorWriteTimeoutMs, broker_def(Type::integer, "share.coordinator.write.timeout.ms", "5000").at_least(1).read_only())

WT_SUBJECT(replicated_log, "Replication")
WT_CONFIG(kFollowerReplicationThrottledRate, broker_def(Type::long_integer, "follower.replication.throttled.rate").listed_as(Listing::rate))
WT_CONFIG(kLeaderReplicationThrottledRate, broker_def(Type::long_integer, "leader.replication.throttled.rate").listed_as(Listing::rate))
WT_CONFIG(kLogFlushIntervalMessages, broker_def(Type::long_integer, "log.flush.interval.messages", "9223372036854775807").at_least(1))
WT_CONFIG(kLogFlushIntervalMs, broker_def(Type::long_integer, "log.flush.interval.ms"))
WT_CONFIG(kReplicaLagTimeMaxMs, broker_def(Type::long_integer, "replica.lag.time.max.ms", "30000").read_only())
WT_CONFIG(kReplicaSelectorClass, broker_def(Type::string, "replica.selector.class").read_only())
WT_CONFIG(kUncleanLeaderElectionEnable, broker_def(Type::boolean, "unclean.leader.election.enable", "false"))
WT_CONFIG(kUncleanLeaderElectionIntervalMs,
          broker_def(Type::long_integer, "unclean.leader.election.interval.ms", "300000").at_least(1).read_only()
              .listed_as(Listing::internal))
