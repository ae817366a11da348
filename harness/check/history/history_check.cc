#include "harness/check/history/history_check.h"

#include <algorithm>
#include <iterator>
#include <limits>
#include <map>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "harness/check/history/delivery_check.h"
#include "harness/check/history/equal_values.h"
#include "harness/check/history/history_kept.h"
#include "harness/check/history/history_losses.h"
#include "harness/check/history/history_parts.h"
#include "harness/check/history/history_removals.h"

namespace wt::clients {
namespace {

using Place = History::Place;
using Moment = History::Moment;
using Log = std::map<std::int64_t, RecordId>;  // by offset
using GroupPlace = std::pair<std::string_view, Place>;

std::string text_of(const Place& place) {
  return place.first + "-" + std::to_string(place.second);
}

std::string in_quotes(std::string_view value) {
  return "'" + std::string(value) + "'";
}

// Keeps the earliest moment for each offset, and finds the earliest one among all higher offsets.
class FirstMoments {
 public:
  void add(std::int64_t offset, Moment at) {
    if (first_above(offset - 1) <= at) return;
    auto entry = moments_.insert_or_assign(offset, at).first;
    while (entry != moments_.begin() && std::prev(entry)->second >= at) moments_.erase(std::prev(entry));
  }
  Moment first_above(std::int64_t offset) const {
    const auto entry = moments_.upper_bound(offset);
    return entry == moments_.end() ? kEndOfRun : entry->second;
  }

 private:
  std::map<std::int64_t, Moment> moments_;  // They rise with the offsets.
};

// What a reader of the whole log has found.
struct Audited {
  std::map<Place, Log> logs;
  std::set<std::pair<Place, RecordId>> records;
  // This adds the records that were compacted away or trimmed in the end, which earlier readers still had to
  // get.
  std::map<Place, Log> due;
};

class HistoryCheck {
 public:
  HistoryCheck(const History& history, const Audit& audit, Findings& findings)
      : history_(history),
        audit_(audit),
        writes_(history, audit),
        removals_(history, audit, writes_),
        findings_(findings) {}

  void run() {
    collect();
    check_places();
    check_writes();
    check_equal_values(history_, audit_, writes_, removals_,
                       has_reader_of_committed() ? committed_.logs : all_.logs, findings_);
    check_transactions();
    check_order([](const History::Write& write) { return write.offset; });
    check_order([](const History::Write& write) { return write.id.first; });
    check_pipelines();
    check_readers();
    check_groups();
    check_commits();
    for (const Audit::Reset& reset : audit_.resets) check_reset(reset);
    check_deliveries(history_, audit_, writes_, removals_,
                     audit_.follows_kop ? logs_for_pulsar() : committed_.logs, findings_);
  }

 private:
  // In a compacted topic, the record of another writer may have replaced this one.
  Scope scope_of_missing(const History::Write& write) const {
    return {
        .place = write.place,
        .client = audit_.compacted.contains(write.place.first) ? std::nullopt : std::optional(write.client)};
  }
  std::string name(std::uint32_t client) const { return "'" + history_.clients[client].name + "'"; }

  bool has_reader_of_all() const { return writes_.reader_of_all() >= 0; }
  bool has_reader_of_committed() const { return writes_.reader_of_committed() >= 0; }

