#include "sim/cluster/kafka_fences.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "sim/cluster/transactions.h"
#include "sim/kafka/server/rejections.h"
#include "sim/kafka/wire/messages/classic_groups.h"
#include "sim/kafka/wire/messages/consumer_groups.h"
#include "sim/kafka/wire/messages/fetch.h"
#include "sim/kafka/wire/messages/list_offsets.h"
#include "sim/kafka/wire/messages/offsets.h"
#include "sim/kafka/wire/messages/produce.h"
#include "sim/kafka/wire/messages/share_groups.h"
#include "sim/kafka/wire/messages/streams_groups.h"
#include "sim/kafka/wire/messages/transactions.h"

namespace wt::cluster {
namespace {

Incident fence_of_request(IncidentKind kind, const kafka::RequestContext& context, kafka::ErrorCode error) {
  return {.kind = kind,
          .broker = context.broker.id(),
          .client_id = std::string(context.client_id),
          .api = context.request.api->name,
          .error = std::string(kafka::error_name(error))};
}

class FenceSearch {
 public:
  explicit FenceSearch(const events::KafkaHandled& handled)
      : context_(handled.request), request_(handled.request.request.body), response_(handled.reply.body) {}

  std::vector<Incident> run() && {
    if (const auto* fetched = response_.get<kafka::FetchResponse>()) {
      search_fetch(*fetched);
    } else {
      search_offset_lookups();
      search_classic_members();
      search_heartbeats();
      search_commits();
    }
    return std::move(fences_);
  }

 private:
  using ErrorCode = kafka::ErrorCode;

  // --- leader epochs ---

  void search_fetch(const kafka::FetchResponse& response) {
    for (const auto& topic : response.responses) {
      for (const auto& partition : topic.partitions) {
        if (partition.error_code != ErrorCode::kFencedLeaderEpoch) continue;
        const std::string name = name_of_topic(topic.topic, topic.topic_id);
        add_leader_fence(name, partition.partition_index, fetched_epoch(name, partition.partition_index));
      }
    }
  }

  std::string name_of_topic(const std::string& name, const Uuid& id) const {
    return name.empty() ? context_.broker.topic_name(id) : name;
  }

  std::int32_t fetched_epoch(const std::string& name, std::int32_t index) const {
    const auto& request = *request_.get<kafka::FetchRequest>();
    for (const auto& topic : request.topics) {
      const auto found =
          std::ranges::find(topic.partitions, index, &kafka::FetchRequest::FetchPartition::partition);
      if (found != topic.partitions.end() && name_of_topic(topic.topic, topic.topic_id) == name)
        return found->current_leader_epoch;
    }
    // An incremental fetch leaves out the partitions that have not changed.
    kafka::FetchSession* const session = context_.service.fetch_sessions().find(request.session_id);
    if (session == nullptr) return -1;
    for (const kafka::FetchItem& item : session->items) {
      if (item.target.partition == index && name_of_topic(item.target.topic, item.target.topic_id) == name)
        return item.current_leader_epoch;
    }
    return -1;
  }

  void search_offset_lookups() {
    if (const auto* listed = response_.get<kafka::ListOffsetsResponse>()) {
      search_partitions(
          *request_.get<kafka::ListOffsetsRequest>(), *listed, [](const auto& topic) { return topic.name; },
          [](const auto& partition) { return partition.partition_index; });
    } else if (const auto* ends = response_.get<kafka::OffsetForLeaderEpochResponse>()) {
      search_partitions(
          *request_.get<kafka::OffsetForLeaderEpochRequest>(), *ends,
          [](const auto& topic) { return topic.topic; },
          [](const auto& partition) { return partition.partition; });
    }
  }

  void search_partitions(const auto& request, const auto& response, auto name_of, auto index_of) {
    const auto claimed_epoch = [&](const std::string& name, std::int32_t index) -> std::int32_t {
      for (const auto& topic : request.topics) {
        const auto found = std::ranges::find(topic.partitions, index, index_of);
        if (found != topic.partitions.end() && name_of(topic) == name) return found->current_leader_epoch;
      }
      return -1;
    };
    for (const auto& topic : response.topics) {
      for (const auto& partition : topic.partitions) {
        if (partition.error_code != ErrorCode::kFencedLeaderEpoch) continue;
        add_leader_fence(name_of(topic), index_of(partition),
                         claimed_epoch(name_of(topic), index_of(partition)));
      }
    }
  }

  void add_leader_fence(const std::string& topic, std::int32_t partition, std::int32_t epoch) {
    Incident& fence = fences_.emplace_back(
        fence_of_request(IncidentKind::leader_epoch_fence, context_, ErrorCode::kFencedLeaderEpoch));
    fence.topic = topic;
    fence.partition = partition;
    fence.epoch = epoch;
    if (const controller::PartitionState* const state = context_.broker.image().partition(topic, partition))
      fence.current_epoch = state->leader_epoch;
  }

