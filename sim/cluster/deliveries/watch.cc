#include "sim/cluster/deliveries/watch.h"

#include <algorithm>

#include "sim/broker/replicated/oracle.h"
#include "sim/clients/events.h"
#include "sim/cluster/share_groups.h"
#include "sim/kafka/server/context.h"
#include "sim/kafka/wire/messages/share_fetch.h"
#include "sim/network/events.h"
#include "sim/pulsar/events.h"
#include "sim/pulsar/subscriptions/subscription.h"
#include "sim/pulsar/wire/commands_consume.h"
#include "sim/traffic/events.h"
#include "sim/traffic/pulsar_commands.h"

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

// The log is null if it has no leader.
void note_fetch(Track& track, std::string_view client, std::int64_t offset, bool is_read_committed,
                const broker::Partition* log) {
  track.isolation = is_read_committed ? Isolation::read_committed : Isolation::read_uncommitted;
  if (track.start < 0) {
    const bool follows_records = log != nullptr && may_hold_record(*log, 0, offset, track.isolation);
    track.begin(offset, follows_records ? log->log_start_offset() : offset);
  }
  track.turn_to(client).fetched_ns = track.active_ns;
  track.position = offset;
}

// Returns the offsets of a response that hold a record or a marker.
Ranges present_in(const traffic::Delivery& delivery) {
  Ranges present;
  for (const traffic::Batch& batch : delivery.batches) {
    const Range whole{batch.header.base_offset, batch.header.last_offset() + 1};
    if (batch.header.record_count == whole.end - whole.first) {
      append(present, whole);
      continue;
    }
    batch.for_each_record([&present](std::int64_t offset, const formats::RecordView&) {
      append(present, {offset, offset + 1});
    });
  }
  return present;
}

}  // namespace

Watch::Watch(Cluster& cluster) : cluster_(cluster), observation_(cluster.kernel().observers(), *this) {}

// --- logs ---

Watch::Log& Watch::log_of(const broker::Partition& leader) {
  constexpr std::size_t kMostLogs = 200'000;
  if (logs_.size() >= kMostLogs) {
    logs_.clear();
    tracks_.drop_all();
  }
  const broker::PartitionIdentity& identity = leader.identity();
  Log& log = logs_[{identity.topic, identity.index}];
  if (log.topic_id != identity.topic_id) log = {identity.topic_id};
  return log;
}

const Watch::Log* Watch::find_log(const TrackKey& key, const Uuid& topic_id) const {
  const auto found = logs_.empty() ? logs_.end() : logs_.find({key.topic, key.partition});
  return found == logs_.end() || found->second.topic_id != topic_id ? nullptr : &found->second;
}

Ranges Watch::unknown(const TrackKey& key, const Uuid& topic_id) const {
  const Log* const log = find_log(key, topic_id);
  Ranges ranges;
  if (log == nullptr) return ranges;
  if (key.kind == ReaderKind::subscription) {
    append(ranges, {0, log->restored_ordinals});
    return ranges;
  }
  append(ranges, {0, log->restored_offsets});
  if (const auto commit = log->loaded_commits.find(key.name);
      key.kind == ReaderKind::group && commit != log->loaded_commits.end())
    append(ranges, {0, commit->second});
  append(ranges, {0, log->removed.exact_from()});
  for (const Range gap : log->removed.covered()) append(ranges, gap);
  return ranges;
}

bool Watch::has_unknown_reader(const TrackKey& key, const Uuid& topic_id) const {
  const Log* const log = find_log(key, topic_id);
  return log != nullptr && log->has_unknown_reader;
}

void Watch::on_intervention(const events::Intervention& intervention) {
  // A reset deletes the records and moves the readers on purpose.
  if (intervention.kind == Intervention::Kind::reset_done) {
    tracks_.clear();
    held_.clear();
    logs_.clear();
  }
  if (intervention.kind != Intervention::Kind::set_offset) return;
  if (const broker::Partition* const leader =
          leader_log(cluster_, intervention.topic, intervention.partition))
    log_of(*leader).loaded_commits[std::string(intervention.name)] = intervention.number;
}