  void collect() {
    if (has_reader_of_all()) all_ = audited_by(writes_.reader_of_all());
    if (has_reader_of_committed()) committed_ = audited_by(writes_.reader_of_committed());
  }
  Audited audited_by(std::int64_t reader) const {
    Audited audited;
    std::set<Place> thinned;
    for (const auto& [place, starts] : audit_.trims) thinned.insert(place);
    for (const History::Read& read : history_.reads) {
      if (audit_.compacted.contains(read.place.first)) thinned.insert(read.place);
      if (read.client != reader) continue;
      audited.logs[read.place][read.offset] = record_of(read);
      audited.records.emplace(read.place, record_of(read));
    }
    for (const History::Write& write : history_.writes) {
      if (audit_.compacted.contains(write.place.first)) thinned.insert(write.place);
    }
    audited.due = audited.logs;
    for (const Place& place : thinned) {
      for (const auto& [offset, record] : removals_.records_in(place)) {
        // A record that is missing without an excuse is lost, which is no reader's fault.
        if (record.write != nullptr && is_committed(*record.write) &&
            removals_.may_be_gone(place, offset, kEndOfRun))
          audited.due[place].emplace(offset, record.id);
      }
    }
    return audited;
  }
  // With interop=kop, a subscription gets all of Kafka's records, and Pulsar's committed messages.
  std::map<Place, Log> logs_for_pulsar() const {
    std::map<Place, Log> logs = committed_.logs;
    for (const auto& [place, log] : all_.logs) logs[place].insert(log.begin(), log.end());
    for (auto& [place, log] : logs) {
      std::erase_if(log, [this, &where = place](const auto& record) {
        const History::Write* const write = writes_.write_at(where, record.first, record.second);
        return write != nullptr && is_only_for_kafka(history_, audit_, *write);
      });
    }
    return logs;
  }
  // The record of the write is known to have been appended.
  bool is_committed(const History::Write& write) const {
    return write.fate != Fate::refused &&
           (write.transaction == 0 || history_.transactions[write.transaction - 1].fate == Fate::done);
  }

  // All who say what lies at an offset say the same, and a record lies at one offset.
  void check_places() {
    std::map<Place, std::map<std::int64_t, std::pair<RecordId, Moment>>> logs;
    const auto take = [&](const Place& place, std::int64_t offset, RecordId record, Moment at) {
      const auto& [known, since] = logs[place].try_emplace(offset, record, at).first->second;
      if (known == record) return;
      findings_.add(AnomalyKind::inconsistent, {place, std::max(since, at)},
                    "At offset " + std::to_string(offset) + " of " + text_of(place) + " there are " +
                        in_quotes(known.value) + (known.value == record.value ? " and another " : " and ") +
                        in_quotes(record.value) + ".");
    };
    for (const History::Write& write : history_.writes) {
      if (write.fate == Fate::done && write.offset >= 0)
        take(write.place, write.offset, record_of(write), write.ended);
    }
    for (const History::Read& read : history_.reads)
      take(read.place, read.offset, record_of(read), read.seen);
    for (const auto& [place, log] : logs) {
      std::map<RecordId, std::vector<std::int64_t>> seen;
      for (const auto& [offset, known] : log) {
        const RecordId& record = known.first;
        const WriteIndex::Sends* const sends = writes_.sends_of(place, record);
        if (sends == nullptr || !sends->any_kept_once) continue;
        std::vector<std::int64_t>& offsets = seen[record];
        offsets.push_back(offset);
        if (offsets.size() != sends->count + 1) continue;
        // Among equal values, nothing tells which one is the copy.
        const std::string where =
            sends->count == 1 ? absl::StrCat(" at offset ", offsets.front(), " and again at ", offset, ".")
                              : absl::StrCat(" ", offsets.size(), " times from offset ", offsets.front(),
                                             " to ", offset, ", but was sent only ", sends->count, " times.");
        findings_.add(
            AnomalyKind::duplicate, {.place = place, .client = sends->first->client},
            in_quotes(record.value) + " of " + name(sends->first->client) + " is in " + text_of(place) +
                where,
            Doubt().or_if(!sends->all_kept_once, {"a send with the same value may have been repeated"}));
      }
    }
  }

  static bool is_there(const Audited& audited, const History::Write& write) {
    if (write.offset < 0) return audited.records.contains({write.place, record_of(write)});
    const auto log = audited.logs.find(write.place);
    return log != audited.logs.end() && log->second.contains(write.offset);
  }

