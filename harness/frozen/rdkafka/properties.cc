#include "harness/frozen/rdkafka/properties.h"

#include <limits>

namespace wt::rdkafka {
namespace {

using Type = Property::Type;

constexpr std::int64_t kMaxInt = std::numeric_limits<std::int32_t>::max();
constexpr std::int64_t kHour_ms = 3'600'000;
constexpr std::int64_t kDay_ms = 24 * kHour_ms;
constexpr std::int64_t kBillion = 1'000'000'000;

constexpr Property text_row(std::string_view name, const char* preset = nullptr) {
  return {name, Type::text, preset};
}
constexpr Property flag_row(std::string_view name, bool preset) {
  return {name, Type::flag, preset ? "true" : "false"};
}
constexpr Property integer_row(std::string_view name, const char* preset, std::int64_t min,
                               std::int64_t max) {
  return {name, Type::integer, preset, min, max};
}
constexpr Property choice_row(std::string_view name, const char* preset, std::string_view values) {
  return {name, Type::choice, preset, 0, 0, values};
}
constexpr Property alias_row(std::string_view name, const char* other) {
  return {name, Type::alias, other};
}
constexpr Property ignored(Property row) {
  row.effect = Property::Effect::none;
  return row;
}
constexpr Property later(std::string_view name) {
  return {name, Type::text, nullptr, 0, 0, {}, Property::Effect::later};
}

constexpr Property kGlobalProperties[] = {
    // These are for every client.
    text_row("client.id", "rdkafka"),
    text_row("metadata.broker.list"),
    alias_row("bootstrap.servers", "metadata.broker.list"),
    integer_row("message.max.bytes", "1000000", 1000, kBillion),
    integer_row("max.in.flight.requests.per.connection", "1000000", 1, 1'000'000),
    alias_row("max.in.flight", "max.in.flight.requests.per.connection"),
    integer_row("topic.metadata.refresh.interval.ms", "300000", -1, kHour_ms),
    integer_row("topic.metadata.refresh.fast.interval.ms", "250", 1, 60'000),
    integer_row("topic.metadata.propagation.max.ms", "30000", 0, kHour_ms),
    integer_row("socket.timeout.ms", "60000", 10, 300'000),
    integer_row("reconnect.backoff.ms", "100", 0, kHour_ms),
    integer_row("reconnect.backoff.max.ms", "10000", 0, kHour_ms),
    integer_row("statistics.interval.ms", "0", 0, kDay_ms),
    integer_row("enabled_events", "0", 0, kMaxInt),
    integer_row("log_level", "6", 0, 7),
    flag_row("log.queue", false),
    flag_row("log.connection.close", true),
    flag_row("allow.auto.create.topics", false),
    choice_row("security.protocol", "plaintext", "plaintext,ssl,sasl_plaintext,sasl_ssl"),
    text_row("sasl.mechanisms", "GSSAPI"),
    alias_row("sasl.mechanism", "sasl.mechanisms"),
    text_row("sasl.username"),
    text_row("sasl.password"),

    // These are for consumers.
    text_row("group.id"),
    text_row("group.instance.id"),
    text_row("partition.assignment.strategy", "range,roundrobin"),
    integer_row("session.timeout.ms", "45000", 1, kHour_ms),
    integer_row("heartbeat.interval.ms", "3000", 1, kHour_ms),
    text_row("group.protocol.type", "consumer"),
    integer_row("max.poll.interval.ms", "300000", 1, kDay_ms),
    flag_row("enable.auto.commit", true),
    integer_row("auto.commit.interval.ms", "5000", 0, kDay_ms),
    flag_row("enable.auto.offset.store", true),
    integer_row("queued.min.messages", "100000", 1, 10'000'000),
    integer_row("queued.max.messages.kbytes", "65536", 1, kMaxInt / 1024),
    integer_row("fetch.wait.max.ms", "500", 0, 300'000),
    integer_row("fetch.message.max.bytes", "1048576", 1, kBillion),
    alias_row("max.partition.fetch.bytes", "fetch.message.max.bytes"),
    integer_row("fetch.max.bytes", "52428800", 0, kMaxInt - 512),
    integer_row("fetch.min.bytes", "1", 1, 100'000'000),
    integer_row("fetch.error.backoff.ms", "500", 0, 300'000),
    choice_row("isolation.level", "read_committed", "read_uncommitted,read_committed"),
    flag_row("enable.partition.eof", false),
    flag_row("check.crcs", false),

    // These are for producers.
    text_row("transactional.id"),
    integer_row("transaction.timeout.ms", "60000", 1000, kMaxInt),
    flag_row("enable.idempotence", false),
    flag_row("enable.gapless.guarantee", false),
    integer_row("queue.buffering.max.messages", "100000", 0, kMaxInt),
    integer_row("queue.buffering.max.kbytes", "1048576", 1, kMaxInt),
    {"queue.buffering.max.ms", Type::decimal, "5", 0, 900'000},
    alias_row("linger.ms", "queue.buffering.max.ms"),
    integer_row("message.send.max.retries", "2147483647", 0, kMaxInt),
    alias_row("retries", "message.send.max.retries"),
    integer_row("retry.backoff.ms", "100", 1, 300'000),
    choice_row("compression.codec", "none", "none,gzip,snappy,lz4,zstd"),
    alias_row("compression.type", "compression.codec"),
    integer_row("batch.num.messages", "10000", 1, 1'000'000),
    integer_row("batch.size", "1000000", 1, kMaxInt),
    flag_row("delivery.report.only.error", false),
    integer_row("sticky.partitioning.linger.ms", "10", 0, 900'000),

    ignored(text_row("builtin.features", "gzip,snappy,sasl,regex,lz4,sasl_plain,zstd")),
    ignored(text_row("client.software.name", "librdkafka")),
    ignored(text_row("client.software.version")),
    ignored(text_row("client.rack", "")),
    ignored(
        {"debug", Type::choices, "", 0, 0,
         "generic,broker,topic,metadata,feature,queue,msg,protocol,cgrp,security,fetch,interceptor,plugin,"
         "consumer,admin,eos,mock,assignor,conf,all"}),
    ignored(integer_row("message.copy.max.bytes", "65535", 0, kBillion)),
    ignored(integer_row("receive.message.max.bytes", "100000000", 1000, kMaxInt)),
    ignored(integer_row("metadata.max.age.ms", "900000", 1, kDay_ms)),
    ignored(integer_row("metadata.request.timeout.ms", "10", 10, 900'000)),
    ignored(integer_row("topic.metadata.refresh.fast.cnt", "10", 0, 1000)),
    ignored(flag_row("topic.metadata.refresh.sparse", true)),
    ignored(text_row("topic.blacklist")),
    ignored(integer_row("socket.blocking.max.ms", "1000", 1, 60'000)),
    ignored(integer_row("socket.send.buffer.bytes", "0", 0, 100'000'000)),
    ignored(integer_row("socket.receive.buffer.bytes", "0", 0, 100'000'000)),
    ignored(flag_row("socket.keepalive.enable", false)),
    ignored(flag_row("socket.nagle.disable", false)),
    ignored(integer_row("socket.max.fails", "1", 0, 1'000'000)),
    ignored(integer_row("socket.connection.setup.timeout.ms", "30000", 1000, kMaxInt)),
    ignored(integer_row("broker.address.ttl", "1000", 0, kDay_ms)),
    ignored(choice_row("broker.address.family", "any", "any,v4,v6")),
    ignored(integer_row("connections.max.idle.ms", "0", 0, kMaxInt)),
    ignored(flag_row("enable.sparse.connections", true)),
    ignored(integer_row("reconnect.backoff.jitter.ms", "0", 0, kHour_ms)),
    ignored(flag_row("log.thread.name", true)),
    ignored(flag_row("enable.random.seed", true)),
    ignored(integer_row("internal.termination.signal", "0", 0, 128)),
    ignored(flag_row("api.version.request", true)),
    ignored(integer_row("api.version.request.timeout.ms", "10000", 1, 300'000)),
    ignored(integer_row("api.version.fallback.ms", "0", 0, 7 * kDay_ms)),
    ignored(text_row("broker.version.fallback", "0.10.0")),
    ignored(text_row("plugin.library.paths")),
    ignored(integer_row("coordinator.query.interval.ms", "600000", 1, kHour_ms)),
    ignored(choice_row("offset.store.method", "broker", "none,file,broker")),
    ignored(integer_row("queue.buffering.backpressure.threshold", "1", 1, 1'000'000)),
    ignored(text_row("ssl.cipher.suites")),
    ignored(text_row("ssl.curves.list")),
    ignored(text_row("ssl.sigalgs.list")),
    ignored(text_row("ssl.key.location")),
    ignored(text_row("ssl.key.password")),
    ignored(text_row("ssl.key.pem")),
    ignored(text_row("ssl.certificate.location")),
    ignored(text_row("ssl.certificate.pem")),
    ignored(text_row("ssl.ca.location")),
    ignored(text_row("ssl.ca.pem")),
    ignored(text_row("ssl.ca.certificate.stores", "Root")),
    ignored(text_row("ssl.crl.location")),
    ignored(text_row("ssl.keystore.location")),
    ignored(text_row("ssl.keystore.password")),
    ignored(text_row("ssl.providers")),
    ignored(text_row("ssl.engine.location")),
    ignored(text_row("ssl.engine.id", "dynamic")),
    ignored(flag_row("enable.ssl.certificate.verification", true)),
    ignored(choice_row("ssl.endpoint.identification.algorithm", "https", "none,https")),
    ignored(text_row("sasl.kerberos.service.name", "kafka")),
    ignored(text_row("sasl.kerberos.principal", "kafkaclient")),
    ignored(text_row("sasl.kerberos.kinit.cmd")),
    ignored(text_row("sasl.kerberos.keytab")),
    ignored(integer_row("sasl.kerberos.min.time.before.relogin", "60000", 0, kDay_ms)),
    ignored(text_row("sasl.oauthbearer.config")),
    ignored(flag_row("enable.sasl.oauthbearer.unsecure.jwt", false)),
    ignored(choice_row("sasl.oauthbearer.method", "default", "default,oidc")),
    ignored(text_row("sasl.oauthbearer.client.id")),
    ignored(text_row("sasl.oauthbearer.client.secret")),
    ignored(text_row("sasl.oauthbearer.scope")),
    ignored(text_row("sasl.oauthbearer.extensions")),
    ignored(text_row("sasl.oauthbearer.token.endpoint.url")),

    later("client.dns.lookup"),
    later("enable.metrics.push"),
    later("fetch.queue.backoff.ms"),
    later("group.protocol"),
    later("group.remote.assignor"),
    later("https.ca.location"),
    later("https.ca.pem"),
    later("metadata.recovery.rebootstrap.trigger.ms"),
    later("metadata.recovery.strategy"),
    later("retry.backoff.max.ms"),
};

constexpr Property kTopicProperties[] = {
    {"request.required.acks", Type::integer, "-1", -1, 1000, "-1=all"},
    alias_row("acks", "request.required.acks"),
    integer_row("request.timeout.ms", "30000", 1, 900'000),
    integer_row("message.timeout.ms", "300000", 0, kMaxInt),
    alias_row("delivery.timeout.ms", "message.timeout.ms"),
    choice_row("partitioner", "consistent_random",
               "random,consistent,consistent_random,murmur2,murmur2_random,fnv1a,fnv1a_random"),
    choice_row("compression.codec", "inherit", "none,gzip,snappy,lz4,zstd,inherit"),
    alias_row("compression.type", "compression.codec"),
    choice_row("auto.offset.reset", "largest", "smallest=earliest=beginning,largest=latest=end,error"),
    integer_row("consume.callback.max.messages", "0", 0, 1'000'000),

    ignored(choice_row("queuing.strategy", "fifo", "fifo,lifo")),
    ignored(flag_row("produce.offset.report", false)),
    ignored(integer_row("compression.level", "-1", -1, 12)),
    ignored(flag_row("auto.commit.enable", true)),
    alias_row("enable.auto.commit", "auto.commit.enable"),
    ignored(integer_row("auto.commit.interval.ms", "60000", 10, kDay_ms)),
    ignored(text_row("offset.store.path", ".")),
    ignored(integer_row("offset.store.sync.interval.ms", "-1", -1, kDay_ms)),
    ignored(choice_row("offset.store.method", "broker", "file,broker")),
};

}  // namespace

std::span<const Property> properties_of(Scope scope) {
  if (scope == Scope::global) return kGlobalProperties;
  return kTopicProperties;
}

const Property* find_property(Scope scope, std::string_view name) {
  for (const Property& property : properties_of(scope)) {
    if (property.name == name)
      return property.type == Type::alias ? find_property(scope, property.preset) : &property;
  }
  return nullptr;
}

}  // namespace wt::rdkafka