void Watch::on_log_loss(const events::LogLoss& lost) {
  // Nobody has received what was never committed, and the next leader may already have served those offsets.
  if (lost.has_grown || lost.loss.committed_end == lost.loss.begin) return;
  tracks_.truncate(lost.loss.topic, lost.loss.partition, lost.loss.begin);
  if (const auto log = logs_.find({lost.loss.topic, lost.loss.partition}); log != logs_.end())
    log->second.removed.truncate(lost.loss.begin);
}

void Watch::on_log_restored(const events::LogRestored& restored) {
  Log& log = log_of(restored.leader);
  log.restored_offsets = restored.leader.log_end_offset();
  log.restored_ordinals = restored.leader.ordinals().end;
}

// --- groups and lone consumers ---

// A reader whose group is uncertain counts as a lone consumer.
void Watch::aim_at(std::string_view topic, std::int32_t partition, std::string_view group,
                   std::string_view client, std::uint64_t instance) {
  key_.topic = topic;
  key_.partition = partition;
  key_.kind = group.empty() ? ReaderKind::consumer : ReaderKind::group;
  key_.name = group.empty() ? client : group;
  key_.instance = group.empty() ? instance : 0;
}

// Whether a lone consumer has received records of the partition of `key_` before that offset.
bool Watch::follows_lone_consumer(std::int64_t offset) const {
  const Tracks::Map& all = tracks_.all();
  return std::any_of(all.lower_bound({key_.topic, key_.partition, ReaderKind::consumer}),
                     all.lower_bound({key_.topic, key_.partition, ReaderKind::share_group}),
                     [offset](const auto& one) {
                       const auto& runs = one.second.delivered.runs();
                       return !runs.empty() && runs.front().range.first < offset;
                     });
}

// The track is that of `key_`.
void Watch::note_delivery(Track& track, std::string_view client, Range offsets, const Ranges* gaps) {
  if (offsets.first >= offsets.end) return;
  track.turn_to(client);
  if (gaps != nullptr) {
    for (const Range present : without({offsets}, *gaps)) track.delivered.add(present);
  } else if (const Log* const log = find_log(key_, track.topic_id); log != nullptr && log->is_compacted) {
    // Below the gaps that are still known, any offset may have been removed.
    const Range known{std::max(offsets.first, log->removed.exact_from()), offsets.end};
    track.may_lack_past = track.may_lack_past || known.first > offsets.first;
    for (const Range present : without({known}, log->removed.covered())) track.delivered.add(present);
  } else {
    track.delivered.add(offsets);
  }
  track.hand_out(offsets);
  track.position = offsets.end;
}

void Watch::on_fetched(const events::Fetched& fetch) {
  const events::FetchedRange& range = fetch.range;
  if (fetch.follows_limit) tracks_.drop_all();
  if (range.log->settings().compacted) log_of(*range.log).is_compacted = true;
  if (range.is_out_of_range || fetch.is_simulated) return;
  const traffic::Reader& reader = *fetch.reader;
  const Uuid& topic_id = range.log->identity().topic_id;
  if (reader.fits_any_group()) log_of(*range.log).has_unknown_reader = true;
  for (const std::string& group : reader.rivals) {
    if (group == traffic::kAnyGroup) continue;
    aim_at(range.topic, range.partition, group, "", 0);
    // A group may have got a certain reader since.
    if (!group.empty() && (fetch.position != range.offset || !tracks_.all().contains(key_)))
      tracks_.of(key_, topic_id).lose_sight();
  }
  aim_at(range.topic, range.partition, reader.group, reader.client, reader.origin);
  Track& track = tracks_.of(key_, topic_id);
  if (track.start < 0) {
    // A consumer that is given its partitions and offsets counts as a lone one, but may have made the commit.
    const bool resumes =
        reader.is_certain() ? fetch.commit >= 0 && follows_lone_consumer(range.offset) : fetch.commit != -1;
    if (resumes) track.begin(range.offset, range.offset);
  }
  note_fetch(track, range.client, range.offset, range.is_read_committed, range.log);
}

