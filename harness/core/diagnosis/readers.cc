#include "harness/core/diagnosis/readers.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "harness/core/text/text.h"
#include "sim/kernel/refusals.h"

namespace wt::harness::diagnosis {
namespace {

constexpr std::size_t kMostReaders = 100'000;

}  // namespace

void Readers::on_group_change(const events::GroupChange& change) {
  waiting_.follow(change);
  members_.follow(change);
}

void Readers::on_assignment(const events::Assignment& assignment) {
  const std::string group(assignment.group);
  const std::uint64_t member = hash_text(assignment.member);
  const std::optional<Membership> membership = Membership::of(cluster_, group);
  members_.assign({group, member}, std::string(assignment.client), assignment.connection,
                  assignment.partitions, membership);
  if (membership) waiting_.assign(group, *membership, member);
}

std::int64_t Readers::furthest(std::uint64_t partition, absl::FunctionRef<bool(const Reader&)> counts) const {
  std::int64_t offset = -1;
  for (auto at = readers_.lower_bound({partition, 0}); at != readers_.end() && at->first.first == partition;
       ++at) {
    if (counts(at->second)) offset = std::max(offset, at->second.next);
  }
  return offset;
}

// A reader whose group is unknown may be one of this group.
std::int64_t Readers::fetched_offset(const std::string& group, const broker::Partition& log) const {
  return furthest(subject_key(log.identity().topic, log.identity().index),
                  [&group](const Reader& one) { return one.name.group == group || one.name.group.empty(); });
}

void Readers::on_offset_lookup(const events::OffsetLookup& lookup) {
  lookups_.add(lookup, cluster_.kernel().now());
  flows_.add_lookup(std::string(lookup.group), std::string(lookup.client),
                    subject_key(lookup.topic, lookup.partition), lookup.offset);
}

// A consumer goes on over another connection when the leader has moved.
Readers::Name Readers::predecessor(std::uint64_t partition, const std::string& client, std::int64_t offset) {
  constexpr int kMostClosed = 8;
  Name name{"", client};
  bool is_found = false;
  int closed = 0;
  for (auto at = readers_.lower_bound({partition + 1, 0}); at != readers_.begin();) {
    if ((--at)->first.first != partition) break;
    if (!is_found && at->second.client == client && at->second.next == offset) {
      name = at->second.name;
      is_found = true;
    }
    if (!cluster_.streams().exists(at->first.second) && ++closed > kMostClosed) at = readers_.erase(at);
  }
  return name;
}

Readers::Reader* Readers::reader_of(const events::FetchedRange& range, const std::string& client,
                                    std::optional<std::int64_t>& commit) {
  const std::uint64_t partition = subject_key(range.topic, range.partition);
  const std::int64_t offset = range.offset;
  const std::pair key(partition, range.connection);
  auto known = readers_.find(key);
  if (known != readers_.end() && known->second.next == offset) {
    lookups_.drop(range, known->second.name.group);
    return &known->second;
  }
  if (known == readers_.end() && readers_.size() >= kMostReaders) {
    if (!has_lost_track_)
      std::erase_if(readers_,
                    [this](const auto& one) { return !cluster_.streams().exists(one.first.second); });
    has_lost_track_ = has_lost_track_ || readers_.size() > kMostReaders / 2;
    if (has_lost_track_) return nullptr;
  }
  if (known != readers_.end() && !known->second.name.group.empty()) return &known->second;
  const auto lookup = lookups_.take(range, cluster_.kernel().now());
  if (!lookup && known != readers_.end()) return &known->second;
  Name name;
  if (lookup) {
    commit = lookup->commit;
    // Consumers that cannot be told apart by their group are told apart by their connection.
    name = {lookup->group, lookup->group.empty() ? absl::StrCat(client, " ", range.connection) : ""};
    if (const auto earlier = consumers_.find(name);
        earlier != consumers_.end() && !is_connected(earlier->second))
      consumers_.erase(earlier);
  } else {
    name = predecessor(partition, client, offset);
  }
  return &(readers_[key] = {std::move(name), client});
}

void Readers::on_fetched_range(const events::FetchedRange& range) {
  if (!range.is_in_response) return;
  const std::string client(range.client);
  const std::string topic(range.topic);
  std::optional<std::int64_t> commit;
  Reader* const reader = reader_of(range, client, commit);
  if (reader == nullptr) return;
  const Isolation isolation =
      range.is_read_committed ? Isolation::read_committed : Isolation::read_uncommitted;
  const FetchedPart read{reader->name.group, reader->name.client, client,
                         range.connection,   isolation,           topic,
                         range.partition,    range.offset,        range.end};
  range.is_out_of_range ? add_outside(read, *reader) : add_read(read, *reader, commit);
}

void Readers::add_read(const FetchedPart& read, Reader& reader, std::optional<std::int64_t> commit) {
  constexpr std::size_t kMostConsumers = 10'000;
  constexpr std::size_t kManyConnections = 64;
  const std::int64_t offset = read.offset;
  const std::uint64_t partition = subject_key(read.topic, read.partition);
  flows_.add_read(read, [this, partition](const std::string& client) {
    return furthest(partition,
                    [&client](const Reader& one) { return one.name.group.empty() && one.client == client; });
  });
  const bool has_jumped = reader.next != offset;
  if (has_jumped || reader.first < 0) reader.first = offset;
  reader.next = read.end;
  if (consumers_.size() >= kMostConsumers && !consumers_.contains(reader.name)) {
    std::erase_if(consumers_, [this](const auto& one) { return !is_connected(one.second); });
    if (consumers_.size() >= kMostConsumers / 2) consumers_.clear();
    has_lost_track_ = true;
  }
  Consumer& consumer = consumers_[reader.name];
  if (consumer.connections.insert(read.connection).second &&
      consumer.connections.size() % kManyConnections == 0)
    std::erase_if(consumer.connections,
                  [this](std::uint64_t one) { return !cluster_.streams().exists(one); });
  if (reader.next > offset) consumer.received_partitions.emplace(read.topic, read.partition);
  if (consumer.has_received) return;
  if (consumer.first_ns == 0) consumer.first_ns = cluster_.kernel().now();
  consumer.last_ns = cluster_.kernel().now();
  consumer.client = read.client;
  consumer.isolation = read.isolation;
  if (!has_jumped && reader.next == offset) return;
  const broker::Partition* const log = leader_log(cluster_, read.topic, read.partition);
  if (reader.next > offset &&
      (log == nullptr || may_hold_record(*log, offset, reader.next, read.isolation))) {
    consumer.has_received = true;
    consumer.starts.clear();
    members_.note_received(reader.name.group);
    return;
  }
  if (!has_jumped || log == nullptr) return;
  Start& start = consumer.starts[{read.topic, read.partition}];
  if (commit) start.commit = commit;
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

void Readers::add_outside(const FetchedPart& read, const Reader& reader) {
  const std::int64_t offset = read.offset;
  const std::uint64_t partition = subject_key(read.topic, read.partition);
  const broker::Partition* const log = leader_log(cluster_, read.topic, read.partition);
  if (log == nullptr) return;
  const std::int64_t unread = flows_.add_outside(read, *log);
  const std::string who = consumer_text(reader.name.group, read.client);
  const std::string name = log->identity().name();
  // What a reset has deleted belonged to an earlier test, and a new reader at offset 0 only wants the start.
  const auto at_reset = ends_at_reset_.find(partition);
  const std::int64_t from = std::max(unread, at_reset == ends_at_reset_.end() ? 0 : at_reset->second);
  const auto expired = history_.expired_before.find(partition);
  std::string text;
  if (offset > log->log_end_offset()) {
    text = absl::StrCat(who, " asked for offset ", offset, " of ", name,
                        " and got OFFSET_OUT_OF_RANGE: the LEO was ", log->log_end_offset(), ".");
  } else if (from < log->log_start_offset() && (reader.next >= 0 || !reader.name.group.empty())) {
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
  TroubleHistory::Mishap& mishap = remembered(history_.mishaps, absl::StrCat("outside ", name, " ", who));
  mishap = {cluster_.kernel().now(), {Trouble::Kind::silent, std::move(text), {name}}};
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
  if (found == consumers_.end()) return {};
  return found->second.received_partitions;
}

bool Readers::has_fetched_all(const std::string& group, const broker::Partition& log) const {
  const std::uint64_t partition = subject_key(log.identity().topic, log.identity().index);
  return std::any_of(
      readers_.lower_bound({partition, 0}), readers_.lower_bound({partition + 1, 0}), [&](const auto& one) {
        const Reader& reader = one.second;
        return (reader.name.group == group || reader.name.group.empty()) &&
               reader.next >= log.last_stable_offset() && cluster_.streams().exists(one.first.second);
      });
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
    for (const auto& place : consumer.received_partitions) audience.read.insert(place.first);
    for (const auto& [place, start] : consumer.starts) {
      audience.read.insert(place.first);
      audience.waiting[place.first] = {consumer_text(name.group, consumer.client), consumer.first_ns};
    }
  }
}

void Readers::examine_schemas(const Name& name, const Consumer& consumer, const Patience& patience,
                              Findings& found) const {
  const std::string who = consumer_text(name.group, consumer.client);
  for (const auto& [topic, number] : consumer.received_partitions) {
    const broker::Partition* const log = leader_log(cluster_, topic, number);
    for (const std::uint64_t connection : consumer.connections) {
      const auto reader = readers_.find({subject_key(topic, number), connection});
      if (log == nullptr || reader == readers_.end() || reader->second.next <= log->log_start_offset())
        continue;
      const std::string cause = pulsar_data_for_registry(
          cluster_, *log, reader->second.first, reader->second.next, patience.held_ns == kAtTheEnd.held_ns);
      if (cause.empty()) continue;
      found.affect(
          Trouble::Kind::silent, "schema\n" + who, log->identity().name(),
          [&] { return absl::StrCat(who, " ", cause, "."); }, consumer.last_ns, kAdvice);
      break;
    }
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
    if (cluster_.kernel().now() - consumer.first_ns < patience.held_ns) continue;
    for (const auto& [place, start] : consumer.starts) {
      const broker::Partition* const log = leader_log(cluster_, place.first, place.second);
      const std::string cause = log == nullptr ? "" : cause_of_silence(consumer, *log, start);
      if (cause.empty()) continue;
      // A group with a committed offset is older than this consumer.
      const char* const beginner = start.commit >= 0 && !name.group.empty() ? "its consumer" : "it";
      found.affect(
          Trouble::Kind::silent, name.group + "\n" + name.client, log->identity().name(),
          [&] {
            return absl::StrCat(consumer_text(name.group, consumer.client), " has received nothing since ",
                                beginner, " began at ",
                                moment_text(consumer.first_ns, cluster_.kernel().epoch()), ": ", cause, ".");
          },
          consumer.first_ns);
    }
  }
}

// The readers stay, because a consumer that outlives the reset does not ask for its offsets again.
void Readers::forget() {
  lookups_.clear();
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
