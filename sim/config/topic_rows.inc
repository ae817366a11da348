// The topic configs that have an effect, by subject and in the manual's order. The last column says what each
// means for Pulsar clients (sim/config/reach.h).
// clang-format off

WT_SUBJECT(always, "Records")
WT_CONFIG(kCompressionGzipLevel, inherited_def("compression.gzip.level", broker::kCompressionGzipLevel), none)
WT_CONFIG(kCompressionLz4Level, inherited_def("compression.lz4.level", broker::kCompressionLz4Level), none)
WT_CONFIG(kCompressionType, inherited_def("compression.type", broker::kCompressionType), none)
WT_CONFIG(kCompressionZstdLevel, inherited_def("compression.zstd.level", broker::kCompressionZstdLevel), none)
WT_CONFIG(kMaxDecompressedMessageBytes,
          inherited_def("max.decompressed.message.bytes", broker::kMaxDecompressedMessageBytes).since(2).not_in(3), passes)
WT_CONFIG(kMaxMessageBytes, inherited_def("max.message.bytes", broker::kMessageMaxBytes), passes)
WT_CONFIG(kMessageTimestampAfterMaxMs, inherited_def("message.timestamp.after.max.ms", broker::kLogMessageTimestampAfterMaxMs), passes)
WT_CONFIG(kMessageTimestampBeforeMaxMs, inherited_def("message.timestamp.before.max.ms", broker::kLogMessageTimestampBeforeMaxMs), passes)
WT_CONFIG(kMessageTimestampType, inherited_def("message.timestamp.type", broker::kLogMessageTimestampType), none)
WT_CONFIG(kMinInsyncReplicas, inherited_def("min.insync.replicas", broker::kMinInsyncReplicas), passes)
WT_CONFIG(kRemoteStorageEnable, own_def(Type::boolean, "remote.storage.enable", "false"), none)

WT_SUBJECT(always, "Shared storage")
WT_CONFIG(kNereusStorageProfile, own_def(Type::string, "nereus.storage.profile").listed_as(Listing::internal), binds)

WT_SUBJECT(always, "Retention and compaction")
WT_CONFIG(kCleanupPolicy, inherited_def("cleanup.policy", broker::kLogCleanupPolicy), passes)
WT_CONFIG(kDeleteRetentionMs, inherited_def("delete.retention.ms", broker::kLogCleanerDeleteRetentionMs), binds)
WT_CONFIG(kInternalSegmentBytes, own_def(Type::integer, "internal.segment.bytes").since(1).listed_as(Listing::internal), binds)
WT_CONFIG(kMaxCompactionLagMs, inherited_def("max.compaction.lag.ms", broker::kLogCleanerMaxCompactionLagMs), binds)
WT_CONFIG(kMinCleanableDirtyRatio, inherited_def("min.cleanable.dirty.ratio", broker::kLogCleanerMinCleanableRatio), binds)
WT_CONFIG(kMinCompactionLagMs, inherited_def("min.compaction.lag.ms", broker::kLogCleanerMinCompactionLagMs), binds)
WT_CONFIG(kRetentionBytes, inherited_def("retention.bytes", broker::kLogRetentionBytes), binds)
WT_CONFIG(kRetentionMs, inherited_def("retention.ms", broker::kLogRetentionMs).with_default("604800000").at_least(-1), binds)
WT_CONFIG(kSegmentBytes, inherited_def("segment.bytes", broker::kLogSegmentBytes).since(1), binds)
WT_CONFIG(kSegmentJitterMs, inherited_def("segment.jitter.ms", broker::kLogRollJitterMs).with_default("0").at_least(0), binds)
WT_CONFIG(kSegmentMs, inherited_def("segment.ms", broker::kLogRollMs).with_default("604800000").at_least(1), binds)

WT_SUBJECT(always, "Share groups")
WT_CONFIG(kErrorsDeadletterqueueGroupEnable, own_def(Type::boolean, "errors.deadletterqueue.group.enable", "false").since(4), none)

WT_SUBJECT(replicated_log, "Replication")
WT_CONFIG(kFlushMessages, inherited_def("flush.messages", broker::kLogFlushIntervalMessages), none)
WT_CONFIG(kFlushMs, inherited_def("flush.ms", broker::kLogFlushIntervalMs).with_default("9223372036854775807").at_least(0), none)
WT_CONFIG(kFollowerReplicationThrottledReplicas,
          own_def(Type::list, "follower.replication.throttled.replicas", "").with_rule(Rule::throttled_replicas), none)
WT_CONFIG(kLeaderReplicationThrottledReplicas,
          own_def(Type::list, "leader.replication.throttled.replicas", "").with_rule(Rule::throttled_replicas), none)
WT_CONFIG(kUncleanLeaderElectionEnable, inherited_def("unclean.leader.election.enable", broker::kUncleanLeaderElectionEnable), none)
