#include "harness/core/timeline/request_phrases.h"

#include <algorithm>
#include <array>

#include "absl/strings/str_cat.h"
#include "harness/core/diagnosis/trouble.h"
#include "harness/core/text/text.h"
#include "sim/clients/request_traits.h"
#include "sim/kafka/groups/consumer/consumer_protocol.h"
#include "sim/kafka/server/rejections.h"
#include "sim/kafka/wire/api.h"
#include "sim/kafka/wire/messages/classic_groups.h"
#include "sim/kafka/wire/messages/coordinator.h"
#include "sim/kafka/wire/messages/list_offsets.h"
#include "sim/kafka/wire/messages/offsets.h"
#include "sim/kafka/wire/messages/produce.h"
#include "sim/kafka/wire/messages/producers.h"
#include "sim/kafka/wire/messages/topics.h"

namespace wt::harness::timeline {
namespace {

using namespace kafka;  // the messages

struct Content {
  std::int64_t records = 0;
  std::int64_t first_offset = -1;
};

// A fetch returns whole batches, of which the consumer skips what lies before `from`.
Content content_of(const std::vector<wt::traffic::Batch>& batches, std::int64_t from = 0) {
  Content content;
  for (const wt::traffic::Batch& batch : batches) {
    const formats::BatchHeader& header = batch.header;
    if (header.control()) continue;
    const std::int64_t first = std::max(header.base_offset, from);
    const std::int64_t end = header.base_offset + header.last_offset_delta + 1;
    if (content.first_offset < 0) content.first_offset = first;
    content.records += first == header.base_offset
                           ? header.record_count
                           : std::clamp<std::int64_t>(end - first, 0, header.record_count);
  }
  return content;
}

// Returns " and 2 more" for 5 things of which 3 are named.
std::string and_more(std::size_t count, std::size_t named) {
  return count <= named ? "" : " and " + std::to_string(count - named) + " more";
}

std::string place_text(const wt::traffic::Place& place) {
  return place.first + "-" + std::to_string(place.second);
}

// Healthy clients meet these errors whenever they start or rebalance.
bool is_protocol_step(const schema::AnyMessage& response, ErrorCode code) {
  return code == ErrorCode::kMemberIdRequired || code == ErrorCode::kConcurrentTransactions ||
         code == ErrorCode::kCoordinatorLoadInProgress ||
         (code == ErrorCode::kRebalanceInProgress && response.get<HeartbeatResponse>() != nullptr) ||
         (code == ErrorCode::kCoordinatorNotAvailable && response.get<FindCoordinatorResponse>() != nullptr);
}

// "orders-0 at 3, orders-1 without a commit"
std::string committed_text(const std::vector<wt::traffic::Offset>& offsets) {
  constexpr std::size_t kMostOffsets = 32;
  std::string text;
  for (std::size_t i = 0; i < std::min(offsets.size(), kMostOffsets); ++i) {
    text += (i == 0 ? "" : ", ") + place_text(offsets[i].place) +
            (offsets[i].offset < 0 ? " without a commit" : " at " + std::to_string(offsets[i].offset));
  }
  return text + and_more(offsets.size(), kMostOffsets);
}

std::string committed_gist(const std::vector<wt::traffic::Offset>& offsets) {
  std::string gist;
  for (const wt::traffic::Offset& one : offsets)
    absl::StrAppend(&gist, one.place.second, ":", one.offset, " ");
  return gist;
}

// What a response says about each partition that has news, so that no outcome stands beside another's name.
class PartitionNews {
 public:
  void add(const wt::traffic::Place& place, ErrorCode code, const std::string& text) {
    const bool failed = code != ErrorCode::kNone;
    // Errors come first, because only the first few partitions are named.
    items_.emplace(failed ? items_.begin() + errors_++ : items_.end(), place,
                   failed ? std::string(error_name(code)) : text);
  }
  bool empty() const noexcept { return items_.empty(); }
  // "orders-1 and 2 more"
  std::string partitions() const { return place_text(items_.front().first) + and_more(items_.size(), 1); }
  ResponsePhrase phrase() const {
    constexpr std::size_t kMostNamed = 3;
    if (items_.empty()) return {};
    ResponsePhrase out{.text = items_.front().second, .failed = errors_ > 0, .place = items_.front().first};
    if (items_.size() == 1) return out;
    const std::size_t named = std::min(kMostNamed, items_.size());
    std::string text;
    std::string& gist = out.gist.emplace(std::to_string(items_.size()));
    for (std::size_t i = 0; i < named; ++i) {
      text += (i == 0 ? "" : "; ") + items_[i].second + " in " + place_text(items_[i].first);
      absl::StrAppend(&gist, " ", items_[i].first.second, ":", items_[i].second);
    }
    out.text = text + and_more(items_.size(), named);
    return out;
  }

