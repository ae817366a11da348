#include "harness/frozen/rdkafka/topology.h"

#include "absl/strings/str_cat.h"
#include "harness/frozen/rdkafka/client.h"
#include "sim/kafka/wire/messages/coordinator.h"

namespace wt::rdkafka {
namespace {

constexpr DurationNs kLookupTimeout_ns = 10 * kSecond_ns;
constexpr DurationNs kMissingTopicInterval_ns = kSecond_ns;
constexpr DurationNs kCoordinatorLookupInterval_ns = 500 * kMillisecond_ns;
// A broker that is cut off from the controller keeps naming former leaders.
constexpr std::uint64_t kRefreshesPerBroker = 16;

}  // namespace

Topology::Topology(rd_kafka_t& client)
    : client_(client),
      broker_ids_(client.scheduler().port().brokers()),
      bootstrap_index_(client.random.below(broker_ids_.size())),
      bootstrap_(client, broker_ids_[bootstrap_index_]) {}

Topology::~Topology() {
  for (const auto& [name, topic] : topics_) topic->client = nullptr;
}

Topic* Topology::find_topic(const std::string& name) const {
  const auto found = topics_.find(name);
  return found == topics_.end() ? nullptr : found->second.get();
}

std::vector<std::string> Topology::topic_names() const {
  std::vector<std::string> names;
  names.reserve(topics_.size());
  for (const auto& [name, topic] : topics_) names.push_back(name);
  return names;
}

Topic& Topology::topic(const std::string& name) {
  if (Topic* const known = find_topic(name)) return *known;
  return add_topic(name, *client_.config->topic);
}

Topic& Topology::add_topic(const std::string& name, const rd_kafka_topic_conf_s& config) {
  Topic& topic = *(topics_[name] = std::make_shared<Topic>());
  topic.client = &client_;
  topic.name = name;
  topic.settings = topic_settings_of(config, *client_.config);
  topic.opaque = config.opaque;
  topic.created_ns = client_.now();
  refresh_now();
  return topic;
}

void Topology::watch_all_topics() {
  watches_all_topics_ = true;
  all_topics_.reset();
  refresh_now();
}

// --- connections ---

Connection* Topology::leader(Topic& topic, std::int32_t partition) {
  if (const std::int32_t id = topic.leader_of(partition); id >= 0) return broker(id);
  refresh_after(partition < topic.partition_count() ? client_.settings.fast_refresh_interval_ns
                                                    : kMissingTopicInterval_ns);
  return nullptr;
}

bool Topology::is_connected(std::int32_t broker) const {
  const auto found = brokers_.find(broker);
  return found != brokers_.end() && found->second.is_open();
}

Connection* Topology::broker(std::int32_t id) {
  Connection& connection = brokers_.try_emplace(id, client_, id).first->second;
  if (connection.prepare()) return &connection;
  if (!connection.is_open()) refresh_soon();
  return nullptr;
}

Connection* Topology::any_broker() {
  if (std::exchange(bootstrap_failures_, bootstrap_.failures()) != bootstrap_.failures()) rotate();
  return bootstrap_.prepare() ? &bootstrap_ : nullptr;
}

void Topology::rotate() {
  bootstrap_index_ = (bootstrap_index_ + 1) % broker_ids_.size();
  bootstrap_.move_to(broker_ids_[bootstrap_index_]);
}

void Topology::note_reachable(std::int32_t broker, bool is_reachable) {
  if (is_reachable) return (void)unreachable_.erase(broker);
  if (unreachable_.insert(broker).second && unreachable_.size() == broker_ids_.size()) {
    client_.report_error(RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN,
                         absl::StrCat(broker_ids_.size(), "/", broker_ids_.size(), " brokers are down"));
  }
}

void Topology::receive() {
  bootstrap_.work();
  for (auto& [id, connection] : brokers_) connection.work();
}

// --- metadata ---

void Topology::refresh_soon() {
  refresh_after(client_.settings.fast_refresh_interval_ns);
}

void Topology::refresh_after(DurationNs interval_ns) {
  const TimeNs at_ns = std::max(client_.now(), refreshed_ns_ + interval_ns);
  if (at_ns >= refresh_at_ns_) return;
  refresh_at_ns_ = at_ns;
  client_.wake_at(at_ns);
}

void Topology::work() {
  if (is_refreshing_ || !client_.is_due(refresh_at_ns_)) return;
  Connection* const connection = any_broker();
  if (connection == nullptr) return;
  kafka::MetadataRequest request;
  request.allow_auto_topic_creation = client_.settings.creates_topics;
  for (const auto& [name, topic] : topics_) request.topics->emplace_back().name = name;
  if (watches_all_topics_) request.topics.reset();
  is_refreshing_ = true;
  refreshed_ns_ = client_.now();
  refresh_at_ns_ = kNever_ns;
  const auto on_response = [this, has_all = watches_all_topics_](Code code,
                                                                 const kafka::MetadataResponse& response) {
    is_refreshing_ = false;
    if (code != kOk) return refresh_soon();
    if (has_all) {
      all_topics_.emplace();
      for (const auto& described : response.topics) all_topics_->insert(described.name.value_or(""));
      kafka::MetadataResponse::MetadataResponseTopic absent;
      absent.error_code = ErrorCode::kUnknownTopicOrPartition;
      for (const auto& [name, topic] : topics_) {
        if (!all_topics_->contains(name)) learn_topic(*topic, absent);
        topic->described_ns = refreshed_ns_;
      }
    }
    learn(response, refreshed_ns_);
    plan_next_refresh();
    if (version_ % kRefreshesPerBroker == 0 && refresh_at_ns_ < client_.now() + kLookupTimeout_ns)
      bootstrap_failures_ = bootstrap_.failures() - 1;
  };
  connection->send<kafka::MetadataResponse>(kMetadata, &request, on_response,
                                            std::min(kLookupTimeout_ns, client_.settings.socket_timeout_ns));
}

void Topology::learn(const kafka::MetadataResponse& response, TimeNs sent_ns) {
  for (const auto& described : response.topics) {
    Topic* const topic = find_topic(described.name.value_or(""));
    if (topic == nullptr) continue;
    learn_topic(*topic, described);
    topic->described_ns = std::max(topic->described_ns, sent_ns);
  }
  ++version_;
  client_.wake();
}

// A new topic may not have reached every broker yet, so it counts as missing only after some time.
void Topology::learn_topic(Topic& topic, const kafka::MetadataResponse::MetadataResponseTopic& described) {
  const Code error = code_of(described.error_code);
  if (is_misdirected(error) || is_transient(error)) return refresh_soon();
  topic.error = error;
  topic.leaders.assign(described.partitions.size(), -1);
  for (const auto& partition : described.partitions) {
    if (partition.partition_index >= 0 && partition.partition_index < topic.partition_count())
      topic.leaders[static_cast<std::size_t>(partition.partition_index)] = partition.leader_id;
  }
  if (!topic.leaders.empty()) {
    topic.state = Topic::State::exists;
  } else if (error == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART) {
    const bool is_new = topic.state == Topic::State::unknown &&
                        client_.now() < topic.created_ns + client_.settings.propagation_ns;
    if (!is_new) topic.state = Topic::State::missing;
  } else if (error != kOk) {
    topic.state = error == RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION ? Topic::State::missing : Topic::State::failed;
  }
}

void Topology::plan_next_refresh() {
  if (client_.settings.refresh_interval_ns > 0) refresh_after(client_.settings.refresh_interval_ns);
  for (const auto& [name, topic] : topics_) {
    if (topic->state != Topic::State::exists) refresh_after(kMissingTopicInterval_ns);
  }
}

// --- coordinators ---

Coordinator::Coordinator(rd_kafka_t& client, Type type, std::string key)
    : client_(client), type_(type), key_(std::move(key)), connection_(client, -1) {}

Connection* Coordinator::connection() {
  if (std::exchange(failures_, connection_.failures()) != connection_.failures()) forget();
  if (!is_known_) {
    look_up();
    return nullptr;
  }
  if (connection_.broker() != broker_) {
    connection_.move_to(broker_);
    client_.wake();  // The handlers of the failed requests may have changed what the caller has decided.
    return nullptr;
  }
  return connection_.prepare() ? &connection_ : nullptr;
}

void Coordinator::look_up() {
  if (is_looking_up_ || !client_.is_due(look_up_at_ns_)) return;
  Connection* const connection = client_.topology.any_broker();
  if (connection == nullptr) return;
  is_looking_up_ = true;
  look_up_at_ns_ = client_.now() + kCoordinatorLookupInterval_ns;
  kafka::FindCoordinatorRequest request;
  request.key = key_;
  request.key_type = static_cast<std::int8_t>(type_);
  const auto on_response = [this](Code code, const kafka::FindCoordinatorResponse& response) {
    is_looking_up_ = false;
    if (code == kOk) code = code_of(response.error_code);
    is_known_ = code == kOk && response.node_id >= 0;
    if (is_known_) broker_ = response.node_id;
    if (!is_transient(code) && !is_misdirected(code)) refusal_ = code;
  };
  connection->send<kafka::FindCoordinatorResponse>(kFindCoordinator, &request, on_response,
                                                   kLookupTimeout_ns);
}

}  // namespace wt::rdkafka