  void check_writes() {
    for (const History::Write& write : history_.writes) {
      // Who reads everything sees what was committed, too.
      const Audited& audited = has_reader_of_committed() ? committed_ : all_;
      if (!has_reader_of_committed() && !has_reader_of_all()) break;
      if (writes_.fate_of(write) != Fate::done || is_there(audited, write) || removals_.may_be_missing(write))
        continue;
      findings_.add(AnomalyKind::lost, scope_of_missing(write),
                    (write.tombstone ? "A tombstone" : in_quotes(write.value)) + " of " + name(write.client) +
                        (write.only_read ? " was read" : " was acknowledged") +
                        (write.transaction == 0 ? "" : " and committed") + " and is not in " +
                        text_of(write.place) + ".");
    }
    for (const History::Read& read : history_.reads)
      check_seen(read, writes_.write_at(read.place, read.offset, record_of(read)), "offset", read.offset);
    for (const History::Delivery& one : history_.deliveries)
      check_seen(one, writes_.write_of(one), "entry", one.id.first);
  }
  template <class Seen>
  void check_seen(const Seen& read, const History::Write* write, const char* unit, std::int64_t position) {
    if (write == nullptr && writes_.sends_of(read.place, record_of(read)) == nullptr) {
      findings_.add(AnomalyKind::unsent, {read.place, read.seen},
                    name(read.client) + " has read '" + read.value + "' at " + unit + " " +
                        std::to_string(position) + " of " + text_of(read.place) +
                        ", which nobody has sent there.");
    }
    if (write == nullptr) return note_ambiguity(read);
    const auto has_read = [&] {
      return name(read.client) + " has read '" + read.value + "' in " + text_of(read.place);
    };
    if (write->fate == Fate::refused)
      findings_.add(AnomalyKind::refused_read, {read.place, write->ended, "", write->client},
                    has_read() + ", which was refused.");
    if (write->transaction == 0 || !respects(history_, audit_, read.client, *write)) return;
    const History::Transaction& transaction = history_.transactions[write->transaction - 1];
    if (transaction.fate == Fate::refused) {
      findings_.add(AnomalyKind::aborted_read,
                    {read.place, std::max(read.seen, refusal_of(*write)), "", write->client},
                    has_read() + ", which belongs to an aborted transaction.");
    } else if (read.seen < transaction.ending) {
      findings_.add(AnomalyKind::early_read, {read.place, read.seen, "", write->client},
                    has_read() + " before anybody committed it.");
    }
  }

  // The history does not say when a commit was refused.
  Moment refusal_of(const History::Write& write) const {
    return history_.transactions[write.transaction - 1].ending == 0 ? 0 : kEndOfRun;
  }
  template <class Seen>
  void note_ambiguity(const Seen& read) {
    const bool wants_committed = history_.clients[read.client].read_committed;
    if (!ambiguous_.emplace(read.place, record_of(read), wants_committed).second) return;
    for (const History::Write* const write : writes_.writes_in(read.place)) {
      if (record_of(*write) != record_of(read) || writes_.fate_of(*write) != Fate::refused) continue;
      if (write->fate == Fate::refused) findings_.note_ambiguous(AnomalyKind::refused_read);
      if (write->fate != Fate::refused && respects(history_, audit_, read.client, *write))
        findings_.note_ambiguous(AnomalyKind::aborted_read);
    }
  }

  // Without an offset a write is recognised by its value, which a write outside its transaction may have too.
  bool may_be_a_twin(const History::Write& write) const {
    if (write.offset >= 0 || writes_.only_write(write.place, record_of(write)) != nullptr) return false;
    return std::ranges::any_of(writes_.writes_in(write.place), [&](const History::Write* other) {
      return other->value == write.value && other->transaction != write.transaction &&
             writes_.fate_of(*other) != Fate::refused;
    });
  }