 private:
  std::vector<std::pair<wt::traffic::Place, std::string>> items_;
  std::ptrdiff_t errors_ = 0;
};

ResponsePhrase produced(const std::vector<wt::traffic::Outcome>& outcomes, const RequestPhrase& request) {
  PartitionNews news;
  for (const wt::traffic::Outcome& one : outcomes) {
    news.add(one.place, one.error,
             one.offset < 0         ? ""
             : outcomes.size() == 1 ? offsets_text(one.offset, request.records)
                                    : "from " + offsets_text(one.offset, 1));
  }
  return news.phrase();
}

std::string content_text(const Content& content) {
  return counted(content.records, "record") + " from " + offsets_text(content.first_offset, 1);
}

ResponsePhrase fetched(const std::vector<wt::traffic::Delivery>& deliveries,
                       const wt::traffic::FetchPositions::Partitions& asked) {
  PartitionNews news;
  for (const wt::traffic::Delivery& one : deliveries) {
    const Content content = content_of(one.batches, one.from);
    if (content.records > 0 || one.error != ErrorCode::kNone)
      news.add(one.place, one.error, content_text(content));
  }
  if (news.empty() && asked.size() == 1)
    return {"no records from " + offsets_text(asked.begin()->second.fetch_offset, 1), false, true};
  if (news.empty()) return {"no records", false, true};
  ResponsePhrase out = news.phrase();
  out.request = "Fetch " + news.partitions();
  return out;
}

// "3 records from offset 4, delivery 2"
ResponsePhrase acquired(const std::vector<wt::traffic::Delivery>& deliveries, const RequestPhrase& request) {
  PartitionNews news;
  for (const wt::traffic::Delivery& one : deliveries) {
    if (!one.acquired) continue;
    Content content;
    std::int16_t delivery = 0;
    for (const auto& range : *one.acquired) {
      if (content.first_offset < 0) content.first_offset = range.first_offset;
      content.records += range.last_offset - range.first_offset + 1;
      delivery = std::max(delivery, range.delivery_count);
    }
    if (content.records == 0 && one.error == ErrorCode::kNone) continue;
    news.add(one.place, one.error,
             content_text(content) + (delivery > 1 ? ", delivery " + std::to_string(delivery) : ""));
  }
  if (news.empty()) return {"no records", false, request.routine};
  ResponsePhrase out = news.phrase();
  out.request = "ShareFetch " + news.partitions() + " of group " + request.group;
  return out;
}

ResponsePhrase synced(const SyncGroupResponse& response) {
  const auto assignment = response.assignment.empty() ? std::nullopt : parse_assignment(response.assignment);
  if (!assignment) return {};
  constexpr std::size_t kMostListed = 4;
  std::string text;
  std::string gist;
  std::size_t count = 0;
  for (const ConsumerProtocolTopic& topic : assignment->assigned_partitions) {
    for (const std::int32_t number : topic.partitions) {
      absl::StrAppend(&gist, number, " ");
      if (++count <= kMostListed) text += (text.empty() ? "" : ", ") + place_text({topic.topic, number});
    }
  }
  return {.text = text.empty() ? "no partition" : text + and_more(count, kMostListed), .gist = gist};
}

}  // namespace

RequestPhrase describe_request(const SeenRequest& seen, const schema::AnyMessage& body,
                               const wt::traffic::TopicNames& names) {
  const ApiSpec* const api = find_api(seen.api_key);
  RequestPhrase out;
  std::string offsets;
  out.text = api == nullptr ? "request" : api->name;
  const requests::Traits& traits = requests::traits_of(out.text);
  out.routine = traits.has(requests::is_routine);
  out.finds_way = traits.has(requests::finds_way);
  out.group = seen.group;
  if (!seen.topic.empty()) out.text += " " + seen.topic;
  if (!seen.topic.empty() && seen.partition >= 0) out.text += "-" + std::to_string(seen.partition);
  if (const auto* produce = body.get<ProduceRequest>()) {
    const std::vector<wt::traffic::Send> sends = wt::traffic::sends_in(body, names);
    for (const wt::traffic::Send& send : sends) out.records += content_of(send.batches()).records;
    out.text += and_more(sends.size(), 1) + ", " + counted(out.records, "record");
    out.gist = absl::StrCat(sends.size(), " ", out.records);
    out.one_way = produce->acks == 0;
  } else if (const auto* fetch = body.get<FetchRequest>()) {
    std::size_t count = 0;
    for (const auto& topic : fetch->topics) count += topic.partitions.size();
    out.text += and_more(count, 1);
  } else if (const auto share = wt::traffic::share_commit_in(body, names)) {
    out.routine = body.get<ShareFetchRequest>() != nullptr && !share->acknowledges();
  } else if (const auto commit = wt::traffic::commit_in(body, names); commit && !commit->offsets.empty()) {
    if (!commit->producer) out.text += " at " + std::to_string(commit->offsets.front().offset);
    if (commit->producer || commit->offsets.size() > 1) offsets = committed_text(commit->offsets);
    out.gist = committed_gist(commit->offsets);
  }
  if (!seen.group.empty()) out.text += " of group " + seen.group;
  if (!seen.transactional_id.empty()) out.text += " of transaction " + seen.transactional_id;
  if (!offsets.empty()) out.text += " (" + offsets + ")";
  if (const auto* leave = body.get<LeaveGroupRequest>();
      leave != nullptr && !leave->members.empty() && leave->members[0].reason)
    out.text += " (" + diagnosis::shortened_in_middle(*leave->members[0].reason, 255) + ")";
  if (const auto end = wt::traffic::transaction_end_in(body)) {
    out.gist = end->commits ? "commit" : "abort";
    out.text += ": " + out.gist;
  }
  return out;
}

ResponsePhrase describe_response(const schema::AnyMessage& body, const RequestPhrase& request,
                                 const wt::traffic::FetchPositions& positions,
                                 const wt::traffic::TopicNames& names) {
  if (body.get<ProduceResponse>() != nullptr) return produced(wt::traffic::outcomes_in(body, names), request);
  if (const auto* fetch = body.get<FetchResponse>();
      fetch != nullptr && fetch->error_code == ErrorCode::kNone)
    return fetched(wt::traffic::deliveries_in(body, positions, names), positions.all());
  if (const auto* fetch = body.get<ShareFetchResponse>();
      fetch != nullptr && fetch->error_code == ErrorCode::kNone)
    return acquired(wt::traffic::deliveries_in(body, positions, names), request);
  const ErrorCode code = first_error(body.table(), body.object());
  if (code != ErrorCode::kNone) return {std::string(error_name(code)), !is_protocol_step(body, code), false};
  ResponsePhrase out;
  if (const auto* join = body.get<JoinGroupResponse>())
    out.text = "generation " + std::to_string(join->generation_id);
  if (const auto* sync = body.get<SyncGroupResponse>()) out = synced(*sync);
  if (const auto* committed = body.get<OffsetFetchResponse>()) {
    const auto offsets = committed->groups.empty()
                             ? wt::traffic::offsets_in(committed->topics, names)
                             : wt::traffic::offsets_in(committed->groups[0].topics, names);
    out.text = committed_text(offsets);
    out.gist = committed_gist(offsets);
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
    out.gist = "";
  }
  out.routine = request.routine;
  return out;
}

}  // namespace wt::harness::timeline
