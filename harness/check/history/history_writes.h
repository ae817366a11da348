// Finds the write from which a record stems, and the clients that the audit names.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string_view>
#include <vector>

#include "harness/check/history/history_check.h"

namespace wt::clients {

// The history and the audit must outlive it.
class WriteIndex {
 public:
  // All writes of one value to one partition.
  struct Sends {
    std::size_t count = 0;
    const History::Write* first = nullptr;
    bool all_kept_once = true;
    // These writes may lie at an offset that no response has named.
    std::size_t movable_count = 0;
    const History::Write* last_movable = nullptr;
  };

  WriteIndex(const History& history, const Audit& audit);

  std::span<const History::Write* const> writes_in(const History::Place& place) const;
  // Returns null if nobody has sent the value.
  const Sends* sends_of(const History::Place& place, std::string_view value) const;
  // Returns null unless exactly one write has the value.
  const History::Write* only_write(const History::Place& place, std::string_view value) const;
  // The offset also tells writes with the same value apart, such as tombstones. Returns null if it does not.
  const History::Write* write_at(const History::Place& place, std::int64_t offset,
                                 std::string_view value) const;

  // Whether a retry cannot have stored a second copy.
  bool is_kept_once(const History::Write& write) const;
  // Combines the fate of the write with that of its transaction.
  Fate fate_of(const History::Write& write) const;

  // These return the number of the client, or -1 if nobody has read the whole log in this way.
  std::int64_t reader_of_all() const { return reader_of_all_; }
  std::int64_t reader_of_committed() const { return reader_of_committed_; }

 private:
  struct Partition {
    std::vector<const History::Write*> writes;
    std::map<std::string_view, Sends> by_value;
    std::map<std::int64_t, const History::Write*> by_offset;
  };

  const History& history_;
  const Audit& audit_;
  std::map<History::Place, Partition> partitions_;
  std::int64_t reader_of_all_ = -1;
  std::int64_t reader_of_committed_ = -1;
};

}  // namespace wt::clients
