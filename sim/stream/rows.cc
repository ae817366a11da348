#include "sim/stream/rows.h"

#include <algorithm>
#include <charconv>
#include <utility>
#include <vector>

#include "sim/stream/records.h"
#include "sim/stream/wal_object.h"

namespace wt::stream {
namespace {

constexpr std::size_t kStreamIdDigits = 8;

// The stream that a key behind `family` belongs to; 0 when the key does not say.
StreamId stream_of(std::string_view family, std::string_view key) {
  StreamId id = 0;
  if (!key.starts_with(family) || key.size() < family.size() + kStreamIdDigits) return id;
  const char* digits = key.data() + family.size();
  std::from_chars(digits, digits + kStreamIdDigits, id, 16);
  return id;
}

}  // namespace

CommitRows::CommitRows(std::string_view cluster_id, const FaultRules& rules, const Links& links,
                       metadata::MetadataStore& metadata, objects::ObjectStore& objects)
    : cluster_(std::string(cluster_id) + "/"),
      rules_(rules),
      links_(links),
      metadata_(metadata),
      objects_(objects) {
  metadata_.set_family(this);
  objects_.set_family(this);
}

CommitRows::~CommitRows() {
  metadata_.set_family(nullptr);
  objects_.set_family(nullptr);
}

bool CommitRows::clear(NodeId from, NodeId metadata, NodeId objects) const {
  return !rules_.armed(FaultPath::storage) && links_.clear(from, metadata) && links_.clear(metadata, from) &&
         links_.clear(from, objects) && links_.clear(objects, from);
}

bool CommitRows::is_current(const StreamKeys& keys, metadata::Version head_version) const {
  const auto found = streams_.find(keys.stream());
  if (found != streams_.end() && found->second.has_head) return found->second.head_version == head_version;
  return metadata_.version_of(keys.head()) == head_version;
}

metadata::Version CommitRows::add(const StreamKeys& keys, const CommitRecord& commit,
                                  std::span<formats::Entry> entries, const StreamHead& head,
                                  std::uint64_t mark) {
  Kept& kept = streams_.try_emplace(keys.stream(), keys).first->second;
  objects_.note(mark);
  metadata_.note(intent_mark(mark));
  kept.head_version = metadata_.note(head_mark(mark));
  kept.head = head;
  kept.has_head = true;
  const metadata::Version version = metadata_.note(index_mark(mark));
  const CommitNumbers numbers{commit.attempt,        commit.previous,
                              commit.previous_start, commit.cumulative_size_bytes,
                              commit.commit_version, version};
  for (formats::Entry& entry : entries) entry.payload = kept.payloads.pack(std::move(entry.payload));
  CommitRow& row = kept.rows.emplace_back();
  row.entry = entries.front();
  if (entries.size() > 1 || kept.runs.empty() || !row.join(kept.runs.back(), numbers)) {
    kept.runs.push_back({numbers, {entries.begin() + 1, entries.end()}});
    row.begin(kept.runs.back());
  }
  row.parts = kWhole;
  ++added_;
  return kept.head_version;
}

bool CommitRows::visit(StreamId stream, std::int64_t& position,
                       absl::FunctionRef<bool(const formats::Entry&)> visit) const {
  const auto kept = streams_.find(stream);
  if (kept == streams_.end()) return false;
  const std::deque<CommitRow>& rows = kept->second.rows;
  auto row = std::partition_point(rows.begin(), rows.end(), [position](const CommitRow& one) {
    return one.last().header.next_offset() <= position;
  });
  bool any = false;
  const auto show = [&](const formats::Entry& entry) {
    if (entry.header.next_offset() <= position) return true;
    any = true;
    position = entry.header.next_offset();
    return visit(entry);
  };
  for (; row != rows.end() && row->parts == kWhole && row->entry.header.base_offset <= position; ++row) {
    if (!show(row->entry) || !std::all_of(row->others().begin(), row->others().end(), show)) break;
  }
  return any;
}

std::int64_t CommitRows::start_of_ordinal(StreamId stream, std::int64_t ordinal) const {
  const auto kept = streams_.find(stream);
  if (kept == streams_.end()) return -1;
  const std::deque<CommitRow>& rows = kept->second.rows;
  const auto row = std::partition_point(rows.begin(), rows.end(), [ordinal](const CommitRow& one) {
    return one.last().header.next_ordinal() <= ordinal;
  });
  const bool here = row != rows.end() && row->parts == kWhole && row->entry.header.base_ordinal <= ordinal;
  return here ? row->entry.header.base_offset : -1;
}

CommitRows::Usage CommitRows::usage() const {
  Usage total;
  ByteWriter scratch;
  std::vector<formats::Entry> entries;
  for (const auto& [id, kept] : streams_) {
    if (kept.has_head) ++total.keys;
    for (const CommitRow& row : kept.rows) {
      if ((row.parts & kCommit) != 0) ++total.keys;
      if ((row.parts & kIndex) != 0) ++total.keys;
      if ((row.parts & kObject) == 0) continue;
      ++total.objects;
      entries.assign(1, row.entry);
      entries.insert(entries.end(), row.others().begin(), row.others().end());
      total.object_bytes +=
          static_cast<std::int64_t>(encode_wal({{row.numbers().attempt, &entries}}, scratch).size_bytes);
    }
  }
  return total;
}

// --- what the stores ask ---

std::string CommitRows::key_of(Part part, const Kept& kept, const CommitRow& row) {
  if (part == kCommit) return kept.keys.commit(row.numbers().attempt, row.entry.header.base_offset);
  if (part == kIndex) return kept.keys.index(row.last().header.next_offset());
  return kept.keys.wal_object(row.numbers().attempt);
}

template <class Use>
void CommitRows::each(Part part, std::string_view from, std::string_view to, const Use& use) {
  const char kind = part == kCommit ? 'c' : part == kIndex ? 'i' : 'w';
  const std::string family = cluster_ + kind + '/';
  if (to <= family || from >= end_of(family)) return;
  auto stream = streams_.lower_bound(stream_of(family, from));
  while (stream != streams_.end()) {
    Kept& kept = stream->second;
    ++stream;  // `use` may make an end of this one
    const auto before = [&](const CommitRow& row, std::string_view key) {
      return key_of(part, kept, row).compare(key) < 0;  // clang 14 does not find `<` of strings in a template
    };
    const Rows first = std::lower_bound(kept.rows.begin(), kept.rows.end(), from, before);
    const Rows last = std::lower_bound(first, kept.rows.end(), to, before);
    const bool beyond = last != kept.rows.end();
    if (first != last && !use(kept, first, last)) return;
    if (beyond) return;
  }
}

void CommitRows::hand_over(std::string_view key) {
  if (streams_.empty() || key.size() <= cluster_.size() || !key.starts_with(cluster_)) return;
  const char kind = key[cluster_.size()];
  if (kind == 'h') {
    const auto kept = streams_.find(stream_of(cluster_ + "h/", key));
    if (kept != streams_.end()) give_head(kept->second);
  } else if (kind == 'c' || kind == 'i' || kind == 'w') {
    hand_over(key, std::string(key) + '\0', 1);
  }
}

bool CommitRows::holds(std::string_view from, std::string_view to) {
  bool found = false;
  for (const Part part : {kCommit, kIndex, kObject}) {
    if (found) break;
    each(part, from, to, [&](Kept&, const Rows& first, const Rows& last) {
      found = std::any_of(first, last, [part](const CommitRow& row) { return (row.parts & part) != 0; });
      return !found;
    });
  }
  return found;
}

std::size_t CommitRows::hand_over(std::string_view from, std::string_view to, std::size_t limit) {
  if (streams_.empty()) return 0;
  std::size_t left = limit;
  std::vector<StreamId> touched;
  const auto rows = [&](Kept& kept, Rows first, const Rows& last) {
    touched.push_back(kept.keys.stream());
    for (; first != last && left > 0; ++first) {
      if (first->parts == 0) continue;
      give(kept, *first);
      --left;
    }
    return left > 0;
  };
  each(kCommit, from, to, rows);
  give_heads(from, to);
  each(kIndex, from, to, rows);
  each(kObject, from, to, rows);
  for (const StreamId stream : touched) prune(stream);
  return limit - left;
}

// Makes the row what it stands for.
void CommitRows::give(const Kept& kept, CommitRow& row) {
  std::vector<formats::Entry> entries(row.others().begin(), row.others().end());
  entries.insert(entries.begin(), row.entry);
  const CommitNumbers numbers = row.numbers();
  CommitRecord commit;
  commit.attempt = numbers.attempt;
  commit.start = entries.front().header.base_offset;
  commit.end = entries.back().header.next_offset();
  commit.ordinal_start = entries.front().header.base_ordinal;
  commit.ordinal_end = entries.back().header.next_ordinal();
  commit.entry_count = static_cast<std::int32_t>(entries.size());
  for (const formats::Entry& entry : entries)
    commit.size_bytes += static_cast<std::int64_t>(entry.payload.size());
  commit.cumulative_size_bytes = numbers.cumulative_size_bytes;
  commit.commit_version = numbers.commit_version;
  commit.previous = numbers.previous;
  commit.previous_start = numbers.previous_start;
  std::vector<WalSlice> slices;
  slices.push_back({commit.attempt, &entries});
  WalObject wal = encode_wal(slices, scratch_);
  commit.target.object_bytes = wal.size_bytes;
  commit.target.checksum = wal.checksum;
  const Slice bytes = encode_commit(commit);
  if ((row.parts & kCommit) != 0) metadata_.restore(key_of(kCommit, kept, row), bytes, numbers.version - 2);
  if ((row.parts & kIndex) != 0) metadata_.restore(key_of(kIndex, kept, row), bytes, numbers.version);
  if ((row.parts & kObject) != 0)
    objects_.restore(key_of(kObject, kept, row), std::move(wal.bytes), wal.checksum);
  row.parts = 0;
  row.drop_payloads();
}

void CommitRows::give_head(Kept& kept) {
  if (!std::exchange(kept.has_head, false)) return;
  metadata_.restore(kept.keys.head(), encode_head(kept.head), kept.head_version);
}

void CommitRows::give_heads(std::string_view from, std::string_view to) {
  const std::string heads = cluster_ + "h/";
  if (to <= heads || from >= end_of(heads)) return;
  for (auto& [id, kept] : streams_) give_head(kept);
}

std::int32_t CommitRows::forget(Part part, std::string_view from, std::string_view to, std::int32_t limit,
                                bool& more) {
  std::int32_t forgotten = 0;
  std::vector<StreamId> touched;
  each(part, from, to, [&](Kept& kept, Rows first, const Rows& last) {
    touched.push_back(kept.keys.stream());
    std::size_t& lost = kept.lost[part / 2];
    const Rows left = kept.rows.begin() + static_cast<std::ptrdiff_t>(lost);
    const bool from_front = first <= left;
    if (from_front) first = std::min(left, last);
    for (; first != last; ++first) {
      if (from_front) lost = static_cast<std::size_t>(first - kept.rows.begin());
      if ((first->parts & part) == 0) continue;
      if (forgotten == limit) {
        more = true;
        return false;
      }
      first->parts = static_cast<std::uint8_t>(first->parts & ~part);
      ++forgotten;
    }
    return true;
  });
  for (const StreamId stream : touched) prune(stream);
  return forgotten;
}

metadata::EraseRangeResponse CommitRows::erase_range(std::string_view from, std::string_view to,
                                                     std::int32_t limit) {
  give_heads(from, to);
  metadata::EraseRangeResponse response;
  response.erased = forget(kCommit, from, to, limit, response.more);
  response.erased += forget(kIndex, from, to, limit - response.erased, response.more);
  return response;
}

objects::DeleteRangeResponse CommitRows::delete_range(std::string_view from, std::string_view to,
                                                      std::int32_t limit) {
  objects::DeleteRangeResponse response;
  response.deleted = forget(kObject, from, to, limit, response.more);
  return response;
}

void CommitRows::prune(StreamId stream) {
  const auto kept = streams_.find(stream);
  if (kept == streams_.end()) return;
  std::deque<CommitRow>& rows = kept->second.rows;
  while (!rows.empty() && rows.front().parts == 0) {
    rows.pop_front();
    for (std::size_t& lost : kept->second.lost) lost -= std::min<std::size_t>(lost, 1);
  }
  std::list<CommitRun>& runs = kept->second.runs;
  while (!runs.empty() && (rows.empty() || rows.front().run() != &runs.front())) runs.pop_front();
  if (rows.empty() && !kept->second.has_head) streams_.erase(kept);
}

}  // namespace wt::stream
