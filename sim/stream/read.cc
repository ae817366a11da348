#include <algorithm>
#include <utility>

#include "sim/kernel/hash.h"
#include "sim/kernel/probe.h"
#include "sim/stream/attempt.h"
#include "sim/stream/events.h"
#include "sim/stream/rows.h"

namespace wt::stream {
namespace {

// Collects entries for one request, in order, until a limit says stop.
class Collector {
 public:
  Collector(const ReadRequest& request, ReadResult& result) : request_(request), result_(result) {}

  // False when no more entries are wanted.
  bool add(const formats::Entry& entry) {
    const bool by_offset = request_.coordinate == Coordinate::kOffset;
    const bool first = result_.entries.empty();
    if (first && (by_offset ? entry.header.next_offset() : entry.header.next_ordinal()) <= request_.from)
      return true;
    if (entry.header.base_offset >= request_.offset_limit) return false;
    const auto size_bytes = static_cast<std::int64_t>(entry.payload.size());
    if (first) {
      const std::int64_t start = by_offset ? entry.header.base_offset : entry.header.base_ordinal;
      if (request_.boundary == Boundary::kExactStart && start != request_.from) {
        result_.outcome = ReadOutcome::kNotAtStart;
        return false;
      }
      if (size_bytes > request_.max_bytes && request_.first_overflow == FirstOverflow::kStrict) {
        result_.outcome = ReadOutcome::kLimitTooSmall;
        return false;
      }
    } else if (size_bytes > request_.max_bytes - bytes_) {
      return false;
    }
    result_.outcome = ReadOutcome::kData;
    result_.entries.push_back(entry);
    bytes_ += size_bytes;
    return bytes_ < request_.max_bytes &&
           result_.entries.size() < static_cast<std::size_t>(std::max(1, request_.max_entries));
  }

