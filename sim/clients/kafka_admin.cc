#include "sim/clients/kafka_admin.h"

#include "sim/kafka/wire/messages/produce.h"
#include "sim/kafka/wire/messages/topics.h"
#include "sim/kafka/wire/trace_text.h"

namespace wt::clients {

using kafka::AnyMessage;

struct KafkaAdmin::Question {
  std::int16_t api_key = 0;
  kafka::Version version = 0;
  const void* body = nullptr;
  ErrorCode (*code_of)(AnyMessage& answer) = nullptr;
  std::string topic;
  std::int32_t partition = -1;  // whose leader is asked; -1: any broker
};

namespace {

constexpr std::int32_t kAdminTimeout_ms = 20'000;  // a broker gives up before its client does

ErrorCode of_creation(AnyMessage& answer) {
  return answer.get<kafka::CreateTopicsResponse>()->topics.at(0).error_code;
}
ErrorCode of_deletion(AnyMessage& answer) {
  return answer.get<kafka::DeleteTopicsResponse>()->responses.at(0).error_code;
}
ErrorCode of_trimming(AnyMessage& answer) {
  return answer.get<kafka::DeleteRecordsResponse>()->topics.at(0).partitions.at(0).error_code;
}

}  // namespace

Task<Result> KafkaAdmin::insist(const Question& question) {
  const TimeNs deadline_ns = saturating_add(client_.process().now(), kMaxBlock_ns);
  const kafka::ApiSpec* const api = kafka::find_api(question.api_key);
  Result result;
  for (bool again = true; again;) {
    std::int32_t broker = client_.any_broker();
    if (question.partition >= 0) broker = co_await client_.leader(question.topic, question.partition);
    StatusOr<AnyMessage> answer = co_await client_.exchange(broker, *api, question.version, question.body, 0);
    result.error = answer.ok() ? question.code_of(*answer) : ErrorCode::kNetworkException;
    // What the controller does not know does not come by waiting.
    const bool absent = question.partition < 0 && result.error == ErrorCode::kUnknownTopicOrPartition;
    if (absent || !worth_a_retry(result.error)) co_return result;
    client_.forget(question.topic);
    again = co_await client_.back_off(deadline_ns);
  }
  result.error = ErrorCode::kRequestTimedOut;
  result.unknown = true;
  co_return result;
}

Task<Result> KafkaAdmin::create_topic(const std::string& name, std::int32_t partitions) {
  kafka::CreateTopicsRequest request;
  request.timeout_ms = kAdminTimeout_ms;
  auto& topic = request.topics.emplace_back();
  topic.name = name;
  topic.num_partitions = partitions;
  topic.replication_factor = -1;
  const Question question{19, 7, &request, &of_creation, name};
  co_return co_await insist(question);
}

Task<Result> KafkaAdmin::delete_topic(const std::string& name) {
  kafka::DeleteTopicsRequest request;
  request.timeout_ms = kAdminTimeout_ms;
  request.topics.emplace_back().name = name;
  const Question question{20, 6, &request, &of_deletion, name};
  co_return co_await insist(question);
}

Task<Result> KafkaAdmin::delete_records(const std::string& topic, std::int32_t partition,
                                        std::int64_t offset) {
  kafka::DeleteRecordsRequest request;
  request.timeout_ms = kAdminTimeout_ms;
  request.topics.emplace_back().name = topic;
  auto& wanted = request.topics.back().partitions.emplace_back();
  wanted.partition_index = partition;
  wanted.offset = offset;
  const Question question{21, 2, &request, &of_trimming, topic, partition};
  co_return co_await insist(question);
}

// Asked anew each time: nobody reads in the answers that what was believed is wrong.
Task<std::int32_t> KafkaAdmin::addressee(const WrittenRequest& request) {
  if (request.broker >= 0) co_return request.broker;
  client_.forget(request.topic);
  client_.forget_coordinators();
  if (request.coordinator)
    co_return co_await client_.coordinator(*request.coordinator, request.coordinator_key);
  if (request.topic.empty()) co_return client_.any_broker();
  co_return co_await client_.leader(request.topic, request.partition);
}

Task<Result> KafkaAdmin::send(const WrittenRequest& request, std::string& response) {
  const TimeNs deadline_ns = saturating_add(client_.process().now(), kMaxBlock_ns);
  std::int32_t broker = -1;
  has_reached_leader_ = false;
  KafkaConnection* connection = nullptr;
  for (;;) {
    broker = co_await addressee(request);
    connection = co_await client_.reach(broker);
    if (connection != nullptr) break;
    const bool again = co_await client_.back_off(deadline_ns);
    if (!again) co_return Result{ErrorCode::kBrokerNotAvailable};
  }
  const Result lost{.error = ErrorCode::kNetworkException, .unknown = true};
  const auto* const produce = request.body.get<kafka::ProduceRequest>();
  if (produce != nullptr && produce->acks == 0) {
    response = "{}";
    co_return connection->send_only(*request.api, request.version, produce).ok() ? Result() : lost;
  }
  const auto leadership = [&] {
    const Surroundings& around = client_.surroundings();
    if (!around.leadership) return Leadership();
    const bool is_for_group = request.topic.empty() && request.coordinator == CoordinatorOf::group;
    return is_for_group ? around.group_leadership(request.coordinator_key)
                        : around.leadership(request.topic, request.partition);
  };
  const Leadership before = leadership();
  const DurationNs more_ns = request.wait_ns - kDefaultRequestTimeout_ns;
  const StatusOr<AnyMessage> answer =
      co_await client_.exchange(broker, *request.api, request.version, request.body.object(), more_ns);
  if (!answer.ok()) co_return lost;
  has_reached_leader_ = before.broker == broker && before == leadership();
  response = kafka::trace_text(answer->table(), answer->object(), request.version);
  co_return Result();
}

}  // namespace wt::clients