  void check_transactions() {
    struct Parts {
      const History::Write* there = nullptr;
      const History::Write* missing = nullptr;
      bool has_twin = false;
    };
    std::map<std::uint32_t, Parts> parts;
    for (const History::Write& write : history_.writes) {
      if (!has_reader_of_committed() || write.transaction == 0 || write.fate != Fate::done) continue;
      if (is_there(committed_, write)) {
        Parts& part = parts[write.transaction];
        const bool is_twin = may_be_a_twin(write);
        if (part.there != nullptr && is_twin) continue;
        part.there = &write;
        part.has_twin = is_twin;
      } else if (!removals_.may_be_missing(write)) {
        parts[write.transaction].missing = &write;
      }
    }
    for (const auto& [transaction, part] : parts) {
      if (part.there == nullptr || part.missing == nullptr) continue;
      findings_.add(AnomalyKind::torn, scope_of_missing(*part.missing),
                    "Of one transaction of " + name(part.there->client) + " '" + part.there->value +
                        "' is in " + text_of(part.there->place) + " and '" + part.missing->value +
                        "' is not in " + text_of(part.missing->place) + ".",
                    Doubt().or_if(part.has_twin, {"another send has the same value"}));
    }
  }

  // Who was acknowledged before another record was sent lies before it.
  void check_order(std::int64_t (*position_of)(const History::Write&)) {
    std::map<Place, std::map<std::int64_t, const History::Write*>> acknowledged;
    for (const History::Write& write : history_.writes) {
      if (write.fate == Fate::done && position_of(write) >= 0)
        acknowledged[write.place][position_of(write)] = &write;
    }
    for (const auto& [place, writes] : acknowledged) {
      const History::Write* latest = nullptr;  // to begin, of those before
      for (const auto& [offset, write] : writes) {
        if (latest != nullptr && write->ended < latest->begun) {
          findings_.add(AnomalyKind::order, {place, latest->ended},
                        "In " + text_of(place) + " '" + latest->value + "' lies before '" + write->value +
                            "', which was " + (write->only_read ? "read" : "acknowledged") +
                            " before the other was sent.");
        }
        if (latest == nullptr || write->begun > latest->begun) latest = write;
      }
    }
  }

  // An idempotent producer keeps its order without waiting for answers.
  void check_pipelines() {
    std::map<std::pair<std::uint32_t, Place>, const History::Write*> last;
    for (const History::Write& write : history_.writes) {
      const bool is_told = write.fate == Fate::done && !write.only_read && write.offset >= 0 &&
                           write.begun != 0 && !write.is_out_of_turn;
      if (!is_told || !history_.clients[write.client].once) continue;
      const History::Write* const before = std::exchange(last[{write.client, write.place}], &write);
      if (before == nullptr || before->offset <= write.offset) continue;
      findings_.add(AnomalyKind::order, {write.place, std::max(write.ended, before->ended)},
                    "In " + text_of(write.place) + " '" + write.value + "' lies before '" + before->value +
                        "', which " + name(write.client) + " has sent first.");
    }
  }

  // What lies between two records that a reader got one after the other must have been removed by then.
  void check_readers() {
    std::map<std::tuple<std::uint32_t, std::uint64_t, Place>, std::int64_t> positions;
    for (const History::Read& read : history_.reads) {
      const auto [at, is_first] = positions.try_emplace({read.client, read.session, read.place}, read.offset);
      // After a seek or a rebalance, it must begin where it has asked to.
      const std::int64_t before = is_first ? read.fetch_offset - 1 : at->second;
      if (is_first && read.fetch_offset < 0) continue;
      at->second = read.offset;
      if (read.offset <= before) {
        findings_.add(AnomalyKind::backwards, {read.place, read.seen, "", read.client},
                      name(read.client) + " has read offset " + std::to_string(read.offset) + " of " +
                          text_of(read.place) + " after " + std::to_string(before) + ".");
        continue;
      }
      const bool of_committed = !has_reader_of_all() || history_.clients[read.client].read_committed;
      const std::map<Place, Log>& logs = of_committed ? committed_.due : all_.due;
      const auto log = logs.find(read.place);
      if (log == logs.end()) continue;
      const auto end = log->second.lower_bound(read.offset);
      const auto next = std::find_if(log->second.upper_bound(before), end, [&](const auto& record) {
        return !removals_.may_be_gone(read.place, record.first, read.seen);
      });
      if (next == end) continue;
      findings_.add(AnomalyKind::skipped, {read.place, read.seen},
                    name(read.client) +
                        (is_first ? " has asked for offset " + std::to_string(before + 1) + " and has read "
                                  : " has read offsets " + std::to_string(before) + " and ") +
                        std::to_string(read.offset) + " of " + text_of(read.place) + " and never " +
                        in_quotes(next->second.value) + " at " + std::to_string(next->first) + ".");
    }
  }

