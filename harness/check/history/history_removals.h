// Decides whether retention or a log cleaner can have removed a record by a given moment. This is the only
// excuse for a skipped or missing record in an intact log.
//
// Retention can remove the records below the log start of that moment. A cleaner can remove a record
//   - once a later record with its key has been sent and, in a transaction, its commit has been requested;
//   - if it has no key, or belongs to a transaction that may have been aborted;
//   - if it is a tombstone that may be older than delete.retention.ms.
// Each replica compacts by itself, so only on the shared log does a later read prove that nothing was
// removed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <string_view>
#include <vector>

#include "harness/check/history/history_writes.h"

namespace wt::clients {

// The arguments of the constructor must outlive it.
class Removals {
 public:
  // A response or a read has shown that this record was at its offset.
  struct Record {
    RecordId id;
    const History::Write* write = nullptr;  // It is null if the key is unknown.
    History::Moment audited = 0;            // A reader of the whole log last received it at this moment.
    bool audited_as_committed = false;
    std::int64_t unknown_behind = 0;  // How many offsets between it and the last record have no record.
  };

  Removals(const History& history, const Audit& audit, const WriteIndex& writes);

  // The result is empty for a partition that is neither compacted nor trimmed.
  const std::map<std::int64_t, Record>& records_in(const History::Place& place) const;
  bool may_be_gone(const History::Place& place, std::int64_t offset, History::Moment at) const;
  // Whether a cleaner alone can have removed the record, wherever the log starts.
  bool may_be_compacted(const History::Write& write, History::Moment at) const;
  // Whether the final log may lack the record of a committed write.
  bool may_be_missing(const History::Write& write) const;
  // Whether the record may have been removed by then, including the copies that retries have stored.
  bool may_lose_a_copy(const History::Place& place, RecordId record, History::Moment at) const;

 private:
  // The records and writes with one key that can replace an earlier record.
  struct Key {
    struct Placed {
      History::Moment replaces_after = 0;  // The minimum over this record and the later ones.
      History::Moment audited = 0;         // The maximum over this record and the earlier ones.
    };
    std::map<std::int64_t, Placed> placed;            // by offset
    std::vector<const History::Write*> unplaced;      // Nobody knows their offsets.
    History::Moment copied_after = kEndOfRun;         // From then on, a retry may have stored an unseen copy.
    std::int64_t last_audited = -1;                   // These two are offsets.
    std::int64_t last_tombstone = -1;                 // Only one that can have expired by the end counts.
    const History::Write* first_tombstone = nullptr;  // The oldest of those, unless one is unknown.
    bool has_unknown_tombstone = false;
  };
  struct Log {
    std::int64_t start = 0;
    bool compacted = false;
    bool incomplete = false;
    History::Moment idle_until = 0;
    const Audit::Cleaner* cleaner = nullptr;
    std::map<std::int64_t, Record> records;
    std::map<RecordId, std::int64_t> last_offsets;
    std::map<History::Moment, std::int64_t> ends;  // The log had reached these offsets by then.
    std::map<std::string_view, Key> keys;
    Key unknown_key;
  };
  // The record in question.
  struct Subject {
    const History::Write& write;
    std::int64_t offset = 0;  // It is a lower bound if there is no `record`.
    const Record* record = nullptr;
  };

  Log* thinned_log(const History::Place& place);
  void add_read(const History::Read& read);
  void index_offsets(const History::Place& place, Log& log) const;
  void index_keys(const History::Place& place, Log& log) const;
  Key* key_of(Log& log, const History::Write& write) const;
  History::Moment replaces_after(const History::Write& write) const;
  bool may_be_cleaned_as_aborted(const History::Write& write) const;
  bool is_cleanable(const History::Write& write) const;
  std::int64_t lowest_offset(const Log& log, const History::Write& write) const;
  static std::int64_t end_before(const Log& log, History::Moment moment);
  bool may_be_cleaned(const Log& log, const Subject& subject, History::Moment at) const;
  void add_tombstone(const Log& log, Key& key, const History::Write* write, std::int64_t offset) const;
  bool is_old_tombstone(const Log& log, const History::Write& write, History::Moment at) const;
  bool may_expire(const Log& log, const Subject& tombstone, History::Moment at) const;
  bool may_lack_a_successor(const Log& log, const Key& key, const Subject& subject, History::Moment at) const;
  bool may_be_replaced(const Log& log, const Key& key, const Subject& subject, History::Moment at) const;

  const History& history_;
  const Audit& audit_;
  const WriteIndex& writes_;
  std::map<History::Place, Log> logs_;  // It has only those that are compacted or trimmed.
  const std::map<std::int64_t, Record> no_records_;
};

}  // namespace wt::clients
