// Where a partition's entries begin, how large they are and how late: finds the entries for a time, and tells
// how much lies between two offsets without reading it.
//
// The newest entries are known one by one, older ones only in stretches of 64, and these again in regions of
// 64 stretches. What is asked about old entries is therefore answered with a stretch to read, and a million
// entries take half a megabyte.
//
// Entries that were compacted are known apart, in an index of what is left of them.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <vector>

#include "sim/formats/byte_reader.h"
#include "sim/formats/byte_writer.h"
#include "sim/formats/records/entry.h"

namespace wt::broker {

class EntryIndex {
 public:
  // Entries that follow each other, from the first offset to before the last one.
  struct Stretch {
    std::int64_t begin = 0;
    std::int64_t end = 0;
    friend bool operator==(const Stretch&, const Stretch&) = default;
  };

  void add(const formats::EntryHeader& entry, std::int64_t size_bytes);
  // Forgets the entries that end at or before the log start.
  void trim(std::int64_t log_start);
  // Below `end`, where an entry begins, there are only these any more.
  void replace_before(std::int64_t end, EntryIndex left);

  // How many entries the log has had since it began.
  std::int64_t count() const noexcept { return count_; }
  // Where the newest entry ends.
  std::int64_t end_offset() const noexcept { return end_offset_; }

  // The first entry that ends behind `from` and has a record at or after the time, or a stretch of old
  // entries one of which has. Some of a stretch may lie before `from`; then the record may do so too.
  std::optional<Stretch> find(std::int64_t from, std::int64_t timestamp_ms) const;
  // The largest timestamp of the entries that end behind `from`. Where they begin inside an old stretch, all
  // of that counts. The smallest number there is when there are none.
  std::int64_t largest_timestamp(std::int64_t from) const;
  // Bytes of the entries from the one that covers `offset` on that begin below `upper_offset`. An old stretch
  // counts as a whole: never too few.
  std::int64_t size_between(std::int64_t offset, std::int64_t upper_offset) const;

  void encode(ByteWriter& out) const;
  // Into an empty index. False when the bytes are something else.
  bool decode(ByteReader& in);

 private:
  struct Item {
    std::int64_t begin = 0;
    std::int64_t start_bytes = 0;  // sizes of all entries before it
    std::int64_t max_timestamp_ms = 0;
  };
  // Items of one size. Item n covers the items n * 64 to n * 64 + 63 of the next finer level.
  struct Level {
    std::int64_t first = 0;  // number of the front item
    std::vector<Item> items;
    std::int64_t end() const noexcept { return first + static_cast<std::int64_t>(items.size()); }
    const Item& at(std::int64_t number) const { return items[static_cast<std::size_t>(number - first)]; }
    void drop(std::int64_t count) {
      items.erase(items.begin(), items.begin() + count);
      first += count;
    }
  };
  struct Place {
    const Level* level;
    std::int64_t number;
  };

  void forget();
  void begin_at(std::int64_t offset);
  Stretch stretch_at(const Level& level, std::int64_t number) const;
  // The finest item that covers an offset in the log.
  Place covering(std::int64_t offset) const;
  bool has_finer(std::size_t level, std::int64_t position) const;
  std::optional<Stretch> find_in(std::size_t level, std::int64_t first, std::int64_t last, std::int64_t from,
                                 std::int64_t timestamp_ms) const;
  std::int64_t largest_in(std::size_t level, std::int64_t first, std::int64_t last, std::int64_t from) const;

  std::array<Level, 3> levels_;  // entries, stretches, regions
  std::int64_t count_ = 0;
  std::int64_t start_offset_ = 0;  // of the log, as far as it is known here
  std::int64_t end_offset_ = 0;
  std::int64_t end_bytes_ = 0;
  std::vector<EntryIndex> compacted_;  // one, or none
};

}  // namespace wt::broker
