// Settled appends as rows of numbers.
//
// An append leaves a commit, an index record and an object behind, and all of them follow from a few numbers
// and the entry. Where nothing can come between the steps of an append, the stream puts them here as one row.
// Both stores know the keys and objects of rows as if they had been written one by one, with the same
// versions and digests, and get those that somebody names. The head of such a stream is kept in the same way.
//
// Belongs to the stores and lives as long as they do: rows outlive brokers.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <list>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/faults/rules.h"
#include "sim/formats/byte_writer.h"
#include "sim/formats/slice_packer.h"
#include "sim/kernel/hash.h"
#include "sim/metadata/store.h"
#include "sim/network/links.h"
#include "sim/objects/store.h"
#include "sim/stream/commit_row.h"
#include "sim/stream/keys.h"
#include "sim/stream/types.h"

namespace wt::stream {

// What stands for an append in the digests of the stores, and for each of its writes: all that they write
// follows from these numbers.
inline std::uint64_t mark_of(const CommitRecord& commit, std::span<const formats::Entry> entries) noexcept {
  const AppendAttemptId& attempt = commit.attempt;
  std::uint64_t mark = fold64(attempt.sequence, std::uint64_t{attempt.stream} << 32 | attempt.session_epoch);
  mark = fold64(mark, static_cast<std::uint64_t>(commit.start));
  for (const formats::Entry& entry : entries) mark = fold64(mark, entry.header.crc);
  return mark;
}
constexpr std::uint64_t intent_mark(std::uint64_t mark) noexcept {
  return fold64(mark, 1);
}
constexpr std::uint64_t head_mark(std::uint64_t mark) noexcept {
  return fold64(mark, 2);
}
constexpr std::uint64_t index_mark(std::uint64_t mark) noexcept {
  return fold64(mark, 3);
}

class CommitRows final : public metadata::KeyFamily, public objects::ObjectFamily {
 public:
  // For the streams of one cluster.
  CommitRows(std::string_view cluster_id, const FaultRules& rules, const Links& links,
             metadata::MetadataStore& metadata, objects::ObjectStore& objects);
  CommitRows(const CommitRows&) = delete;
  CommitRows& operator=(const CommitRows&) = delete;
  ~CommitRows() override;

  // Whether calls from a node to both stores take no time and cannot fail, and no rule can act.
  bool clear(NodeId from, NodeId metadata, NodeId objects) const;

  // Whether the head of the stream has that version: nobody else has moved it.
  bool is_current(const StreamKeys& keys, metadata::Version head_version) const;
  // An append: object, intent, head and index. Returns the new version of the head. A small payload is
  // replaced by the copy that is kept here.
  metadata::Version add(const StreamKeys& keys, const CommitRecord& commit, std::span<formats::Entry> entries,
                        const StreamHead& head, std::uint64_t mark);

  // Shows the entries that are kept here, from the one that covers `position` on, until there is a gap or
  // `visit` says false; `position` moves behind what was shown. False when there was nothing.
  bool visit(StreamId stream, std::int64_t& position,
             absl::FunctionRef<bool(const formats::Entry&)> visit) const;

  // Where the append begins that has the entry of this ordinal; -1 when it is not kept here.
  std::int64_t start_of_ordinal(StreamId stream, std::int64_t ordinal) const;

  // What the rows stand for in the two stores.
  struct Usage {
    std::int64_t keys = 0;
    std::int64_t objects = 0;
    std::int64_t object_bytes = 0;
  };
  Usage usage() const;

  // Appends that took the fast way.
  std::uint64_t added() const noexcept { return added_; }

  void hand_over(std::string_view key) override;
  std::size_t hand_over(std::string_view from, std::string_view to, std::size_t limit) override;
  bool holds(std::string_view from, std::string_view to) override;
  metadata::EraseRangeResponse erase_range(std::string_view from, std::string_view to,
                                           std::int32_t limit) override;
  objects::DeleteRangeResponse delete_range(std::string_view from, std::string_view to,
                                            std::int32_t limit) override;

 private:
  // What is kept of a stream.
  struct Kept {
    explicit Kept(const StreamKeys& of) : keys(of) {}
    StreamKeys keys;
    std::deque<CommitRow> rows;
    std::list<CommitRun> runs;  // The rows point into it.
    SlicePacker payloads;
    bool has_head = false;
    StreamHead head;
    metadata::Version head_version = 0;
    // By part / 2: so many rows at the front have it no more. Ranges are erased page by page from there.
    std::array<std::size_t, 3> lost = {};
  };
  using Rows = std::deque<CommitRow>::iterator;
  enum Part : std::uint8_t { kCommit = 1, kIndex = 2, kObject = 4, kWhole = 7 };

  // Calls `use(kept, first, last)` for the rows of each stream whose keys of this kind lie in [from, to), in
  // ascending order, until it says false.
  template <class Use>
  void each(Part part, std::string_view from, std::string_view to, const Use& use);
  static std::string key_of(Part part, const Kept& kept, const CommitRow& row);
  std::int32_t forget(Part part, std::string_view from, std::string_view to, std::int32_t limit, bool& more);
  void give(const Kept& kept, CommitRow& row);
  void give_head(Kept& kept);
  void give_heads(std::string_view from, std::string_view to);
  void prune(StreamId stream);

  std::string cluster_;  // with the slash
  const FaultRules& rules_;
  const Links& links_;
  metadata::MetadataStore& metadata_;
  objects::ObjectStore& objects_;
  std::map<StreamId, Kept> streams_;
  std::uint64_t added_ = 0;
  ByteWriter scratch_;
};

}  // namespace wt::stream
