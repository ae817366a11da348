#include "harness/check/witness/cursor_watch.h"

#include <algorithm>
#include <ranges>

#include "absl/strings/str_cat.h"
#include "harness/check/history/history_writes.h"
#include "sim/pulsar/topics/topics.h"
#include "sim/stream/keys.h"

namespace wt::harness::check {

using clients::History;

void CursorWatch::see_stored(const broker::Partition& leader, std::int64_t offset) {
  if (!cluster_.options().pulsar || cluster_.options().replicated) return;
  const auto all = appends_.all().find({leader.identity().topic, leader.identity().index});
  if (all == appends_.all().end()) return;
  for (const Append& append : all->second | std::views::reverse) {
    if (append.leader_epoch != leader.leader_epoch()) continue;
    if (append.header.base_offset < offset) break;
    // A subscription passes an aborted message by itself.
    if (!append.is_stored || append.sends == 0 || append.header.transactional) continue;
    if (clients::is_tests_own(history_.clients[history_.writes[append.first_send - 1].client]))
      due_[all->first][append.header.next_ordinal()] = {append.header.base_ordinal,
                                                        append.header.base_offset};
  }
}

CursorWatch::Track& CursorWatch::track_of(const broker::Partition& leader, std::string_view name) {
  return tracks_[{{leader.identity().topic, leader.identity().index}, std::string(name)}];
}

void CursorWatch::see_start(const broker::Partition& leader, std::string_view name, std::int64_t ordinal) {
  track_of(leader, name).starts.insert(ordinal);
}

void CursorWatch::see_seek(const broker::Partition& leader, std::string_view name, std::int64_t ordinal) {
  track_of(leader, name).seeks[++history_.last] = ordinal;
}

void CursorWatch::permit_skip(const broker::Partition& leader, std::string_view name, std::int64_t ordinal) {
  std::int64_t& before = track_of(leader, name).skips_before;
  before = std::max(before, ordinal);
}

void CursorWatch::permit_deletion(const History::Place& place, std::string_view name) {
  tracks_[{place, std::string(name)}].may_be_deleted = true;
}

void CursorWatch::look(std::size_t most) {
  for (; known_clients_ < history_.clients.size(); ++known_clients_) {
    if (const auto& own = history_.clients[known_clients_].subscription)
      simulated_.emplace(own->topic, own->name);
  }
  for (; known_deliveries_ < history_.deliveries.size(); ++known_deliveries_) {
    const History::Delivery& one = history_.deliveries[known_deliveries_];
    if (const auto& own = history_.clients[one.client].subscription)
      tracks_[{one.place, own->name}].deliveries.emplace(one.id.first, known_deliveries_);
  }
  rotation_.visit(tracks_, most, [this](const Key& key, Track& track) { sample(key, track); });
}

void CursorWatch::report(clients::Findings& findings) const {
  for (const auto& [key, track] : tracks_) {
    if (!track.problem) continue;
    const auto& [place, name] = key;
    findings.add(clients::AnomalyKind::position, {.place = place, .at = track.problem->first, .group = name},
                 absl::StrCat("In ", place.first, "-", place.second, ", the subscription '", name, "' ",
                              track.problem->second, "."));
  }
}

CursorWatch::Marks CursorWatch::marks_of(const Key& key, const broker::Partition& leader) const {
  const broker::PartitionIdentity& identity = leader.identity();
  Marks marks;
  const std::string prefix =
      stream::cursor_prefix(cluster_.cluster_id(), {identity.topic_id, identity.index});
  if (const auto item = cluster_.metadata_store().find(prefix + key.second)) {
    if (const auto record = pulsar::CursorRecord::decode(item->value); record.ok())
      marks.stored = record->acks.mark();
  }
  const pulsar::Topics* const topics = cluster_.pulsar_topics(identity.broker);
  const pulsar::TopicPtr topic =
      topics == nullptr ? nullptr : topics->loaded(identity.topic_id, identity.index);
  marks.is_loaded = topic != nullptr && topic->is_open() && topic->open_epoch() == leader.leader_epoch();
  if (const auto subscription = marks.is_loaded ? topic->find(key.second) : nullptr)
    marks.live = subscription->cursor().acks().mark();
  return marks;
}

// The judge names the topics that were deleted.
void CursorWatch::sample(const Key& key, Track& track) {
  const auto& [topic, partition] = key.first;
  if (track.problem || !simulated_.contains({topic, key.second}) || audit_.deleted.contains(topic)) return;
  std::shared_ptr<broker::Partition> leader;
  for (const std::int32_t id : cluster_.broker_ids()) {
    const broker::Broker* const broker = cluster_.broker(id);
    auto log = broker == nullptr ? nullptr : broker->find(topic, partition).partition;
    if (log != nullptr && log->role() == broker::Role::leader && settings_.is_rightful(*log))
      leader = std::move(log);
  }
  if (leader == nullptr) return;
  const Marks marks = marks_of(key, *leader);
  if (marks == track.marks && track.judged_seeks == history_.seeks.size() && !track.awaits_confirmation)
    return;
  Origins origins = take_origins(key, track);
  std::string problem;
  if (!origins.may_be_absent && (!marks.stored || (marks.is_loaded && !marks.live))) {
    problem = "is gone, although nobody has deleted it";
  } else if (marks.stored) {
    problem = check_mark(key, track, origins.marks, *marks.stored, leader->log_start_offset());
    origins.marks.insert(*marks.stored);
    if (problem.empty() && marks.live)
      problem = check_mark(key, track, origins.marks, *marks.live, leader->log_start_offset());
  }
  track.marks = marks;
  track.judged_at = ++history_.last;
  track.judged_seeks = history_.seeks.size();
  if (!problem.empty()) track.problem.emplace(track.judged_at, std::move(problem));
}

CursorWatch::Origins CursorWatch::take_origins(const Key& key, Track& track) const {
  std::vector<const History::Seek*> asked;
  for (const History::Seek& seek : history_.seeks) {
    if (seek.place == key.first && history_.clients[seek.client].subscription->name == key.second)
      asked.push_back(&seek);
  }
  Origins origins{.may_be_absent = track.may_be_deleted || !track.marks.stored};
  if (track.marks.stored) origins.marks.insert(*track.marks.stored);
  track.awaits_confirmation = false;
  for (const History::Seek* const seek : asked) {
    if (seek->confirmed != 0 && seek->confirmed < track.judged_at) continue;
    track.awaits_confirmation = track.awaits_confirmation || seek->confirmed == 0;
    const auto overlaps = [seek](const History::Seek* other) {
      return other != seek && other->begun < seek->confirmed &&
             (other->confirmed == 0 || other->confirmed > seek->begun);
    };
    // The history has a deletion as a seek to the first entry, for which no owner has begun a seek.
    const bool may_delete = seek->entry == 0 && !seek->publish_time_ms;
    if (seek->confirmed == 0 || std::ranges::any_of(asked, overlaps)) {
      origins.may_be_absent = origins.may_be_absent || may_delete;
      continue;
    }
    const auto begun = track.seeks.upper_bound(seek->begun);
    const bool was_begun = begun != track.seeks.end() && begun->first < seek->confirmed;
    origins = {.may_be_absent = track.may_be_deleted || (may_delete && !was_begun)};
    track.reset_at = seek->begun;
    if (!may_delete && !was_begun && !seek->publish_time_ms) origins.marks.insert(seek->entry);
    if (!was_begun) continue;
    // An owner finds a time by itself, and the model of positions judges its result.
    origins.marks.insert(seek->publish_time_ms ? begun->second : std::min(begun->second, seek->entry));
    track.seeks.erase(track.seeks.begin(), std::next(begun));
  }
  for (const auto& [at, ordinal] : track.seeks) origins.marks.insert(ordinal);
  if (origins.may_be_absent) origins.marks.insert(track.starts.begin(), track.starts.end());
  return origins;
}

std::string CursorWatch::check_mark(const Key& key, const Track& track, const std::set<std::int64_t>& origins,
                                    std::int64_t mark, std::int64_t log_start) const {
  // No event says where a producer has created a subscription.
  if (origins.empty()) return "";
  const auto further = origins.upper_bound(mark);
  if (further == origins.begin())
    return absl::StrCat("has gone back from entry ", *further, " to ", mark, " without a seek");
  const std::optional<std::int64_t> passed =
      find_unacknowledged(key, track, std::max(*std::prev(further), track.skips_before), mark, log_start);
  return passed ? absl::StrCat("has passed entry ", *passed, ", which no consumer has acknowledged") : "";
}

std::optional<std::int64_t> CursorWatch::find_unacknowledged(const Key& key, const Track& track,
                                                             std::int64_t from, std::int64_t to,
                                                             std::int64_t log_start) const {
  const auto due = due_.find(key.first);
  if (due == due_.end() || audit_.may_be_compacted_at(key.first.first, history_.last + 1))
    return std::nullopt;
  for (auto entry = due->second.upper_bound(from); entry != due->second.end();
       entry = due->second.upper_bound(from)) {
    from = std::max(from, entry->second.first_ordinal);
    if (from >= to) break;
    const std::optional<std::int64_t> next =
        entry->second.offset < log_start ? entry->first : acknowledged_until(track, from);
    if (!next) return from;
    from = *next;
  }
  return std::nullopt;
}

std::optional<std::int64_t> CursorWatch::acknowledged_until(const Track& track, std::int64_t ordinal) const {
  for (auto one = track.deliveries.lower_bound(ordinal); one != track.deliveries.end(); ++one) {
    if (one->second >= history_.deliveries.size()) continue;
    const History::Delivery& delivery = history_.deliveries[one->second];
    if (delivery.acknowledged_in.empty() || (one->first != ordinal && !delivery.cumulative)) continue;
    // An acknowledgement in a transaction takes effect only with its commit, which may follow a seek.
    if (delivery.confirmed == 0 || delivery.confirmed > track.reset_at ||
        delivery.acknowledged_in.back() != 0)
      return one->first + 1;
  }
  return std::nullopt;
}

}  // namespace wt::harness::check
