#include "sim/pulsar/border/kafka_clients.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "sim/controller/names.h"
#include "sim/controller/policies.h"
#include "sim/pulsar/border/rules.h"
#include "sim/pulsar/handlers/server.h"
#include "sim/pulsar/topics/positions.h"
#include "sim/pulsar/topics/topic_name.h"

namespace wt::pulsar {
namespace {

constexpr const char* kWrites = "writes to";
constexpr const char* kReads = "reads";

// Returns whether a Pulsar client would have had to wait.
bool is_too_fast(RateLimiter& limiter, TimeNs now_ns, const broker::ClientTraffic::Counted& records) {
  const bool is_early = limiter.ready_ns() > now_ns;
  limiter.take(now_ns, records.messages, records.bytes);
  return is_early;
}

std::string_view rule_of(AccessMode mode) {
  switch (mode) {
    case AccessMode::shared:
      return "Shared";
    case AccessMode::exclusive:
      return "Exclusive";
    case AccessMode::wait_for_exclusive:
      return "WaitForExclusive";
    case AccessMode::exclusive_with_fencing:
      return "ExclusiveWithFencing";
  }
  return "Exclusive";
}

std::string pulsar_name(const controller::MetadataImage& image, const broker::PartitionIdentity& identity) {
  const controller::TopicState* const topic = image.topic(identity.topic_id);
  const std::string name = full_name(identity.topic);
  return topic == nullptr || is_single(*topic) ? name : controller::partition_name(name, identity.index);
}

bool is_beyond(std::int64_t count, std::int64_t limit) {
  return limit > 0 && count > limit;
}

}  // namespace

KafkaClientWatch::KafkaClientWatch(Topics& topics, SchemaStore& schemas, std::int64_t max_message_bytes)
    : topics_(topics),
      schemas_(schemas),
      broker_(topics.broker()),
      border_(*broker_.border()),
      max_message_bytes_(max_message_bytes) {
  broker_.set_pulsar_rules(*this);
  broker_.follower().add_listener(*this);
}

void KafkaClientWatch::on_metadata(const controller::ImagePtr& before, const controller::ImagePtr& now) {
  using controller::TopicState;
  if (watched_.empty()) return;
  const auto forget = [this](const TopicState& topic) {
    watched_.erase(watched_.lower_bound({topic.topic_id, 0}),
                   watched_.lower_bound({topic.topic_id, topic.partition_count()}));
  };
  controller::MetadataImage::for_each_changed_topic(
      *before, *now, [&forget](const TopicState* old, const TopicState* present) {
        if (old != nullptr && (present == nullptr || old->properties != present->properties)) forget(*old);
      });
  controller::for_each_topic_with_new_settings(*before, *now, forget);
}

void KafkaClientWatch::warn(std::string_view rule, const std::string& topic, const char* action,
                            const char* predicate) {
  if (!border_.wants_warning(rule, reach_of(rule))) return;
  warn_of_passed_rule(border_, rule,
                      absl::StrCat("A Kafka client ", action, " ", topic, predicate,
                                   ", which would stop a Pulsar client (", std::string(rule), ")."));
}

// This is much cheaper than reading the topic's limits.
bool KafkaClientWatch::has_only_defaults(const broker::Partition& partition) const {
  const controller::MetadataImage& image = broker_.image();
  const broker::PartitionIdentity& identity = partition.identity();
  const controller::TopicState& topic = *image.topic(identity.topic_id);
  const std::optional<controller::TopicName> name = controller::parse_topic_name(topic.name);
  const auto is_policy = [](const auto& property) {
    return property.first.starts_with(controller::kPolicyProperty);
  };
  const auto is_of_pulsar = [](const auto& line) { return find_setting(line.first) != nullptr; };
  const broker::PartitionSettings& settings = partition.settings();
  return name && !settings.is_pulsar_system_topic && settings.max_message_bytes <= max_message_bytes_ &&
         topics_.loaded(identity.topic_id, identity.index) == nullptr &&
         !schemas_.broker_policy().validation_enforced && std::ranges::none_of(topic.properties, is_policy) &&
         std::ranges::none_of(topics_.options().settings, is_of_pulsar) &&
         controller::is_unchanged_since_start(image, controller::kBrokersResource) &&
         controller::is_unchanged_since_start(
             image, controller::namespace_resource(name->tenant + "/" + name->name_space));
}

KafkaClientWatch::WatchedPtr KafkaClientWatch::watched(broker::Partition& partition) {
  const broker::PartitionIdentity& identity = partition.identity();
  const auto known = watched_.find({identity.topic_id, identity.index});
  if (known != watched_.end()) return known->second;
  const controller::TopicState* const topic = broker_.image().topic(identity.topic_id);
  if (topic == nullptr || controller::is_internal_topic(topic->name) || has_only_defaults(partition)) {
    partition.set_may_have_pulsar_rules(false);
    return nullptr;
  }
  auto state = std::make_shared<Watched>();
  state->limits = limits_of(broker_.image(), *topic, topics_.options().settings);
  state->enforces_schemas = schemas_.policy(topic->name).validation_enforced;
  state->publish.set(state->limits.rates.publish);
  if (state->limits.throttles_dispatch) state->dispatch.set(state->limits.rates.dispatch);
  const BrokerSettings settings = topics_.settings();
  state->is_disabled = !settings.flag("enablePersistentTopics");
  broker_publish_.set(broker_publish_rate(settings));
  broker_dispatch_.set(broker_dispatch_rate(settings));
  return watched_[{identity.topic_id, identity.index}] = std::move(state);
}

void KafkaClientWatch::note_produce(broker::Partition& partition,
                                    const broker::ClientTraffic::Counted& records) {
  const WatchedPtr state = watched(partition);
  if (state == nullptr) return;
  const TopicLimits& limits = state->limits;
  const std::string& name = partition.identity().topic;
  const TimeNs now_ns = broker_.process().now();
  if (partition.settings().is_pulsar_system_topic) {
    warn_of_passed_rule(
        border_, "system_topic",
        "A Kafka client writes to " + name + ", a system topic of Pulsar. KoP would refuse that.");
  }
  if (state->is_disabled) warn("enablePersistentTopics", name, kWrites, " while persistent topics are off");
  if (limits.wants_encryption) warn("encryptionRequired", name, kWrites, " without encryption");
  // Pulsar's default size is no concern of a topic that only Kafka clients use.
  const bool exceeds_broker_size =
      records.bytes > max_message_bytes_ &&
      (max_message_bytes_ != ServerOptions().max_message_bytes ||
       topics_.loaded(partition.identity().topic_id, partition.identity().index) != nullptr);
  if (is_beyond(records.bytes, limits.message_bytes) || exceeds_broker_size)
    warn("maxMessageSize", name, kWrites, " with a batch above the maximum message size");
  const bool exceeds_broker = is_too_fast(broker_publish_, now_ns, records);
  if (is_too_fast(state->publish, now_ns, records) || exceeds_broker)
    warn("publishRate", name, kWrites, " faster than its publish rate");
  check_producers(partition, limits);

  const auto blocks = [](const BacklogQuota& quota) { return quota.is_set() && !quota.evicts(); };
  if ((blocks(limits.size) || blocks(limits.age)) && !state->is_reading_backlog &&
      border_.wants_warning("backlogQuota", reach_of("backlogQuota"))) {
    state->is_reading_backlog = true;
    broker_.process().spawn(check_backlog(pulsar_name(broker_.image(), partition.identity()), state,
                                          records.bytes, partition.log_end_offset()));
  }
  if (state->enforces_schemas && !state->is_reading_schemas &&
      border_.wants_warning("schemaValidationEnforced", reach_of("schemaValidationEnforced"))) {
    state->is_reading_schemas = true;
    broker_.process().spawn(check_schemas(name, state));
  }
}

// All clients of a broker count as being on one host.
void KafkaClientWatch::check_producers(const broker::Partition& partition, const TopicLimits& limits) {
  const broker::PartitionIdentity& identity = partition.identity();
  std::int64_t count = 0;
  if (const TopicPtr topic = topics_.loaded(identity.topic_id, identity.index)) {
    count = std::ssize(topic->producers());
    for (const auto& [key, producer] : topic->producers()) {
      if (producer->mode != AccessMode::shared && producer->ready)
        warn(rule_of(producer->mode), identity.topic, kWrites, " beside an exclusive Pulsar producer");
    }
  }
  if (limits.producers <= 0 && limits.producers_per_host <= 0) return;
  const auto* const traffic = broker_.traffic().find(identity.topic_id, identity.index);
  count += traffic == nullptr ? 1 : std::ssize(traffic->producers);
  if (is_beyond(count, limits.producers) || is_beyond(count, limits.producers_per_host))
    warn("maxProducersPerTopic", identity.topic, kWrites, " as one producer too many");
}

// The batch that fills the quota would have passed for a Pulsar producer too. A new leader knows the
// subscriptions only once it has opened the topic, which its next check of the quota would do anyway.
Task<void> KafkaClientWatch::check_backlog(std::string name, WatchedPtr state, std::int64_t added_bytes,
                                           std::int64_t end_offset) {
  const TopicOrRefusal opened = co_await topics_.open(std::move(name), false);
  if (!std::holds_alternative<TopicPtr>(opened)) {
    state->is_reading_backlog = false;
    co_return;
  }
  const TopicPtr topic = std::get<TopicPtr>(opened);
  const std::shared_ptr<broker::Partition> partition = topic->shared_partition();
  const TopicLimits& limits = state->limits;
  const std::int64_t first = topic->first_unacked();
  const std::int64_t backlog_bytes = co_await bytes_behind(broker_.process(), partition, first);
  const std::int64_t later_bytes = partition->readable_bytes(end_offset, partition->log_end_offset());
  const bool is_too_old = co_await topic->exceeds_age();
  state->is_reading_backlog = false;
  const bool is_too_large =
      limits.size.is_set() && backlog_bytes - later_bytes - added_bytes >= limits.size.limit;
  if ((is_too_large && !limits.size.evicts()) || (is_too_old && !limits.age.evicts()))
    warn("backlogQuota", partition->identity().topic, kWrites, " beyond its backlog quota");
}

Task<void> KafkaClientWatch::check_schemas(std::string topic, WatchedPtr state) {
  const StatusOr<SchemaVersions> versions = co_await schemas_.versions(topic);
  state->is_reading_schemas = false;
  if (versions.ok() && !versions->empty())
    warn("schemaValidationEnforced", topic, kWrites, " without the topic's schema");
}

void KafkaClientWatch::note_fetch(broker::Partition& partition,
                                  const broker::ClientTraffic::Counted& records) {
  const WatchedPtr state = records.messages > 0 ? watched(partition) : nullptr;
  if (state == nullptr) return;
  const broker::PartitionIdentity& identity = partition.identity();
  const TimeNs now_ns = broker_.process().now();
  // One Fetch has many batches, of which a dispatcher would already hold back the later ones.
  const bool exceeds_topic = is_too_fast(state->dispatch, now_ns, records);
  if (is_too_fast(broker_dispatch_, now_ns, records) || exceeds_topic ||
      std::max(state->dispatch.ready_ns(), broker_dispatch_.ready_ns()) > saturating_add(now_ns, kSecond_ns))
    warn("dispatchRate", identity.topic, kReads, " faster than its dispatch rate");
  const TopicLimits& limits = state->limits;
  if (limits.consumers <= 0 && limits.consumers_per_host <= 0) return;
  const auto* const traffic = broker_.traffic().find(identity.topic_id, identity.index);
  std::int64_t count = traffic == nullptr ? 1 : std::ssize(traffic->consumers);
  if (const TopicPtr topic = topics_.loaded(identity.topic_id, identity.index)) {
    for (const auto& [name, subscription] : topic->subscriptions())
      count += std::ssize(subscription->consumers());
  }
  if (is_beyond(count, limits.consumers) || is_beyond(count, limits.consumers_per_host))
    warn("maxConsumersPerTopic", identity.topic, kReads, " as one consumer too many");
}

void KafkaClientWatch::note_partitions(const std::string& topic, std::int32_t count) {
  if (controller::is_internal_topic(topic)) return;
  if (is_beyond(count, topics_.settings().number("maxNumPartitionsPerPartitionedTopic")))
    warn("maxNumPartitionsPerPartitionedTopic", topic, "gives", " too many partitions");
  const controller::TopicState* const known = broker_.image().topic(topic);
  if (!topics_.has_room_for(topic, count - (known == nullptr ? 0 : known->partition_count())))
    warn("maxTopicsPerNamespace", topic, "creates partitions of", " in a full namespace");
}

bool KafkaClientWatch::admit_automatic_creation(const std::string& topic, bool by_kafka) {
  if (controller::is_internal_topic(topic) || !controller::parse_topic_name(topic)) return by_kafka;
  const bool by_pulsar = topics_.auto_creation(topic).allowed;
  if (border_.is_kop()) return by_pulsar;
  if (by_kafka && !by_pulsar)
    warn("autoTopicCreation", topic, "creates", " although automatic creation is off");
  return by_kafka;
}

}  // namespace wt::pulsar
