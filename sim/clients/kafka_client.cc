#include "sim/clients/kafka_client.h"

#include <utility>

#include "sim/clients/events.h"
#include "sim/clients/patience.h"
#include "sim/kafka/wire/messages/coordinator.h"
#include "sim/kafka/wire/messages/metadata.h"

namespace wt::clients {
namespace {

constexpr DurationNs kConnectTimeout_ns = 10 * kSecond_ns;

kafka::ErrorCode denial_in(kafka::ErrorCode code) {
  const bool is_denial = code == kafka::ErrorCode::kTopicAuthorizationFailed ||
                         code == kafka::ErrorCode::kGroupAuthorizationFailed ||
                         code == kafka::ErrorCode::kTransactionalIdAuthorizationFailed;
  return is_denial ? code : kafka::ErrorCode::kNone;
}

}  // namespace

bool worth_a_retry(kafka::ErrorCode code) {
  return kafka::is_retriable(code) || code == kafka::ErrorCode::kConcurrentTransactions;
}

KafkaClient::KafkaClient(Process& process, Surroundings surroundings, std::string client_id,
                         DurationNs request_timeout_ns)
    : process_(process),
      surroundings_(std::move(surroundings)),
      client_id_(std::move(client_id)),
      request_timeout_ns_(request_timeout_ns) {
  // Not everybody begins with the same broker.
  if (!surroundings_.brokers.empty())
    next_broker_ = process.random("client.first_broker"_label).below(surroundings_.brokers.size());
}

// Closing a connection schedules an event, and each standard library destroys a map in another order.
KafkaClient::~KafkaClient() {
  while (!connections_.empty()) connections_.erase(std::prev(connections_.end()));
}

Task<KafkaConnection*> KafkaClient::reach(std::int32_t broker) {
  const NodeId node = surroundings_.node_of(broker);
  if (node == 0) co_return nullptr;
  std::unique_ptr<KafkaConnection>& connection = connections_[broker];
  if (connection != nullptr && connection->connected()) co_return connection.get();
  connection = std::make_unique<KafkaConnection>(process_, *surroundings_.streams, client_id_);
  KafkaConnection* const opened = connection.get();
  const Status connected = co_await opened->connect(surroundings_.node, node, kConnectTimeout_ns);
  if (!connected.ok()) co_return nullptr;
  co_return opened;
}

Task<StatusOr<kafka::AnyMessage>> KafkaClient::exchange(std::int32_t broker, const kafka::ApiSpec& api,
                                                        kafka::Version version, const void* body,
                                                        DurationNs more_ns) {
  KafkaConnection* const connection = co_await reach(broker);
  if (connection == nullptr) co_return make_status(StatusCode::kUnavailable, "no connection");
  const Patience patience(process_, *surroundings_.streams, connection->id(), request_timeout_ns_ + more_ns);
  StatusOr<kafka::AnyMessage> answer = co_await connection->exchange(api, version, body);
  if (!answer.ok()) connection->close();
  co_return answer;
}

Task<std::vector<kafka::AnyMessage>> KafkaClient::pipeline(std::int32_t broker, const kafka::ApiSpec& api,
                                                           kafka::Version version,
                                                           const std::vector<const void*>& bodies,
                                                           const std::vector<std::uint32_t>& sends) {
  std::vector<kafka::AnyMessage> responses;
  KafkaConnection* const connection = co_await reach(broker);
  if (connection == nullptr) co_return responses;
  const Patience patience(process_, *surroundings_.streams, connection->id(), request_timeout_ns_);
  std::int32_t correlation_id = connection->next_correlation_id();
  bool is_sent = true;
  for (std::size_t i = 0; is_sent && i < bodies.size(); ++i) {
    observe(process_.kernel(),
            events::KafkaSend{sends[i], connection->id(), connection->next_correlation_id()});
    is_sent = connection->send_only(api, version, bodies[i]).ok();
  }
  for (; is_sent && responses.size() < bodies.size(); ++correlation_id) {
    StatusOr<kafka::AnyMessage> response = co_await connection->response(api, version, correlation_id);
    if (!response.ok()) break;
    responses.push_back(*std::move(response));
  }
  if (responses.size() < bodies.size()) connection->close();
  co_return responses;
}

Task<bool> KafkaClient::back_off(TimeNs deadline_ns) {
  if (saturating_add(process_.now(), kRetryBackoff_ns) >= deadline_ns) co_return false;
  co_await process_.sleep(kRetryBackoff_ns);
  co_return true;
}

Task<bool> KafkaClient::refresh(std::int32_t broker, const std::string& topic) {
  kafka::MetadataRequest request;
  request.topics->emplace_back().name = topic;
  request.allow_auto_topic_creation = creates_topics_;
  const StatusOr<kafka::MetadataResponse> answer =
      co_await ask<kafka::MetadataResponse>(broker, 3, 12, request);
  if (!answer.ok()) co_return false;
  if (!answer->topics.empty()) denial_ = denial_in(answer->topics.front().error_code);
  if (answer->topics.empty() || answer->topics.front().error_code != kafka::ErrorCode::kNone) co_return true;
  // A broker that is behind would send it back to a former leader: the next one is asked.
  for (const auto& partition : answer->topics.front().partitions) {
    std::int32_t& highest = leader_epochs_[{answer->topics.front().topic_id, partition.partition_index}];
    if (partition.leader_id >= 0 && partition.leader_epoch < highest) co_return false;
    highest = std::max(highest, partition.leader_epoch);
  }
  Topic& known = topics_[topic];
  known.id = answer->topics.front().topic_id;
  known.leaders.assign(answer->topics.front().partitions.size(), -1);
  for (const auto& partition : answer->topics.front().partitions) {
    const auto index = static_cast<std::size_t>(partition.partition_index);
    if (index < known.leaders.size()) known.leaders[index] = partition.leader_id;
  }
  co_return true;
}

Task<const KafkaClient::Topic*> KafkaClient::topic(const std::string& name) {
  denial_ = kafka::ErrorCode::kNone;
  const std::size_t brokers = surroundings_.brokers.size();
  for (std::size_t asked = 0; asked < brokers && topics_.count(name) == 0; ++asked) {
    const std::int32_t broker = any_broker();
    const bool answered = co_await refresh(broker, name);
    if (answered) break;
    avoid_broker();
  }
  const auto found = topics_.find(name);
  co_return found == topics_.end() ? nullptr : &found->second;
}

std::int32_t KafkaClient::leader_epoch(const std::string& topic, std::int32_t partition) const {
  const auto known = topics_.find(topic);
  if (known == topics_.end()) return -1;
  const auto epoch = leader_epochs_.find({known->second.id, partition});
  return epoch == leader_epochs_.end() ? -1 : epoch->second;
}

Task<std::int32_t> KafkaClient::leader(const std::string& topic_name, std::int32_t partition) {
  const Topic* known = co_await topic(topic_name);
  if (known == nullptr || partition < 0) co_return -1;
  const auto index = static_cast<std::size_t>(partition);
  const std::int32_t leader = index < known->leaders.size() ? known->leaders[index] : -1;
  if (leader < 0) forget(topic_name);
  co_return leader;
}

Task<std::int32_t> KafkaClient::coordinator(CoordinatorOf type, const std::string& key) {
  denial_ = kafka::ErrorCode::kNone;
  const std::pair<CoordinatorOf, std::string> which(type, key);
  const std::size_t brokers = surroundings_.brokers.size();
  kafka::FindCoordinatorRequest request;
  request.key_type = static_cast<std::int8_t>(type);
  request.coordinator_keys.push_back(key);
  for (std::size_t asked = 0; asked < brokers && coordinators_.count(which) == 0; ++asked) {
    const std::int32_t broker = any_broker();
    const StatusOr<kafka::FindCoordinatorResponse> answer =
        co_await ask<kafka::FindCoordinatorResponse>(broker, 10, 4, request);
    if (answer.ok()) {
      if (answer->coordinators.empty()) break;
      const auto& told = answer->coordinators.front();
      denial_ = denial_in(told.error_code);
      if (told.error_code == kafka::ErrorCode::kNone) coordinators_[which] = told.node_id;
      break;
    }
    avoid_broker();
  }
  const auto found = coordinators_.find(which);
  co_return found == coordinators_.end() ? -1 : found->second;
}

}  // namespace wt::clients