  // What a group has done in one partition.
  struct GroupReads {
    std::set<std::int64_t> seen;
    FirstMoments reached;  // by the offset that it has read or committed
    FirstMoments leapt;    // by the offset to which it was told to go
  };
  std::map<GroupPlace, GroupReads> reads_of_groups() const {
    std::map<GroupPlace, GroupReads> groups;
    for (const History::Read& read : history_.reads) {
      const std::string& name = history_.clients[read.client].group;
      if (name.empty()) continue;
      GroupReads& group = groups[{name, read.place}];
      group.seen.insert(read.offset);
      group.reached.add(read.offset, read.seen);
    }
    for (const History::Commit& commit : history_.commits) {
      if (commit.fate == Fate::done)
        groups[{history_.clients[commit.client].group, commit.place}].reached.add(commit.offset,
                                                                                  commit.begun);
    }
    for (const Audit::Progress& one : audit_.progress)
      groups[{one.group, one.place}].reached.add(one.offset, one.at);
    for (const History::Leap& leap : history_.leaps)
      groups[{leap.group, leap.place}].leapt.add(leap.offset, leap.after);
    return groups;
  }

  void check_groups() {
    if (audit_.drained.empty()) return;
    std::map<GroupPlace, GroupReads> groups = reads_of_groups();
    for (const auto& [id, ends] : audit_.drained) {
      for (const auto& [place, end] : ends) {
        const GroupReads& group = groups[{id, place}];
        for (const auto& [offset, record] : committed_.due[place]) {
          if (offset >= end) break;
          const Moment passed = group.reached.first_above(offset);
          if (group.seen.contains(offset) || group.leapt.first_above(offset) < passed ||
              removals_.may_be_gone(place, offset, passed))
            continue;
          findings_.add(AnomalyKind::unseen, {place, passed, id},
                        "No member of the group '" + id + "' has got " + in_quotes(record.value) +
                            " at offset " + std::to_string(offset) + " of " + text_of(place) + ".");
        }
      }
    }
  }

  // Whoever reads on for a group begins where that has committed, so that no later commit lies before an
  // earlier one.
  void check_commits() {
    std::map<std::pair<std::string, Place>, std::vector<const History::Commit*>> commits;
    for (const History::Commit& commit : history_.commits)
      commits[{history_.clients[commit.client].group, commit.place}].push_back(&commit);
    for (const History::Leap& leap : history_.leaps) {
      std::erase_if(commits[{leap.group, leap.place}],
                    [&leap](const History::Commit* commit) { return commit->begun > leap.after; });
    }
    for (const auto& [where, all] : commits) {
      std::vector<const History::Commit*> ended;                     // in that order
      std::int64_t late = std::numeric_limits<std::int64_t>::max();  // the group may be set back to here
      for (const History::Commit* const commit : all) {
        if (commit->fate == Fate::done) ended.push_back(commit);
      }
      std::stable_sort(ended.begin(), ended.end(),
                       [](const auto* one, const auto* other) { return one->ended < other->ended; });
      auto next = ended.begin();
      const History::Commit* furthest = nullptr;
      for (const History::Commit* const commit : all) {
        for (; next != ended.end() && (*next)->ended < commit->begun; ++next) {
          if (furthest == nullptr || (*next)->offset > furthest->offset) furthest = *next;
        }
        const bool may_be_set_back = late <= commit->offset;
        if (commit->fate == Fate::unknown || commit->comes_late) late = std::min(late, commit->offset);
        if (commit->fate != Fate::done || furthest == nullptr || commit->offset >= furthest->offset) continue;
        const auto is_deleted = [&](bool surely) {
          return audit_.offset_deletion_after(where.first, where.second, furthest->begun, surely) <
                 commit->begun;
        };
        if (may_be_set_back || is_deleted(true)) continue;
        findings_.add(AnomalyKind::rewound, {where.second, commit->ended, where.first},
                      name(commit->client) + " has set the group '" + where.first + "' back to offset " +
                          std::to_string(commit->offset) + " of " + text_of(where.second) + " after " +
                          name(furthest->client) + " had committed " + std::to_string(furthest->offset) + ".",
                      Doubt().or_if(is_deleted(false), kUnansweredDeletion));
      }
    }
  }

