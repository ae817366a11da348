// DescribeProducers (61), DescribeTransactions (65), ListTransactions (66).
#include <algorithm>
#include <set>

#include "sim/kafka/groups/consumer/regex.h"
#include "sim/kafka/handlers/handlers.h"
#include "sim/kafka/handlers/producer_reports.h"
#include "sim/kafka/handlers/transaction_call.h"
#include "sim/kafka/server/answer_room.h"
#include "sim/kafka/wire/messages/transaction_admin.h"
#include "sim/kernel/kernel.h"

namespace wt::kafka {
namespace {

using ProducersResponse = AskProducers::Response;

// Who leads a partition of which this broker holds another replica; -1 where it does not, or nobody leads.
std::int32_t leader_of_replica(const broker::Broker& broker, const AskProducers& asked) {
  const broker::Found found = broker.find(asked.topic, asked.partition);
  if (found.partition == nullptr || found.partition->role() != broker::Role::follower) return -1;
  const controller::TopicState* topic = broker.image().topic(asked.topic);
  const controller::PartitionState* state = topic == nullptr ? nullptr : topic->partition(asked.partition);
  return state == nullptr ? -1 : state->leader;
}

Task<ProducersResponse> describe_producers(RequestContext& context, std::string topic,
                                           std::int32_t partition) {
  AskProducers asked;
  asked.topic = std::move(topic);
  asked.partition = partition;
  ProducersResponse known = known_producers(context.broker, asked.topic, asked.partition);
  const std::int32_t leader = leader_of_replica(context.broker, asked);
  if (leader < 0) co_return known;
  broker::PeerCall about;
  about.topic = asked.topic;
  about.partition = asked.partition;
  auto message = std::make_unique<Message<AskProducers>>(asked);
  const auto answer = co_await context.service.transactions().peers().ask(leader, about, std::move(message));
  if (answer.ok()) known = *answer;
  co_return known;
}

}  // namespace

Task<Reply> handle_describe_producers(RequestContext& context) {
  DescribeProducersResponse response;
  AnswerRoom room(context.version());
  for (const auto& topic : context.body<DescribeProducersRequest>().topics) {
    auto& answers = response.topics.emplace_back();
    answers.name = topic.name;
    for (const std::int32_t number : topic.partition_indexes) {
      if (room.admits(topic.name + "-" + std::to_string(number))) {
        ProducersResponse answer = co_await describe_producers(context, topic.name, number);
        room.told(answers.partitions.emplace_back(std::move(answer)));
      } else {
        auto& refused = answers.partitions.emplace_back();
        refused.partition_index = number;
        refused.error_code = ErrorCode::kInvalidRequest;
      }
    }
  }
  co_return answer_with(std::move(response));
}

namespace {

DescribeTransactionsResponse::TransactionState describe(const TransactionCoordinator& coordinator,
                                                        const std::string& id) {
  DescribeTransactionsResponse::TransactionState answer;
  answer.transactional_id = id;
  answer.error_code = ErrorCode::kInvalidRequest;
  if (id.empty()) return answer;
  const std::shared_ptr<TransactionShard> shard = coordinator.shard_of(id, answer.error_code);
  if (shard == nullptr) return answer;
  const TransactionEntry* entry = shard->find(id);
  if (entry == nullptr) {
    answer.error_code = ErrorCode::kTransactionalIdNotFound;
    return answer;
  }
  const Transaction& transaction = entry->now;
  answer.transaction_state = state_name(transaction.state);
  answer.transaction_timeout_ms = transaction.timeout_ms;
  answer.transaction_start_time_ms = transaction.start_ms;
  answer.producer_id = transaction.producer.id;
  answer.producer_epoch = transaction.producer.epoch;
  // While it ends, those are told that lack their marker.
  std::vector<TransactionPartition> partitions = shard->without_marker(id);
  if (!is_preparing(transaction.state))
    partitions.assign(transaction.partitions.begin(), transaction.partitions.end());
  for (const TransactionPartition& partition : partitions) {
    if (answer.topics.empty() || answer.topics.back().topic != partition.topic)
      answer.topics.emplace_back().topic = partition.topic;
    answer.topics.back().partitions.push_back(partition.number);
  }
  return answer;
}

// What an administrator wants to see; nothing named is everything.
class TransactionFilter {
 public:
  TransactionFilter(const ListTransactionsRequest& request, std::int64_t now_ms)
      : request_(request),
        now_ms_(now_ms),
        states_(request.state_filters.begin(), request.state_filters.end()),
        producers_(request.producer_id_filters.begin(), request.producer_id_filters.end()),
        id_matches_(whole_match(request.transactional_id_pattern.value_or(""))) {}

  bool passes(const std::string& id, const Transaction& transaction) const {
    if (!producers_.empty() && !producers_.contains(transaction.producer.id)) return false;
    if (!states_.empty() && !states_.contains(state_name(transaction.state))) return false;
    if (request_.duration_filter >= 0 && now_ms_ - transaction.start_ms <= request_.duration_filter)
      return false;
    return request_.transactional_id_pattern.value_or("").empty() || id_matches_(id);
  }

 private:
  const ListTransactionsRequest& request_;
  std::int64_t now_ms_;
  std::set<std::string, std::less<>> states_;
  std::set<std::int64_t> producers_;
  std::function<bool(std::string_view)> id_matches_;
};

}  // namespace

Task<Reply> handle_describe_transactions(RequestContext& context) {
  DescribeTransactionsResponse response;
  AnswerRoom room(context.version());
  for (const std::string& id : context.body<DescribeTransactionsRequest>().transactional_ids) {
    if (room.admits(id)) {
      room.told(response.transaction_states.emplace_back(describe(context.service.transactions(), id)));
    } else {
      auto& refused = response.transaction_states.emplace_back();
      refused.transactional_id = id;
      refused.error_code = ErrorCode::kInvalidRequest;
    }
  }
  co_return answer_with(std::move(response));
}

// Of this broker only: an administrator asks all brokers.
Task<Reply> handle_list_transactions(RequestContext& context) {
  const auto& request = context.body<ListTransactionsRequest>();
  ListTransactionsResponse response;
  const std::string pattern = request.transactional_id_pattern.value_or("");
  if (!pattern.empty() && regex_problem(pattern)) {
    response.error_code = ErrorCode::kInvalidRegularExpression;
    co_return answer_with(std::move(response));
  }
  for (const std::string& state : request.state_filters) {
    if (!is_state_name(state)) response.unknown_state_filters.push_back(state);
  }
  const TransactionFilter filter(request, to_ms(context.process.now()));
  for (const auto& [number, shard] : context.service.transactions().shards()) {
    if (shard->log().stopped()) continue;
    if (!shard->log().ready()) {
      ListTransactionsResponse loading;
      loading.error_code = ErrorCode::kCoordinatorLoadInProgress;
      co_return answer_with(std::move(loading));
    }
    shard->for_each([&](const std::string& id, const TransactionEntry& entry) {
      if (!filter.passes(id, entry.now)) return;
      auto& listed = response.transaction_states.emplace_back();
      listed.transactional_id = id;
      listed.producer_id = entry.now.producer.id;
      listed.transaction_state = state_name(entry.now.state);
    });
  }
  co_return answer_with(std::move(response));
}

}  // namespace wt::kafka
