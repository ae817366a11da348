#include "sim/cluster/deliveries/account.h"

#include <algorithm>
#include <limits>

#include "sim/broker/isolation.h"
#include "sim/cluster/deliveries/split_keys.h"
#include "sim/cluster/deliveries/watch.h"
#include "sim/cluster/share_groups.h"
#include "sim/cluster/subscriptions.h"

namespace wt::cluster::deliveries {
namespace {

using Place = std::pair<std::string, std::int32_t>;

// The present state of a group of any kind in one partition.
struct GroupPlace {
  std::int64_t committed = -1;
  std::vector<std::string> holders;  // client ids
  std::optional<Ranges> unfinished;  // Only a share group has them.
};
struct GroupState {
  bool shares = false;
  std::map<Place, GroupPlace> places;
};

Ranges unfinished_in(const kafka::ShareWindow& window) {
  Ranges ranges;
  for (const auto& [first, run] : window.runs()) {
    if (run.state == kafka::RecordState::acquired || run.state == kafka::RecordState::available)
      append(ranges, {first, run.last_offset + 1});
  }
  return ranges;
}

GroupState state_of(const Cluster& cluster, const GroupView& group) {
  GroupState state;
  for (const GroupView::Offset& one : group.offsets)
    state.places[{one.topic, one.partition}].committed = one.offset;
  for (const kafka::MemberView& member : group.members) {
    for (const auto& one : member.partitions)
      state.places[{one.topic, one.partition}].holders.push_back(member.client_id);
  }
  state.shares = group.kind == kafka::group_kind_name(kafka::GroupKind::share);
  if (!state.shares) return state;
  for (const SharePartitionView& one : share_partitions(cluster, group.group))
    state.places[{one.topic, one.partition}].unfinished = unfinished_in(one.window);
  return state;
}

// What a broker sends to a read_committed consumer of one log, and the consumer drops.
struct Aborted {
  Ranges ranges{};  // with the markers around them
  Range unknown{};  // It may have further ones.
};

// It goes backwards, because a leader has the latest entries in memory.
Aborted aborted_in(const broker::Partition& log) {
  constexpr int kMostEntries = 10'000;
  std::int64_t at = log.high_watermark();
  const auto transactions = log.transactions().aborted(log.log_start_offset(), at);
  if (transactions.empty()) return {};
  const std::int64_t first =
      std::ranges::min(transactions, {}, &broker::AbortedTransaction::first_offset).first_offset;
  Aborted found{.unknown = {first, first}};
  std::int64_t next_record = at;
  bool has_aborted = false;
  for (int entries = 0; entries < kMostEntries && found.ranges.size() < RangeCounts::kMostRuns; ++entries) {
    const bool is_done = at <= log.log_start_offset() || next_record <= first;
    const auto header = is_done ? std::nullopt : cached_header(log, at - 1, false);
    if (!header) break;
    at = std::min(at - 1, header->base_offset);
    if (!header->control) {
      const bool is_hidden = broker::is_hidden(log, *header, broker::TransactionKind::kafka);
      if (is_hidden && !has_aborted) found.ranges.push_back({at, next_record});
      if (!is_hidden) next_record = at;
      has_aborted = is_hidden;
    }
    if (has_aborted) found.ranges.back().first = at;
  }
  std::ranges::reverse(found.ranges);
  for (const broker::AbortedTransaction& one : transactions) {
    if (one.first_offset < at) found.unknown.end = std::min(at, one.marker_offset);
  }
  return found;
}

class Accountant {
 public:
  Accountant(Cluster& cluster, const Filter& filter) : cluster_(cluster), filter_(filter) {}

  std::vector<Reading> readings() {
    for (const std::string& id : cluster_.groups()) {
      const auto group = filter_.reader.empty() || id == filter_.reader ? cluster_.group(id) : std::nullopt;
      if (group) groups_.emplace(id, state_of(cluster_, *group));
    }
    std::vector<Reading> all;
    const controller::ImagePtr image = cluster_.image();
    for (const auto& [key, track] : tracks_) {
      if (filter_.matches(key) && !is_of_deleted_topic(image.get(), key, track))
        all.push_back(reading_of(key, track));
    }
    add_unfetched(all);
    for (Reading& one : all) {
      const controller::TopicState* const topic = image == nullptr ? nullptr : image->topic(one.key.topic);
      if (one.key.kind != ReaderKind::group || topic == nullptr ||
          !watch_.has_unknown_reader(one.key, topic->topic_id))
        continue;
      one.is_complete = false;
      one.skipped = one.waiting = {};
    }
    std::ranges::stable_sort(all, {}, &Reading::key);
    return all;
  }

