#include "harness/core/timeline/retries.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "harness/core/timeline/log_facts.h"
#include "harness/core/timeline/mismatches.h"
#include "harness/core/timeline/text.h"
#include "sim/formats/records/pulsar_entry.h"
#include "sim/formats/records/record.h"
#include "sim/formats/records/retry_key.h"
#include "sim/kernel/refusals.h"

namespace wt::harness {
namespace {

using Bytes = std::optional<std::span<const std::uint8_t>>;

constexpr std::size_t kMostUnacknowledged = 64;
constexpr std::int64_t kFarthestTwin = 10'000;
constexpr const char* kKafkaRetry =
    ": it retried a batch that was stored but not acknowledged, and enable.idempotence is off.";
constexpr const char* kPulsarRetry =
    ": it sent the message again after it got no receipt, and deduplication is off.";

bool same_bytes(const Bytes& one, const Bytes& other) {
  return one && other ? std::ranges::equal(*one, *other) : one.has_value() == other.has_value();
}

// Whether two batches begin with the same records. A client may add later records to a batch that it retries.
bool begin_alike(const formats::Entry& one, const formats::Entry& other) {
  constexpr std::size_t kMostContent_bytes = std::size_t{16} << 20U;
  if (other.header.kind != formats::PayloadKind::kKafkaBatch || other.header.producer_id >= 0 ||
      other.header.append_time_ms == one.header.append_time_ms)
    return false;
  const auto header = formats::parse_batch_header(one.payload.bytes());
  const auto other_header = formats::parse_batch_header(other.payload.bytes());
  if (!header.ok() || !other_header.ok() || header->base_timestamp != other_header->base_timestamp)
    return false;
  const auto content = formats::BatchRecords::open(one.payload, *header, kMostContent_bytes);
  const auto other_content = formats::BatchRecords::open(other.payload, *other_header, kMostContent_bytes);
  if (!content.ok() || !other_content.ok()) return false;
  formats::RecordReader records(*header, content->bytes());
  formats::RecordReader other_records(*other_header, other_content->bytes());
  for (formats::RecordView a, b; records.next(a) && other_records.next(b);) {
    if (!same_bytes(a.key, b.key) || !same_bytes(a.value, b.value) ||
        !same_bytes(a.header_bytes, b.header_bytes))
      return false;
  }
  return true;
}

}  // namespace

bool Retries::on_record(const TraceRecord& record, const TracedTexts& texts) {
  switch (record.label->hash) {
    case ("kafka.produce.writer"_label).hash():
    case ("partition.attempt.writer"_label).hash():
    case ("pulsar.publish.writer"_label).hash():
      writer_ = {texts.behind(record.a), texts.behind(record.b), record.c};
      return true;
    case ("partition.attempt"_label).hash():
      if (attempts_.size() == kMostUnacknowledged) attempts_.pop_front();
      attempts_.push_back({writer_, static_cast<std::int64_t>(record.a), static_cast<std::int32_t>(record.b),
                           record.c, record.time_ns});
      return true;
    case ("partition.attempt.closed"_label).hash():
      std::erase_if(attempts_, [&record](const Attempt& one) {
        return std::cmp_equal(one.offset, record.b) && std::cmp_equal(one.leader_epoch, record.c) &&
               subject_key(one.writer.place, low_of(one.writer.detail)) == record.a;
      });
      return true;
    case ("load.restored"_label).hash():
      add_restored_tail(texts.behind(record.a), static_cast<std::int32_t>(record.b));
      return true;
    case ("kafka.produce.stored"_label).hash():
      add_kafka_write(record);
      return true;
    case ("kafka.produce.acknowledged"_label).hash():
      std::erase_if(unacknowledged_, [&record](const Unacknowledged& one) {
        return std::cmp_equal(one.entry.header.base_offset, record.b) &&
               subject_key(one.writer.place, low_of(one.writer.detail)) == record.a;
      });
      return true;
    case ("pulsar.publish.stored"_label).hash():
      add_pulsar_write(record);
      return true;
    case ("pulsar.publish.dropped"_label).hash():
      add_pulsar_drop(record);
      return true;
    default:
      return false;
  }
}

void Retries::add_kafka_write(const TraceRecord& record) {
  const auto offset = static_cast<std::int64_t>(record.a);
  const std::int32_t partition = low_of(writer_.detail);
  if (record.c != 0) {
    OneWay& range = remembered(one_way_, subject_key(writer_.place, partition));
    range = {writer_.client, range.end == offset ? range.begin : offset,
             offset + static_cast<std::int64_t>(record.b)};
    return;
  }
  const broker::Partition* const log = leader_log(cluster_, writer_.place, partition);
  if (log == nullptr || log->identity().broker != high_of(writer_.detail)) return;
  std::optional<formats::Entry> entry = cached_entry(*log, offset, false);
  if (!entry || entry->header.producer_id >= 0) return;
  if (unacknowledged_.size() == kMostUnacknowledged) unacknowledged_.pop_front();
  unacknowledged_.push_back({writer_, *std::move(entry), record.time_ns});
}

// The checksum covers the producer's name, the sequence id and the time of publishing.
void Retries::add_pulsar_write(const TraceRecord& record) {
  std::optional<std::uint64_t>& first =
      remembered(messages_, {fold64(hash_text(writer_.place), hash_text(writer_.client)), writer_.detail,
                             fold64(record.b, record.c)});
  if (!first) {
    first = record.a;
    return;
  }
  TroubleHistory::Incident& incident =
      remembered(history_.incidents, "resent " + writer_.place + " " + writer_.client);
  incident.time_ns = record.time_ns;
  incident.trouble = {
      Trouble::Kind::duplicate,
      absl::StrCat("The Pulsar producer ", writer_.client, " has stored a duplicate in ", writer_.place,
                   ", as the entries ", *first, " and ", record.a, kPulsarRetry),
      {writer_.place}};
}

void Retries::add_pulsar_drop(const TraceRecord& record) {
  events_
      .add(TimelineEvent::Kind::topic, writer_.client,
           absl::StrCat("sends sequence id ", writer_.detail, " to ", writer_.place,
                        ", which drops it as a duplicate"))
      .rare = true;
  // After a reconnection that is the purpose of deduplication.
  if (record.b != 0) return;
  TroubleHistory::Incident& incident =
      remembered(history_.incidents, "dropped " + writer_.place + " " + writer_.client);
  incident.time_ns = record.time_ns;
  incident.trouble = {
      Trouble::Kind::duplicate,
      absl::StrCat(writer_.place, " has dropped ", counted(++incident.records, "send"),
                   " of the Pulsar producer ", writer_.client, " as a duplicate: the sequence id was ",
                   writer_.detail, ", and that name has already stored ", static_cast<std::int64_t>(record.a),
                   "."),
      {writer_.place}};
}

void Retries::search_twin(Unacknowledged& write) {
  constexpr int kMostEarlier = 32;
  const formats::EntryHeader& own = write.entry.header;
  const broker::Partition* const log = leader_log(cluster_, write.writer.place, low_of(write.writer.detail));
  // A replicated log may have lost the first copy.
  if (log == nullptr || log->epochs().epoch_at(own.base_offset) != own.leader_epoch) return;
  const auto look_at = [&](std::int64_t offset) {
    std::optional<formats::Entry> other = cached_entry(*log, offset, false);
    if (other && begin_alike(write.entry, *other)) write.twin = other->header.base_offset;
    return other;
  };
  // An attempt that was delayed is stored after its retry.
  std::int64_t before = write.searched_end == 0 ? own.base_offset : 0;
  for (int count = 0; count < kMostEarlier && before > log->log_start_offset() && !write.twin; ++count) {
    const auto other = look_at(before - 1);
    before = other ? std::min(before - 1, other->header.base_offset) : 0;
  }
  write.searched_end = std::max(write.searched_end, own.next_offset());
  while (!write.twin &&
         write.searched_end < std::min(log->high_watermark(), own.next_offset() + kFarthestTwin)) {
    const auto other = look_at(write.searched_end);
    write.searched_end = other ? other->header.next_offset() : write.searched_end + 1;
  }
}

// The log has the attempt if its offset belongs to its leader's epoch. The key covers the client's
// timestamps.
void Retries::search_twin(Attempt& attempt) {
  const broker::Partition* const log =
      leader_log(cluster_, attempt.writer.place, low_of(attempt.writer.detail));
  if (log == nullptr || log->epochs().epoch_at(attempt.offset) != attempt.leader_epoch) return;
  std::int64_t& next = attempt.searched_end;
  next = std::max(next, attempt.offset);
  while (!attempt.twin && next < std::min(log->high_watermark(), attempt.offset + kFarthestTwin)) {
    std::optional<formats::Entry> other = cached_entry(*log, next, false);
    next = other ? other->header.next_offset() : next + 1;
    if (other && other->header.base_offset > attempt.offset &&
        formats::retry_key(*other) == attempt.retry_key)
      attempt.twin = std::move(other);
  }
}

void Retries::add_restored_tail(const std::string& topic, std::int32_t partition) {
  const broker::Partition* const log = leader_log(cluster_, topic, partition);
  if (log == nullptr) return;
  RestoredTail tail;
  std::int64_t before = tail.searched_end = tail.end = log->log_end_offset();
  for (std::size_t count = 0; count < kMostUnacknowledged && before > log->log_start_offset(); ++count) {
    const std::optional<formats::Entry> entry = cached_entry(*log, before - 1, false);
    if (!entry) break;
    before = std::min(before - 1, entry->header.base_offset);
    if (formats::may_be_doubled(entry->header)) tail.offsets.emplace(formats::retry_key(*entry), before);
  }
  if (!tail.offsets.empty()) remembered(restored_, {topic, partition}) = std::move(tail);
}

// It is advice, because an application may have set the same timestamp itself.
void Retries::search_twin(const broker::Partition& log, RestoredTail& tail) {
  while (!tail.duplicate && tail.searched_end < std::min(log.high_watermark(), tail.end + kFarthestTwin)) {
    const std::optional<formats::Entry> entry = cached_entry(log, tail.searched_end, false);
    tail.searched_end = entry ? entry->header.next_offset() : tail.searched_end + 1;
    if (!entry || !formats::may_be_doubled(entry->header)) continue;
    const auto first = tail.offsets.find(formats::retry_key(*entry));
    if (first == tail.offsets.end()) continue;
    const bool is_pulsar = entry->header.kind == formats::PayloadKind::kPulsarEntry;
    tail.duplicate = Trouble{
        .kind = Trouble::Kind::duplicate,
        .text = absl::StrCat(
            log.identity().name(), " has a duplicate at the offsets ", first->second, " and ",
            entry->header.base_offset,
            ": a record was sent again after the restart with the same timestamp, as in a retry without ",
            is_pulsar ? "deduplication." : "enable.idempotence."),
        .partitions = {log.identity().name()},
        .time_ns = from_ms(entry->header.append_time_ms),
        .error = kAdvice};
  }
}

void Retries::examine(Findings& found) {
  for (auto& [place, tail] : restored_) {
    if (const broker::Partition* const log = leader_log(cluster_, place.first, place.second))
      search_twin(*log, tail);
    if (tail.duplicate) found.add(*tail.duplicate);
  }
  std::set<std::pair<std::string, std::string>> named;
  const auto name = [&](const Writer& writer, bool is_pulsar, std::int64_t own, std::int64_t twin,
                        TimeNs time_ns) {
    const std::string partition = absl::StrCat(writer.place, "-", low_of(writer.detail));
    if (!named.emplace(writer.client, partition).second ||
        history_.incidents.contains("resent " + partition + " " + writer.client))
      return;
    const auto sentence = [&] {
      return absl::StrCat(is_pulsar ? "The Pulsar producer " + writer.client : client_text(writer.client),
                          " has stored a duplicate in ", partition, ", at the offsets ", std::min(own, twin),
                          " and ", std::max(own, twin), is_pulsar ? kPulsarRetry : kKafkaRetry);
    };
    found.affect(Trouble::Kind::duplicate, writer.client, partition, sentence, time_ns);
  };
  for (Unacknowledged& write : unacknowledged_) {
    if (!write.twin) search_twin(write);
    if (write.twin) name(write.writer, false, write.entry.header.base_offset, *write.twin, write.time_ns);
  }
  for (Attempt& attempt : attempts_) {
    search_twin(attempt);
    if (!attempt.twin) continue;
    const bool is_pulsar = attempt.twin->header.kind == formats::PayloadKind::kPulsarEntry;
    if (is_pulsar) {
      const auto message = formats::read_pulsar_payload(attempt.twin->payload);
      if (message.ok()) attempt.writer.client = message->metadata.producer_name;
    }
    name(attempt.writer, is_pulsar, attempt.offset, attempt.twin->header.base_offset, attempt.time_ns);
  }
}

std::string Retries::writer_without_acks(const broker::replicated::Loss& loss) const {
  const auto found = one_way_.find(subject_key(loss.topic, loss.partition));
  if (found == one_way_.end() || found->second.end <= loss.begin || found->second.begin >= loss.end)
    return "";
  return client_text(found->second.client);
}

void Retries::forget() {
  unacknowledged_.clear();
  attempts_.clear();
  restored_.clear();
  one_way_.clear();
  messages_.clear();
}

}  // namespace wt::harness
