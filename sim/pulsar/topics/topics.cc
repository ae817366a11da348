#include "sim/pulsar/topics/topics.h"

#include <utility>

#include "sim/broker/volatile_log.h"
#include "sim/controller/names.h"
#include "sim/controller/policies.h"
#include "sim/kernel/kernel.h"
#include "sim/pulsar/compaction/compaction.h"
#include "sim/pulsar/policies/care_needs.h"
#include "sim/pulsar/topics/topic_properties.h"
#include "sim/stream/keys.h"

namespace wt::pulsar {
namespace {

constexpr DurationNs kOpenTimeout_ns = 30 * kSecond_ns;

StoreRate store_rate_of(const BrokerSettings& settings) {
  const std::int64_t millionths_per_s = settings.millionths("managedLedgerDefaultMarkDeleteRateLimit");
  return {.interval_ns = millionths_per_s == 0 ? 0 : kSecond_ns * 1'000'000 / millionths_per_s,
          .flush_ns = settings.number("managedLedgerCursorPositionFlushSeconds") * kSecond_ns};
}

// What a client is told about a topic that it cannot have; nothing for one that it can.
std::optional<Refusal> refusal_of(const TopicPlace& place, std::string_view name, bool may_create) {
  const std::string topic = place.standing == TopicStanding::bad_name ? "" : full_name(name);
  switch (place.standing) {
    case TopicStanding::present:
      return std::nullopt;
    case TopicStanding::absent:
      if (may_create) return std::nullopt;
      return Refusal{ServerError::topic_not_found, "Topic " + topic + " does not exist"};
    case TopicStanding::partitioned:
      return Refusal{ServerError::not_allowed,
                     "Found partitioned metadata for non-partitioned topic: " + topic};
    case TopicStanding::no_such_partition:
      return Refusal{ServerError::topic_not_found, "Topic not found " + topic};
    case TopicStanding::no_such_parent:
      return Refusal{ServerError::not_allowed,
                     "Partition metadata not found for the partitioned topic: " + topic};
    case TopicStanding::bad_name:
      return Refusal{ServerError::invalid_topic_name, "Invalid topic name: " + fault_of_name(name)};
    case TopicStanding::in_memory:
      return std::nullopt;
  }
  return std::nullopt;
}

// The non-persistent topics that a check has found without clients, and when it first did.
using UnusedTopics = std::map<std::string, std::pair<std::weak_ptr<Topic>, TimeNs>>;

// Without automatic creation, a non-persistent topic can be used only until this drops it.
UnusedTopics drop_inactive(std::map<std::string, TopicPtr>& topics, const UnusedTopics& before,
                           TimeNs now_ns) {
  constexpr std::size_t kMostUnused = 10'000;
  UnusedTopics unused;
  std::erase_if(topics, [&](const auto& item) {
    const auto& [name, topic] = item;
    if (topic.use_count() > 1) return false;  // A client has it, or a task that opens it.
    const auto known = before.find(name);
    const TimeNs since_ns =
        known == before.end() || known->second.first.expired() ? now_ns : known->second.second;
    const InactiveTopics& policy = topic->limits().inactive;
    if (unused.size() == kMostUnused ||
        (policy.deletes && (now_ns - since_ns) / kSecond_ns >= policy.after_s))
      return true;
    unused[name] = {topic, since_ns};
    return false;
  });
  return unused;
}

}  // namespace

Topics::Topics(Process& process, Calls& calls, broker::Broker& broker, const TopicsOptions& options)
    : process_(process),
      broker_(broker),
      options_(options),
      cursors_(process, calls, options.metadata, stream::next_stream_key(broker.cluster_id())),
      objects_(process, calls, options.objects) {
  broker_.follower().add_listener(*this);
  if (options_.settings.contains("maxUnackedMessagesPerBroker")) process_.spawn(limit_unacked());
}

TopicPtr Topics::load(const TopicPlace& place, std::shared_ptr<broker::Partition> partition,
                      std::string name) {
  TopicPtr& topic = loaded_[{place.topic->topic_id, place.partition}];
  // A replica that was reassigned away and back is another object, and the former one stays shut.
  if (topic == nullptr || topic->shared_partition() != partition) {
    partition->set_may_have_pulsar_rules(true);
    topic = std::make_shared<Topic>(
        process_, broker_.rules(), cursors_, std::move(partition), std::move(name), place.partition_index,
        stream::cursor_prefix(broker_.cluster_id(), {place.topic->topic_id, place.partition}));
    topic->watch_kafka_producers(broker_.traffic());
    if (options_.hand_overs != nullptr) topic->set_hand_overs(*options_.hand_overs);
    if (options_.clock_lead_ns != nullptr) topic->set_clock_lead(*options_.clock_lead_ns);
    topic->set_compaction(
        std::make_shared<Compaction>(process_, broker_.rules(), objects_, broker_.cluster_id(), topic));
    topic->set_limits(limits_for(broker_.image(), *place.topic));
  }
  return topic;
}

Task<TopicOrRefusal> Topics::open(std::string name, bool may_create) {
  const TimeNs deadline_ns = saturating_add(process_.now(), kOpenTimeout_ns);
  TopicPlace place = find_topic(broker_.image(), name);
  if (place.kafka_name == controller::kPulsarCoordinatorTopic) {
    Refusal closed{ServerError::not_allowed, "Can not create transaction system topic " + name};
    co_return std::move(closed);
  }
  if (place.standing != TopicStanding::bad_name && place.topic == nullptr &&
      !has_namespace(broker_.image(), name)) {
    Refusal nowhere{ServerError::service_not_ready,
                    "Namespace bundle for topic (" + full_name(name) +
                        ") not served by this instance. Please redo the lookup."};
    co_return std::move(nowhere);
  }
  const bool in_memory = place.standing == TopicStanding::in_memory;
  if (!settings().flag(in_memory ? "enableNonPersistentTopics" : "enablePersistentTopics")) {
    Refusal disabled{ServerError::not_allowed, "Broker is unable to load topics of this domain: " + name};
    co_return std::move(disabled);
  }
  if (may_create && place.topic != nullptr) inactive_.erase({place.topic->topic_id, place.partition});
  if (may_create && place.standing == TopicStanding::present &&
      settings().flag("brokerDeleteInactivePartitionedTopicMetadataEnabled")) {
    const Key key(place.topic->topic_id, place.partition);
    co_await mark_inactive(key, false);
    place = find_topic(broker_.image(), name);
  }
  if (in_memory) {
    TopicOrRefusal there = co_await open_in_memory(std::move(name), place.partition_index);
    co_return there;
  }
  const bool creates = may_create && place.standing == TopicStanding::absent && auto_creation(name).allowed;
  if (std::optional<Refusal> refusal = refusal_of(place, name, creates)) co_return std::move(*refusal);
  if (place.standing == TopicStanding::absent) {
    std::optional<Refusal> failed = co_await create(place.kafka_name, 0);
    if (failed) co_return std::move(*failed);
    place = find_topic(broker_.image(), name);
    if (place.standing != TopicStanding::present) {
      Refusal again{ServerError::service_not_ready, "Topic " + name + " is being created"};
      co_return std::move(again);
    }
  }
  const broker::Found found = broker_.find(place.topic->topic_id, place.partition);
  if (found.partition != nullptr) {
    TopicPtr topic = load(place, found.partition, full_name(name));
    const bool ready = co_await topic->ready(deadline_ns);
    if (ready) co_return topic;
  }
  Refusal elsewhere{ServerError::service_not_ready, "Topic " + name + " is not served by this broker"};
  co_return std::move(elsewhere);
}

// With this broker as its first leader: the client is here already.
Task<std::optional<Refusal>> Topics::create(std::string kafka_name, std::int32_t partitions) {
  if (!has_room_for(kafka_name, std::max(partitions, 1))) {
    Refusal full{ServerError::not_allowed, "Exceed maximum number of topics in namespace."};
    co_return std::move(full);
  }
  controller::CreateTopics request;
  controller::CreateTopics::Topic topic;
  topic.name = kafka_name;
  topic.properties[std::string(kOnlyPulsarProperty)] = "true";
  if (partitions > 0) {
    topic.partitions = partitions;
  } else {
    topic.properties[std::string(controller::kSingleProperty)] = "true";
    controller::ReplicaAssignment& replicas = topic.assignments.emplace_back();
    replicas.brokers.push_back(broker_.id());
    for (const controller::BrokerId other : broker_.image().active_brokers()) {
      if (static_cast<std::int32_t>(replicas.brokers.size()) >= options_.replication_factor) break;
      if (other != broker_.id()) replicas.brokers.push_back(other);
    }
  }
  request.topics.push_back(std::move(topic));
  request.allow_full_names = true;
  auto answer = co_await broker_.follower().ask(request, kOpenTimeout_ns);
  if (!answer.ok()) {
    Refusal unreachable{ServerError::service_not_ready,
                        "The topic could not be created: no controller answers"};
    co_return std::move(unreachable);
  }
  const controller::Error& error = answer->results.front().error;
  // Somebody else may have been faster.
  if (!error.ok() && error.code != ErrorCode::kTopicAlreadyExists) {
    Refusal refused{ServerError::not_allowed, "The topic cannot be created: " + error.message};
    co_return std::move(refused);
  }
  co_await broker_.follower().until_offset(answer->end_offset);
  co_return std::nullopt;
}

Task<void> Topics::store_cursors() {
  const std::int64_t timeout_ms = std::max<std::int64_t>(settings().number("brokerShutdownTimeoutMs"), 0);
  const TimeNs deadline_ns = saturating_add(process_.now(), from_ms(timeout_ms));
  const std::map<Key, TopicPtr> all = loaded_;
  for (const auto& [key, topic] : all) co_await topic->store_cursors(deadline_ns);
}

// --- policies ---

// The stream's storage removes what is left of a deleted topic, its subscriptions included.
void Topics::on_metadata(const controller::ImagePtr& before, const controller::ImagePtr& now) {
  using controller::MetadataImage;
  using controller::TopicState;
  const BrokerSettings given(*now, options_.settings);
  cursors_.set_most_ranges(stored_ack_ranges(given));
  cursors_.set_rate(store_rate_of(given));
  publish_limiter_->set(broker_publish_rate(given));
  dispatch_limiter_->set(broker_dispatch_rate(given));
  CareNeeds needs(*now, options_.settings);
  const auto update = [&](const TopicState& topic) {
    take_policies(*now, topic);
    if (needs.needs_care(topic)) {
      cared_for_.insert(topic.topic_id);
      start_to_care();
    } else {
      cared_for_.erase(topic.topic_id);
    }
  };
  MetadataImage::for_each_changed_topic(*before, *now, [&](const TopicState* old, const TopicState* present) {
    if (present == nullptr) {
      forget(*old);
    } else if (old == nullptr || old->properties != present->properties) {
      update(*present);
    }
  });
  controller::for_each_topic_with_new_settings(*before, *now, update);
  // A tenant names administrators, who need no grant.
  MetadataImage::for_each_changed_config(*before, *now, [&](const controller::ConfigResource& resource) {
    if (!resource.second.starts_with(controller::tenant_resource(""))) return;
    for (const auto& [key, topic] : loaded_) topic->close_unauthorized();
  });
  drop_in_memory();
  for (const auto& [name, topic] : in_memory_) topic->set_limits(limits_in_memory(name));
}

void Topics::take_policies(const controller::MetadataImage& image, const controller::TopicState& topic) {
  std::optional<TopicLimits> limits;
  for (auto mine = loaded_.lower_bound({topic.topic_id, 0});
       mine != loaded_.end() && mine->first.first == topic.topic_id; ++mine) {
    if (!limits) limits = limits_for(image, topic);
    mine->second->set_limits(*limits);
  }
}

void Topics::forget(const controller::TopicState& deleted) {
  cared_for_.erase(deleted.topic_id);
  for (std::int32_t number = 0; number < deleted.partition_count(); ++number) {
    loaded_.erase({deleted.topic_id, number});
    inactive_.erase({deleted.topic_id, number});
  }
}

void Topics::start_to_care() {
  if (caring_) return;
  caring_ = true;
  process_.spawn(look_after());
}

// Also while no client is connected: what is too old must not hold the log back.
Task<void> Topics::look_after() {
  std::int64_t elapsed_s = 0;
  UnusedTopics unused;
  while (!cared_for_.empty() || !in_memory_.empty()) {
    const std::int64_t period_s = check_period_s();
    const std::int64_t wait_s = period_s - elapsed_s % period_s;
    co_await process_.sleep(wait_s * kSecond_ns);
    elapsed_s += wait_s;
    for (const Uuid& topic_id : cared_for_) {
      const controller::TopicState* topic = broker_.image().topic(topic_id);
      for (std::int32_t number = 0; topic != nullptr && number < topic->partition_count(); ++number) {
        if (topic->partition(number)->leader != broker_.id()) continue;
        // Where nobody has a subscription nothing can be too old or too much.
        const TopicPtr known = loaded(topic_id, number);
        if (known == nullptr || !known->is_open() || !known->subscriptions().empty() ||
            known->limits().inactive.deletes || known->limits().retention || known->limits().is_only_pulsars)
          process_.spawn(care_for(topic->name, number, elapsed_s));
      }
    }
    unused = drop_inactive(in_memory_, unused, process_.now());
    const std::map<std::string, TopicPtr> left = in_memory_;
    for (const auto& [name, topic] : left) co_await topic->shared_partition()->delete_before(-1);
  }
  caring_ = false;
}

Task<TopicPtr> Topics::open_partition(std::string kafka_name, std::int32_t partition) {
  const broker::Found found = broker_.find(kafka_name, partition);
  TopicPlace place;
  place.topic = broker_.image().topic(kafka_name);
  if (place.topic == nullptr || found.partition == nullptr) co_return nullptr;
  std::string name = full_name(place.topic->name);
  place.partition = partition;
  if (!is_single(*place.topic)) {
    place.partition_index = partition;
    name = controller::partition_name(name, partition);
  }
  const TopicPtr topic = load(place, found.partition, std::move(name));
  const bool ready = co_await topic->ready(saturating_add(process_.now(), kOpenTimeout_ns));
  co_return ready ? topic : nullptr;
}

Task<void> Topics::care_for(std::string kafka_name, std::int32_t partition, std::int64_t elapsed_s) {
  const TopicPtr topic = co_await open_partition(kafka_name, partition);
  if (topic == nullptr) co_return;
  DueChecks due = due_checks(elapsed_s);
  const bool is_only_pulsars = co_await confirm_only_pulsar(topic);
  if (!is_only_pulsars && topic->limits().inactive.is_default) due.inactive_topics = false;
  co_await topic->care(topic, due);
  if (due.compaction) co_await topic->compaction()->check_threshold();
  if (due.inactive_topics) co_await delete_if_inactive(topic, kafka_name);
}

// --- non-persistent topics ---

// Those of its namespace. What is not kept is not compared with what was there before either.
TopicLimits Topics::limits_in_memory(const std::string& name) const {
  controller::TopicState described;
  described.name = persistent_name(name);
  described.properties[std::string(kOnlyPulsarProperty)] = "true";
  TopicLimits limits = limits_for(broker_.image(), described);
  limits.deduplicates = false;
  return limits;
}

Task<TopicOrRefusal> Topics::open_in_memory(std::string name, std::int32_t partition_index) {
  if (owner_in_memory(broker_.image(), name) != broker_.id()) {
    Refusal elsewhere{ServerError::service_not_ready, "Topic " + name + " is not served by this broker"};
    co_return std::move(elsewhere);
  }
  TopicPtr& known = in_memory_[name];
  if (known == nullptr) {
    broker::PartitionIdentity identity;
    identity.topic = name;
    identity.index = std::max(partition_index, 0);
    identity.broker = broker_.id();
    auto partition = std::make_shared<broker::Partition>(process_, broker_.rules(), std::move(identity),
                                                         std::make_unique<broker::VolatileLog>());
    partition->become_leader(0);
    known = std::make_shared<Topic>(process_, broker_.rules(), cursors_, std::move(partition), name,
                                    partition_index, std::string());
    known->set_limits(limits_in_memory(name));
    start_to_care();
  }
  const TopicPtr topic = known;
  const bool ready = co_await topic->ready(saturating_add(process_.now(), kOpenTimeout_ns));
  if (ready) co_return topic;
  Refusal closed{ServerError::service_not_ready, "Topic " + name + " is not served now"};
  co_return std::move(closed);
}

// Those that other brokers serve now: their clients are told to look them up again.
void Topics::drop_in_memory() {
  for (auto next = in_memory_.begin(); next != in_memory_.end();) {
    const auto here = next++;
    if (owner_in_memory(broker_.image(), here->first) != broker_.id()) unload_in_memory(here->first);
  }
}

void Topics::unload_in_memory(const std::string& name) {
  const auto leaving = in_memory_.extract(name);
  if (!leaving.empty()) leaving.mapped()->shared_partition()->shut();
}

std::vector<std::string> Topics::in_memory_topics(std::string_view name_space) const {
  const std::string prefix = "non-persistent://" + std::string(name_space) + "/";
  std::vector<std::string> names;
  for (const auto& [name, topic] : in_memory_) {
    if (name.starts_with(prefix)) names.push_back(name);
  }
  return names;
}

}  // namespace wt::pulsar
