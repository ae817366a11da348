#include "sim/pulsar/topics/positions.h"

#include "sim/broker/isolation.h"
#include "sim/formats/records/pulsar_entry.h"
#include "sim/kernel/kernel.h"
#include "sim/pulsar/subscriptions/views.h"

namespace wt::pulsar {
namespace {

constexpr DurationNs kPositionRetry_ns = 50 * kMillisecond_ns;

// Times and sizes are those of the whole log, whether a transaction is open or not.
enum class Among : std::uint8_t { shown, all };

// The entry that covers the ordinal; nothing when there is none, or this broker has lost the topic. A storage
// that does not answer is waited for: it says nothing of what is there.
Task<std::optional<formats::Entry>> read_one(Process& process, std::shared_ptr<broker::Partition> partition,
                                             std::int64_t ordinal, Among among) {
  for (;;) {
    broker::LogReadLimits limits;
    limits.by_ordinal = true;
    limits.upper_offset = among == Among::shown ? shown_before(*partition) : partition->high_watermark();
    limits.max_bytes = 1;
    limits.first_may_overflow = true;
    StatusOr<broker::LogRead> read = co_await partition->read(ordinal, limits);
    if (partition->role() != broker::Role::leader) co_return std::nullopt;
    if (read.ok() && !read->entries.empty()) co_return std::move(read->entries.front());
    const StatusCode code = read.status().code();
    if (code != StatusCode::kUnavailable && code != StatusCode::kDeadlineExceeded) co_return std::nullopt;
    co_await process.back_off(kPositionRetry_ns);
  }
}

std::uint64_t publish_time_of(const formats::Entry& entry) {
  if (entry.header.kind == formats::PayloadKind::kPulsarEntry) {
    const auto stored = formats::read_pulsar_payload(entry.payload);
    if (stored.ok()) return stored->metadata.publish_time;
  }
  return static_cast<std::uint64_t>(entry.header.append_time_ms);
}

std::uint64_t aging_time_of(const formats::Entry& entry, std::int64_t epoch_ms) {
  const auto appended_ms = static_cast<std::uint64_t>(entry.header.append_time_ms);
  const std::uint64_t since_ms = std::min(static_cast<std::uint64_t>(epoch_ms), appended_ms);
  // A file keeps its messages at any age.
  if (entry.header.control || entry.header.is_loaded) return appended_ms;
  return appended_ms - (since_ms - std::min(publish_time_of(entry), since_ms));
}

enum class TimeOf : std::uint8_t { publishing, aging };

Task<std::int64_t> first_at(Process& process, std::shared_ptr<broker::Partition> partition,
                            std::uint64_t time_ms, TimeOf kind) {
  const std::int64_t epoch_ms = to_ms(process.kernel().epoch());
  const auto time_of = [epoch_ms, kind](const formats::Entry& entry) {
    return kind == TimeOf::aging ? aging_time_of(entry, epoch_ms) : publish_time_of(entry);
  };
  std::int64_t first = partition->ordinals().start;
  std::int64_t end = partition->ordinals().end;
  while (first < end) {
    const std::int64_t middle = first + (end - first) / 2;
    const std::optional<formats::Entry> entry = co_await read_one(process, partition, middle, Among::all);
    if (!entry || time_of(*entry) >= time_ms) {
      end = entry ? std::min(middle, entry->header.base_ordinal) : middle;
    } else {
      first = entry->header.next_ordinal();
    }
  }
  co_return first;
}

}  // namespace

// Behind the last message there may be many entries without one, and stretches that compaction has emptied,
// in which only the next entry can be found. So stretches are read forwards, each twice as long as the one
// behind it.
Task<std::optional<formats::PulsarPlace>> last_message(Process& process,
                                                       std::shared_ptr<broker::Partition> partition,
                                                       std::shared_ptr<HiddenRange> hidden) {
  const HiddenRange known = *hidden;
  std::optional<formats::PulsarPlace> last;
  HiddenRange found;  // It grows towards the start, and begins anew where an entry could not be read.
  std::int64_t end = partition->ordinals().end;
  for (std::int64_t length = 1; !last && end > partition->ordinals().start; length *= 2) {
    const std::int64_t begin = std::max(partition->ordinals().start, end - length);
    HiddenRange tail{begin, begin};
    while (tail.end < end) {
      if (known.begin <= tail.end && tail.end < known.end) {
        tail.end = known.end;
        continue;
      }
      const std::optional<formats::Entry> entry =
          co_await read_one(process, partition, tail.end, Among::shown);
      if (!entry) break;
      tail.end = entry->header.next_ordinal();
      const auto place = formats::last_place(*entry);
      if (!place || is_aborted(*partition, entry->header)) continue;
      last = place;
      tail.begin = tail.end;
    }
    found = {tail.begin, tail.end >= found.begin ? std::max(tail.end, found.end) : tail.end};
    if (!last && known.begin < begin && begin <= known.end) found.begin = known.begin;
    end = std::min(begin, found.begin);
  }
  if (found.begin < found.end) *hidden = found;
  co_return last;
}

Task<std::int64_t> first_published(Process& process, std::shared_ptr<broker::Partition> partition,
                                   std::uint64_t publish_time_ms) {
  return first_at(process, std::move(partition), publish_time_ms, TimeOf::publishing);
}

Task<std::int64_t> first_younger(Process& process, std::shared_ptr<broker::Partition> partition,
                                 std::uint64_t time_ms) {
  return first_at(process, std::move(partition), time_ms, TimeOf::aging);
}

Task<std::optional<EntryTimes>> times_at(Process& process, std::shared_ptr<broker::Partition> partition,
                                         std::int64_t ordinal) {
  if (ordinal >= partition->ordinals().end) co_return std::nullopt;
  const std::optional<formats::Entry> entry = co_await read_one(process, partition, ordinal, Among::all);
  if (!entry) co_return std::nullopt;
  co_return EntryTimes{static_cast<std::int64_t>(publish_time_of(*entry)), entry->header.append_time_ms};
}

Task<std::int64_t> bytes_behind(Process& process, std::shared_ptr<broker::Partition> partition,
                                std::int64_t ordinal) {
  if (ordinal >= partition->ordinals().end) co_return 0;
  const std::optional<formats::Entry> entry = co_await read_one(process, partition, ordinal, Among::all);
  if (!entry) co_return 0;
  const formats::EntryHeader& header = entry->header;
  const std::int64_t passed = std::max<std::int64_t>(ordinal - header.base_ordinal, 0);
  const std::int64_t passed_bytes =
      static_cast<std::int64_t>(entry->payload.size()) * passed / std::max(header.pulsar_ordinal_count, 1);
  co_return partition->readable_bytes(header.base_offset, partition->log_end_offset()) - passed_bytes;
}

Task<std::int64_t> first_within(Process& process, std::shared_ptr<broker::Partition> partition,
                                std::int64_t size_bytes) {
  std::int64_t first = partition->ordinals().start;
  std::int64_t end = partition->ordinals().end;
  while (first < end) {
    const std::int64_t middle = first + (end - first) / 2;
    const std::int64_t behind_bytes = co_await bytes_behind(process, partition, middle);
    if (behind_bytes <= size_bytes) {
      end = middle;
    } else {
      first = middle + 1;
    }
  }
  co_return first;
}

}  // namespace wt::pulsar
