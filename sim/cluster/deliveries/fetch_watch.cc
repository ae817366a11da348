#include "sim/cluster/deliveries/fetch_watch.h"

#include <algorithm>

#include "sim/clients/events.h"
#include "sim/kafka/server/context.h"
#include "sim/kafka/wire/messages/fetch.h"

namespace wt::cluster::deliveries {
namespace {

TrackKey key_in(const events::FetchedRange& range, ReaderKind kind, std::string_view name) {
  return {std::string(range.topic), range.partition, kind, std::string(name)};
}

bool is_assigned(const GroupView& group, const events::FetchedRange& range) {
  return std::ranges::any_of(group.members, [&range](const kafka::MemberView& member) {
    return member.client_id == range.client &&
           std::ranges::any_of(member.partitions, [&range](const auto& one) {
             return one.partition == range.partition && one.topic == range.topic;
           });
  });
}

bool resumes_at_commit(const GroupView& group, const events::FetchedRange& range) {
  return range.offset > 0 && std::ranges::any_of(group.offsets, [&range](const GroupView::Offset& one) {
           return one.offset == range.offset && one.partition == range.partition && one.topic == range.topic;
         });
}

}  // namespace

FetchWatch::FetchWatch(Cluster& cluster, Tracks& tracks)
    : cluster_(cluster), tracks_(tracks), observation_(cluster.kernel().observers(), *this) {}

void FetchWatch::forget_responses() {
  for (auto& [connection, link] : links_) link.unsent.clear();
}

void FetchWatch::on_assignment(const events::Assignment& assignment) {
  constexpr std::size_t kMostClients = 10'000;
  constexpr std::size_t kMostGroups = 8;
  if (groups_.size() >= kMostClients) groups_.clear();
  std::vector<std::string>& groups = groups_[std::string(assignment.client)];
  std::erase(groups, assignment.group);
  if (groups.size() == kMostGroups) groups.erase(groups.begin());
  groups.emplace_back(assignment.group);
}

void FetchWatch::on_offset_lookup(const events::OffsetLookup& lookup) {
  lookups_.add(lookup, cluster_.kernel().now());
}

void FetchWatch::on_kafka_consumer_start(const events::KafkaConsumerStart& start) {
  constexpr std::size_t kMostNames = 100'000;
  if (simulated_.size() >= kMostNames) simulated_.clear();
  simulated_.emplace(start.client);
}

// Such a consumer fetches again what a poll has not taken, so it reports its records by itself.
bool FetchWatch::is_of_simulated_consumer(const events::FetchedRange& range) const {
  return simulated_.contains(range.client) && !cluster_.streams().is_external(range.connection);
}

void FetchWatch::make_room() {
  constexpr std::size_t kFewReaders = 256;
  constexpr std::size_t kMostReaders = 200'000;
  std::erase_if(links_, [this](const auto& one) { return !cluster_.streams().exists(one.first); });
  readers_ = 0;
  for (const auto& [connection, link] : links_) readers_ += link.readers.size();
  if (readers_ > kMostReaders / 2) {
    links_.clear();
    readers_ = 0;
    tracks_.drop_all();
  }
  sweep_at_ = std::max(2 * readers_, kFewReaders);
}

// Whether another connection to the same broker may still be fetching for this track.
bool FetchWatch::is_served(const Track& track, const events::FetchedRange& range) const {
  return track.fetch.broker == range.log->identity().broker &&
         cluster_.streams().exists(track.fetch.connection);
}

// A consumer goes on over another connection after a failure, or when the leader has moved.
std::optional<TrackKey> FetchWatch::predecessor_of(const events::FetchedRange& range) const {
  constexpr int kMostConsumers = 16;
  const auto goes_on = [&](const Track& track, std::int64_t offset) {
    return offset == range.offset && track.current < track.consumers.size() &&
           track.consumers[track.current].name == range.client && !is_served(track, range);
  };
  const Tracks::Map& all = tracks_.all();
  const auto groups_end = all.lower_bound(key_in(range, ReaderKind::consumer, ""));
  for (auto one = all.lower_bound(key_in(range, ReaderKind::group, "")); one != groups_end; ++one) {
    if (goes_on(one->second, one->second.position)) return one->first;
  }
  TrackKey alone = key_in(range, ReaderKind::consumer, range.client);
  const auto oldest = all.lower_bound(alone);
  alone.instance = last_instance_;
  auto one = all.upper_bound(alone);
  for (int seen = 0; one != oldest && seen < kMostConsumers; ++seen) {
    const Track& track = (--one)->second;
    // The last response may have been lost on its way.
    if (goes_on(track, track.position) || goes_on(track, track.fetch.offset)) return one->first;
  }
  return std::nullopt;
}

// A member sends no OffsetFetch if the application gives it its offset, or if it only connects again.
std::vector<std::string> FetchWatch::assigned_groups_of(const events::FetchedRange& range) const {
  const auto joined = groups_.find(range.client);
  if (joined == groups_.end()) return {};
  std::vector<std::string> found;
  for (const std::string& name : joined->second) {
    const std::optional<GroupView> group = cluster_.group(name);
    if (!group || !is_assigned(*group, range)) continue;
    const auto track = tracks_.all().find(key_in(range, ReaderKind::group, name));
    const bool has_reader = track != tracks_.all().end() && track->second.find(range.client) != nullptr &&
                            is_served(track->second, range);
    if (!has_reader || resumes_at_commit(*group, range)) found.push_back(name);
  }
  return found;
}

// Whether a lone consumer has received records before the offset of the Fetch.
bool FetchWatch::follows_lone_consumer(const events::FetchedRange& range) const {
  const Tracks::Map& all = tracks_.all();
  return std::any_of(all.lower_bound(key_in(range, ReaderKind::consumer, "")),
                     all.lower_bound(key_in(range, ReaderKind::share_group, "")), [&range](const auto& one) {
                       const auto& runs = one.second.delivered.runs();
                       return !runs.empty() && runs.front().range.first < range.offset;
                     });
}

void FetchWatch::begin_without_skip(const TrackKey& key, const events::FetchedRange& range) {
  Track& track = tracks_.of(key, range.log->identity().topic_id);
  if (track.start < 0) track.begin(range.offset, range.offset);
}

// A consumer that is given its partitions and offsets counts as a lone one, but may have made the commit.
TrackKey FetchWatch::group_at(const events::FetchedRange& range, const OffsetLookups::Lookup& lookup) {
  TrackKey key = key_in(range, ReaderKind::group, lookup.group);
  if (lookup.commit >= 0 && !tracks_.all().contains(key) && follows_lone_consumer(range))
    begin_without_skip(key, range);
  return key;
}

TrackKey FetchWatch::owner_of(const events::FetchedRange& range) {
  const auto lookup = lookups_.take(range, cluster_.kernel().now());
  if (lookup && !lookup->group.empty()) return group_at(range, *lookup);
  if (std::optional<TrackKey> known = lookup ? std::nullopt : predecessor_of(range)) return *std::move(known);
  const std::vector<std::string> assigned = assigned_groups_of(range);
  if (assigned.size() == 1) return key_in(range, ReaderKind::group, assigned.front());
  // Any of these groups may go on as this lone consumer.
  const std::vector<std::string>& rivals = lookup ? lookup->rivals : assigned;
  for (const std::string& group : rivals)
    tracks_.of(key_in(range, ReaderKind::group, group), range.log->identity().topic_id).lose_sight();
  TrackKey alone = key_in(range, ReaderKind::consumer, range.client);
  alone.instance = ++last_instance_;
  if (lookup ? lookup->commit >= 0 : !rivals.empty()) begin_without_skip(alone, range);
  return alone;
}

FetchWatch::Reader& FetchWatch::reader_of(Link& link, const events::FetchedRange& range) {
  const Uuid& topic_id = range.log->identity().topic_id;
  const auto [place, is_new] = link.readers.try_emplace({range.partition, topic_id});
  Reader& reader = place->second;
  if (is_new) {
    ++readers_;
    reader = {owner_of(range), topic_id};
  } else if (reader.answered.end == range.offset) {
    if (reader.key.kind == ReaderKind::group) lookups_.drop(range, reader.key.name);
  } else if (const auto lookup = lookups_.take(range, cluster_.kernel().now());
             lookup && !lookup->group.empty()) {
    reader = {group_at(range, *lookup), topic_id};
  }
  return reader;
}

void FetchWatch::on_fetched_range(const events::FetchedRange& range) {
  if (range.is_out_of_range || range.log == nullptr || is_of_simulated_consumer(range)) return;
  if (readers_ >= sweep_at_) make_room();
  Link& link = links_[range.connection];
  if (std::exchange(link.correlation_id, range.correlation_id) != range.correlation_id) link.unsent.clear();
  Reader& reader = reader_of(link, range);
  reader.answered = {range.offset, range.end};
  const Isolation isolation =
      range.is_read_committed ? Isolation::read_committed : Isolation::read_uncommitted;
  note_fetch(tracks_.of(reader.key, reader.topic_id, reader.hint), range.client,
             {range.connection, range.log->identity().broker, range.offset, isolation}, range.log);
  // A client that repeats its correlation id must not make the list grow.
  if (range.end > range.offset && link.unsent.size() < link.readers.size()) link.unsent.push_back(&reader);
}

void FetchWatch::on_kafka_response(const events::KafkaResponse& event) {
  const auto* const response = event.reply.body.get<kafka::FetchResponse>();
  const auto link = response == nullptr ? links_.end() : links_.find(event.request.connection.id);
  if (link == links_.end()) return;
  std::vector<Reader*>& unsent = link->second.unsent;
  if (event.request.connection.client_left) unsent.clear();
  auto next = unsent.begin();
  // A rule may have replaced the records of some partitions by an error.
  for (const auto& topic : response->responses) {
    for (const auto& partition : topic.partitions) {
      if (partition.error_code != kafka::ErrorCode::kNone || !partition.records || partition.records->empty())
        continue;
      const auto found = std::find_if(next, unsent.end(), [&](const Reader* one) {
        return one->key.partition == partition.partition_index &&
               (one->topic_id == topic.topic_id || one->key.topic == topic.topic);
      });
      if (found == unsent.end()) continue;
      Reader& reader = **found;
      note_delivery(tracks_.of(reader.key, reader.topic_id, reader.hint), event.request.client_id,
                    reader.answered);
      next = std::next(found);
    }
  }
  unsent.clear();
}

}  // namespace wt::cluster::deliveries