 private:
  Reading reading_of(const TrackKey& key, const Track& track) {
    log_ = leader_log(cluster_, key.topic, key.partition);
    isolation_ = track.isolation;
    Reading reading{.key = key, .start = track.start, .delivered = track.delivered.covered()};
    reading.is_complete = !track.may_lack_past && track.delivered.exact_from() == 0 && log_ != nullptr;
    reading.repeated_messages = track.repeated_messages;
    for (const RangeCounts::Run& run : track.delivered.runs()) {
      if (run.times > 1 && (key.kind == ReaderKind::subscription || has_record(run.range)))
        reading.repeated.push_back(run);
    }
    if (!track.may_lack_past)
      reading.skipped =
          without(skipped_by(key, track, reading.delivered), watch_.unknown(key, track.topic_id));
    switch (key.kind) {
      case ReaderKind::group:
        add_group(reading, track);
        break;
      case ReaderKind::consumer:
        reading.waiting = waiting_from(track.position);
        break;
      case ReaderKind::share_group:
        add_share_group(reading);
        break;
      case ReaderKind::subscription:
        add_subscription(reading);
        break;
    }
    if (isolation_ == Isolation::read_committed && log_ != nullptr && !reading.delivered.empty())
      leave_out_aborted(reading);
    return reading;
  }

  void leave_out_aborted(Reading& reading) {
    // The readers of a partition follow each other, so each log is searched once.
    if (std::exchange(searched_log_, log_) != log_) aborted_ = aborted_in(*log_);
    const Range all{reading.delivered.front().first, reading.delivered.back().end};
    reading.may_list_aborted =
        all.first < log_->log_start_offset() ||
        std::max(all.first, aborted_.unknown.first) < std::min(all.end, aborted_.unknown.end);
    if (reading.may_list_aborted || without({all}, aborted_.ranges) == Ranges{all}) return;
    // Beside such gaps, a marker at the end would look like a record.
    std::int64_t end = all.end;
    Ranges dropped = aborted_.ranges;
    std::erase_if(dropped, [end](Range one) { return one.first >= end; });
    while (end > dropped.back().end && !has_record({end - 1, end})) --end;
    append(dropped, {end, all.end});
    reading.delivered = without(reading.delivered, dropped);
    reading.unacknowledged = without(reading.unacknowledged, dropped);
    for (const auto& [range, times] : std::exchange(reading.repeated, {})) {
      for (const Range part : without({range}, dropped)) reading.repeated.push_back({part, times});
    }
  }

  // A range of transaction markers, or of aborted records that the reader drops, is nothing to account for.
  bool has_record(Range offsets) const {
    return log_ == nullptr || offsets.first < log_->log_start_offset() ||
           may_hold_record(*log_, offsets.first, offsets.end, isolation_);
  }
  Ranges with_records(Ranges ranges) const {
    std::erase_if(ranges, [this](Range one) { return !has_record(one); });
    return ranges;
  }
  Ranges waiting_from(std::int64_t position) const {
    if (log_ == nullptr) return {};
    const std::int64_t end = isolation_ == Isolation::read_committed
                                 ? broker::stable_end(*log_, broker::TransactionKind::kafka)
                                 : log_->high_watermark();
    Ranges ranges;
    append(ranges, {std::max(position, log_->log_start_offset()), end});
    return with_records(std::move(ranges));
  }

  // A Fetch of the group whose origin was not recognised is among those of the lone consumers with this id.
  std::vector<const Track*> namesakes(const TrackKey& group, const std::string& client) const {
    constexpr std::size_t kMost = 16;
    TrackKey key{group.topic, group.partition, ReaderKind::consumer, client};
    const auto oldest = tracks_.lower_bound(key);
    key.instance = std::numeric_limits<std::uint64_t>::max();
    std::vector<const Track*> found;
    for (auto one = tracks_.upper_bound(key); one != oldest && found.size() < kMost;)
      found.push_back(&(--one)->second);
    return found;
  }

  // A share group and a subscription get records out of order, so a gap alone is no skip.
  Ranges skipped_by(const TrackKey& key, const Track& track, const Ranges& delivered) const {
    const std::int64_t exact_from = track.delivered.exact_from();
    Ranges before;
    append(before, {exact_from > 0 ? track.start : track.stored_from, track.start});
    Ranges skipped = without(before, delivered);
    if (key.kind == ReaderKind::share_group) return skipped;
    Ranges passed;
    append(passed, {std::max(track.start, exact_from), track.position});
    passed = without(passed, delivered);
    if (key.kind == ReaderKind::subscription) {
      for (const Range range : passed) append(skipped, range);
      std::erase_if(skipped, [this](Range one) {
        return log_ != nullptr && !may_hold_message(*log_, one.first, one.end);
      });
      return skipped;
    }
    for (const Track::Consumer& member : track.consumers) {
      if (key.kind != ReaderKind::group || passed.empty()) break;
      for (const Track* const other : namesakes(key, member.name))
        passed = without(passed, other->delivered.covered());
    }
    for (const Range range : with_records(std::move(passed))) append(skipped, range);
    return skipped;
  }