  // A retry that arrives late may store a record again, so only its first copy or its only one counts.
  void check_reset(const Audit::Reset& reset) {
    const auto is_old = [&reset](const History::Write* write) {
      return write != nullptr && write->fate == Fate::done && write->ended < reset.begun;
    };
    const auto report = [this](const auto& read) {
      findings_.add(AnomalyKind::uncleared, {read.place, read.seen},
                    name(read.client) + " has read " + in_quotes(read.value) + " in " + text_of(read.place) +
                        " after a reset that should have deleted it.");
    };
    for (const History::Read& read : history_.reads) {
      if (read.client != writes_.reader_of_all() || read.seen < reset.ended) continue;
      const History::Write* const write = writes_.write_at(read.place, read.offset, record_of(read));
      if (is_old(write) && (write->offset == read.offset || writes_.is_kept_once(*write))) report(read);
    }
    for (const History::Delivery& one : history_.deliveries) {
      if (one.asked < reset.ended) continue;
      const History::Write* const write = writes_.write_of(one);
      if (is_old(write) && (write->id == one.id || writes_.is_kept_once(*write))) report(one);
    }
  }

  const History& history_;
  const Audit& audit_;
  const WriteIndex writes_;
  const Removals removals_;
  Findings& findings_;
  std::set<std::tuple<Place, RecordId, bool>> ambiguous_;
  Audited all_;
  Audited committed_;
};

// What somebody has read was written, and what he has read as committed was committed, whatever answer was
// lost.
void settle_by_reads(History& history, const Audit& audit) {
  std::map<std::pair<Place, RecordId>, History::Write*> writes;  // null: sent more than once
  std::map<std::pair<Place, std::int64_t>, History::Write*> told;
  for (History::Write& write : history.writes) {
    const auto [at, is_new] = writes.try_emplace({write.place, record_of(write)}, &write);
    if (!is_new) at->second = nullptr;
    if (write.send == 0 && write.offset >= 0) told[{write.place, write.offset}] = &write;
  }
  for (const History::Read& read : history.reads) {
    const auto there = told.find({read.place, read.offset});
    const bool is_told = there != told.end() && there->second->value == read.value;
    History::Write* const write = is_told ? there->second : writes[{read.place, record_of(read)}];
    if (write == nullptr || !is_tests_own(history.clients[write->client])) continue;
    if (write->transaction != 0) {
      Fate& whole = history.transactions[write->transaction - 1].fate;
      if (whole == Fate::unknown && respects(history, audit, read.client, *write)) whole = Fate::done;
      continue;
    }
    // A later copy of it may have replaced other records before a loss took it.
    const bool may_have_lost_a_copy =
        audit.compacted.contains(read.place.first) && audit.incomplete.contains(read.place);
    if (write->fate != Fate::unknown || may_have_lost_a_copy) continue;
    write->fate = Fate::done;
    write->offset = read.offset;
    write->ended = read.seen;
    write->only_read = true;
  }
}

// A commit without a response would otherwise excuse both the transaction's records and those that they
// replace. The judge of a scenario reads to the very end, and so sees that in the last record of each key.
void settle_by_absence(History& history, const Audit& audit) {
  if (audit.compacted.empty() || audit.log_kind != Audit::LogKind::unknown) return;
  const WriteIndex writes(history, audit);
  if (writes.reader_of_committed() < 0) return;
  const Removals removals(history, audit, writes);
  std::set<std::uint32_t> uncommitted;
  for (const History::Write& write : history.writes) {
    if (write.fate == Fate::done && writes.fate_of(write) == Fate::unknown && !removals.may_be_missing(write))
      uncommitted.insert(write.transaction);
  }
  // The reads have settled every transaction of which a record is there, unless its value is ambiguous.
  for (const History::Read& read : history.reads) {
    const History::Write* const write = writes.write_at(read.place, read.offset, record_of(read));
    if (write != nullptr && respects(history, audit, read.client, *write))
      uncommitted.erase(write->transaction);
  }
  for (const std::uint32_t number : uncommitted) history.transactions[number - 1].fate = Fate::refused;
}

void check_without_the_excused(const History& history, const Audit& audit, Findings& findings) {
  if (!audit.losses.empty()) {
    History rest = history;
    Audit without_losses = audit;
    excuse_losses(rest, without_losses);
    without_losses.losses.clear();
    return check_without_the_excused(rest, without_losses, findings);
  }
  const auto is_open = [](const auto& one) { return one.fate == Fate::unknown; };
  const bool doubts =
      std::ranges::any_of(history.writes, is_open) || std::ranges::any_of(history.transactions, is_open);
  if (audit.deleted.empty() && !doubts) return HistoryCheck(history, audit, findings).run();
  HistoryPart part = part_in_final_topics(history, audit);
  settle_by_reads(part.history, part.audit);
  settle_by_absence(part.history, part.audit);
  HistoryCheck(part.history, part.audit, findings).run();
  for (std::size_t number = 0; number < most_deletions(audit); ++number) {
    part = part_before_deletion(history, audit, number);
    HistoryCheck(part.history, part.audit, findings).run();
  }
}

}  // namespace

std::int64_t Audit::log_start_at(const Place& place, Moment at) const {
  const auto last = log_starts.find(place);
  const auto starts = trims.find(place);
  if (starts == trims.end() || at == kEndOfRun) return last == log_starts.end() ? 0 : last->second;
  const auto later = starts->second.lower_bound(at);
  return later == starts->second.begin() ? 0 : std::prev(later)->second;
}

void Audit::forget_final_logs() {
  all = committed = "";
  drained.clear();
  acknowledged.clear();
  log_kind = LogKind::unknown;
  for (const auto& [place, starts] : trims) {
    log_starts[place] =
        std::ranges::max_element(starts, {}, [](const auto& one) { return one.second; })->second;
  }
}

bool Audit::is_deleted_at(const std::string& topic, Moment at) const {
  const auto moments = deletions.find(topic);
  return moments == deletions.end() ? deleted.contains(topic) : moments->second.front() < at;
}

bool Audit::may_be_compacted_at(const std::string& topic, Moment at) const {
  const auto cleaner = cleaners.find(topic);
  return compacted.contains(topic) && (cleaner == cleaners.end() || cleaner->second.idle_until < at);
}

Moment Audit::offset_deletion_after(const std::string& group, const Place& place, Moment begun,
                                    bool must_be_sure) const {
  Moment first = kEndOfRun;
  for (const Place& named : {place, Place()}) {
    const auto known = offset_deletions.find({group, named});
    if (known == offset_deletions.end()) continue;
    for (const OffsetDeletion& one : known->second) {
      if (begun < one.spares_from && !(must_be_sure && one.is_in_doubt)) first = std::min(first, one.at);
    }
  }
  return first;
}

bool Audit::knows_only_successor(std::uint32_t client, const std::string& topic) const {
  const auto successor = successors.find(topic);
  return successor != successors.end() && client >= successor->second.first_client;
}

void check_history(const History& history, const Audit& audit, Findings& findings) {
  check_without_the_excused(history, audit, findings);
  check_kept_writes(history, audit, findings);
}

std::vector<Anomaly> check_history(const History& history, const Audit& audit) {
  Findings findings(history);
  check_history(history, audit, findings);
  return findings.anomalies();
}

}  // namespace wt::clients
