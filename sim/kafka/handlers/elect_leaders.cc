// ElectLeaders (43): asked of the controller.
#include <algorithm>
#include <map>

#include "sim/broker/broker.h"
#include "sim/kafka/handlers/controller_errors.h"
#include "sim/kafka/handlers/handlers.h"
#include "sim/kafka/wire/messages/cluster.h"
#include "sim/kernel/kernel.h"

namespace wt::kafka {
namespace {

controller::ElectLeaders to_controller(const ElectLeadersRequest& request) {
  controller::ElectLeaders wanted;
  wanted.type = static_cast<controller::ElectionType>(request.election_type);
  if (!request.topic_partitions) return wanted;
  wanted.partitions.emplace();
  for (const auto& topic : *request.topic_partitions) {
    for (const std::int32_t partition : topic.partitions)
      wanted.partitions->push_back({topic.topic, partition});
  }
  return wanted;
}

// Results by topic, in the order in which the topics came.
class Results {
 public:
  explicit Results(ElectLeadersResponse& response) : topics_(response.replica_election_results) {}

  ElectLeadersResponse::ReplicaElectionResult& of(const std::string& name) {
    const auto [place, is_new] = places_.emplace(name, topics_.size());
    if (is_new) topics_.emplace_back().topic = name;
    return topics_[place->second];
  }
  void add(const controller::ElectLeaders::Result& from) {
    auto& result = of(from.topic).partition_result.emplace_back();
    result.partition_id = from.partition;
    result.error_code = from.error.code;
    result.error_message = message_of_error(from.error);
  }

 private:
  std::vector<ElectLeadersResponse::ReplicaElectionResult>& topics_;
  std::map<std::string, std::size_t> places_;
};

}  // namespace

Task<Reply> handle_elect_leaders(RequestContext& context) {
  const auto& request = context.body<ElectLeadersRequest>();
  const controller::ElectLeaders wanted = to_controller(request);
  controller::MetadataFollower& follower = context.broker.follower();
  auto answer = co_await follower.ask(wanted, from_ms(std::max(1, request.timeout_ms)));
  if (!answer.ok()) co_return error_reply(context, ErrorCode::kRequestTimedOut);
  co_await follower.catch_up_briefly(answer->end_offset);
  ElectLeadersResponse response;
  response.error_code = answer->error.code;
  Results results(response);
  if (!request.topic_partitions && answer->error.ok()) {
    // Asked for all, an answer names also the topics where there was nothing to do.
    context.broker.image().for_each_topic(
        [&results](const controller::TopicState& topic) { results.of(topic.name); });
  }
  for (const auto& result : answer->results) results.add(result);
  co_return answer_with(std::move(response));
}

}  // namespace wt::kafka
