#include "sim/cluster/deliveries/watch.h"

#include <algorithm>

#include "sim/broker/replicated/oracle.h"
#include "sim/clients/events.h"
#include "sim/cluster/share_groups.h"
#include "sim/kafka/server/context.h"
#include "sim/kafka/wire/messages/share_fetch.h"
#include "sim/pulsar/events.h"
#include "sim/pulsar/subscriptions/subscription.h"

namespace wt::cluster::deliveries {
namespace {

// Where the share groups begin is not in a response without records, so it is looked up once for all
// partitions.
class ShareStarts {
 public:
  ShareStarts(Cluster& cluster, const std::string& group) : cluster_(cluster), group_(group) {}

  void begin(Track& track, const TrackKey& key, const kafka::ShareFetchResponse::PartitionData& data) {
    if (!views_) views_ = share_partitions(cluster_, group_);
    const auto place_of = [](const auto& one) { return std::tie(one.topic, one.partition); };
    const auto view = std::ranges::lower_bound(*views_, place_of(key), {}, place_of);
    std::int64_t start =
        view != views_->end() && place_of(*view) == place_of(key) ? view->window.start_offset() : -1;
    if (start < 0 && !data.acquired_records.empty()) start = data.acquired_records.front().first_offset;
    if (start < 0) return;
    const broker::Partition* const log = leader_log(cluster_, key.topic, key.partition);
    const bool follows_records = log != nullptr && may_hold_record(*log, 0, start, Isolation::read_committed);
    track.begin(start, follows_records ? log->log_start_offset() : start);
  }

 private:
  Cluster& cluster_;
  const std::string& group_;
  std::optional<std::vector<SharePartitionView>> views_;
};

}  // namespace

Watch::Watch(Cluster& cluster) : cluster_(cluster), observation_(cluster.kernel().observers(), *this) {}

// A reset deletes the records and moves the readers on purpose.
void Watch::on_intervention(const events::Intervention& intervention) {
  if (intervention.kind != Intervention::Kind::reset_done) return;
  tracks_.clear();
  fetches_.forget_responses();
}

void Watch::on_log_loss(const events::LogLoss& lost) {
  if (!lost.has_grown) tracks_.truncate(lost.loss.topic, lost.loss.partition, lost.loss.begin);
}

void Watch::on_kafka_poll(const events::KafkaPoll& poll) {
  const bool is_alone = poll.group.empty();
  const broker::Partition* const log = leader_log(cluster_, poll.topic, poll.partition);
  key_.topic = poll.topic;
  key_.partition = poll.partition;
  key_.kind = is_alone ? ReaderKind::consumer : ReaderKind::group;
  key_.name = is_alone ? poll.client : poll.group;
  Track& track = tracks_.of(key_, log == nullptr ? Uuid() : log->identity().topic_id);
  const Isolation isolation =
      poll.is_read_committed ? Isolation::read_committed : Isolation::read_uncommitted;
  note_fetch(track, poll.client, {.offset = poll.offset, .isolation = isolation}, log);
  note_delivery(track, poll.client, {poll.offset, poll.end});
}

// --- share groups ---

void Watch::on_kafka_response(const events::KafkaResponse& event) {
  constexpr std::size_t kMostMembers = 10'000;
  const auto* const response = event.reply.body.get<kafka::ShareFetchResponse>();
  const kafka::RequestContext& context = event.request;
  const auto* const request =
      response == nullptr ? nullptr : context.request.body.get<kafka::ShareFetchRequest>();
  if (request == nullptr || !request->group_id || request->max_records <= 0 || context.connection.client_left)
    return;
  const std::string& group = *request->group_id;
  if (share_fetches_ns_.size() >= kMostMembers) share_fetches_ns_.clear();
  share_fetches_ns_[{group, std::string(context.client_id)}] = cluster_.kernel().now();
  ShareStarts starts(cluster_, group);
  for (const auto& topic : response->responses) {
    const controller::TopicState* const state = context.broker.image().topic(topic.topic_id);
    if (state == nullptr) continue;
    for (const auto& partition : topic.partitions) {
      if (partition.error_code != kafka::ErrorCode::kNone) continue;
      const TrackKey key{state->name, partition.partition_index, ReaderKind::share_group, group};
      Track& track = tracks_.of(key, topic.topic_id);
      if (track.start < 0) starts.begin(track, key, partition);
      for (const auto& range : partition.acquired_records)
        note_delivery(track, context.client_id, {range.first_offset, range.last_offset + 1});
    }
  }
}

TimeNs Watch::last_share_fetch_ns(const std::string& group, const std::string& client) const {
  const auto found = share_fetches_ns_.find({group, client});
  return found == share_fetches_ns_.end() ? -1 : found->second;
}

// --- subscriptions ---

Track& Watch::track_of(const broker::Partition& log, std::string_view subscription) {
  key_.topic = log.identity().topic;
  key_.partition = log.identity().index;
  key_.kind = ReaderKind::subscription;
  key_.name = subscription;
  return tracks_.of(key_, log.identity().topic_id);
}

void Watch::on_subscription_start(const events::SubscriptionStart& start) {
  Track& track = track_of(start.leader, start.subscription);
  if (track.start < 0) track.begin(start.ordinal, start.earliest_ordinal);
  track.position = start.ordinal;
}

void Watch::on_subscription_seek(const events::SubscriptionSeek& seek) {
  Track& track = track_of(seek.leader, seek.subscription);
  if (track.delivered.runs().empty()) track.begin(seek.ordinal, seek.leader.ordinals().start);
  track.position = seek.ordinal;
}

void Watch::on_dispatch(const events::Dispatch& dispatch) {
  Track& track = track_of(dispatch.leader, dispatch.subscription.name());
  if (track.start < 0)
    track.begin(dispatch.subscription.shared_cursor()->acks().mark(), dispatch.leader.ordinals().start);
  track.turn_to(dispatch.consumer);
  if (track.delivered.add({dispatch.ordinal, dispatch.ordinal + 1}))
    track.repeated_messages += dispatch.messages;
  // A consumer skips the acknowledged part of a batch, so the keys in there have not gone to it.
  const formats::PulsarView& view = dispatch.view;
  if (dispatch.messages == view.message_count)
    track.hand_out({view.base_offset, view.base_offset + view.message_count});
}

}  // namespace wt::cluster::deliveries
