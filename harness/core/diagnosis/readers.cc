#include "harness/core/diagnosis/readers.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "harness/core/text/text.h"
#include "sim/kernel/refusals.h"
#include "sim/traffic/events.h"

namespace wt::harness::diagnosis {

void Readers::on_group_change(const events::GroupChange& change) {
  waiting_.follow(change);
  members_.follow(change);
}

void Readers::on_assignment(const events::Assignment& assignment) {
  const std::string group(assignment.group);
  const std::uint64_t member = hash_text(assignment.member);
  const std::optional<Membership> membership = Membership::of(cluster_, group);
  members_.assign({group, member}, std::string(assignment.client), assignment.connection,
                  assignment.partitions.size(), membership);
  if (membership) waiting_.assign(group, *membership, member);
}

Readers::Front Readers::front_of(std::uint64_t partition, std::uint64_t name) const {
  const auto found = fronts_.find({partition, name});
  return found == fronts_.end() ? Front() : found->second;
}

void Readers::note_front(const events::Fetched& fetch, std::int64_t offset) {
  constexpr std::size_t kMostFronts = 200'000;
  const events::FetchedRange& range = fetch.range;
  if (fronts_.size() >= kMostFronts) {
    fronts_.clear();
    has_lost_track_ = true;
  }
  const auto note = [&](std::uint64_t name) {
    Front& front = fronts_[{subject_key(range.topic, range.partition), name}];
    if (offset >= front.offset || front.connection == range.connection) front = {offset, range.connection};
  };
  note(hash_text(fetch.reader->group));
  if (fetch.reader->group.empty()) note(~hash_text(range.client));
}

// A topic that is created again uses the same offsets.
void Readers::follow_topic(const events::FetchedRange& range) {
  // A broker that is behind may still serve the former topic.
  const broker::Partition* const log = leader_log(cluster_, range.topic, range.partition);
  if (log == nullptr) return;
  const broker::PartitionIdentity& identity = log->identity();
  const std::uint64_t partition = subject_key(identity.topic, identity.index);
  const Uuid former = std::exchange(remembered(topic_ids_, partition), identity.topic_id);
  if (!former.is_zero() && former != identity.topic_id)
    fronts_.erase(fronts_.lower_bound({partition, 0}), fronts_.upper_bound({partition, UINT64_MAX}));
}

bool Readers::has_former_fronts(const broker::Partition& log) const {
  const auto known = topic_ids_.find(subject_key(log.identity().topic, log.identity().index));
  return known != topic_ids_.end() && known->second != log.identity().topic_id;
}

// A reader whose group is unknown may be one of this group.
std::int64_t Readers::fetched_offset(const std::string& group, const broker::Partition& log) const {
  const std::uint64_t partition = subject_key(log.identity().topic, log.identity().index);
  if (has_former_fronts(log)) return -1;
  return std::max(front_of(partition, hash_text(group)).offset, front_of(partition, hash_text("")).offset);
}

void Readers::on_fetched(const events::Fetched& fetch) {
  has_lost_track_ = has_lost_track_ || fetch.follows_limit;
  if (fetch.position != fetch.range.offset) follow_topic(fetch.range);
  if (!fetch.range.is_in_response) return;
  if (fetch.range.end == fetch.range.offset) return take(fetch);
  if (fetch.position != fetch.range.offset) note_front(fetch, fetch.range.offset);
}

void Readers::on_delivered(const events::Delivered& delivered) {
  take(delivered.fetch);
}

void Readers::take(const events::Fetched& fetch) {
  const events::FetchedRange& range = fetch.range;
  const wt::traffic::Reader& reader = *fetch.reader;
  Name name{reader.group, reader.group.empty() ? reader.client : ""};
  // Consumers that cannot be told apart by their group are told apart by their connection.
  if (!reader.is_certain()) absl::StrAppend(&name.client, " ", reader.origin);
  if (const auto earlier = fetch.commit && fetch.position < 0 ? consumers_.find(name) : consumers_.end();
      earlier != consumers_.end() && !is_connected(earlier->second))
    consumers_.erase(earlier);
  const std::string topic(range.topic);
  const Isolation isolation =
      range.is_read_committed ? Isolation::read_committed : Isolation::read_uncommitted;
  const FetchedPart read{name.group, name.client,     reader.client, range.connection, isolation,
                         topic,      range.partition, range.offset,  range.end};
  range.is_out_of_range ? add_outside(read, fetch.position >= 0) : add_read(read, name, fetch);
}

void Readers::add_read(const FetchedPart& read, const Name& name, const events::Fetched& fetch) {
  constexpr std::size_t kMostConsumers = 10'000;
  constexpr std::size_t kManyConnections = 64;
  const std::int64_t offset = read.offset;
  const std::uint64_t partition = subject_key(read.topic, read.partition);
  flows_.add_read(read, [this, partition](const std::string& client) {
    return front_of(partition, ~hash_text(client)).offset;
  });
  note_front(fetch, read.end);
  const bool has_jumped = fetch.position != offset;
  if (consumers_.size() >= kMostConsumers && !consumers_.contains(name)) {
    std::erase_if(consumers_, [this](const auto& one) { return !is_connected(one.second); });
    if (consumers_.size() >= kMostConsumers / 2) consumers_.clear();
    has_lost_track_ = true;
  }
  Consumer& consumer = consumers_[name];
  if (consumer.connections.insert(read.connection).second &&
      consumer.connections.size() % kManyConnections == 0)
    std::erase_if(consumer.connections,
                  [this](std::uint64_t one) { return !cluster_.streams().exists(one); });
  if (read.end > offset) {
    if (!read.group.empty()) flows_.note_sent(read, read.group);
    for (const std::string& rival : fetch.reader->rivals) flows_.note_sent(read, rival);
    Run& run = consumer.received[{read.topic, read.partition}];
    run = {run.end == offset ? run.first : offset, read.end};
  }
  if (consumer.has_received) return;
  if (consumer.first_ns == 0) consumer.first_ns = now();
  consumer.last_ns = now();
  consumer.client = read.client;
  consumer.isolation = read.isolation;
  if (!has_jumped && read.end == offset) return;
  const broker::Partition* const log = leader_log(cluster_, read.topic, read.partition);
  if (read.end > offset && (log == nullptr || may_hold_record(*log, offset, read.end, read.isolation))) {
    consumer.has_received = true;
    consumer.starts.clear();
    members_.note_received(name.group);
    return;
  }
  if (!has_jumped || log == nullptr) return;
  Start& start = consumer.starts[{read.topic, read.partition}];
  if (fetch.commit) start.commit = fetch.commit;
  start.offset = offset;
  start.log_start = log->log_start_offset();
  const bool is_at_end = !may_hold_record(*log, offset, log->high_watermark(), Isolation::read_uncommitted);
  start.skips_records = is_at_end && may_hold_record(*log, start.log_start, offset, read.isolation);
  const auto expired = history_.expired_before.find(partition);
  start.follows_expiry = is_at_end && expired != history_.expired_before.end() && expired->second == offset &&
                         start.commit != offset;
  // What a reset has deleted belonged to an earlier test.
  const auto at_reset = ends_at_reset_.find(partition);
  start.follows_deletion = is_at_end && offset == start.log_start && start.commit.value_or(-1) == -1 &&
                           offset > (at_reset == ends_at_reset_.end() ? 0 : at_reset->second);
}

void Readers::add_outside(const FetchedPart& read, bool has_read) {
  const std::int64_t offset = read.offset;
  const std::uint64_t partition = subject_key(read.topic, read.partition);
  const broker::Partition* const log = leader_log(cluster_, read.topic, read.partition);
  if (log == nullptr) return;
  const std::int64_t unread = flows_.add_outside(read, *log);
  const std::string who = consumer_text(read.group, read.client);
  const std::string name = log->identity().name();
  // What a reset has deleted belonged to an earlier test, and a new reader at offset 0 only wants the start.
  const auto at_reset = ends_at_reset_.find(partition);
  const std::int64_t from = std::max(unread, at_reset == ends_at_reset_.end() ? 0 : at_reset->second);
  const auto expired = history_.expired_before.find(partition);
  std::string text;
  if (offset > log->log_end_offset()) {
    text = absl::StrCat(who, " asked for offset ", offset, " of ", name,
                        " and got OFFSET_OUT_OF_RANGE: the LEO was ", log->log_end_offset(), ".");
  } else if (from < log->log_start_offset() && (has_read || !read.group.empty())) {
    text = absl::StrCat(
        who, " has missed ", offsets_text(from, log->log_start_offset() - from), " of ", name,
        " and got OFFSET_OUT_OF_RANGE: the records ",
        expired != history_.expired_before.end() && expired->second > from ? "expired by retention"
                                                                           : "were deleted",
        " before it read them",
        flows_.old_timestamp_text(*log, from, expired == history_.expired_before.end() ? 0 : expired->second),
        ".");
  } else {
    return;
  }
  mishap_of(absl::StrCat("outside ", name, " ", who)).trouble = {
      Trouble::Kind::silent, std::move(text), {log->identity()}};
}

bool Readers::is_connected(const Consumer& consumer) const {
  return std::ranges::any_of(consumer.connections,
                             [this](std::uint64_t one) { return cluster_.streams().exists(one); });
}

bool Readers::is_connected(const std::string& group) const {
  const auto found = consumers_.find({group, ""});
  return found != consumers_.end() && is_connected(found->second);
}

std::set<std::pair<std::string, std::int32_t>> Readers::received_partitions(const std::string& group) const {
  const auto found = consumers_.find({group, ""});
  std::set<std::pair<std::string, std::int32_t>> places;
  if (found == consumers_.end()) return places;
  for (const auto& [place, run] : found->second.received) places.insert(place);
  return places;
}

bool Readers::has_fetched_all(const std::string& group, const broker::Partition& log) const {
  const auto is_at_end = [&](std::string_view name) {
    const Front front = front_of(subject_key(log.identity().topic, log.identity().index), hash_text(name));
    return front.offset >= log.last_stable_offset() && cluster_.streams().exists(front.connection);
  };
  return !has_former_fronts(log) && (is_at_end(group) || is_at_end(""));
}

std::string Readers::cause_of_silence(const Consumer& consumer, const broker::Partition& log,
                                      const Start& start) const {
  // A service that restarts without new input is healthy, so only one that keeps waiting is named.
  constexpr DurationNs kLongWait_ns = 4 * kSecond_ns;
  const std::string name = log.identity().name();
  const std::int64_t lso = log.last_stable_offset();
  if (consumer.isolation == Isolation::read_committed &&
      !may_hold_record(log, start.offset, lso, consumer.isolation) &&
      may_hold_record(log, start.offset, lso, Isolation::read_uncommitted))
    return absl::StrCat("it reads committed records, and all records of ", name, " from offset ",
                        start.offset, " on were aborted");
  if (start.follows_expiry)
    return absl::StrCat("the records of ", name, " before offset ", start.offset,
                        " had expired by retention when it began",
                        flows_.old_timestamp_text(log, 0, start.offset));
  if (start.follows_deletion)
    return absl::StrCat("the records of ", name, " before offset ", start.offset,
                        " had been deleted when it began");
  if (!start.skips_records) return "";
  const std::string skipped = offsets_text(start.log_start, start.offset - start.log_start);
  if (start.commit == start.offset) {
    if (consumer.last_ns - consumer.first_ns < kLongWait_ns) return "";
    return absl::StrCat("it began at the end of ", name, ", because the group had already committed offset ",
                        start.offset);
  }
  if (start.commit == -1)
    return absl::StrCat("it had no committed offset and began at the end of ", name,
                        " (latest), so it skipped ", skipped);
  // A Fetch does not say whether the application has chosen its offset or auto.offset.reset has.
  return absl::StrCat("it asked for offset ", start.offset, ", which was the end of ", name,
                      ", so it skipped ", skipped);
}

void Readers::add_to(Audience& audience) const {
  for (const auto& [name, consumer] : consumers_) {
    for (const auto& [place, run] : consumer.received) audience.read.insert(place.first);
    for (const auto& [place, start] : consumer.starts) {
      audience.read.insert(place.first);
      audience.waiting[place.first] = {consumer_text(name.group, consumer.client), consumer.first_ns};
    }
  }
}

void Readers::examine_schemas(const Name& name, const Consumer& consumer, const Patience& patience,
                              Findings& found) const {
  const std::string who = consumer_text(name.group, consumer.client);
  for (const auto& [place, run] : consumer.received) {
    const broker::Partition* const log = leader_log(cluster_, place.first, place.second);
    if (log == nullptr || run.end <= log->log_start_offset()) continue;
    const std::string cause =
        pulsar_data_for_registry(cluster_, *log, run.first, run.end, patience.held_ns == kAtTheEnd.held_ns);
    if (cause.empty()) continue;
    found.affect(
        Trouble::Kind::silent, "schema\n" + who, log->identity(),
        [&] { return absl::StrCat(who, " ", cause, "."); }, consumer.last_ns, kAdvice);
  }
}

void Readers::examine(const Patience& patience, Findings& found) {
  members_.examine(patience, found);
  if (has_lost_track_) return;
  waiting_.examine(patience, found);
  for (const auto& entry : consumers_) {
    const Name& name = entry.first;
    const Consumer& consumer = entry.second;
    examine_schemas(name, consumer, patience, found);
    if (now() - consumer.first_ns < patience.held_ns) continue;
    for (const auto& [place, start] : consumer.starts) {
      const broker::Partition* const log = leader_log(cluster_, place.first, place.second);
      const std::string cause = log == nullptr ? "" : cause_of_silence(consumer, *log, start);
      if (cause.empty()) continue;
      // A group with a committed offset is older than this consumer.
      const char* const beginner = start.commit >= 0 && !name.group.empty() ? "its consumer" : "it";
      found.affect(
          Trouble::Kind::silent, name.group + "\n" + name.client, log->identity(),
          [&] {
            return absl::StrCat(consumer_text(name.group, consumer.client), " has received nothing since ",
                                beginner, " began at ", moment(consumer.first_ns), ": ", cause, ".");
          },
          consumer.first_ns);
    }
  }
}

// The fronts stay, because the fetch session of a consumer that outlives the reset may have no news.
void Readers::forget() {
  consumers_.clear();
  members_.forget();
  waiting_.forget();
  has_lost_track_ = false;
  ends_at_reset_.clear();
  const controller::ImagePtr image = cluster_.image();
  if (image == nullptr) return;
  image->for_each_topic([this](const controller::TopicState& topic) {
    for (std::int32_t number = 0; number < topic.partition_count(); ++number) {
      const broker::Partition* const log = leader_log(cluster_, topic, number);
      if (log != nullptr && log->log_end_offset() > 0)
        ends_at_reset_[subject_key(topic.name, number)] = log->log_end_offset();
    }
  });
}

}  // namespace wt::harness::diagnosis
