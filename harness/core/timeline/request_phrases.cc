#include "harness/core/timeline/request_phrases.h"

#include <algorithm>
#include <array>

#include "harness/core/text/text.h"
#include "sim/formats/records/batch_header.h"
#include "sim/kafka/groups/consumer/consumer_protocol.h"
#include "sim/kafka/server/rejections.h"
#include "sim/kafka/wire/api.h"
#include "sim/kafka/wire/messages/classic_groups.h"
#include "sim/kafka/wire/messages/coordinator.h"
#include "sim/kafka/wire/messages/fetch.h"
#include "sim/kafka/wire/messages/list_offsets.h"
#include "sim/kafka/wire/messages/offsets.h"
#include "sim/kafka/wire/messages/produce.h"
#include "sim/kafka/wire/messages/producers.h"
#include "sim/kafka/wire/messages/share_fetch.h"
#include "sim/kafka/wire/messages/topics.h"
#include "sim/kafka/wire/messages/transactions.h"

namespace wt::harness::timeline {
namespace {

using namespace kafka;  // the messages

struct Content {
  std::int64_t records = 0;
  std::int64_t first_offset = -1;
};

// A fetch returns whole batches, of which the consumer skips what lies before `from`.
Content content_of(const std::optional<SliceList>& records, std::int64_t from = 0) {
  Content content;
  if (!records) return content;
  // Most pieces are whole batches, which need no copy.
  const bool are_whole = std::ranges::all_of(*records, [](const Slice& piece) {
    return formats::split_batches(piece).end == formats::SplitEnd::kClean;
  });
  for (const Slice& piece : are_whole ? *records : SliceList{flatten(*records)}) {
    for (const Slice& batch : formats::split_batches(piece).batches) {
      const auto header = formats::parse_batch_header(batch.bytes());
      if (!header.ok() || header->control()) continue;
      const std::int64_t first = std::max(header->base_offset, from);
      const std::int64_t end = header->base_offset + header->last_offset_delta + 1;
      if (content.first_offset < 0) content.first_offset = first;
      content.records += first == header->base_offset
                             ? header->record_count
                             : std::clamp<std::int64_t>(end - first, 0, header->record_count);
    }
  }
  return content;
}

bool is_routine(std::string_view api) {
  constexpr auto kRoutine = std::to_array<std::string_view>(
      {"Fetch", "Heartbeat", "ConsumerGroupHeartbeat", "Metadata", "FindCoordinator", "ApiVersions",
       "OffsetFetch", "StreamsGroupHeartbeat", "ShareGroupHeartbeat", "GetTelemetrySubscriptions",
       "PushTelemetry"});
  return api.starts_with("List") || api.find("Describe") != std::string_view::npos ||
         std::find(kRoutine.begin(), kRoutine.end(), api) != kRoutine.end();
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

// Healthy clients meet these errors whenever they start or rebalance.
bool is_protocol_step(const schema::AnyMessage& response, ErrorCode code) {
  return code == ErrorCode::kMemberIdRequired || code == ErrorCode::kConcurrentTransactions ||
         code == ErrorCode::kCoordinatorLoadInProgress ||
         (code == ErrorCode::kRebalanceInProgress && response.get<HeartbeatResponse>() != nullptr) ||
         (code == ErrorCode::kCoordinatorNotAvailable && response.get<FindCoordinatorResponse>() != nullptr);
}

std::string topic_text(const controller::MetadataImage* image, const std::string& name, const Uuid& id) {
  const controller::TopicState* const known = name.empty() && image != nullptr ? image->topic(id) : nullptr;
  if (known != nullptr) return known->name;
  return name.empty() ? id.text() : name;
}

// "orders-0 at 3, orders-1 without a commit"
template <class Topics>
std::string committed_text(const Topics& topics, const controller::MetadataImage* image) {
  constexpr std::size_t kMostOffsets = 32;
  std::string text;
  std::size_t count = 0;
  for (const auto& topic : topics) {
    std::string name = topic.name;
    if constexpr (requires { topic.topic_id; }) name = topic_text(image, topic.name, topic.topic_id);
    for (const auto& one : topic.partitions) {
      if (++count > kMostOffsets) continue;
      text +=
          (count == 1 ? "" : ", ") + name + "-" + std::to_string(one.partition_index) +
          (one.committed_offset < 0 ? " without a commit" : " at " + std::to_string(one.committed_offset));
    }
  }
  return text + and_more(count - std::min(count, kMostOffsets));
}

// What a response says about each partition that has news, so that no outcome stands beside another's name.
class PartitionNews {
 public:
  explicit PartitionNews(const controller::MetadataImage* image) : image_(image) {}

  void add(const std::string& topic, const Uuid& topic_id, std::int32_t index, ErrorCode code,
           const std::string& text) {
    const std::string name = topic_text(image_, topic, topic_id);
    const bool failed = code != ErrorCode::kNone;
    // Errors come first, because only the first few partitions are named.
    items_.emplace(failed ? items_.begin() + errors_++ : items_.end(), name + "-" + std::to_string(index),
                   failed ? std::string(error_name(code)) : text);
  }
  bool empty() const noexcept { return items_.empty(); }
  // "orders-1 and 2 more"
  std::string partitions() const { return items_.front().first + and_more(items_.size() - 1); }
  ResponsePhrase phrase() const {
    constexpr std::size_t kMostNamed = 3;
    if (items_.size() == 1) return {items_.front().second, errors_ > 0};
    const std::size_t named = std::min(kMostNamed, items_.size());
    std::string text;
    for (std::size_t i = 0; i < named; ++i)
      text += (i == 0 ? "" : "; ") + items_[i].second + " in " + items_[i].first;
    return {text + and_more(items_.size() - named), errors_ > 0};
  }

 private:
  const controller::MetadataImage* image_;
  std::vector<std::pair<std::string, std::string>> items_;
  std::ptrdiff_t errors_ = 0;
};

ResponsePhrase produced(const ProduceResponse& response, const RequestPhrase& request, PartitionNews& news) {
  const bool is_single =
      more_partitions(response.responses, &ProduceResponse::TopicProduceResponse::partition_responses) == 0;
  for (const auto& topic : response.responses) {
    for (const auto& partition : topic.partition_responses) {
      const std::int64_t base = partition.base_offset;
      news.add(topic.name, topic.topic_id, partition.index, partition.error_code,
               base < 0    ? ""
               : is_single ? offsets_text(base, request.records)
                           : "from " + offsets_text(base, 1));
    }
  }
  return news.phrase();
}

std::string content_text(const Content& content) {
  return counted(content.records, "record") + " from " + offsets_text(content.first_offset, 1);
}

ResponsePhrase fetched(const FetchResponse& response, const FetchOffsets& offsets, PartitionNews& news) {
  for (const auto& topic : response.responses) {
    for (const auto& partition : topic.partitions) {
      const auto from =
          offsets.find({topic_text(nullptr, topic.topic, topic.topic_id), partition.partition_index});
      const Content content = content_of(partition.records, from == offsets.end() ? 0 : from->second);
      if (content.records > 0 || partition.error_code != ErrorCode::kNone)
        news.add(topic.topic, topic.topic_id, partition.partition_index, partition.error_code,
                 content_text(content));
    }
  }
  if (news.empty())
    return {
        offsets.size() == 1 ? "no records from " + offsets_text(offsets.begin()->second, 1) : "no records",
        false, true};
  ResponsePhrase out = news.phrase();
  out.request = "Fetch " + news.partitions();
  return out;
}

bool acknowledges(const ShareFetchRequest& request) {
  return std::ranges::any_of(request.topics, [](const ShareFetchRequest::FetchTopic& topic) {
    return std::ranges::any_of(topic.partitions, [](const ShareFetchRequest::FetchPartition& partition) {
      return !partition.acknowledgement_batches.empty();
    });
  });
}

// "3 records from offset 4, delivery 2"
ResponsePhrase acquired(const ShareFetchResponse& response, const RequestPhrase& request,
                        PartitionNews& news) {
  for (const auto& topic : response.responses) {
    for (const auto& partition : topic.partitions) {
      Content content;
      std::int16_t delivery = 0;
      for (const auto& range : partition.acquired_records) {
        if (content.first_offset < 0) content.first_offset = range.first_offset;
        content.records += range.last_offset - range.first_offset + 1;
        delivery = std::max(delivery, range.delivery_count);
      }
      const ErrorCode code =
          partition.error_code != ErrorCode::kNone ? partition.error_code : partition.acknowledge_error_code;
      if (content.records == 0 && code == ErrorCode::kNone) continue;
      news.add("", topic.topic_id, partition.partition_index, code,
               content_text(content) + (delivery > 1 ? ", delivery " + std::to_string(delivery) : ""));
    }
  }
  if (news.empty()) return {"no records", false, request.routine};
  ResponsePhrase out = news.phrase();
  out.request = "ShareFetch " + news.partitions() + " of group " + request.group;
  return out;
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

void update_fetch_offsets(const schema::AnyMessage& request, FetchOffsets& offsets) {
  constexpr std::size_t kMostPartitions = 100'000;
  const auto& fetch = *request.get<FetchRequest>();
  if (fetch.session_epoch <= 0 || offsets.size() > kMostPartitions) offsets.clear();
  for (const auto& topic : fetch.forgotten_topics_data) {
    for (const std::int32_t partition : topic.partitions)
      offsets.erase({topic_text(nullptr, topic.topic, topic.topic_id), partition});
  }
  for (const auto& topic : fetch.topics) {
    for (const auto& one : topic.partitions)
      offsets[{topic_text(nullptr, topic.topic, topic.topic_id), one.partition}] = one.fetch_offset;
  }
}

RequestPhrase describe_request(const SeenRequest& seen, const schema::AnyMessage& body,
                               const controller::MetadataImage* image) {
  const ApiSpec* const api = find_api(seen.api_key);
  RequestPhrase out;
  std::string offsets;
  out.text = api == nullptr ? "request" : api->name;
  out.routine = is_routine(out.text);
  out.group = seen.group;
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
    if (commit->topics.size() > 1 || commit->topics[0].partitions.size() > 1)
      offsets = committed_text(commit->topics, image);
  } else if (const auto* pending = body.get<TxnOffsetCommitRequest>()) {
    offsets = committed_text(pending->topics, image);
  }
  if (!seen.group.empty()) out.text += " of group " + seen.group;
  if (!seen.transactional_id.empty()) out.text += " of transaction " + seen.transactional_id;
  if (!offsets.empty()) out.text += " (" + offsets + ")";
  if (const auto* leave = body.get<LeaveGroupRequest>();
      leave != nullptr && !leave->members.empty() && leave->members[0].reason)
    out.text += " (" + shortened(*leave->members[0].reason, 80) + ")";
  if (const auto* end = body.get<EndTxnRequest>()) out.text += end->committed ? ": commit" : ": abort";
  return out;
}

ResponsePhrase describe_response(const schema::AnyMessage& body, const RequestPhrase& request,
                                 const FetchOffsets& offsets, const controller::MetadataImage* image) {
  PartitionNews news(image);
  if (const auto* produce = body.get<ProduceResponse>()) return produced(*produce, request, news);
  if (const auto* fetch = body.get<FetchResponse>();
      fetch != nullptr && fetch->error_code == ErrorCode::kNone)
    return fetched(*fetch, offsets, news);
  if (const auto* fetch = body.get<ShareFetchResponse>();
      fetch != nullptr && fetch->error_code == ErrorCode::kNone)
    return acquired(*fetch, request, news);
  const ErrorCode code = first_error(body.table(), body.object());
  if (code != ErrorCode::kNone) return {std::string(error_name(code)), !is_protocol_step(body, code), false};
  ResponsePhrase out;
  if (const auto* join = body.get<JoinGroupResponse>())
    out.text = "generation " + std::to_string(join->generation_id);
  if (const auto* sync = body.get<SyncGroupResponse>()) out = synced(*sync);
  if (const auto* committed = body.get<OffsetFetchResponse>()) {
    out.text = committed->groups.empty() ? committed_text(committed->topics, image)
                                         : committed_text(committed->groups[0].topics, image);
  }
  if (const auto* listed = body.get<ListOffsetsResponse>();
      listed != nullptr && listed->topics.size() == 1 && listed->topics[0].partitions.size() == 1)
    out.text = offsets_text(listed->topics[0].partitions[0].offset, 1);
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

}  // namespace wt::harness::timeline