 private:
  const ReadRequest& request_;
  ReadResult& result_;
  std::int64_t bytes_ = 0;
};

// Whether the position alone decides, without any data.
bool decided_by_position(const ReadRequest& request, const StreamHead& head, ReadResult& result) {
  const bool by_offset = request.coordinate == Coordinate::kOffset;
  if (request.from < (by_offset ? head.trim_offset : head.trim_ordinal)) {
    result.outcome = ReadOutcome::kTrimmed;
    return true;
  }
  const std::int64_t end = by_offset ? std::min(head.committed_end, request.offset_limit) : head.ordinal_end;
  if (request.from >= end) {
    result.outcome = ReadOutcome::kEndOfStream;
    return true;
  }
  return false;
}

ReadResult snapshot_of(const StreamHead& head) {
  ReadResult result;
  result.committed_end = head.committed_end;
  result.ordinal_end = head.ordinal_end;
  result.trim_offset = head.trim_offset;
  return result;
}

}  // namespace

bool Stream::read_cached(const ReadRequest& request, ReadResult& result) const {
  ReadResult answer = snapshot_of(head_);
  if (!decided_by_position(request, head_, answer)) {
    const std::ptrdiff_t found = request.coordinate == Coordinate::kOffset
                                     ? cache_.find_offset(request.from)
                                     : cache_.find_ordinal(request.from);
    if (found < 0) return false;
    Collector collector(request, answer);
    for (auto i = static_cast<std::size_t>(found); i < cache_.size(); ++i) {
      if (!collector.add(cache_.at(i))) break;
    }
  }
  result = std::move(answer);
  return true;
}

Task<StatusOr<ReadResult>> Stream::read(const ReadRequest& request) {
  const std::shared_ptr<Stream> keep_alive = shared_from_this();
  ReadResult cached;
  if (read_cached(request, cached)) co_return cached;
  for (;;) {
    const CompactedRef compacted = head_.compacted;
    const std::int64_t trim_offset = head_.trim_offset;
    StatusOr<ReadResult> stored = co_await read_stored(request);
    if (stored.ok() || stored.status().code() != StatusCode::kDataLoss) co_return stored;
    // What is missing may have been trimmed or compacted, and freed meanwhile, perhaps by a new owner.
    Status fresh = co_await refresh();
    ReadResult trimmed = snapshot_of(head_);
    const bool gone =
        decided_by_position(request, head_, trimmed) && trimmed.outcome == ReadOutcome::kTrimmed;
    WT_PROBE(fresh.ok() && gone, "stream.read.overtaken_by_trim");
    if (fresh.ok() && gone) co_return trimmed;
    // Without the current head, nobody can tell damage from a trim.
    if (fresh.code() == StatusCode::kUnavailable || fresh.code() == StatusCode::kDeadlineExceeded)
      co_return fresh;
    // The search for an ordinal also reads commits before it, which a trim may have freed.
    if (fresh.ok() && (compacted != head_.compacted || trim_offset != head_.trim_offset)) continue;
    process().trace("log.damaged"_label, hash_text(context_.topic), context_.key.partition,
                    hash_text(message_of(stored.status())));
    observe(process(),
            events::LogDamage{context_.topic, context_.key.partition, message_of(stored.status())});
    co_return stored;
  }
}

Task<StatusOr<ReadResult>> Stream::read_stored(const ReadRequest& request) {
  const StreamHead snapshot = head_;
  ReadResult result = snapshot_of(snapshot);
  Collector collector(request, result);
  bool more = true;
  // The rows also have what a newer session has appended behind the end that this one knows.
  const EntrySink take = [&](const formats::Entry& entry) {
    return more = collector.add(entry) && entry.header.next_offset() < snapshot.committed_end;
  };
  const bool by_offset = request.coordinate == Coordinate::kOffset;
  std::int64_t position = request.from;
  if (request.from < (by_offset ? snapshot.compacted.end : snapshot.compacted.ordinal_end)) {
    Status read = co_await read_compacted(request.from, request.coordinate, take);
    if (!read.ok()) co_return read;
    position = snapshot.compacted.end;
  } else if (!by_offset) {
    position = has_rows() ? context_.rows->start_of_ordinal(keys_.stream(), request.from) : -1;
    if (position < 0) {
      StatusOr<CommitRecord> commit = co_await commit_of_ordinal(request.from);
      if (!commit.ok()) co_return commit.status();
      position = commit->start;
    }
    position = std::max(position, snapshot.compacted.end);
  }
  while (more && position < snapshot.committed_end) {
    if (has_rows() && context_.rows->visit(keys_.stream(), position, take)) continue;
    StatusOr<std::vector<CommitRecord>> commits =
        co_await load_index(position, snapshot.committed_end, request.max_entries);
    if (!commits.ok()) co_return commits.status();
    for (std::size_t i = 0; more && i < commits->size(); ++i) {
      StatusOr<std::vector<formats::Entry>> entries = co_await load_entries((*commits)[i]);
      if (!entries.ok()) co_return entries.status();
      for (const formats::Entry& entry : *entries) {
        // An append can begin with entries that were compacted.
        if (more && entry.header.next_offset() > position) take(entry);
      }
      position = (*commits)[i].end;
    }
  }
  co_return result;
}

Task<Status> Stream::scan(std::int64_t from_offset, const EntryVisitor& visit) {
  const std::shared_ptr<Stream> keep_alive = shared_from_this();
  const std::int64_t end = head_.committed_end;
  std::int64_t position = std::max(from_offset, head_.trim_offset);
  if (position < head_.compacted.end) {
    const std::int64_t compacted_end = head_.compacted.end;
    Status visited;
    const EntrySink show = [&](const formats::Entry& entry) {
      visited = visit(entry);
      return visited.ok();
    };
    Status read = co_await read_compacted(position, Coordinate::kOffset, show);
    if (!read.ok()) co_return read;
    if (!visited.ok()) co_return visited;
    position = compacted_end;
  }
  // What is read here anyway fills an empty cache.
  TailCache seen(context_.limits.tail_cache_bytes, context_.limits.tail_cache_entries);
  while (position < end) {
    const std::ptrdiff_t cached = cache_.find_offset(position);
    if (cached >= 0) {
      const formats::Entry entry = cache_.at(static_cast<std::size_t>(cached));
      Status visited = visit(entry);
      if (!visited.ok()) co_return visited;
      position = entry.header.next_offset();
      continue;
    }
    if (has_rows()) {
      Status visited;
      const auto show = [&](const formats::Entry& entry) {
        visited = visit(entry);
        seen.push(entry);
        return visited.ok() && entry.header.next_offset() < end;
      };
      const bool any = context_.rows->visit(keys_.stream(), position, show);
      if (!visited.ok()) co_return visited;
      if (any) continue;
    }
    StatusOr<std::vector<CommitRecord>> commits =
        co_await load_index(position, end, context_.limits.index_page);
    if (!commits.ok()) co_return commits.status();
    for (std::size_t i = 0; i < commits->size(); ++i) {
      StatusOr<std::vector<formats::Entry>> entries = co_await load_entries((*commits)[i]);
      if (!entries.ok()) co_return entries.status();
      for (const formats::Entry& entry : *entries) {
        if (entry.header.next_offset() <= position) continue;
        Status visited = visit(entry);
        if (!visited.ok()) co_return visited;
        seen.push(entry);
        position = entry.header.next_offset();
      }
    }
  }
  if (cache_.size() == 0 && seen.next_offset() == head_.committed_end) cache_ = std::move(seen);
  co_return ok_status();
}

}  // namespace wt::stream
