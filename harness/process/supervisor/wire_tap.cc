#include "harness/process/supervisor/wire_tap.h"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <initializer_list>

#include "sim/clients/request_traits.h"
#include "sim/controller/names.h"
#include "sim/formats/schema/protobuf.h"
#include "sim/kafka/wire/frame.h"
#include "sim/kafka/wire/messages/classic_groups.h"
#include "sim/kafka/wire/messages/consumer_groups.h"
#include "sim/kafka/wire/messages/fetch.h"
#include "sim/kafka/wire/messages/offsets.h"
#include "sim/kafka/wire/messages/share_fetch.h"
#include "sim/kafka/wire/messages/share_groups.h"
#include "sim/kafka/wire/messages/streams_groups.h"
#include "sim/kernel/hash.h"
#include "sim/pulsar/wire/commands_consume.h"
#include "sim/pulsar/wire/frame.h"

namespace wt::harness::process {
namespace {

// A Produce with acks=0 stays open for ever.
constexpr std::size_t kMaxOpenRequests = 1000;

bool is_among(std::string_view name, std::initializer_list<std::string_view> names) {
  return std::ranges::find(names, name) != names.end();
}

template <class... Requests>
void note_membership(const schema::AnyMessage& body, ClientFacts& facts) {
  const auto note = [&facts](const auto* request) {
    if (request == nullptr) return;
    facts.groups.insert(request->group_id);
    facts.member_ids.insert(request->member_id);
    facts.can_be_replaced = true;
  };
  (note(body.get<Requests>()), ...);
}

// An idle Java consumer keeps committing the same offsets.
bool moves_offsets(const kafka::OffsetCommitRequest& commit, ClientFacts& facts) {
  bool moves = false;
  for (const auto& topic : commit.topics) {
    const std::string id(reinterpret_cast<const char*>(&topic.topic_id), sizeof topic.topic_id);
    for (const auto& partition : topic.partitions) {
      std::int64_t& last =
          facts.offsets[absl::StrCat(commit.group_id, " ", topic.name, id, partition.partition_index)];
      if (std::exchange(last, partition.committed_offset) != partition.committed_offset) moves = true;
    }
  }
  return moves;
}

bool acknowledges_records(const kafka::ShareFetchRequest& fetch) {
  for (const auto& topic : fetch.topics) {
    for (const auto& partition : topic.partitions) {
      if (!partition.acknowledgement_batches.empty()) return true;
    }
  }
  return false;
}

template <class Response>
bool carries_records(const Response* response) {
  if (response == nullptr) return false;
  for (const auto& topic : response->responses) {
    for (const auto& partition : topic.partitions) {
      const std::optional<SliceList>& records = partition.records;
      if (records && total_size(*records) > 0) return true;
    }
  }
  return false;
}

std::string_view command_name(const absl::StatusOr<pulsar::Frame>& frame) {
  const pulsar::CommandInfo* const info = frame.ok() ? pulsar::find_command(frame->type) : nullptr;
  return info == nullptr ? "" : info->name;
}

}  // namespace

std::string WireTap::on_request(std::string_view bytes, ClientFacts& facts) {
  if (wire_ == Wire::http) {
    unanswered_ = 1;
    ++facts.inquiries;
    const std::string_view method = bytes.substr(0, bytes.find(" /"));
    return is_among(method, {"POST", "PUT", "DELETE"}) ? std::string(method) : "";
  }
  std::string first;
  requests_.feed(Slice::copy_of(bytes));
  while (requests_.state() == FrameBuffer::State::ready) {
    const Slice frame = requests_.pop();
    std::string effect =
        wire_ == Wire::kafka ? on_kafka_request(frame, facts) : on_pulsar_request(frame, facts);
    if (first.empty()) first = std::move(effect);
  }
  return first;
}

WireTap::News WireTap::on_response(std::string_view bytes) {
  News news = News::none;
  if (wire_ == Wire::http) {
    unanswered_ = 0;
    return news;
  }
  responses_.feed(Slice::copy_of(bytes));
  while (responses_.state() == FrameBuffer::State::ready) {
    const Slice frame = responses_.pop();
    news = std::max(news, wire_ == Wire::kafka ? on_kafka_response(frame) : on_pulsar_response(frame));
  }
  return news;
}

bool WireTap::awaits_response() const {
  return unanswered_ > 0 ||
         std::ranges::any_of(open_, [](const auto& entry) { return !entry.second.is_fetch; });
}

std::string WireTap::on_kafka_request(const Slice& frame, ClientFacts& facts) {
  const std::optional<kafka::RequestPrefix> prefix = kafka::read_request_prefix(frame.bytes());
  const kafka::ApiSpec* const api = prefix ? kafka::find_api(prefix->api_key) : nullptr;
  if (api == nullptr) return "";
  const std::string_view name = api->name;
  facts.fetches = facts.fetches || name == "Fetch" || name == "ShareFetch";
  // Nearly all requests of an idle client are these.
  if (name == "Fetch" || name == "Heartbeat") {
    note_open(prefix->correlation_id, {prefix->api_key, prefix->api_version, false, name == "Fetch"});
    return "";
  }
  const requests::Traits& traits = requests::traits_of(name);
  const bool is_heartbeat = traits.role == requests::Role::heartbeat;
  bool is_effect = traits.has(requests::has_effect);
  if (!is_among(name, {"ShareFetch", "OffsetCommit"}) && !is_heartbeat) ++facts.inquiries;
  if (is_among(name, {"AddPartitionsToTxn", "EndTxn"})) facts.can_be_replaced = true;
  if (is_among(name, {"OffsetCommit", "JoinGroup", "SyncGroup", "ShareFetch"}) || is_heartbeat) {
    const absl::StatusOr<kafka::Request> request = kafka::decode_request(frame);
    if (!request.ok()) return "";
    note_membership<kafka::JoinGroupRequest, kafka::SyncGroupRequest, kafka::ConsumerGroupHeartbeatRequest,
                    kafka::ShareGroupHeartbeatRequest, kafka::StreamsGroupHeartbeatRequest>(request->body,
                                                                                            facts);
    if (const auto* commit = request->body.get<kafka::OffsetCommitRequest>())
      is_effect = moves_offsets(*commit, facts);
    if (const auto* fetch = request->body.get<kafka::ShareFetchRequest>())
      is_effect = acknowledges_records(*fetch);
  }
  note_open(prefix->correlation_id, {prefix->api_key, prefix->api_version, is_effect, name == "ShareFetch"});
  return is_effect ? api->name : "";
}

void WireTap::note_open(std::int32_t correlation_id, const OpenRequest& request) {
  if (open_.size() == kMaxOpenRequests) open_.erase(open_.begin());
  open_[correlation_id] = request;
}

WireTap::News WireTap::on_kafka_response(const Slice& frame) {
  std::uint32_t correlation_id = 0;
  for (const char byte : frame.text().substr(0, sizeof correlation_id))
    correlation_id = correlation_id << 8 | static_cast<std::uint8_t>(byte);
  const auto entry = open_.extract(static_cast<std::int32_t>(correlation_id));
  if (entry.empty()) return News::none;
  const OpenRequest& request = entry.mapped();
  const std::string_view body = frame.text().substr(std::min(frame.size(), sizeof correlation_id));
  if (request.is_fetch && body != last_empty_fetch_) {
    const auto response = kafka::decode_response(*kafka::find_api(request.key), request.version, frame);
    if (response.ok() && (carries_records(response->body.get<kafka::FetchResponse>()) ||
                          carries_records(response->body.get<kafka::ShareFetchResponse>()))) {
      const std::uint64_t hash = hash_text(body);
      same_fetches_ = std::exchange(last_records_hash_, hash) == hash ? same_fetches_ + 1 : 0;
      return is_spinning() ? News::none : News::records;
    }
    last_empty_fetch_ = body;
  }
  if (request.is_fetch) same_fetches_ = 0;
  return request.is_effect ? News::effect_answered : News::none;
}

std::string WireTap::on_pulsar_request(const Slice& frame, ClientFacts& facts) {
  const absl::StatusOr<pulsar::Frame> parsed = pulsar::parse_frame(frame);
  const std::string_view name = command_name(parsed);
  if (!is_among(name, {"PING", "PONG", "FLOW", "ACK", "REDELIVER_UNACKNOWLEDGED_MESSAGES"})) {
    ++unanswered_;
    ++facts.inquiries;
  }
  if (name == "SUBSCRIBE") {
    const auto command =
        protobuf::decode<pulsar::CommandSubscribe>(parsed->command).value_or(pulsar::CommandSubscribe{});
    const std::string topic = controller::kafka_topic_name(command.topic);
    const std::optional<controller::PartitionName> split = controller::split_partition_name(topic);
    facts.subscriptions.emplace(split ? std::string(split->topic) : topic, command.subscription);
    // An exclusive subscription would turn a second instance away for ever.
    if (command.sub_type != pulsar::SubscriptionType::exclusive) facts.can_be_replaced = true;
  }
  return requests::traits_of(name).has(requests::has_effect) ? std::string(name) : "";
}

WireTap::News WireTap::on_pulsar_response(const Slice& frame) {
  const std::string_view name = command_name(pulsar::parse_frame(frame));
  if (name == "MESSAGE") return News::records;
  if (unanswered_ > 0 && !is_among(name, {"PING", "PONG", "ACK_RESPONSE", "ACTIVE_CONSUMER_CHANGE"}))
    --unanswered_;
  return is_among(name, {"SEND_RECEIPT", "SEND_ERROR", "END_TXN_RESPONSE"}) ? News::effect_answered
                                                                            : News::none;
}

}  // namespace wt::harness::process
