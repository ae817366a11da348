// The rows that Wavetank validates and describes, but does not read. Without a symbol, no code can read them.
#include "sim/config/other_rows.h"

namespace wt::config {
namespace {

// clang-format off
constexpr Def kBrokerListenersPrincipals[] = {
    broker_def(Type::string, "early.start.listeners").read_only().until(1),
    broker_def(Type::list, "early.start.listeners").with_rule(Rule::any_items).read_only().since(2),
    broker_def(Type::string, "inter.broker.listener.name").read_only(),
    broker_def(Type::class_name, "principal.builder.class", "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder"),
};
constexpr Def kBrokerSecurity[] = {
    broker_def(Type::long_integer, "delegation.token.expiry.check.interval.ms", "3600000").at_least(1).read_only(),
    broker_def(Type::long_integer, "delegation.token.expiry.time.ms", "86400000").at_least(1).read_only(),
    broker_def(Type::long_integer, "delegation.token.max.lifetime.ms", "604800000").at_least(1).read_only(),
    broker_def(Type::password, "delegation.token.secret.key").read_only(),
    broker_def(Type::class_name, "sasl.client.callback.handler.class").read_only(),
    broker_def(Type::string, "sasl.kerberos.kinit.cmd", "/usr/bin/kinit"),
    broker_def(Type::long_integer, "sasl.kerberos.min.time.before.relogin", "60000"),
    broker_def(Type::list, "sasl.kerberos.principal.to.local.rules", "DEFAULT"),
    broker_def(Type::string, "sasl.kerberos.service.name"),
    broker_def(Type::floating, "sasl.kerberos.ticket.renew.jitter", "0.05"),
    broker_def(Type::floating, "sasl.kerberos.ticket.renew.window.factor", "0.8"),
    broker_def(Type::class_name, "sasl.login.callback.handler.class").read_only(),
    broker_def(Type::class_name, "sasl.login.class").read_only(),
    broker_def(Type::integer, "sasl.login.connect.timeout.ms").read_only(),
    broker_def(Type::integer, "sasl.login.read.timeout.ms").read_only(),
    broker_def(Type::short_integer, "sasl.login.refresh.buffer.seconds", "300"),
    broker_def(Type::short_integer, "sasl.login.refresh.min.period.seconds", "60"),
    broker_def(Type::floating, "sasl.login.refresh.window.factor", "0.8"),
    broker_def(Type::floating, "sasl.login.refresh.window.jitter", "0.05"),
    broker_def(Type::long_integer, "sasl.login.retry.backoff.max.ms", "10000").read_only(),
    broker_def(Type::long_integer, "sasl.login.retry.backoff.ms", "100").read_only(),
    broker_def(Type::string, "sasl.mechanism.controller.protocol", "GSSAPI").read_only(),
    broker_def(Type::string, "sasl.mechanism.inter.broker.protocol", "GSSAPI"),
    broker_def(Type::boolean, "sasl.oauthbearer.allow.unverified.audience", "false").read_only().since(4),
    broker_def(Type::boolean, "sasl.oauthbearer.allow.unverified.issuer", "false").read_only().since(4),
    broker_def(Type::string, "sasl.oauthbearer.assertion.algorithm", "RS256").one_of_any_case("ES256, RS256").read_only().since(1),
    broker_def(Type::string, "sasl.oauthbearer.assertion.claim.aud").read_only().since(1),
    broker_def(Type::integer, "sasl.oauthbearer.assertion.claim.exp.seconds", "300").between(0, 86400).read_only().since(1),
    broker_def(Type::string, "sasl.oauthbearer.assertion.claim.iss").read_only().since(1),
    broker_def(Type::boolean, "sasl.oauthbearer.assertion.claim.jti.include", "false").read_only().since(1),
    broker_def(Type::integer, "sasl.oauthbearer.assertion.claim.nbf.seconds", "60").between(0, 3600).read_only().since(1),
    broker_def(Type::string, "sasl.oauthbearer.assertion.claim.sub").read_only().since(1),
    broker_def(Type::string, "sasl.oauthbearer.assertion.file").read_only().since(1),
    broker_def(Type::string, "sasl.oauthbearer.assertion.private.key.file").read_only().since(1),
    broker_def(Type::password, "sasl.oauthbearer.assertion.private.key.passphrase").read_only().since(1),
    broker_def(Type::string, "sasl.oauthbearer.assertion.template.file").read_only().since(1),
    broker_def(Type::string, "sasl.oauthbearer.client.credentials.client.id").read_only().since(1),
    broker_def(Type::password, "sasl.oauthbearer.client.credentials.client.secret").read_only().since(1),
    broker_def(Type::integer, "sasl.oauthbearer.clock.skew.seconds", "30").read_only(),
    broker_def(Type::long_integer, "sasl.oauthbearer.jwks.endpoint.refresh.ms", "3600000").read_only(),
    broker_def(Type::long_integer, "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms", "10000").read_only(),
    broker_def(Type::long_integer, "sasl.oauthbearer.jwks.endpoint.retry.backoff.ms", "100").read_only(),
    broker_def(Type::class_name, "sasl.oauthbearer.jwt.retriever.class", "org.apache.kafka.common.security.oauthbearer.DefaultJwtRetriever")
        .read_only().since(1),
    broker_def(Type::class_name, "sasl.oauthbearer.jwt.validator.class", "org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator")
        .read_only().since(1),
    broker_def(Type::string, "sasl.oauthbearer.scope").read_only().since(1),
    broker_def(Type::string, "sasl.oauthbearer.scope.claim.name", "scope").read_only(),
    broker_def(Type::string, "sasl.oauthbearer.token.endpoint.url").read_only(),
    broker_def(Type::class_name, "sasl.server.callback.handler.class").read_only(),
    broker_def(Type::string, "security.inter.broker.protocol", "PLAINTEXT").one_of("PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL").read_only(),
    broker_def(Type::string, "security.providers").read_only(),
    broker_def(Type::boolean, "ssl.allow.dn.changes", "false").read_only(),
    broker_def(Type::boolean, "ssl.allow.san.changes", "false").read_only(),
    broker_def(Type::string, "ssl.endpoint.identification.algorithm", "https"),
    broker_def(Type::class_name, "ssl.engine.factory.class"),
    broker_def(Type::string, "ssl.keymanager.algorithm", "SunX509"),
    broker_def(Type::string, "ssl.protocol", "TLSv1.3"),
    broker_def(Type::string, "ssl.provider"),
    broker_def(Type::string, "ssl.secure.random.implementation"),
    broker_def(Type::string, "ssl.trustmanager.algorithm", "PKIX"),
};
constexpr Def kBrokerReplication[] = {
    broker_def(Type::integer, "alter.log.dirs.replication.quota.window.num", "11").at_least(1).read_only(),
    broker_def(Type::integer, "alter.log.dirs.replication.quota.window.size.seconds", "1").at_least(1).read_only(),
    broker_def(Type::boolean, "follower.fetch.last.tiered.offset.enable", "false").since(3),
    broker_def(Type::long_integer, "replica.alter.log.dirs.io.max.bytes.per.second").listed_as(Listing::rate),
    broker_def(Type::integer, "replica.fetch.backoff.ms", "1000").at_least(0).read_only(),
    broker_def(Type::integer, "replica.fetch.max.bytes", "1048576").at_least(0).read_only(),
    broker_def(Type::integer, "replica.fetch.min.bytes", "1").read_only(),
    broker_def(Type::integer, "replica.fetch.response.max.bytes", "10485760").at_least(0).read_only(),
    broker_def(Type::integer, "replica.fetch.wait.max.ms", "500").read_only(),
    broker_def(Type::long_integer, "replica.high.watermark.checkpoint.interval.ms", "5000").read_only(),
    broker_def(Type::integer, "replica.socket.receive.buffer.bytes", "65536").read_only(),
    broker_def(Type::integer, "replica.socket.timeout.ms", "30000").read_only(),
    broker_def(Type::integer, "replication.quota.window.num", "11").at_least(1).read_only(),
    broker_def(Type::integer, "replication.quota.window.size.seconds", "1").at_least(1).read_only(),
};
constexpr Def kBrokerControllerQuorum[] = {
    broker_def(Type::long_integer, "controller.performance.always.log.threshold.ms", "2000").at_least(0).read_only()
        .listed_as(Listing::internal),
    broker_def(Type::long_integer, "controller.performance.sample.period.ms", "60000").at_least(100).read_only()
        .listed_as(Listing::internal),
    broker_def(Type::integer, "controller.quorum.append.linger.ms", "25").at_least(0).read_only(),
    broker_def(Type::boolean, "controller.quorum.auto.join.enable", "false").read_only().since(2),
    broker_def(Type::list, "controller.quorum.bootstrap.servers", "").read_only(),
    broker_def(Type::integer, "controller.quorum.election.backoff.max.ms", "1000").at_least(0).read_only(),
    broker_def(Type::integer, "controller.quorum.election.timeout.ms", "1000").at_least(0).read_only(),
    broker_def(Type::integer, "controller.quorum.fetch.max.bytes", "1048576").at_least(1).read_only().since(3),
    broker_def(Type::integer, "controller.quorum.fetch.snapshot.max.bytes", "1048576").at_least(1).read_only().since(3),
    broker_def(Type::integer, "controller.quorum.fetch.timeout.ms", "2000").at_least(0).read_only(),
    broker_def(Type::integer, "controller.quorum.request.timeout.ms", "2000").at_least(0).read_only(),
    broker_def(Type::integer, "controller.quorum.retry.backoff.ms", "20").at_least(0).read_only(),
    broker_def(Type::list, "controller.quorum.voters", "").read_only(),
    broker_def(Type::integer, "controller.socket.timeout.ms", "30000").read_only(),
    broker_def(Type::integer, "initial.broker.registration.timeout.ms", "60000").read_only(),
    broker_def(Type::string, "metadata.log.dir").read_only(),
    broker_def(Type::long_integer, "metadata.log.max.record.bytes.between.snapshots", "20971520").at_least(1).read_only(),
    broker_def(Type::long_integer, "metadata.log.max.snapshot.interval.ms", "3600000").at_least(0).read_only(),
    broker_def(Type::integer, "metadata.log.segment.bytes", "1073741824").at_least(8388608).read_only(),
    broker_def(Type::long_integer, "metadata.log.segment.ms", "604800000").read_only(),
    broker_def(Type::integer, "metadata.max.idle.interval.ms", "500").at_least(0).read_only(),
    broker_def(Type::long_integer, "metadata.max.retention.bytes", "104857600").read_only(),
    broker_def(Type::long_integer, "metadata.max.retention.ms", "604800000").read_only(),
    broker_def(Type::list, "process.roles").list_of("broker, controller").read_only(),
};
constexpr Def kBrokerShareGroups[] = {
    broker_def(Type::boolean, "group.share.assignor.offload.enable", "true").listed_as(Listing::internal),
    broker_def(Type::string, "group.share.dlq.manager.class.name").read_only().listed_as(Listing::internal),
    broker_def(Type::integer, "group.share.initialize.retry.interval.ms", "30000").at_least(1).read_only().listed_as(Listing::internal),
    broker_def(Type::short_integer, "group.share.max.groups", "10").read_only().until(0),
    broker_def(Type::string, "group.share.persister.class.name").read_only().listed_as(Listing::internal),
    broker_def(Type::integer, "share.coordinator.append.linger.ms", "10").read_only().until(0),
    broker_def(Type::integer, "share.coordinator.append.linger.ms", "5").read_only().since(1).until(1),
    broker_def(Type::integer, "share.coordinator.append.linger.ms", "-1").at_least(-1).read_only().since(2),
    broker_def(Type::integer, "share.coordinator.cached.buffer.max.bytes", "1048588").at_least(524288).since(3),
    broker_def(Type::integer, "share.coordinator.cold.partition.snapshot.interval.ms", "300000").at_least(1).read_only()
        .listed_as(Listing::internal),
    broker_def(Type::integer, "share.coordinator.load.buffer.size", "5242880").at_least(1).read_only(),
    broker_def(Type::integer, "share.coordinator.snapshot.update.records.per.snapshot", "500").between(0, 500).read_only(),
    broker_def(Type::integer, "share.coordinator.state.topic.prune.interval.ms", "300000").at_least(1).read_only()
        .listed_as(Listing::internal),
    broker_def(Type::integer, "share.coordinator.threads", "1").at_least(1).read_only(),
    broker_def(Type::integer, "share.fetch.purgatory.purge.interval.requests", "1000").read_only(),
};
constexpr Def kBrokerStreamsGroups[] = {
    broker_def(Type::long_integer, "group.streams.acceptable.recovery.lag", "10000").at_least(0).read_only().listed_as(Listing::internal),
    broker_def(Type::boolean, "group.streams.assignor.offload.enable", "true").listed_as(Listing::internal),
    broker_def(Type::integer, "group.streams.max.warmup.replicas", "20").at_least(0).read_only().listed_as(Listing::internal),
    broker_def(Type::integer, "group.streams.min.task.offset.interval.ms", "15000").at_least(1).read_only().listed_as(Listing::internal),
    broker_def(Type::integer, "group.streams.num.warmup.replicas", "2").at_least(0).read_only().listed_as(Listing::internal),
    broker_def(Type::list, "group.streams.rack.aware.assignment.tags", "").read_only().since(4),
    broker_def(Type::integer, "group.streams.task.offset.interval.ms", "60000").at_least(1).read_only().listed_as(Listing::internal),
    broker_def(Type::class_name, "group.streams.topology.description.plugin.class").read_only().since(4),
};
constexpr Def kBrokerCoordinators[] = {
    broker_def(Type::boolean, "group.consumer.assignor.offload.enable", "true").listed_as(Listing::internal),
    broker_def(Type::integer, "group.coordinator.append.linger.ms", "5").read_only().until(1),
    broker_def(Type::integer, "group.coordinator.append.linger.ms", "-1").at_least(-1).read_only().since(2),
    broker_def(Type::integer, "group.coordinator.background.threads", "2").at_least(1).read_only().since(3),
    broker_def(Type::integer, "group.coordinator.cached.buffer.max.bytes", "1048588").at_least(524288).since(3),
    broker_def(Type::integer, "group.coordinator.threads", "4").at_least(1).read_only(),
    broker_def(Type::integer, "offsets.load.buffer.size", "5242880").at_least(1).read_only(),
    broker_def(Type::integer, "transaction.state.log.load.buffer.size", "5242880").at_least(1).read_only(),
    broker_def(Type::boolean, "transaction.two.phase.commit.enable", "false").read_only().since(1),
};
constexpr Def kBrokerTieredStorage[] = {
    broker_def(Type::long_integer, "log.local.retention.bytes", "-2").at_least(-2),
    broker_def(Type::long_integer, "log.local.retention.ms", "-2").at_least(-2),
    broker_def(Type::long_integer, "log.remote.copy.lag.bytes", "-1").at_least(-1).since(4),
    broker_def(Type::long_integer, "log.remote.copy.lag.ms", "0").at_least(-1).since(4),
    broker_def(Type::integer, "remote.fetch.max.wait.ms", "500").at_least(1),
    broker_def(Type::long_integer, "remote.list.offsets.request.timeout.ms", "30000").at_least(1),
    broker_def(Type::long_integer, "remote.log.index.file.cache.total.size.bytes", "1073741824").at_least(1),
    broker_def(Type::long_integer, "remote.log.index.file.cache.ttl.ms", "900000").at_least(-1).read_only().listed_as(Listing::internal),
    broker_def(Type::integer, "remote.log.manager.copier.thread.pool.size", "10").at_least(1),
    broker_def(Type::long_integer, "remote.log.manager.copy.max.bytes.per.second", "9223372036854775807").at_least(1),
    broker_def(Type::integer, "remote.log.manager.copy.quota.window.num", "11").at_least(1).read_only(),
    broker_def(Type::integer, "remote.log.manager.copy.quota.window.size.seconds", "1").at_least(1).read_only(),
    broker_def(Type::integer, "remote.log.manager.expiration.thread.pool.size", "10").at_least(1),
    broker_def(Type::long_integer, "remote.log.manager.fetch.max.bytes.per.second", "9223372036854775807").at_least(1),
    broker_def(Type::integer, "remote.log.manager.fetch.quota.window.num", "11").at_least(1).read_only(),
    broker_def(Type::integer, "remote.log.manager.fetch.quota.window.size.seconds", "1").at_least(1).read_only(),
    broker_def(Type::integer, "remote.log.manager.follower.thread.pool.size", "2").at_least(1).since(2),
    broker_def(Type::long_integer, "remote.log.manager.task.interval.ms", "30000").at_least(1).read_only(),
    broker_def(Type::long_integer, "remote.log.manager.task.retry.backoff.max.ms", "30000").at_least(1).read_only()
        .listed_as(Listing::internal),
    broker_def(Type::long_integer, "remote.log.manager.task.retry.backoff.ms", "500").at_least(1).read_only().listed_as(Listing::internal),
    broker_def(Type::floating, "remote.log.manager.task.retry.jitter", "0.2").read_only().listed_as(Listing::internal),
    broker_def(Type::integer, "remote.log.manager.thread.pool.size", "2").at_least(1).read_only(),
    broker_def(Type::integer, "remote.log.metadata.custom.metadata.max.bytes", "128").at_least(0).read_only(),
    broker_def(Type::string, "remote.log.metadata.manager.class.name", "org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager")
        .with_rule(Rule::not_empty).read_only(),
    broker_def(Type::string, "remote.log.metadata.manager.class.path").read_only(),
    broker_def(Type::string, "remote.log.metadata.manager.impl.prefix", "rlmm.config.").with_rule(Rule::not_empty).read_only(),
    broker_def(Type::string, "remote.log.metadata.manager.listener.name").with_rule(Rule::not_empty).read_only(),
    broker_def(Type::integer, "remote.log.reader.max.pending.tasks", "100").at_least(1).read_only(),
    broker_def(Type::integer, "remote.log.reader.threads", "10").at_least(1),
    broker_def(Type::string, "remote.log.storage.manager.class.name").with_rule(Rule::not_empty).read_only(),
    broker_def(Type::string, "remote.log.storage.manager.class.path").read_only(),
    broker_def(Type::string, "remote.log.storage.manager.impl.prefix", "rsm.config.").with_rule(Rule::not_empty).read_only(),
    broker_def(Type::boolean, "remote.log.storage.system.enable", "false").read_only(),
};
constexpr Def kBrokerFilesCleaner[] = {
    broker_def(Type::list, "cordoned.log.dirs", "").since(3),
    broker_def(Type::long_integer, "internal.metadata.delete.delay.millis", "60000").read_only().listed_as(Listing::internal),
    broker_def(Type::integer, "internal.metadata.log.segment.bytes").read_only().listed_as(Listing::internal),
    broker_def(Type::integer, "internal.metadata.max.batch.size.in.bytes", "8388608").read_only().listed_as(Listing::internal),
    broker_def(Type::long_integer, "log.cleaner.dedupe.buffer.size", "134217728"),
    broker_def(Type::floating, "log.cleaner.io.buffer.load.factor", "0.9"),
    broker_def(Type::integer, "log.cleaner.io.buffer.size", "524288").at_least(0),
    broker_def(Type::floating, "log.cleaner.io.max.bytes.per.second", "1.7976931348623157E308"),
    broker_def(Type::integer, "log.cleaner.threads", "1").at_least(0),
    broker_def(Type::string, "log.dir", "/tmp/kafka-logs").read_only().until(1),
    broker_def(Type::list, "log.dir", "/tmp/kafka-logs").with_rule(Rule::not_empty).read_only().since(2),
    broker_def(Type::long_integer, "log.dir.failure.timeout.ms", "30000").at_least(1).read_only(),
    broker_def(Type::string, "log.dirs").read_only().until(1),
    broker_def(Type::list, "log.dirs").with_rule(Rule::not_empty).read_only().since(2),
    broker_def(Type::integer, "log.flush.offset.checkpoint.interval.ms", "60000").at_least(0).read_only(),
    broker_def(Type::long_integer, "log.flush.scheduler.interval.ms", "9223372036854775807").read_only(),
    broker_def(Type::integer, "log.flush.start.offset.checkpoint.interval.ms", "60000").at_least(0).read_only(),
    broker_def(Type::integer, "log.index.interval.bytes", "4096").at_least(0),
    broker_def(Type::integer, "log.index.size.max.bytes", "10485760").at_least(4),
    broker_def(Type::boolean, "log.preallocate", "false"),
    broker_def(Type::long_integer, "log.segment.delete.delay.ms", "60000").at_least(0),
};
constexpr Def kBrokerThreadsBuffersSockets[] = {
    broker_def(Type::integer, "background.threads", "10").at_least(1),
    broker_def(Type::integer, "delete.records.purgatory.purge.interval.requests", "1").read_only(),
    broker_def(Type::integer, "fetch.purgatory.purge.interval.requests", "1000").read_only(),
    broker_def(Type::integer, "num.io.threads", "8").at_least(1),
    broker_def(Type::integer, "num.network.threads", "3").at_least(1),
    broker_def(Type::integer, "num.recovery.threads.per.data.dir", "2").at_least(1),
    broker_def(Type::integer, "num.replica.alter.log.dirs.threads").read_only(),
    broker_def(Type::integer, "num.replica.fetchers", "1").at_least(1),
    broker_def(Type::integer, "producer.purgatory.purge.interval.requests", "1000").read_only(),
    broker_def(Type::long_integer, "queued.max.request.bytes", "-1").read_only(),
    broker_def(Type::integer, "queued.max.requests", "500").at_least(1).read_only(),
    broker_def(Type::integer, "request.timeout.ms", "30000").read_only(),
    broker_def(Type::long_integer, "server.max.startup.time.ms", "9223372036854775807").at_least(0).read_only()
        .listed_as(Listing::internal),
    broker_def(Type::long_integer, "socket.connection.setup.timeout.max.ms", "30000").read_only(),
    broker_def(Type::long_integer, "socket.connection.setup.timeout.ms", "10000").read_only(),
    broker_def(Type::integer, "socket.listen.backlog.size", "50").at_least(1).read_only(),
    broker_def(Type::integer, "socket.receive.buffer.bytes", "102400").read_only(),
    broker_def(Type::integer, "socket.send.buffer.bytes", "102400").read_only(),
};
constexpr Def kBrokerMetricsPlugIns[] = {
    broker_def(Type::class_name, "alter.config.policy.class.name").read_only(),
    broker_def(Type::class_name, "client.quota.callback.class").read_only(),
    broker_def(Type::list, "config.providers", "").since(2),
    broker_def(Type::class_name, "create.topic.policy.class.name").read_only(),
    broker_def(Type::integer, "kafka.metrics.polling.interval.secs", "10").at_least(1).read_only(),
    broker_def(Type::list, "kafka.metrics.reporters", "").read_only(),
    broker_def(Type::integer, "metrics.num.samples", "2").at_least(1).read_only(),
    broker_def(Type::string, "metrics.recording.level", "INFO").read_only(),
    broker_def(Type::long_integer, "metrics.sample.window.ms", "30000").at_least(1).read_only(),
};
constexpr Def kBrokerUnreleasedFeatures[] = {
    broker_def(Type::boolean, "unstable.api.versions.enable", "false").read_only().listed_as(Listing::internal),
    broker_def(Type::boolean, "unstable.feature.versions.enable", "false").read_only().listed_as(Listing::internal),
};
constexpr Def kTopicFilesCleaner[] = {
    own_def(Type::long_integer, "file.delete.delay.ms", "60000").at_least(0).falls_back_to("log.segment.delete.delay.ms"),
    own_def(Type::integer, "index.interval.bytes", "4096").at_least(0).falls_back_to("log.index.interval.bytes"),
    own_def(Type::boolean, "preallocate", "false").falls_back_to("log.preallocate"),
    own_def(Type::integer, "segment.index.bytes", "10485760").at_least(4).falls_back_to("log.index.size.max.bytes"),
};
constexpr Def kTopicTieredStorage[] = {
    own_def(Type::long_integer, "local.retention.bytes", "-2").at_least(-2).falls_back_to("log.local.retention.bytes"),
    own_def(Type::long_integer, "local.retention.ms", "-2").at_least(-2).falls_back_to("log.local.retention.ms"),
    own_def(Type::long_integer, "remote.copy.lag.bytes", "-1").at_least(-1).falls_back_to("log.remote.copy.lag.bytes").since(4),
    own_def(Type::long_integer, "remote.copy.lag.ms", "0").at_least(-1).falls_back_to("log.remote.copy.lag.ms").since(4),
    own_def(Type::boolean, "remote.log.copy.disable", "false"),
    own_def(Type::boolean, "remote.log.delete.on.disable", "false"),
};
constexpr Def kGroupThreads[] = {
    own_def(Type::boolean, "consumer.assignor.offload.enable", "true").since(3).listed_as(Listing::internal),
};
constexpr Def kGroupShareGroups[] = {
    own_def(Type::boolean, "share.assignor.offload.enable", "true").since(3).listed_as(Listing::internal),
};
constexpr Def kGroupStreamsGroups[] = {
    own_def(Type::long_integer, "streams.acceptable.recovery.lag", "10000").at_least(0).since(4).listed_as(Listing::internal),
    own_def(Type::boolean, "streams.assignor.offload.enable", "true").since(3).listed_as(Listing::internal),
    own_def(Type::integer, "streams.num.warmup.replicas", "2").at_least(0).since(4).listed_as(Listing::internal),
    own_def(Type::list, "streams.rack.aware.assignment.tags", "").falls_back_to("group.streams.rack.aware.assignment.tags").since(4),
    own_def(Type::integer, "streams.task.offset.interval.ms", "60000").at_least(1).since(4).listed_as(Listing::internal),
};

constexpr RowsWithoutEffect kWithoutEffect[] = {
    {ResourceType::broker, "Listeners and principals", "", kBrokerListenersPrincipals},
    {ResourceType::broker, "Security", "delegation.token.*, sasl.*, security.*, ssl.*", kBrokerSecurity},
    {ResourceType::broker, "Replication", "alter.log.dirs.replication.quota.*, follower.*, replica.*, replication.*", kBrokerReplication},
    {ResourceType::broker, "The controller and its quorum", "controller.*, metadata.*", kBrokerControllerQuorum},
    {ResourceType::broker, "Share groups", "group.share.*, share.*", kBrokerShareGroups},
    {ResourceType::broker, "Streams groups", "group.streams.*", kBrokerStreamsGroups},
    {ResourceType::broker, "Coordinators", "group.coordinator.*, offsets.*", kBrokerCoordinators},
    {ResourceType::broker, "Tiered storage", "log.local.*, log.remote.*, remote.*", kBrokerTieredStorage},
    {ResourceType::broker, "Files and the cleaner", "internal.metadata.*, log.*", kBrokerFilesCleaner},
    {ResourceType::broker, "Threads, buffers and sockets", "num.*, queued.*, socket.*", kBrokerThreadsBuffersSockets},
    {ResourceType::broker, "Metrics and plug-ins", "kafka.metrics.*, metrics.*", kBrokerMetricsPlugIns},
    {ResourceType::broker, "Unreleased features", "", kBrokerUnreleasedFeatures},
    {ResourceType::topic, "Files and the cleaner", "", kTopicFilesCleaner},
    {ResourceType::topic, "Tiered storage", "local.*, remote.*", kTopicTieredStorage},
    {ResourceType::group, "Threads", "", kGroupThreads},
    {ResourceType::group, "Share groups", "share.*", kGroupShareGroups},
    {ResourceType::group, "Streams groups", "streams.*", kGroupStreamsGroups},
};

constexpr Def kEarlierBrokerRows[] = {
    broker_def(Type::string, "advertised.listeners").read_only().until(1),
    broker_def(Type::string, "controller.listener.names").read_only().until(1),
    broker_def(Type::list, "group.coordinator.rebalance.protocols", "classic,consumer").list_of("consumer, classic, share, streams")
        .read_only().until(0),
    broker_def(Type::integer, "group.share.partition.max.record.locks", "200").read_only().until(0),
    broker_def(Type::string, "listeners", "PLAINTEXT://:9092").until(1),
    broker_def(Type::list, "sasl.oauthbearer.expected.audience").with_rule(Rule::any_items).read_only().until(1),
};
constexpr Def kEarlierTopicRows[] = {
    own_def(Type::integer, "segment.bytes", "1073741824").at_least(14).falls_back_to("log.segment.bytes").until(0),
};
// clang-format on

constexpr std::string_view kRemoved[] = {
    "advertised.host.name",
    "advertised.port",
    "auto.include.jmx.reporter",
    "broker.id.generation.enable",
    "control.plane.listener.name",
    "controlled.shutdown.max.retries",
    "controlled.shutdown.retry.backoff.ms",
    "delegation.token.master.key",
    "group.coordinator.new.enable",
    "group.share.enable",
    "host.name",
    "inter.broker.protocol.version",
    "leader.imbalance.per.broker.percentage",
    "log.message.downconversion.enable",
    "log.message.format.version",
    "log.message.timestamp.difference.max.ms",
    "offsets.commit.required.acks",
    "password.encoder.*",
    "port",
    "quota.consumer.default",
    "quota.producer.default",
    "reserved.broker.max.id",
    "zookeeper.*",
};

}  // namespace

std::span<const RowsWithoutEffect> rows_without_effect() {
  return kWithoutEffect;
}

std::span<const Def> earlier_rows(ResourceType type) {
  if (type == ResourceType::broker) return kEarlierBrokerRows;
  if (type == ResourceType::topic) return kEarlierTopicRows;
  return {};
}

std::span<const std::string_view> removed_broker_configs() {
  return kRemoved;
}

}  // namespace wt::config