void Watch::on_delivered(const events::Delivered& delivered) {
  const events::FetchedRange& range = delivered.fetch.range;
  const traffic::Reader& reader = *delivered.fetch.reader;
  aim_at(range.topic, range.partition, reader.group, reader.client, reader.origin);
  std::optional<Ranges> gaps;
  if (const Log* const log = find_log(key_, delivered.topic_id); log != nullptr && log->is_compacted) {
    const Ranges present = present_in(delivered.delivery());
    RangeCounts& removed = logs_.at({key_.topic, key_.partition}).removed;
    // A response may be cut or damaged behind its last batch.
    const Range shown{range.offset, present.empty() ? range.offset : std::min(range.end, present.back().end)};
    gaps = without({shown}, present);
    for (const Range gap : without(*gaps, removed.covered())) removed.add(gap);
  }
  if (delivered.fetch.is_simulated) return;
  Track& track = tracks_.of(key_, delivered.topic_id);
  // The reader has become uncertain while its response was held.
  if (track.start < 0) track.begin(range.offset, range.offset);
  note_delivery(track, range.client, {range.offset, range.end}, gaps ? &*gaps : nullptr);
}

void Watch::on_kafka_poll(const events::KafkaPoll& poll) {
  const broker::Partition* const log = leader_log(cluster_, poll.topic, poll.partition);
  aim_at(poll.topic, poll.partition, poll.group, poll.client, 0);
  Track& track = tracks_.of(key_, log == nullptr ? Uuid() : log->identity().topic_id);
  note_fetch(track, poll.client, poll.offset, poll.is_read_committed, log);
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
      key_ = {state->name, partition.partition_index, ReaderKind::share_group, group};
      Track& track = tracks_.of(key_, topic.topic_id);
      if (track.start < 0) starts.begin(track, key_, partition);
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
  key_.instance = 0;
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

void Watch::note_entry(Track& track, std::string_view consumer, const SentEntry& entry) {
  track.turn_to(consumer);
  if (track.delivered.add({entry.ordinal, entry.ordinal + 1})) track.repeated_messages += entry.messages;
  if (entry.offsets.first < entry.offsets.end) track.hand_out(entry.offsets);
}

void Watch::on_dispatch(const events::Dispatch& dispatch) {
  Track& track = track_of(dispatch.leader, dispatch.subscription.name());
  if (track.start < 0)
    track.begin(dispatch.subscription.shared_cursor()->acks().mark(), dispatch.leader.ordinals().start);
  if (!cluster_.streams().has_client(dispatch.connection)) return;
  // A consumer skips the acknowledged part of a batch, so the keys in there have not gone to it.
  const formats::PulsarView& view = dispatch.view;
  SentEntry entry{dispatch.ordinal, dispatch.messages};
  if (dispatch.messages == view.message_count)
    entry.offsets = {view.base_offset, view.base_offset + view.message_count};
  if (!dispatch.is_held) return note_entry(track, dispatch.consumer, entry);
  held_[dispatch.connection][dispatch.consumer_id].push_back(
      {key_, track.topic_id, std::string(dispatch.consumer), entry});
}

void Watch::on_pulsar_response(const events::PulsarResponse& response) {
  if (held_.empty() || !held_.contains(response.connection)) return;
  const std::optional<pulsar::Frame> frame = traffic::frame_in(response);
  const auto message = frame ? traffic::command_in<pulsar::CommandMessage>(*frame) : std::nullopt;
  auto& consumers = held_.at(response.connection);
  const auto waiting = message ? consumers.find(message->consumer_id) : consumers.end();
  if (waiting == consumers.end()) return;
  const HeldEntry& held = waiting->second.front();
  // The topic may have been created again meanwhile.
  const auto track = tracks_.all().find(held.key);
  if (cluster_.streams().has_client(response.connection) && track != tracks_.all().end() &&
      track->second.topic_id == held.topic_id)
    note_entry(tracks_.of(held.key, held.topic_id), held.consumer, held.entry);
  waiting->second.pop_front();
  if (waiting->second.empty()) consumers.erase(waiting);
  if (consumers.empty()) held_.erase(response.connection);
}

void Watch::on_connection_end(const events::ConnectionEnd& end) {
  held_.erase(end.connection);
}

}  // namespace wt::cluster::deliveries