  // --- members of groups ---

  void search_classic_members() {
    if (const auto* join = request_.get<kafka::JoinGroupRequest>())
      add_member_fence(*join, -1, first_error());
    if (const auto* leave = request_.get<kafka::LeaveGroupRequest>())
      add_member_fence(*leave, -1, first_error());
    if (const auto* sync = request_.get<kafka::SyncGroupRequest>())
      add_member_fence(*sync, sync->generation_id, first_error());
    if (const auto* beat = request_.get<kafka::HeartbeatRequest>())
      add_member_fence(*beat, beat->generation_id, first_error());
  }

  void search_heartbeats() {
    if (const auto* beat = request_.get<kafka::ConsumerGroupHeartbeatRequest>())
      add_member_fence(*beat, beat->member_epoch, first_error());
    if (const auto* beat = request_.get<kafka::ShareGroupHeartbeatRequest>())
      add_member_fence(*beat, beat->member_epoch, first_error());
    if (const auto* beat = request_.get<kafka::StreamsGroupHeartbeatRequest>())
      add_member_fence(*beat, beat->member_epoch, first_error());
  }

  void search_commits() {
    if (const auto* committed = response_.get<kafka::OffsetCommitResponse>())
      search_commit(*request_.get<kafka::OffsetCommitRequest>(), *committed);
    if (const auto* committed = response_.get<kafka::TxnOffsetCommitResponse>())
      search_commit(*request_.get<kafka::TxnOffsetCommitRequest>(), *committed);
  }

  // An earlier partition may have another error, such as that of an ACL.
  void search_commit(const auto& request, const auto& response) {
    for (const auto& topic : response.topics) {
      for (const auto& partition : topic.partitions) {
        add_member_fence(request, request.generation_id_or_member_epoch, partition.error_code);
        if (!fences_.empty()) return;
      }
    }
  }

  ErrorCode first_error() const { return kafka::first_error(response_.table(), response_.object()); }

  static std::optional<IncidentKind> member_fence_kind(std::int32_t epoch, ErrorCode error) {
    if (error == ErrorCode::kFencedInstanceId) return IncidentKind::static_member_fence;
    // A client that joins or leaves claims no generation, so it is not fenced by being unknown.
    const bool was_removed = error == ErrorCode::kUnknownMemberId && epoch > 0;
    if (was_removed || error == ErrorCode::kIllegalGeneration || error == ErrorCode::kStaleMemberEpoch ||
        error == ErrorCode::kFencedMemberEpoch)
      return IncidentKind::generation_fence;
    return std::nullopt;
  }

  void add_member_fence(const auto& request, std::int32_t epoch, ErrorCode error) {
    const std::optional<IncidentKind> kind = member_fence_kind(epoch, error);
    if (!kind) return;
    Incident& fence = fences_.emplace_back(fence_of_request(*kind, context_, error));
    fence.group = request.group_id;
    fence.epoch = epoch;
    ErrorCode unused = ErrorCode::kNone;
    const auto shard = context_.service.groups().shard_of(request.group_id, unused);
    if (const kafka::Group* const group = shard == nullptr ? nullptr : shard->find(request.group_id))
      fence.current_epoch = group->epoch_of(request.member_id);
  }

  const kafka::RequestContext& context_;
  const kafka::AnyMessage& request_;
  const kafka::AnyMessage& response_;
  std::vector<Incident> fences_;
};

}  // namespace

std::vector<Incident> fences_in(const events::KafkaHandled& handled) {
  if (!handled.reply.body) return {};
  return FenceSearch(handled).run();
}

Incident producer_fence_of(Cluster& cluster, const events::StaleProducer& stale) {
  Incident fence = fence_of_request(IncidentKind::producer_fence, stale.request, stale.error);
  fence.transaction = stale.transactional_id;
  fence.epoch = stale.epoch;
  if (const auto transaction = find_transaction(cluster, stale.transactional_id))
    fence.current_epoch = transaction->epoch;
  // The fence is that of the producer, so the first partition of a Produce that exists stands for all.
  const auto* const produce = stale.request.request.body.get<kafka::ProduceRequest>();
  if (produce == nullptr) return fence;
  for (const auto& topic : produce->topic_data) {
    const std::string name =
        topic.name.empty() ? stale.request.broker.topic_name(topic.topic_id) : topic.name;
    if (stale.request.broker.image().topic(name) == nullptr) continue;
    fence.topic = name;
    if (!topic.partition_data.empty()) fence.partition = topic.partition_data.front().index;
    break;
  }
  return fence;
}

}  // namespace wt::cluster