  // Returns null if the group is gone or has no coordinator.
  const GroupPlace* place_of(Reading& reading) {
    const auto group = groups_.find(reading.key.name);
    reading.is_complete = reading.is_complete && group != groups_.end();
    return group == groups_.end() ? nullptr
                                  : &group->second.places[{reading.key.topic, reading.key.partition}];
  }

  void add_group(Reading& reading, const Track& track) {
    const GroupPlace* const place = place_of(reading);
    if (track.position >= 0) reading.waiting = waiting_from(track.position);
    if (place == nullptr) return;
    reading.unacknowledged =
        with_records(without(reading.delivered, {{-1, std::max<std::int64_t>(place->committed, 0)}}));
    for (const std::string& client : place->holders) {
      const Track::Consumer* const known = track.find(client);
      reading.holders.push_back({client, known == nullptr ? -1 : known->fetched_ns});
    }
  }

  void add_share_group(Reading& reading) {
    const GroupPlace* const place = place_of(reading);
    if (place == nullptr) return;
    reading.is_complete = reading.is_complete && place->unfinished.has_value();
    if (place->unfinished)
      reading.unacknowledged = without(*place->unfinished, without(*place->unfinished, reading.delivered));
    for (const std::string& client : place->holders)
      reading.holders.push_back({client, watch_.last_share_fetch_ns(reading.key.name, client)});
  }

  const SubscriptionView* subscription_of(const TrackKey& key) {
    if (viewed_topic_ != key.topic) {
      viewed_topic_ = key.topic;
      subscriptions_.clear();
      for (SubscriptionView& view :
           subscriptions_of(cluster_, key.topic).value_or(std::vector<SubscriptionView>())) {
        const Place place(view.name, view.partition);
        subscriptions_[place] = std::move(view);
      }
    }
    const auto found = subscriptions_.find({key.name, key.partition});
    return found == subscriptions_.end() ? nullptr : &found->second;
  }

  void add_subscription(Reading& reading) {
    const SubscriptionView* const view = subscription_of(reading.key);
    reading.is_complete = reading.is_complete && view != nullptr;
    if (view == nullptr) return;
    Ranges acknowledged{{-1, view->next_unacked}};
    for (const auto& [first, end] : view->acknowledged) append(acknowledged, {first, end});
    reading.unacknowledged = without(reading.delivered, acknowledged);
    for (const SubscriptionView::Consumer& consumer : view->consumers) {
      if (!consumer.is_standby)
        reading.holders.push_back({consumer.name, consumer.flow_ns == 0 ? -1 : consumer.flow_ns});
    }
  }

  // A member can hold a partition that its group has never fetched.
  void add_unfetched(std::vector<Reading>& all) {
    isolation_ = Isolation::read_committed;
    for (const auto& [id, group] : groups_) {
      if (group.shares || watch_.tracks().dropped() > 0) continue;
      for (const auto& [place, state] : group.places) {
        const TrackKey key{place.first, place.second, ReaderKind::group, id};
        if (state.holders.empty() || !filter_.matches(key) || tracks_.contains(key) ||
            !namesakes(key, state.holders.front()).empty())
          continue;
        log_ = leader_log(cluster_, key.topic, key.partition);
        all.push_back({.key = key,
                       .waiting = waiting_from(state.committed),
                       .holders = {{state.holders.front()}},
                       .is_complete = log_ != nullptr});
      }
    }
  }

  Cluster& cluster_;
  const Filter& filter_;
  const Watch& watch_ = cluster_.delivery_watch();
  const Tracks::Map& tracks_ = watch_.tracks().all();
  std::map<std::string, GroupState> groups_;
  std::string viewed_topic_;
  std::map<Place, SubscriptionView> subscriptions_;  // of that topic, by name and partition
  const broker::Partition* searched_log_ = nullptr;
  Aborted aborted_;  // of that log
  // These belong to the reading that is being made.
  const broker::Partition* log_ = nullptr;
  Isolation isolation_ = Isolation::read_uncommitted;
};

}  // namespace

std::string_view name_of(ReaderKind kind) {
  switch (kind) {
    case ReaderKind::group:
      return "group";
    case ReaderKind::consumer:
      return "consumer";
    case ReaderKind::share_group:
      return "share_group";
    case ReaderKind::subscription:
      return "subscription";
  }
  return "";
}

Account account_of(Cluster& cluster, const Filter& filter) {
  const Tracks& tracks = cluster.delivery_watch().tracks();
  return {Accountant(cluster, filter).readings(), find_split_keys(cluster, tracks, filter), tracks.dropped()};
}

}  // namespace wt::cluster::deliveries
