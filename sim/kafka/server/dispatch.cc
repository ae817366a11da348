// From API keys to handlers, and the answers that refuse a request.
#include <array>

#include "sim/kafka/handlers/handlers.h"
#include "sim/kafka/server/echo_errors.h"
#include "sim/kafka/wire/messages/acls.h"
#include "sim/kafka/wire/messages/cluster.h"
#include "sim/kafka/wire/messages/fetch.h"
#include "sim/kafka/wire/messages/metadata.h"
#include "sim/kafka/wire/messages/produce.h"
#include "sim/kafka/wire/messages/producers.h"
#include "sim/kafka/wire/messages/replica_moves.h"

namespace wt::kafka {
namespace {

constexpr Version kFirstMetadataVersionWithError = 13;
constexpr Version kFirstMetadataVersionWithNullName = 12;
constexpr std::size_t kKeys = 128;

constexpr std::array<Handler, kKeys> kHandlers = [] {
  std::array<Handler, kKeys> handlers{};
#define WT_API(key, name, handler, ...) handlers[key] = handler;
#include "sim/kafka/apis.inc"
  return handlers;
}();

ProduceResponse refuse_produce(const ProduceRequest& request, ErrorCode code) {
  ProduceResponse response;
  for (const auto& topic : request.topic_data) {
    auto& answers = response.responses.emplace_back();
    answers.name = topic.name;
    answers.topic_id = topic.topic_id;
    for (const auto& data : topic.partition_data) {
      auto& answer = answers.partition_responses.emplace_back();
      answer.index = data.index;
      answer.error_code = code;
      answer.base_offset = -1;
    }
  }
  return response;
}

FetchResponse refuse_fetch(const FetchRequest& request, Version version, ErrorCode code) {
  FetchResponse response;
  if (version >= 7) response.error_code = code;
  for (const auto& topic : request.topics) {
    auto& answers = response.responses.emplace_back();
    answers.topic = topic.topic;
    answers.topic_id = topic.topic_id;
    for (const auto& partition : topic.partitions) {
      auto& answer = answers.partitions.emplace_back();
      answer.partition_index = partition.partition;
      answer.error_code = code;
      answer.high_watermark = answer.last_stable_offset = answer.log_start_offset = -1;
      answer.records = SliceList();
    }
  }
  return response;
}

MetadataResponse refuse_metadata(const MetadataRequest& request, Version version, ErrorCode code) {
  MetadataResponse response;
  if (version >= kFirstMetadataVersionWithError) response.error_code = code;
  if (!request.topics) return response;
  for (const auto& topic : *request.topics) {
    auto& answer = response.topics.emplace_back();
    answer.name = topic.name;
    if (!topic.name && version < kFirstMetadataVersionWithNullName) answer.name = "";
    answer.topic_id = topic.topic_id;
    answer.error_code = code;
  }
  return response;
}

}  // namespace

Handler find_handler(std::int16_t api_key) {
  return api_key >= 0 && api_key < static_cast<std::int16_t>(kKeys) ? kHandlers[api_key] : nullptr;
}

Reply error_reply(const RequestContext& context, ErrorCode code) {
  const AnyMessage& body = context.request.body;
  if (const auto* request = body.get<ProduceRequest>()) {
    if (request->acks == 0) return Reply(Reply::Kind::close);
    return answer_with(refuse_produce(*request, code));
  }
  if (const auto* request = body.get<FetchRequest>()) {
    return answer_with(refuse_fetch(*request, context.version(), code));
  }
  if (const auto* request = body.get<MetadataRequest>())
    return answer_with(refuse_metadata(*request, context.version(), code));
  // The items of these requests have no name that the results could repeat.
  if (const auto* request = body.get<CreateAclsRequest>()) {
    CreateAclsResponse refused;
    refused.results.assign(request->creations.size(), {code, std::nullopt});
    return answer_with(std::move(refused));
  }
  if (const auto* request = body.get<DeleteAclsRequest>()) {
    DeleteAclsResponse refused;
    refused.filter_results.assign(request->filters.size(), {code, std::nullopt, {}});
    return answer_with(std::move(refused));
  }
  const ApiSpec& api = *context.request.api;
  // These two say an error of the whole request in each partition too.
  const bool in_both =
      body.get<ElectLeadersRequest>() != nullptr || body.get<AlterPartitionReassignmentsRequest>() != nullptr;
  AnyMessage response(*api.response);
  if (auto* producer = response.get<InitProducerIdResponse>()) producer->producer_epoch = -1;
  echo_errors(*api.request, body.object(), *api.response, response.object(), context.version(), code,
              in_both ? ErrorLevels::all : ErrorLevels::outermost);
  return Reply(std::move(response));
}

}  // namespace wt::kafka
