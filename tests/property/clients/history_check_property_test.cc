// The history checker accepts every history of a model of a correct cluster. It reports the same history
// after one record that no cleaner could touch has been removed, duplicated or swapped.
#include <rapidcheck.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "sim/kernel/random.h"
#include "tests/catch.h"
#include "tests/unit/check/history/history_builder.h"

namespace wt::clients {
namespace {

using Builder = test::HistoryBuilder;
using LogKind = Audit::LogKind;

// One partition with retention, cleaners, leader changes, transactions, lost responses and late retries.
class Model {
 public:
  explicit Model(RandomStream& random) : random_(random) {
    out_.audit.all = "all";
    out_.audit.log_kind = static_cast<LogKind>(random_.below(3));
    if (one_in(4)) out_.audit.compacted.clear();
    tombstones_expire_ = one_in(2);
    if (!tombstones_expire_ && out_.audit.log_kind != LogKind::unknown)
      out_.audit.cleaners["t"].delete_retention_ms = 1;
  }

  Builder run() {
    for (std::int64_t steps = random_.between(5, 60); steps > 0; --steps) step();
    poll(Builder::kMember, member_, log_.size());
    out_.audit.drained["g"][out_.place] = std::ssize(log_);
    out_.audit.progress.push_back({"g", out_.place, std::ssize(log_), ++out_.history.last});
    if (one_in(2)) clean(leader_, log_.size());
    if (one_in(2)) change_leader();
    for (const std::uint32_t reader : {Builder::kAuditOfAll, Builder::kAudit}) {
      Cursor cursor;
      poll(reader, cursor, log_.size());
    }
    if (start_ > 0) out_.audit.log_starts[out_.place] = static_cast<std::int64_t>(start_);
    return out_;
  }

 private:
  struct Entry {
    std::string key;  // It is empty for a transaction marker.
    std::string value;
    bool aborted = false;
    std::array<bool, 2> removed = {};  // by replica
  };
  struct Cursor {
    std::size_t position = 0;
    std::uint64_t session = 0;
  };

  bool one_in(std::uint64_t times) { return random_.below(times) == 0; }
  Entry new_entry() { return {"k" + std::to_string(random_.below(6)), "v" + std::to_string(++values_)}; }

  void step() {
    const std::uint64_t choice = random_.below(20);
    if (choice < 8) return send();
    if (choice < 9) return transact();
    if (choice < 13) return poll(Builder::kMember, member_, random_.below(6));
    if (choice < 15) return poll(Builder::kReader, reader_, random_.below(6));
    if (choice < 17) return clean(has_replicas() ? random_.below(2) : 0, random_.below(log_.size() + 1));
    if (choice < 18) return change_leader();
    if (choice < 19) return land_late_copy();
    if (one_in(3)) start_ = std::max<std::size_t>(start_, random_.below(log_.size() / 2 + 1));
    // After a rebalance, the group goes on from an earlier commit.
    member_ = {random_.below(member_.position + 1), member_.session + 1};
  }
  bool has_replicas() const { return out_.audit.log_kind != LogKind::shared; }
  void change_leader() { leader_ = has_replicas() ? 1 - leader_ : 0; }

  void send() {
    Entry entry = new_entry();
    if (one_in(8)) entry.value.clear();
    const std::uint32_t client = one_in(6) ? Builder::kPlain : Builder::kIdempotent;
    const bool is_answered = !one_in(8);
    out_.write(entry.key, entry.value, is_answered ? std::ssize(log_) : -1, client);
    if (is_answered || one_in(2)) log_.push_back(entry);
    if (client == Builder::kPlain && !entry.value.empty()) late_copies_.push_back(entry);
  }
  void land_late_copy() {
    if (late_copies_.empty()) return;
    log_.push_back(late_copies_.back());
    late_copies_.pop_back();
  }
  void transact() {
    const std::uint32_t transaction = out_.begin_transaction();
    const bool commits = one_in(2);
    for (std::int64_t records = random_.between(1, 2); records > 0; --records) {
      Entry entry = new_entry();
      entry.aborted = !commits;
      out_.write(entry.key, entry.value, std::ssize(log_)).transaction = transaction;
      log_.push_back(entry);
    }
    const Fate told = commits ? Fate::done : Fate::refused;
    out_.end_transaction(transaction, one_in(4) ? Fate::unknown : told);
    log_.emplace_back();
  }

  void clean(std::size_t replica, std::size_t end) {
    if (out_.audit.compacted.empty()) return;
    const bool expires = tombstones_expire_ && one_in(2);
    std::set<std::string> later_keys;
    for (std::size_t offset = end; offset-- > 0;) {
      Entry& entry = log_[offset];
      const bool goes =
          entry.aborted || !later_keys.insert(entry.key).second || (expires && entry.value.empty());
      entry.removed[replica] = entry.removed[replica] || goes;
      // The checker assumes of an unknown cluster that its replicas agree on which tombstones have expired.
      if (goes && expires && out_.audit.log_kind == LogKind::unknown) entry.removed = {true, true};
    }
  }

  void poll(std::uint32_t client, Cursor& cursor, std::size_t count) {
    cursor.position = std::max(cursor.position, start_);
    for (; count > 0 && cursor.position < log_.size(); ++cursor.position) {
      const Entry& entry = log_[cursor.position];
      const bool is_hidden = entry.aborted && out_.history.clients[client].read_committed;
      if (entry.key.empty() || entry.removed[leader_] || is_hidden) continue;
      out_.read(client, static_cast<std::int64_t>(cursor.position), entry.value, cursor.session);
      --count;
    }
  }

