#include "harness/timeline/request_phrases.h"

#include <algorithm>
#include <array>

#include "harness/timeline/text.h"
#include "sim/formats/records/batch_header.h"
#include "sim/kafka/groups/consumer/consumer_protocol.h"
#include "sim/kafka/wire/api.h"
#include "sim/kafka/wire/messages/classic_groups.h"
#include "sim/kafka/wire/messages/coordinator.h"
#include "sim/kafka/wire/messages/fetch.h"
#include "sim/kafka/wire/messages/offsets.h"
#include "sim/kafka/wire/messages/produce.h"
#include "sim/kafka/wire/messages/producers.h"
#include "sim/kafka/wire/messages/share_fetch.h"
#include "sim/kafka/wire/messages/topics.h"
#include "sim/kafka/wire/messages/transactions.h"

namespace wt::harness {
namespace {

using namespace kafka;  // the messages

struct Content {
  std::int64_t records = 0;
  std::int64_t first_offset = -1;
};

Content content_of(const std::optional<SliceList>& records) {
  Content content;
  if (!records) return content;
  for (const Slice& piece : *records) {
    for (const Slice& batch : formats::split_batches(piece).batches) {
      const auto header = formats::parse_batch_header(batch.bytes());
      if (!header.ok() || header->control()) continue;
      if (content.first_offset < 0) content.first_offset = header->base_offset;
      content.records += header->record_count;
    }
  }
  return content;
}

// "offset 4", "offsets 4 to 6"
std::string offsets(std::int64_t first, std::int64_t count) {
  if (count <= 1) return "offset " + std::to_string(first);
  return "offsets " + std::to_string(first) + " to " + std::to_string(first + count - 1);
}

// The first error in a message, wherever it is.
ErrorCode first_error(const schema::Table& table, const void* object) {
  for (const schema::Field& field : table.all()) {
    const void* value = schema::value_of(field, object);
    if (value == nullptr) continue;
    if (field.hint == schema::Hint::kErrorCode && field.array == nullptr) {
      const auto code = static_cast<ErrorCode>(static_cast<std::int16_t>(schema::load_16(value)));
      if (code != ErrorCode::kNone) return code;
    }
    if (field.type != schema::FieldType::kStruct) continue;
    if (field.array == nullptr) {
      const ErrorCode code = first_error(*field.element, value);
      if (code != ErrorCode::kNone) return code;
      continue;
    }
    const schema::Elements elements = schema::elements_of(field, value);
    for (std::size_t i = 0; i < elements.count; ++i) {
      const ErrorCode code = first_error(*field.element, elements[i]);
      if (code != ErrorCode::kNone) return code;
    }
  }
  return ErrorCode::kNone;
}

bool is_routine(std::string_view api) {
  constexpr auto kRoutine = std::to_array<std::string_view>(
      {"Fetch", "Heartbeat", "ConsumerGroupHeartbeat", "Metadata", "FindCoordinator", "ApiVersions",
       "ListOffsets", "StreamsGroupHeartbeat", "ShareGroupHeartbeat", "GetTelemetrySubscriptions",
       "PushTelemetry"});
  return std::find(kRoutine.begin(), kRoutine.end(), api) != kRoutine.end();
}

// Partitions that a produce or fetch names beside the first.
template <class Topics, class Partitions>
std::size_t more_partitions(const Topics& topics, Partitions partitions) {
  std::size_t count = 0;
  for (const auto& topic : topics) count += (topic.*partitions).size();
  return count > 1 ? count - 1 : 0;
}

std::string and_more(std::size_t count) {
  return count == 0 ? "" : " and " + std::to_string(count) + " more";
}

ResponsePhrase produced(const ProduceResponse& response, const RequestPhrase& request) {
  if (response.responses.size() != 1 || response.responses[0].partition_responses.size() != 1) return {};
  const std::int64_t base = response.responses[0].partition_responses[0].base_offset;
  return {base < 0 ? "" : offsets(base, request.records)};
}

ResponsePhrase fetched(const FetchResponse& response) {
  Content all;
  for (const auto& topic : response.responses) {
    for (const auto& partition : topic.partitions) {
      const Content content = content_of(partition.records);
      if (all.first_offset < 0) all.first_offset = content.first_offset;
      all.records += content.records;
    }
  }
  if (all.records == 0) return {"no records", false, true};
  return {counted(all.records, "record") + " from " + offsets(all.first_offset, 1)};
}

bool acknowledges(const ShareFetchRequest& request) {
  return std::ranges::any_of(request.topics, [](const ShareFetchRequest::FetchTopic& topic) {
    return std::ranges::any_of(topic.partitions, [](const ShareFetchRequest::FetchPartition& partition) {
      return !partition.acknowledgement_batches.empty();
    });
  });
}

// "3 records from offset 4, delivery 2"
ResponsePhrase acquired(const ShareFetchResponse& response, const RequestPhrase& request) {
  Content all;
  std::int16_t delivery = 0;
  for (const auto& topic : response.responses) {
    for (const auto& partition : topic.partitions) {
      for (const auto& range : partition.acquired_records) {
        if (all.first_offset < 0) all.first_offset = range.first_offset;
        all.records += range.last_offset - range.first_offset + 1;
        delivery = std::max(delivery, range.delivery_count);
      }
    }
  }
  if (all.records == 0) return {"no records", false, request.routine};
  return {counted(all.records, "record") + " from " + offsets(all.first_offset, 1) +
          (delivery > 1 ? ", delivery " + std::to_string(delivery) : "")};
}

ResponsePhrase synced(const SyncGroupResponse& response) {
  const auto assignment = response.assignment.empty() ? std::nullopt : parse_assignment(response.assignment);
  if (!assignment) return {};
  std::string text;
  std::size_t listed = 0;
  std::size_t more = 0;
  for (const ConsumerProtocolTopic& topic : assignment->assigned_partitions) {
    for (const std::int32_t number : topic.partitions) {
      if (++listed > 4) {
        ++more;
        continue;
      }
      text += (text.empty() ? "" : ", ") + topic.topic + "-" + std::to_string(number);
    }
  }
  return {text.empty() ? "no partition" : text + and_more(more)};
}

}  // namespace

RequestPhrase describe_request(const SeenRequest& seen, const schema::AnyMessage& body) {
  const ApiSpec* const api = find_api(seen.api_key);
  RequestPhrase out;
  out.text = api == nullptr ? "request" : api->name;
  out.routine = is_routine(out.text);
  if (!seen.topic.empty()) out.text += " " + seen.topic;
  if (!seen.topic.empty() && seen.partition >= 0) out.text += "-" + std::to_string(seen.partition);
  if (const auto* produce = body.get<ProduceRequest>()) {
    for (const auto& topic : produce->topic_data) {
      for (const auto& partition : topic.partition_data) out.records += content_of(partition.records).records;
    }
    out.text +=
        and_more(more_partitions(produce->topic_data, &ProduceRequest::TopicProduceData::partition_data));
    out.text += ", " + counted(out.records, "record");
    out.one_way = produce->acks == 0;
  } else if (const auto* fetch = body.get<FetchRequest>()) {
    out.text += and_more(more_partitions(fetch->topics, &FetchRequest::FetchTopic::partitions));
  } else if (const auto* share_fetch = body.get<ShareFetchRequest>()) {
    out.routine = !acknowledges(*share_fetch);
  } else if (const auto* commit = body.get<OffsetCommitRequest>();
             commit != nullptr && !commit->topics.empty() && !commit->topics[0].partitions.empty()) {
    out.text += " at " + std::to_string(commit->topics[0].partitions[0].committed_offset);
  }
  if (!seen.group.empty()) out.text += " of group " + seen.group;
  if (!seen.transactional_id.empty()) out.text += " of transaction " + seen.transactional_id;
  if (const auto* end = body.get<EndTxnRequest>()) out.text += end->committed ? ": commit" : ": abort";
  return out;
}

ResponsePhrase describe_response(const schema::AnyMessage& body, const RequestPhrase& request) {
  const ErrorCode code = first_error(body.table(), body.object());
  if (code != ErrorCode::kNone) return {std::string(error_name(code)), true, false};
  ResponsePhrase out;
  if (const auto* produce = body.get<ProduceResponse>()) out = produced(*produce, request);
  if (const auto* fetch = body.get<FetchResponse>()) return fetched(*fetch);
  if (const auto* share_fetch = body.get<ShareFetchResponse>()) return acquired(*share_fetch, request);
  if (const auto* join = body.get<JoinGroupResponse>())
    out.text = "generation " + std::to_string(join->generation_id);
  if (const auto* sync = body.get<SyncGroupResponse>()) out = synced(*sync);
  if (const auto* deleted = body.get<DeleteRecordsResponse>();
      deleted != nullptr && deleted->topics.size() == 1 && !deleted->topics[0].partitions.empty())
    out.text = "begins at offset " + std::to_string(deleted->topics[0].partitions.at(0).low_watermark);
  if (const auto* producer = body.get<InitProducerIdResponse>())
    out.text = "producer " + std::to_string(producer->producer_id) + ", epoch " +
               std::to_string(producer->producer_epoch);
  if (const auto* coordinator = body.get<FindCoordinatorResponse>()) {
    const std::int32_t node =
        coordinator->coordinators.empty() ? coordinator->node_id : coordinator->coordinators[0].node_id;
    out.text = "broker " + std::to_string(node);
  }
  out.routine = request.routine;
  return out;
}

}  // namespace wt::harness