  RandomStream& random_;
  Builder out_;
  std::vector<Entry> log_;
  std::vector<Entry> late_copies_;
  std::size_t start_ = 0;
  std::size_t leader_ = 0;
  bool tombstones_expire_ = false;
  int values_ = 0;
  Cursor member_;
  Cursor reader_;
};

// This is the property's own, deliberately simple notion of a record that no cleaner could touch.
bool is_untouchable(const Builder& run, const History::Write& write, History::Moment at) {
  const auto is_plain = [](const History::Write& one) {
    return one.client == Builder::kIdempotent && one.fate == Fate::done && one.transaction == 0;
  };
  const auto start = run.audit.log_starts.find(run.place);
  if (!is_plain(write) || (start != run.audit.log_starts.end() && write.offset < start->second)) return false;
  if (run.audit.compacted.empty()) return true;
  return !write.tombstone && std::ranges::none_of(run.history.writes, [&](const History::Write& other) {
    // A tombstone without a response cannot be told from others, so it may have any key.
    if (other.tombstone && other.fate == Fate::unknown) return true;
    return other.key == write.key && other.begun < at && (!is_plain(other) || other.offset > write.offset);
  });
}

// Each of these damages a history at one write, and returns false if it cannot.

// Returns the indexes of three consecutive reads of one session, of which the second has the write's record.
std::optional<std::array<std::size_t, 3>> reads_around(const Builder& run, const History::Write& write) {
  std::map<std::pair<std::uint32_t, std::uint64_t>, std::vector<std::size_t>> sessions;
  for (std::size_t i = 0; i < run.history.reads.size(); ++i) {
    const History::Read& read = run.history.reads[i];
    if (read.client != Builder::kMember && read.client != Builder::kReader) continue;
    std::vector<std::size_t>& reads = sessions[{read.client, read.session}];
    if (reads.size() >= 2 && run.history.reads[reads.back()].offset == write.offset)
      return std::array{reads[reads.size() - 2], reads.back(), i};
    reads.push_back(i);
  }
  return std::nullopt;
}

bool skip(Builder& run, History::Write& write) {
  const auto around = reads_around(run, write);
  if (!around || !is_untouchable(run, write, run.history.reads[(*around)[2]].seen)) return false;
  run.history.reads.erase(run.history.reads.begin() + static_cast<std::ptrdiff_t>((*around)[1]));
  return true;
}

bool hide_from_group(Builder& run, History::Write& write) {
  std::vector<History::Read>& reads = run.history.reads;
  const auto passing = std::ranges::find_if(reads, [&write](const History::Read& read) {
    return read.client == Builder::kMember && read.offset > write.offset;
  });
  if (!is_untouchable(run, write, passing == reads.end() ? run.audit.progress.front().at : passing->seen))
    return false;
  std::erase_if(reads, [&write](const History::Read& read) {
    return read.client == Builder::kMember && read.offset == write.offset;
  });
  return true;
}

bool lose(Builder& run, History::Write& write) {
  if (!is_untouchable(run, write, run.history.last)) return false;
  std::erase_if(run.history.reads, [&write](const History::Read& read) {
    return read.client >= Builder::kAuditOfAll && read.offset == write.offset;
  });
  return true;
}

bool duplicate(Builder& run, History::Write& write) {
  if (write.tombstone || !is_untouchable(run, write, run.history.last)) return false;
  run.read(Builder::kAudit, run.audit.progress.front().offset, write.value);
  return true;
}

bool swap_in_reader(Builder& run, History::Write& write) {
  const auto around = reads_around(run, write);
  if (!around) return false;
  History::Read& first = run.history.reads[(*around)[1]];
  History::Read& second = run.history.reads[(*around)[2]];
  std::swap(first.offset, second.offset);
  std::swap(first.value, second.value);
  return true;
}

bool swap_in_log(Builder& run, History::Write& write) {
  const auto next = std::ranges::find_if(run.history.writes, [&](const History::Write& other) {
    return other.offset > write.offset && is_untouchable(run, other, run.history.last);
  });
  if (next == run.history.writes.end() || !is_untouchable(run, write, run.history.last)) return false;
  std::swap(write.offset, next->offset);
  for (History::Read& read : run.history.reads) {
    if (read.offset == write.offset) read.value = write.value;
    if (read.offset == next->offset) read.value = next->value;
  }
  return true;
}

TEST_CASE("the checker accepts a correct history and reports every damage to an untouchable record") {
  using Damage = bool (*)(Builder&, History::Write&);
  const std::map<std::string, Damage> damages = {
      {"skipped", skip},        {"unseen", hide_from_group},   {"lost", lose},
      {"duplicate", duplicate}, {"backwards", swap_in_reader}, {"order", swap_in_log}};
  std::map<std::string, int> tried_in_compacted_logs;
  CHECK(rc::check([&](std::uint64_t seed) {
    RandomStream random(seed);
    for (int round = 0; round < 10; ++round) {
      const Builder correct = Model(random).run();
      RC_ASSERT(correct.kinds() == "");
      if (correct.history.writes.empty()) continue;
      for (const auto& [kind, damage] : damages) {
        Builder damaged = correct;
        if (!damage(damaged, damaged.history.writes[random.below(damaged.history.writes.size())])) continue;
        const std::string found = damaged.kinds();
        if (found.find(kind) == std::string::npos) RC_FAIL("expected " + kind + ", found '" + found + "'");
        if (!correct.audit.compacted.empty()) ++tried_in_compacted_logs[kind];
      }
    }
  }));
  CHECK(tried_in_compacted_logs.size() == damages.size());
}

}  // namespace
}  // namespace wt::clients
